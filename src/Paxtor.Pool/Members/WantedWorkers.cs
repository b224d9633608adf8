using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Members;

/// <summary>
/// The workers that a master or one before it has started, and that the next one must watch and restart: the host of
/// each, by its name. Not thread-safe.
/// </summary>
/// <param name="here">The name by which others reach this machine.</param>
internal sealed class WantedWorkers(string here)
{
    private readonly Dictionary<string, PoolHost> kept = new(StringComparer.Ordinal);
    private readonly Dictionary<string, PoolHost> requested = new(StringComparer.Ordinal);

    public IEnumerable<PoolHost> Hosts => kept.Values;

    /// <summary>Notes a worker whose start may still fail.</summary>
    public void Request(WorkerLocation location) => requested[location.Node] = HostOf(location);

    public void Keep(WorkerLocation location) => kept[location.Node] = HostOf(location);

    public void Inherit(MasterRecord record)
    {
        foreach ((string node, PoolHost host) in record.Workers)
            kept[node] = host;
    }

    public void Remove(string node) => kept.Remove(node);

    /// <summary>
    /// Returns the workers for the record of these members. A start completes only after the record of the worker's
    /// join was written, and it may be the last record, so it must already name the worker.
    /// </summary>
    public Dictionary<string, PoolHost> For(IEnumerable<PoolMemberInfo> members)
    {
        Dictionary<string, PoolHost> all = new(kept, StringComparer.Ordinal);
        foreach (PoolMemberInfo member in members)
        {
            if (member.Role == PoolRole.Worker && requested.TryGetValue(member.Node, out PoolHost? host))
                all.TryAdd(member.Node, host);
        }

        return all;
    }

    // The next master may run on another machine.
    private PoolHost HostOf(WorkerLocation location) =>
        location.IsHere ? location.Settings with { Name = here } : location.Settings;
}
