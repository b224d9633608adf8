using System.Net;
using System.Net.NetworkInformation;

namespace Paxtor.Node;

/// <summary>Recognizes the names and addresses of this machine. It asks no name server, so it never waits.</summary>
internal static class ThisMachine
{
    public static bool Is(string host)
    {
        if (IPAddress.TryParse(host, out IPAddress? address))
            return IPAddress.IsLoopback(address) || OwnAddresses().Contains(address);
        return host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
            || host.Equals(NameSetting.MachineName(), StringComparison.OrdinalIgnoreCase);
    }

    private static IEnumerable<IPAddress> OwnAddresses() =>
        NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(static card => card.GetIPProperties().UnicastAddresses)
            .Select(static unicast => unicast.Address);
}
