using Microsoft.Extensions.Logging;
using Paxtor.Pool.Jobs;

namespace Paxtor.Pool.Members;

/// <summary>
/// The part of a master that drains members. The list of the members says which ones are drained, so every member knows
/// it, and the next master goes on with it.
/// </summary>
internal sealed partial class PoolMaster
{
    private static readonly TimeSpan DrainCheck = TimeSpan.FromMilliseconds(100);

    /// <summary>The workers that were drained, by their incarnations. They are not started again.</summary>
    private readonly HashSet<(string Node, long Incarnation)> drained = [];

    /// <summary>
    /// Begins to drain a member. It gets no new jobs, and leaves the pool when it has finished those that it has. Does
    /// nothing if it is being drained.
    /// </summary>
    /// <param name="node">The name of its node.</param>
    /// <param name="asked">
    /// The member's incarnation, if a master was asked to drain it before, and the reply was lost. The member may have
    /// left since. Otherwise 0.
    /// </param>
    /// <exception cref="PoolException">The member cannot be drained.</exception>
    public void Drain(string node, long asked = 0)
    {
        PoolMemberInfo member;
        lock (gate)
        {
            if (stop is not null)
                throw new PoolException($"The pool {options.Name} is stopping.");
            PoolMemberInfo? found = Find(node);
            if (found is { IsDraining: true } || (asked != 0 && found?.Incarnation != asked))
                return;
            member = found ?? throw new PoolException($"The pool {options.Name} currently has no member named {node}.");
            if (ReasonToKeep(member) is { } reason)
                throw new PoolException($"{node} cannot be drained: {reason}");
            drained.Add((node, member.Incarnation));
            Node.Roster.Drain(member);
        }

        LogDrains(log, node);
        _ = FinishDrainAsync(member);
    }

    private string? ReasonToKeep(PoolMemberInfo member)
    {
        if (member.Node == Node.Name)
            return "it is the master, and the pool cannot run without it. Stop the pool instead.";
        if (member.Role == PoolRole.Standby)
            return "it is a standby, and has no jobs.";
        // Members that run marked jobs only are no replacement for a worker.
        return Node.Roster.Now.Any(m =>
            m != member
            && !m.IsDraining
            && Node.Limits.TakesJobs(m.Role)
            && (m.Role != PoolRole.Attached || member.Role == PoolRole.Attached)
        )
            ? null
            : "no other member could run its jobs. Start another worker first, or stop the pool.";
    }

    private bool IsDrained(string node, long incarnation)
    {
        lock (gate)
            return drained.Contains((node, incarnation));
    }

    /// <summary>Waits until a member that is drained has finished its jobs, and removes it from the pool.</summary>
    private async Task FinishDrainAsync(PoolMemberInfo member)
    {
        try
        {
            // First, no member gives it new jobs. Members that join later know from the beginning that it is drained.
            foreach (PoolMemberInfo other in Node.Roster.Now.Where(m => m != member))
                await WhenAsync(other, member, h => h.LeavesAloneAsync(member.Node, member.Incarnation))
                    .ConfigureAwait(false);
            await WhenAsync(member, member, static h => h.IsDrainedAsync()).ConfigureAwait(false);
            Strike(member.Node, member.Incarnation);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The pool stops.
        }
    }

    /// <summary>Asks a member until its reply is true, or until it or the drained member has left.</summary>
    private async Task WhenAsync(PoolMemberInfo asked, PoolMemberInfo member, Func<IJobHost, ValueTask<bool>> question)
    {
        while (Node.Roster.Now is var members && members.Contains(asked) && members.Contains(member))
        {
            try
            {
                if (await question(jobs!.HostOf(asked.Node)).AsTask().WaitAsync(stopping.Token).ConfigureAwait(false))
                    return;
            }
            catch (PaxtorException)
            {
                // The member is back soon, or it is removed.
            }

            await Task.Delay(DrainCheck, Node.Time, stopping.Token).ConfigureAwait(false);
        }
    }

    [LoggerMessage(
        EventId = 526,
        Level = LogLevel.Information,
        Message = "{Node} is being drained: it receives no new jobs, and will leave the pool "
            + "when its jobs have finished."
    )]
    private static partial void LogDrains(ILogger log, string node);
}
