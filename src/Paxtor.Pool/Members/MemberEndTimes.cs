using Paxtor.Foundation.Boundary;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Members;

/// <summary>
/// Knows when nodes that left the pool have certainly ended. A worker ends itself when it had no contact with the
/// master for longer than <see cref="PoolLimits.MasterGrace"/>. The master has no contact with a worker that it has
/// removed. So the worker has ended that long after any node learned of the removal, or earlier if its end was seen.
/// Each incarnation of a node ends by itself. The end of an attached node is never known, because it goes on without
/// the pool.
/// </summary>
internal sealed class MemberEndTimes(TimeProvider time, TimeSpan grace) : IDisposable
{
    /// <summary>Allows for clocks that differ, and for the time that the end itself takes.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private readonly Dictionary<(string Node, long Incarnation), Ending> ending = [];

    /// <summary>The last end of each node that was seen. It is also of use to callers that ask late.</summary>
    private readonly Dictionary<string, (long Incarnation, WorkerEnd How)> seen = new(StringComparer.Ordinal);

    private readonly HashSet<string> goingOn = new(StringComparer.Ordinal);
    private bool isClosed;

    /// <summary>Records that a member was removed now.</summary>
    public void Begin(PoolMemberInfo member)
    {
        lock (gate)
        {
            if (isClosed)
                return;
            // A master that was only paused goes on, too.
            if (member.Role.IsAttached() || member.Role == PoolRole.Master)
            {
                goingOn.Add(member.Node);
                return;
            }

            // The end of a worker can be seen before its removal is announced.
            if (
                seen.TryGetValue(member.Node, out (long Incarnation, WorkerEnd) last)
                && last.Incarnation == member.Incarnation
            )
                return;

            if (ending.TryGetValue((member.Node, member.Incarnation), out Ending? known))
            {
                // It was a member again meanwhile, so the time starts again.
                known.Timer.Change(grace + Margin, Timeout.InfiniteTimeSpan);
                return;
            }

            ITimer timer = Detached.CreateTimer(time, _ => End(member.Node, member.Incarnation), null, grace + Margin);
            ending[(member.Node, member.Incarnation)] = new Ending(member, timer);
        }
    }

    /// <summary>The nodes that were removed, and may run yet.</summary>
    public IReadOnlyList<PoolMemberInfo> Awaited
    {
        get
        {
            lock (gate)
                return [.. ending.Values.Select(static e => e.Member)];
        }
    }

    /// <summary>Records that a node has ended.</summary>
    /// <param name="node">Its name.</param>
    /// <param name="incarnation">Its incarnation.</param>
    /// <param name="how">The way in which it ended. Null if only the passing of time shows the end.</param>
    public void End(string node, long incarnation, WorkerEnd? how = null)
    {
        lock (gate)
        {
            if (!seen.TryGetValue(node, out (long Incarnation, WorkerEnd) last) || last.Incarnation <= incarnation)
            {
                if (how is not null)
                    seen[node] = (incarnation, how);
                else if (last.Incarnation < incarnation)
                    seen.Remove(node);
            }

            if (!ending.Remove((node, incarnation), out Ending? known))
                return;
            known.Timer.Dispose();
            known.Ended.SetResult();
        }
    }

    /// <summary>
    /// The incarnations of a node that were removed, and may run yet. Each is returned once, to the caller that asks
    /// the master for its end.
    /// </summary>
    public IReadOnlyList<long> TakeUnasked(string node)
    {
        lock (gate)
        {
            List<Ending> unasked = [.. ending.Values.Where(e => !e.IsAsked && e.Member.Node == node)];
            unasked.ForEach(static e => e.IsAsked = true);
            return unasked.ConvertAll(static e => e.Member.Incarnation);
        }
    }

    /// <summary>Completes when all incarnations of a node that have been removed by now have ended.</summary>
    /// <returns>The way in which the last one ended. Null if it is unknown.</returns>
    /// <exception cref="PoolException">The node was attached.</exception>
    public Task<WorkerEnd?> WhenEndedAsync(string node, CancellationToken cancellationToken) =>
        WhenEndedAsync(node, incarnation: null, cancellationToken);

    /// <summary>The same for one incarnation that has been removed, or with null for all.</summary>
    public async Task<WorkerEnd?> WhenEndedAsync(string node, long? incarnation, CancellationToken cancellationToken)
    {
        Task all;
        lock (gate)
        {
            if (goingOn.Contains(node))
                throw new PoolException(
                    $"{node} was an attached node and keeps running without the pool, so it is "
                        + "unknown when its jobs finish."
                );
            all = Task.WhenAll(
                ending
                    .Where(e => e.Key.Node == node && IsMeant(e.Key.Incarnation))
                    .Select(static e => e.Value.Ended.Task)
            );
        }

        await all.WaitAsync(cancellationToken).ConfigureAwait(false);
        lock (gate)
            return seen.TryGetValue(node, out var last) && IsMeant(last.Incarnation) ? last.How : null;

        bool IsMeant(long other) => incarnation is null || other == incarnation;
    }

    public void Dispose()
    {
        lock (gate)
        {
            isClosed = true;
            foreach (Ending known in ending.Values)
            {
                known.Timer.Dispose();
                known.Ended.SetException(
                    new ObjectDisposedException(
                        nameof(PoolNode),
                        "The pool's node was stopped before the other member's exit was confirmed."
                    )
                );
            }

            ending.Clear();
        }
    }

    /// <param name="Member">The node.</param>
    /// <param name="Timer">Fires when the node has certainly ended.</param>
    private sealed record Ending(PoolMemberInfo Member, ITimer Timer)
    {
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsAsked { get; set; }
    }
}
