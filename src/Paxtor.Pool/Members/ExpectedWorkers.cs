namespace Paxtor.Pool.Members;

/// <summary>
/// Remembers which workers were lost a short time ago and have not come back. The master starts them again, so jobs can
/// wait for them. Thread-safe.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="limit">The time for which a lost worker is expected.</param>
/// <param name="startedAt">
/// Returns when a worker's start began, if it is under way and its host has answered. A start that began within the
/// limit is awaited, since it has a limit of its own.
/// </param>
internal sealed class ExpectedWorkers(TimeProvider time, TimeSpan limit, Func<string, long?> startedAt)
{
    private readonly Dictionary<string, long> lostAt = new(StringComparer.Ordinal);

    /// <summary>Whether a lost worker is expected to come back.</summary>
    public bool Any
    {
        get
        {
            lock (lostAt)
                return lostAt.Keys.Any(Contains);
        }
    }

    /// <summary>The workers that were lost and are not back, however long ago.</summary>
    public IReadOnlyList<string> Nodes
    {
        get
        {
            lock (lostAt)
                return [.. lostAt.Keys];
        }
    }

    /// <summary>Whether this worker is expected to come back.</summary>
    public bool Contains(string node)
    {
        lock (lostAt)
            return lostAt.TryGetValue(node, out long at)
                && time.GetElapsedTime(at, startedAt(node) ?? time.GetTimestamp()) < limit;
    }

    /// <summary>Records that members have left.</summary>
    public void Lost(IEnumerable<PoolMemberInfo> members)
    {
        foreach (PoolMemberInfo member in members.Where(static m => m is { Role: PoolRole.Worker, IsDraining: false }))
            Expect(member.Node);
    }

    /// <summary>Records that another worker of this name will join.</summary>
    public void Expect(string node)
    {
        lock (lostAt)
            lostAt[node] = time.GetTimestamp();
    }

    /// <summary>Records that members have joined.</summary>
    public void Joined(IEnumerable<PoolMemberInfo> members)
    {
        lock (lostAt)
        {
            foreach (PoolMemberInfo member in members)
                lostAt.Remove(member.Node);
        }
    }
}
