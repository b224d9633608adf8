using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Paxtor.Pool.Launching;

/// <summary>Two loopback ports of a host, for the master's node and for its lifelines.</summary>
internal sealed record TunnelPorts(int Node, int Lifeline)
{
    /// <summary>
    /// Returns ports of this host that are free now. ssh could choose them, but tells them only at some log levels.
    /// </summary>
    public static TunnelPorts FindFree()
    {
        using TcpListener one = new(IPAddress.Loopback, 0);
        using TcpListener other = new(IPAddress.Loopback, 0);
        one.Start();
        other.Start();
        return new(((IPEndPoint)one.LocalEndpoint).Port, ((IPEndPoint)other.LocalEndpoint).Port);
    }

    /// <summary>Returns null if the text is not from <see cref="Write"/>.</summary>
    public static TunnelPorts? Read(string text) =>
        text.Split(',') is [var first, var second]
        && ushort.TryParse(first, CultureInfo.InvariantCulture, out ushort node)
        && ushort.TryParse(second, CultureInfo.InvariantCulture, out ushort lifeline)
            ? new(node, lifeline)
            : null;

    public string Write() => $"{Node},{Lifeline}";
}

/// <summary>The verdict of a worker that cannot connect to its master.</summary>
/// <param name="Free">The ports that it offers for a tunnel.</param>
/// <param name="Reason">What it has tried, and the remedy.</param>
internal sealed record NoRoute(TunnelPorts Free, string Reason)
{
    public const string Remedy =
        "Set --master-host or PoolOptions.Host to an address of the master that this host can reach, and allow TCP "
        + "connections to all its ports.";

    public const string TunnelRemedy = "Or let its sshd forward remote ports (AllowTcpForwarding yes).";

    private const string Word = "NO-ROUTE";

    /// <summary>Returns null for any other verdict.</summary>
    public static NoRoute? Read(string? verdict) =>
        verdict?.Split(' ', 3) is [Word, var ports, var reason] && TunnelPorts.Read(ports) is { } free
            ? new(free, reason)
            : null;

    public string Write() => $"{Word} {Free.Write()} {Reason.ReplaceLineEndings(" ")}";
}
