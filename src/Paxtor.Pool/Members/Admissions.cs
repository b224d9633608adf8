namespace Paxtor.Pool.Members;

/// <summary>Decides which nodes may join a pool, and which are still its members. Thread-safe.</summary>
internal sealed class Admissions(PoolNode master, PoolOptions options, MasterLifetime lifetime, WantedWorkers wanted)
{
    /// <summary>The high bits of an incarnation are the term, so no master repeats another's numbers.</summary>
    private const int TermShift = 20;

    /// <summary>The time that a worker needs to exit, as in <see cref="MemberEndTimes"/>.</summary>
    private static readonly TimeSpan EndMargin = TimeSpan.FromSeconds(2);

    /// <summary>Nodes that are being started or attached, each with the incarnation that it will have.</summary>
    private readonly Dictionary<string, long> expected = new(StringComparer.Ordinal);

    /// <summary>The members of the previous master, which have not come to this one yet.</summary>
    private readonly HashSet<PoolMemberInfo> returning = [];

    /// <summary>The nodes that had contact with this master while there were <see cref="returning"/> members.</summary>
    private readonly HashSet<(string Node, long Incarnation)> answered = [];

    private long lastIncarnation;

    /// <summary>The number of masters that the pool had before this one.</summary>
    public int Term { get; private set; }

    /// <summary>Whether the pool stops, or has stopped.</summary>
    public bool IsStopping => lifetime.Stopping.IsCancellationRequested;

    /// <summary>Expects the members of the previous master. Call it before any node can ask to join.</summary>
    public void Inherit(int term, IEnumerable<PoolMemberInfo> members)
    {
        Term = term;
        lastIncarnation = (long)Term << TermShift;
        returning.UnionWith(members.Where(m => m.Node != master.Name));
    }

    public PoolMemberInfo? Find(string node) => master.Roster.Now.FirstOrDefault(m => m.Node == node);

    /// <summary>
    /// Lets a node join under this name, and returns its new incarnation. Null if a node with this name is expected
    /// already, or if the pool is stopping.
    /// </summary>
    public long? Expect(string node)
    {
        lock (lifetime.Gate)
        {
            if (lifetime.IsClosed || expected.ContainsKey(node))
                return null;
            lastIncarnation++;
            expected.Add(node, lastIncarnation);
            return lastIncarnation;
        }
    }

    public void StopExpecting(string node)
    {
        lock (lifetime.Gate)
            expected.Remove(node);
    }

    /// <summary>Makes a node a member.</summary>
    /// <returns>The reason of a refusal. Null if the node is a member now.</returns>
    public string? Admit(PoolMemberInfo member)
    {
        // In one step with the check: an abandoned start first removes the node's name from those expected, and then
        // the node from the table.
        lock (lifetime.Gate)
        {
            if (lifetime.IsClosed)
                return lifetime.ClosedMessage;
            bool hasReturned = returning.Remove(member);
            if (hasReturned)
                return null;
            if (!expected.TryGetValue(member.Node, out long incarnation) || incarnation != member.Incarnation)
                return $"The master does not expect {member.Node}: its start was abandoned.";
            wanted.Join(member.Node);
            bool isAdded = master.Roster.Add(member);
            return isAdded ? null : $"The pool {options.Name} already has a member named {member.Node}.";
        }
    }

    /// <summary>Whether a node is a member, or is being started. Asked for its lifeline.</summary>
    public bool IsKept(string node, long incarnation)
    {
        lock (lifetime.Gate)
        {
            if (returning.Count > 0)
                answered.Add((node, incarnation));
            if (expected.TryGetValue(node, out long awaited) && awaited == incarnation)
                return true;
        }

        // Use the published member list, so that a master that cannot publish terminates no worker.
        return master.Members.Any(m => m.Node == node && m.Incarnation == incarnation);
    }

    /// <summary>Removes a member from the pool, if it is one.</summary>
    public void RemoveMember(string node, long incarnation)
    {
        lock (lifetime.Gate)
        {
            PoolMemberInfo? member = Find(node);
            if (member is null || member.Incarnation != incarnation)
                return;
            // It was in the record until now, so that the next master would watch for its end.
            if (member.IsDraining)
                wanted.Remove(node);
            master.Roster.Remove(member);
        }
    }

    /// <summary>
    /// Removes the previous master's members that have not joined this one. They had no contact with a master for the
    /// whole grace period, so they have exited.
    /// </summary>
    public async Task RemoveMissingAsync()
    {
        try
        {
            await Task.Delay(options.MasterGrace + EndMargin, master.Time, lifetime.Stopping).ConfigureAwait(false);
            PoolMemberInfo[] missing;
            lock (lifetime.Gate)
            {
                missing = [.. returning];
                returning.Clear();
            }

            foreach (PoolMemberInfo member in missing)
            {
                RemoveMember(member.Node, member.Incarnation);
                await master
                    .Table.WhenAsync(member.Node, member.Incarnation, isMember: false, lifetime.Stopping)
                    .ConfigureAwait(false);
                // Its jobs can run again at once. One that did have contact lives on for a while.
                lock (lifetime.Gate)
                {
                    if (!answered.Contains((member.Node, member.Incarnation)))
                        master.Ends.End(member.Node, member.Incarnation);
                }
            }
        }
        catch (OperationCanceledException) when (lifetime.Stopping.IsCancellationRequested)
        {
            // The pool stops.
        }
    }
}
