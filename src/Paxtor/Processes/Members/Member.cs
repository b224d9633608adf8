using System.Net;
using System.Net.Sockets;
using Paxtor.Coordination;
using Paxtor.Sessions;
using Paxtor.Transport;

namespace Paxtor.Processes;

/// <summary>A node that has a session, with data that only nodes need.</summary>
/// <param name="Public">The data for the application.</param>
/// <param name="Classes">The numbers of the process classes whose names it takes.</param>
/// <param name="Revision">
/// The revision at which the node got its session. Of two incarnations of a node, the later one has the higher
/// revision.
/// </param>
internal sealed record Member(ClusterMember Public, IReadOnlyList<ulong> Classes, long Revision)
{
    private readonly CancellationTokenSource left = new();

    /// <summary>The lease of the session.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>See <see cref="SessionRecord.KeepsOutNames"/>.</summary>
    public bool KeepsOutNames { get; init; }

    /// <summary>See <see cref="Sessions.SessionRecord.IsLeaving"/>.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>See <see cref="Sessions.SessionRecord.Process"/>.</summary>
    public string Process { get; init; } = "";

    /// <summary>See <see cref="SessionRecord.Versions"/>.</summary>
    public IReadOnlyList<ClassVersion> Versions { get; init; } = [];

    /// <summary>See <see cref="SessionRecord.Backplane"/>.</summary>
    public string Backplane { get; init; } = "";

    /// <summary>See <see cref="SessionRecord.Protocol"/>.</summary>
    public int Protocol { get; init; } = NodeProtocol.Current;

    public string Name => Public.Name;

    public long Incarnation => Public.Incarnation;

    /// <summary>The endpoint at which the node can be dialed. Null when it does not listen.</summary>
    public string? Endpoint => Public.Endpoint;

    /// <summary>
    /// Whether the session has ended. Then the node has lost its names, and has most likely died. Thread-safe.
    /// </summary>
    public bool HasLeft => left.IsCancellationRequested;

    /// <summary>Cancelled, on the loop, when the session has ended. Thread-safe.</summary>
    public CancellationToken Left => left.Token;

    /// <summary>Called on the loop when the session has ended.</summary>
    public void SetLeft() => left.Cancel();

    /// <summary>Returns whether the node takes names of a process class.</summary>
    public bool Declares(string className) => Classes.Contains(ClassId.Of(className));

    /// <summary>Returns the node's version of a class; null when it advertises none. Thread-safe.</summary>
    public ClassVersion? VersionOf(string className)
    {
        ulong id = ClassId.Of(className);
        for (int i = 0; i < Versions.Count; i++)
        {
            if (Versions[i].Id == id)
                return Versions[i];
        }

        return null;
    }
}

/// <summary>
/// Computes the number of a process class between nodes: FNV-1a with 64 bits over the UTF-8 bytes of its name.
/// </summary>
internal static class ClassId
{
    /// <summary>Returns the numbers of all classes that can have names on this node.</summary>
    public static ulong[] Of(ProcessDeclarations declarations) =>
        declarations.HostsNames
            ? [.. declarations.All.Where(static d => !d.LacksServices).Select(static d => Of(d.Name)).Order()]
            : [];

    public static ulong Of(string name) => Fnv1a.Hash(name);
}

/// <summary>Finds the endpoint at which other nodes can reach this one.</summary>
internal static class AdvertisedEndpoint
{
    /// <param name="name">The node's name.</param>
    /// <param name="advertise">The configured endpoint for other nodes. Null when it is not set.</param>
    /// <param name="listen">The configured endpoint to listen on. Null when the node does not listen.</param>
    /// <param name="bound">The endpoint on which the node really listens, with the chosen port.</param>
    /// <returns>The endpoint, <c>host:port</c>. Null when the node does not listen.</returns>
    public static string? Of(string name, string? advertise, string? listen, IPEndPoint? bound)
    {
        if (advertise is not null)
            return advertise;
        if (listen is null || bound is null)
            return null;
        int colon = listen.LastIndexOf(':');
        string host = listen[..colon];
        string address = host is ['[', .., ']'] ? host[1..^1] : host;
        bool isAny =
            host == "*"
            || (
                IPAddress.TryParse(address, out IPAddress? parsed)
                && (parsed.Equals(IPAddress.Any) || parsed.Equals(IPAddress.IPv6Any))
            );
        if (isAny)
        {
            host = NodeName.HostOf(name);
            if (IPAddress.TryParse(host, out IPAddress? named) && named.AddressFamily == AddressFamily.InterNetworkV6)
                host = $"[{host}]";
        }

        return $"{host}:{bound.Port}";
    }
}
