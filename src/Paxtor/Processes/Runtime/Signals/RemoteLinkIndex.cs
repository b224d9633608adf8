namespace Paxtor.Processes;

/// <summary>
/// Finds the processes of this node that have had a link or monitor with another node, in either direction. They are
/// notified when that node is lost.
/// </summary>
internal sealed class RemoteLinkIndex
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, HashSet<ProcessCell>> byNode = new(StringComparer.Ordinal);

    /// <summary>The number of entries: one for each pair of a node and a process.</summary>
    public int Count
    {
        get
        {
            lock (gate)
                return byNode.Values.Sum(static c => c.Count);
        }
    }

    /// <summary>
    /// Adds a process that has not ended. The caller holds the process's lock, so the end of the process comes later
    /// and removes it.
    /// </summary>
    public void Add(string node, ProcessCell cell)
    {
        lock (gate)
        {
            if (!byNode.TryGetValue(node, out HashSet<ProcessCell>? cells))
                byNode[node] = cells = [];
            cells.Add(cell);
            cell.HasRemoteLinks = true;
        }
    }

    /// <summary>Returns the processes that have had links or monitors with a node, ordered by their numbers.</summary>
    public ProcessCell[] Of(string node)
    {
        lock (gate)
            return byNode.TryGetValue(node, out HashSet<ProcessCell>? cells)
                ? [.. cells.OrderBy(static c => c.Number)]
                : [];
    }

    /// <summary>Removes a process that has ended.</summary>
    public void Remove(ProcessCell cell)
    {
        lock (gate)
        {
            // A ConcurrentDictionary allows removal during enumeration.
            foreach (string node in byNode.Keys)
                Take(node, cell);
        }
    }

    /// <summary>
    /// Removes a process that no longer has links and monitors with a node. The caller holds the process's lock.
    /// </summary>
    public void Remove(string node, ProcessCell cell)
    {
        lock (gate)
            Take(node, cell);
    }

    private void Take(string node, ProcessCell cell)
    {
        if (byNode.TryGetValue(node, out HashSet<ProcessCell>? cells) && cells.Remove(cell) && cells.Count == 0)
            byNode.Remove(node);
    }
}
