using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Members;
using Paxtor.Pool.Platform;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Master;

/// <summary>
/// Learns from shells and lifelines when members exit, and makes them all exit when the pool stops. Thread-safe.
/// </summary>
internal sealed partial class MemberExits(
    PoolNode master,
    PoolOptions options,
    MasterLifetime lifetime,
    Admissions admissions,
    WorkerStarter starter,
    ILogger log
)
{
    /// <summary>
    /// The time that workers have to leave in order. After it they are killed, or their lifeline is closed.
    /// </summary>
    public static readonly TimeSpan LeaveTime = PoolNode.StopTimeout * 2 + TimeSpan.FromSeconds(1);

    /// <summary>The pause before a master without a connection to a worker's shell tries again.</summary>
    private static readonly TimeSpan WatchPause = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<(string Node, long Incarnation), ShellProcess> shells = new();

    /// <summary>The members that the shutdown waits for. Each is completed when its lifeline ends.</summary>
    private readonly ConcurrentDictionary<(string Node, long Incarnation), TaskCompletionSource> leaving = new();

    /// <summary>Takes over the shell of a worker that has started.</summary>
    public void Watch(WorkerLocation location, long incarnation, ShellProcess shell)
    {
        shells[(location.Node, incarnation)] = shell;
        _ = WatchAsync(location, incarnation, shell);
    }

    /// <summary>Waits for the end of a worker's shell, which reports the worker's end.</summary>
    private async Task WatchAsync(WorkerLocation location, long incarnation, ShellProcess shell)
    {
        await shell.Ended.ConfigureAwait(false);
        WorkerEnd? end = shell.WorkerEnd;
        // Without the report, a remote shell has only lost its connection, and the worker goes on. A shell on this
        // machine was killed, and has not killed the child processes of the worker.
        if (end is not null || location.IsHere)
        {
            admissions.RemoveMember(location.Node, incarnation);
            bool hasEnded = end is not null;
            if (!hasEnded)
                hasEnded = WorkerProcessTree.Kill(shell.Id!);
            if (hasEnded)
                master.Ends.End(location.Node, incarnation, end);
            OnLifelineEnded(location.Node, incarnation);
        }
        else
        {
            PoolMemberInfo? worker = master
                .Members.Concat(master.Ends.Awaited)
                .FirstOrDefault(m => m.Node == location.Node && m.Incarnation == incarnation);
            if (worker is not null)
                _ = WatchAgainAsync(location, worker);
        }

        shells.TryRemove((location.Node, incarnation), out _);
        await shell.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Waits for the end of a worker whose shell has no connection to this master. Returns when the end is known, or
    /// the pool stops.
    /// </summary>
    public async Task WatchAgainAsync(WorkerLocation location, PoolMemberInfo worker)
    {
        if (worker.WorkerId.Length == 0)
            return;
        // Also completes, with an error, when the pool stops.
        Task known = master.WhenEndedAsync(worker.Node, worker.Incarnation, lifetime.Stopping);
        while (!known.IsCompleted)
        {
            try
            {
                ShellProcess shell = starter.WatchEnd(location, worker.WorkerId);
                await using (shell.ConfigureAwait(false))
                {
                    await Task.WhenAny(shell.Ended, known).ConfigureAwait(false);
                    WorkerEnd? end = shell.Ended.IsCompleted ? shell.WorkerEnd : null;
                    if (end is not null)
                    {
                        master.Ends.End(worker.Node, worker.Incarnation, end);
                        admissions.RemoveMember(worker.Node, worker.Incarnation);
                    }
                }
            }
            catch (PoolException e)
            {
                LogUnwatched(log, worker.Node, e.Message);
            }

            await Task.WhenAny(known, Task.Delay(WatchPause, master.Time, CancellationToken.None))
                .ConfigureAwait(false);
        }

        await known.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Records that the lifeline of a node has ended.</summary>
    public void OnLifelineEnded(string node, long incarnation)
    {
        if (leaving.TryGetValue((node, incarnation), out TaskCompletionSource? gone))
            gone.TrySetResult();
    }

    /// <summary>Removes all other members, which makes them leave, and then ends the shells that remain.</summary>
    public async Task DismissAllAsync()
    {
        Task[] gone = [.. master.Members.Where(m => m.Node != master.Name).Select(WhenLifelineEndsAsync)];
        master.Roster.Replace([.. master.Roster.Now.Where(m => m.Node == master.Name)]);
        try
        {
            await Task.WhenAll(gone).WaitAsync(LeaveTime, master.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LogSlow(log, options.Name, LeaveTime);
        }

        foreach (ShellProcess shell in shells.Values)
            await WorkerStarter.EndAsync(shell).ConfigureAwait(false);
    }

    private Task WhenLifelineEndsAsync(PoolMemberInfo member)
    {
        TaskCompletionSource gone = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return leaving.GetOrAdd((member.Node, member.Incarnation), gone).Task;
    }

    [LoggerMessage(EventId = 525, Level = LogLevel.Debug, Message = "Cannot watch worker {Node} for exit: {Reason}")]
    private static partial void LogUnwatched(ILogger log, string node, string reason);

    [LoggerMessage(
        EventId = 522,
        Level = LogLevel.Warning,
        Message = "Not all workers of pool {Pool} exited within {Limit}. Local workers are being killed; the others "
            + "exit when their lifeline is closed."
    )]
    private static partial void LogSlow(ILogger log, string pool, TimeSpan limit);
}
