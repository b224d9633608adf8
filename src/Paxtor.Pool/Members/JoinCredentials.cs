using System.Globalization;
using Paxtor.Transport;

namespace Paxtor.Pool.Members;

/// <summary>
/// The data that a node needs to join a pool. It contains the pool's secret. So it is sent over standard input or an
/// authenticated connection, and never stands on a command line or in a file.
/// </summary>
internal sealed record JoinCredentials
{
    /// <summary>The pool's name.</summary>
    public required string Pool { get; init; }

    /// <summary>The name of the pool's network. No two pools share one.</summary>
    public required string Network { get; init; }

    /// <summary>The name of the master's node.</summary>
    public required string Master { get; init; }

    /// <summary>The master's endpoint, <c>host:port</c>.</summary>
    public required string Endpoint { get; init; }

    /// <summary>The host in <see cref="Endpoint"/>.</summary>
    public string Host => Endpoint[..Endpoint.LastIndexOf(':')].Trim('[', ']');

    /// <summary>The port in <see cref="Endpoint"/>.</summary>
    public int Port => int.Parse(Endpoint.AsSpan(Endpoint.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);

    /// <summary>The pool's secret.</summary>
    public required string Secret { get; init; }

    /// <summary>
    /// Whether all members are on this machine, and reach each other on loopback. Then they do not encrypt.
    /// </summary>
    public bool IsLoopbackOnly { get; init; }

    /// <summary>The port of the master's lifeline.</summary>
    public required int LifelinePort { get; init; }

    public required PoolLimits Limits { get; init; }

    /// <summary>
    /// The incarnation of the node that joins. The master numbers each start of a node. So a worker that was cut off,
    /// and runs on for a while, is not taken for the next one with its name. 0 for the master, and where no master
    /// decides who joins.
    /// </summary>
    public long Incarnation { get; init; }

    /// <summary>Returns the security of connections in the pool. The caller owns it.</summary>
    public TransportSecurity OpenSecurity() =>
        ClusterSecret.Parse(Secret) is var secret && IsLoopbackOnly
            ? TransportSecurity.FromLoopbackSecret(secret)
            : TransportSecurity.FromSecret(secret);

    /// <summary>Does not contain the secret.</summary>
    public override string ToString() => $"{Pool} at {Endpoint}, incarnation {Incarnation}";
}
