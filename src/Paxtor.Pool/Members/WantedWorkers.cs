using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Members;

/// <summary>
/// The workers that a master or one before it has started, and that the next one must watch and restart. The master's
/// record is written only when the members change, so a worker counts from its join, before its start completes.
/// Thread-safe.
/// </summary>
/// <param name="here">The name by which others reach this machine.</param>
internal sealed class WantedWorkers(string here)
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, PoolHost> hosts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (PoolHost Host, bool IsNew)> starting = new(StringComparer.Ordinal);

    /// <summary>Returns the host of each worker, by its name.</summary>
    public Dictionary<string, PoolHost> Read()
    {
        lock (gate)
            return new Dictionary<string, PoolHost>(hosts, StringComparer.Ordinal);
    }

    public void Inherit(IReadOnlyDictionary<string, PoolHost> workers)
    {
        lock (gate)
        {
            foreach ((string node, PoolHost host) in workers)
                hosts[node] = host;
        }
    }

    public void BeginStart(WorkerLocation location)
    {
        if (location.IsStandby)
            return;
        // The next master may run on another machine.
        PoolHost host = location.IsHere ? location.Settings with { Name = here } : location.Settings;
        lock (gate)
            starting[location.Node] = (host, !hosts.ContainsKey(location.Node));
    }

    /// <summary>Does nothing for a standby or an attached node.</summary>
    public void Join(string node)
    {
        lock (gate)
        {
            if (starting.TryGetValue(node, out (PoolHost Host, bool IsNew) start))
                hosts[node] = start.Host;
        }
    }

    /// <summary>Forgets a worker whose first start has failed. A lost one stays wanted.</summary>
    public void EndStart(string node, bool failed)
    {
        lock (gate)
        {
            if (starting.Remove(node, out (PoolHost Host, bool IsNew) start) && start.IsNew && failed)
                hosts.Remove(node);
        }
    }

    public void Remove(string node)
    {
        lock (gate)
            hosts.Remove(node);
    }
}
