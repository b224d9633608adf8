using Paxtor.Pool.Hosts;
using Paxtor.Transport;

namespace Paxtor;

/// <summary>A machine on which a pool starts workers.</summary>
/// <param name="Name">
/// The host name or address, optionally as <c>user@host</c>. No remote shell is used for this machine.
/// </param>
/// <param name="Slots">
/// The number of jobs that may run there concurrently, from 1 to 100,000. The default is null, for one per processor.
/// </param>
public sealed record PoolHost(string Name, int? Slots = null)
{
    /// <summary>
    /// The number of worker processes, from 1 to 1,000 and at most <see cref="Slots"/> if that is set. The default is
    /// 1.
    /// </summary>
    /// <remarks>
    /// The workers divide the host's slots and memory. A job that crashes its process affects only the jobs on that
    /// worker.
    /// </remarks>
    public int Workers { get; init; } = 1;

    /// <summary>
    /// The memory available to jobs that set <see cref="JobOptions.MemoryBytes"/>, in bytes, zero or more. The default
    /// is null, for all of the host's memory.
    /// </summary>
    public long? MemoryBytes { get; init; }

    /// <summary>
    /// Labels of your choice, such as <c>gpu</c>, that jobs can require with <see cref="JobOptions.Labels"/>. The
    /// default is none.
    /// </summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>
    /// The remote shell of this host. It is used even for <c>localhost</c>, which may be a forwarded port. Null for the
    /// pool's. Standbys do not learn it.
    /// </summary>
    internal RemoteShell? Shell { get; init; }

    /// <summary>Whether its workers start without a remote shell.</summary>
    internal bool IsHere => Shell is null && ThisMachine.HasName(Name);
}
