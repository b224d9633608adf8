using System.Net;
using System.Net.NetworkInformation;

namespace Paxtor.Transport;

/// <summary>Recognizes the names and addresses of the machine on which this process runs.</summary>
internal static class ThisMachine
{
    private static readonly Lazy<HashSet<string>> Local = new(LocalNames);

    /// <summary>Whether a host is this machine. Compares its names and addresses, without asking a server.</summary>
    public static bool HasName(string host) =>
        host is "localhost" or "127.0.0.1" or "::1" || Local.Value.Contains(host);

    /// <summary>Whether a host is this machine, by a name of its own or by any other way to say loopback.</summary>
    public static bool Is(string host) =>
        HasName(host)
        || host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static HashSet<string> LocalNames()
    {
        string name = Dns.GetHostName();
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase)
        {
            "localhost",
            "127.0.0.1",
            "::1",
            name,
            name.Split('.')[0],
        };
        foreach (NetworkInterface card in NetworkInterface.GetAllNetworkInterfaces())
            names.UnionWith(card.GetIPProperties().UnicastAddresses.Select(static a => a.Address.ToString()));
        return names;
    }
}
