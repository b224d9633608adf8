using System.ComponentModel;
using System.Runtime.InteropServices;
using Paxtor.Pool.Workers;

namespace Paxtor;

/// <summary>A host for workers.</summary>
/// <param name="Name">Its name or address. No remote shell is used if it is this machine.</param>
/// <param name="Slots">
/// How many jobs may run there at the same time. Null, the default, for as many as it has processors.
/// </param>
public sealed record PoolHost(string Name, int? Slots = null)
{
    /// <summary>Creates a host with several workers: <c>new PoolHost("render1", Workers: 2)</c>.</summary>
    /// <remarks>
    /// Without a parameter between, it would capture <c>new PoolHost("render1", 2)</c>. With an <c>int</c>, F# could
    /// not choose between it and the property in <c>PoolHost("render1", Workers = 2)</c>.
    /// </remarks>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public PoolHost(string Name, [Optional] ValueTuple unused, long Workers)
        : this(Name) => this.Workers = checked((int)Workers);

    /// <summary>
    /// Creates a host whose name is still to be set. Configuration binding and JSON cannot choose between the other
    /// constructors.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public PoolHost()
        : this(string.Empty) { }

    /// <summary>
    /// The number of worker processes. They divide the slots and the memory. The default is 1. A job that ends its
    /// process ends only those that run beside it there.
    /// </summary>
    public int Workers { get; init; } = 1;

    /// <summary>
    /// The memory for jobs that say how much they need, in bytes. Null, the default, for all that the host has.
    /// </summary>
    public long? MemoryBytes { get; init; }

    /// <summary>
    /// What the host has, in words of your choice, such as <c>gpu</c>. Jobs ask for it by
    /// <see cref="JobOptions.Labels"/>.
    /// </summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>
    /// The remote shell of this host. It is used even for <c>localhost</c>, which may be a forwarded port. Null for the
    /// pool's. Standbys do not learn it.
    /// </summary>
    internal RemoteShell? Shell { get; init; }

    /// <summary>Whether its workers start without a remote shell.</summary>
    internal bool IsHere => Shell is null && WorkerLocation.IsThisMachine(Name);
}
