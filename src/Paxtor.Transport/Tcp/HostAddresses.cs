using System.Collections.Concurrent;
using System.Net;

namespace Paxtor.Transport;

/// <summary>Resolves the hosts that this process connects to. Thread-safe.</summary>
internal static class HostAddresses
{
    private static readonly ConcurrentDictionary<string, IPAddress> Pinned = new(StringComparer.OrdinalIgnoreCase);
    private static readonly ConcurrentDictionary<string, IPEndPoint> Tunnels = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the addresses of a host. Blocks.</summary>
    public static IPAddress[] Of(string host)
    {
        if (Pinned.TryGetValue(host, out IPAddress? address))
            return [address];
        IPAddress[] all = Dns.GetHostAddresses(host);
        // A node listens on the IPv4 address of this name, and Windows takes 2 s to report the refusal at ::1.
        return OperatingSystem.IsWindows() && host == "localhost" ? [.. all.OrderBy(static a => a.AddressFamily)] : all;
    }

    /// <summary>
    /// Resolves a name to this address from now on, for all nodes in this process. So it is only for a process that
    /// Paxtor owns, such as a pool's worker.
    /// </summary>
    public static void Pin(string host, IPAddress address) => Pinned[host] = address;

    /// <summary>
    /// Connects to a tunnel instead of this port from now on. Its use is limited like <see cref="Pin"/>.
    /// </summary>
    public static void AddTunnel(string host, int port, IPEndPoint tunnel) => Tunnels[$"{host} {port}"] = tunnel;

    /// <summary>Returns the tunnel that leads to a port, or null.</summary>
    public static IPEndPoint? TunnelTo(string host, int port) => Tunnels.GetValueOrDefault($"{host} {port}");
}
