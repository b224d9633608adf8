using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Paxtor.Node;

/// <summary>Chooses where a node listens that has no settings of its own.</summary>
internal static class FreePort
{
    /// <summary>
    /// Returns port 0 of the address from which this machine reaches the servers. Other nodes are most likely in that
    /// network too, while they often cannot resolve the name of this machine, as that of a pod.
    /// </summary>
    /// <param name="servers">The hosts of the voters, or of the engine's servers.</param>
    /// <param name="avoidsLoopback">Whether to take another address if the servers are on this machine.</param>
    public static string Towards(IEnumerable<string> servers, bool avoidsLoopback = false)
    {
        IPAddress? found = null;
        bool isAnyUnknown = false;
        foreach (string server in servers)
        {
            IPAddress? source = SourceFor(server);
            isAnyUnknown |= source is null;
            found = source ?? found;
            if (source is not null && !IPAddress.IsLoopback(source))
                return new IPEndPoint(source, 0).ToString();
        }

        // The name of a container does not resolve until it has started.
        found = isAnyUnknown || avoidsLoopback ? FirstAddress() : found;
        return new IPEndPoint(found ?? IPAddress.Loopback, 0).ToString();
    }

    private static IPAddress? SourceFor(string host)
    {
        try
        {
            if (Dns.GetHostAddresses(host).MinBy(static a => a.AddressFamily) is not { } target)
                return null;
            // Connecting a datagram socket only looks up the route, and sends nothing.
            using Socket probe = new(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            probe.Connect(target, 9);
            return ((IPEndPoint)probe.LocalEndPoint!).Address;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return null; // the node reports servers that it cannot reach
        }
    }

    private static IPAddress? FirstAddress() =>
        NetworkInterface
            .GetAllNetworkInterfaces()
            .Where(static card => card.OperationalStatus == OperationalStatus.Up)
            .Select(static card => card.GetIPProperties())
            .OrderBy(static card => card.GatewayAddresses.Count == 0)
            .SelectMany(static card => card.UnicastAddresses.Select(static unicast => unicast.Address))
            .Where(static address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal)
            .MinBy(static address => address.AddressFamily);
}
