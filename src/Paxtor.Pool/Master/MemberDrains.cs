using Microsoft.Extensions.Logging;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Master;

/// <summary>
/// Drains members of a pool. The list of the members says which ones are draining, so every member knows it, and the
/// next master can continue. Thread-safe.
/// </summary>
internal sealed partial class MemberDrains(
    PoolNode master,
    PoolOptions options,
    MasterLifetime lifetime,
    Admissions admissions,
    ILogger log
)
{
    private static readonly TimeSpan DrainCheck = TimeSpan.FromMilliseconds(100);

    /// <summary>The workers that were drained, by their incarnations. They are not started again.</summary>
    private readonly HashSet<(string Node, long Incarnation)> drained = [];

    /// <summary>Reaches the members' jobs. Set before any node can join.</summary>
    public JobDispatcher? Jobs { private get; set; }

    /// <summary>Notes the drains that the previous master has begun, so that those workers are not restarted.</summary>
    public void Inherit(MasterRecord record)
    {
        lock (lifetime.Gate)
        {
            foreach (PoolMemberInfo member in record.Members.Where(static m => m.IsDraining))
                drained.Add((member.Node, member.Incarnation));
        }
    }

    /// <summary>Continues the drains that the previous master has begun.</summary>
    public void Resume(MasterRecord record)
    {
        foreach (PoolMemberInfo member in record.Members.Where(static m => m.IsDraining))
            _ = FinishDrainAsync(member);
    }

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
    public void Drain(string node, long asked)
    {
        PoolMemberInfo member;
        lock (lifetime.Gate)
        {
            lifetime.ThrowIfClosed();
            PoolMemberInfo? found = admissions.Find(node);
            bool hasLeft = asked != 0 && found?.Incarnation != asked;
            if (hasLeft || found?.IsDraining == true)
                return;
            member = found ?? throw new PoolException($"The pool {options.Name} currently has no member named {node}.");
            string? reason = ReasonToKeep(member);
            if (reason is not null)
                throw new PoolException($"{node} cannot be drained: {reason}");
            drained.Add((node, member.Incarnation));
            master.Roster.Drain(member);
        }

        LogDrains(log, node);
        _ = FinishDrainAsync(member);
    }

    private string? ReasonToKeep(PoolMemberInfo member)
    {
        if (member.Node == master.Name)
            return "it is the master, and the pool cannot run without it. Stop the pool instead.";
        if (member.Role == PoolRole.Standby)
            return "it is a standby, and has no jobs.";
        // Members that run marked jobs only are no replacement for a worker.
        bool hasReplacement = master.Roster.Now.Any(m =>
            m != member
            && !m.IsDraining
            && master.Limits.TakesJobs(m.Role)
            && (m.Role != PoolRole.Attached || member.Role == PoolRole.Attached)
        );
        return hasReplacement
            ? null
            : "no other member could run its jobs. Start another worker first, or stop the pool.";
    }

    public bool IsDrained(string node, long incarnation)
    {
        lock (lifetime.Gate)
            return drained.Contains((node, incarnation));
    }

    /// <summary>Waits until a member that is drained has finished its jobs, and removes it from the pool.</summary>
    private async Task FinishDrainAsync(PoolMemberInfo member)
    {
        try
        {
            // First, no member gives it new jobs. Members that join later know from the beginning that it is drained.
            foreach (PoolMemberInfo other in master.Roster.Now.Where(m => m != member))
                await PollAsync(other, member, h => h.LeavesAloneAsync(member.Node, member.Incarnation))
                    .ConfigureAwait(false);
            await PollAsync(member, member, static h => h.IsDrainedAsync()).ConfigureAwait(false);
            admissions.RemoveMember(member.Node, member.Incarnation);
        }
        catch (OperationCanceledException) when (lifetime.Stopping.IsCancellationRequested)
        {
            // The pool stops.
        }
    }

    /// <summary>Asks a member until its reply is true, or until it or the drained member has left.</summary>
    private async Task PollAsync(PoolMemberInfo asked, PoolMemberInfo member, Func<IJobHost, ValueTask<bool>> question)
    {
        while (true)
        {
            IReadOnlyList<PoolMemberInfo> members = master.Roster.Now;
            if (!members.Contains(asked) || !members.Contains(member))
                return;
            try
            {
                Task<bool> reply = question(Jobs!.HostOf(asked.Node)).AsTask();
                if (await reply.WaitAsync(lifetime.Stopping).ConfigureAwait(false))
                    return;
            }
            catch (PaxtorException)
            {
                // The member is back soon, or it is removed.
            }

            await Task.Delay(DrainCheck, master.Time, lifetime.Stopping).ConfigureAwait(false);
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
