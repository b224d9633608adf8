using Microsoft.Extensions.Logging;
using Paxtor.Pool.Members;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Master;

/// <summary>
/// Starts the master's workers again when they are lost, until the pool stops. The new worker has the same name, and
/// another incarnation.
/// </summary>
/// <param name="node">The master's node.</param>
/// <param name="start">Starts a worker.</param>
/// <param name="isDrained">Whether an incarnation of a worker was drained. Then it is not started again.</param>
/// <param name="log">The logger.</param>
/// <param name="stopping">Cancelled when the pool stops.</param>
internal sealed partial class LostWorkers(
    PoolNode node,
    Func<WorkerLocation, CancellationToken, Task<WorkerStart>> start,
    Func<string, long, bool> isDrained,
    ILogger log,
    CancellationToken stopping
)
{
    /// <summary>A worker that lived for longer is started again at once when it is lost.</summary>
    private static readonly TimeSpan LongLife = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The longest pause after the loss of a worker. It is short, because jobs that end their workers are the usual
    /// cause, and the other jobs must go on.
    /// </summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(4);

    /// <summary>The longest pause after a start that failed, for example because the host is down.</summary>
    private static readonly TimeSpan LongestPauseOfStarts = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The time to learn how a worker ended. After it, the connection was lost, and the end is unknown.
    /// </summary>
    private static readonly TimeSpan ReasonTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Waits until a worker is lost, and starts it again, for as long as the pool runs. Returns earlier if another
    /// caller has started it, because that start keeps it then. Also returns when a worker that is drained has left.
    /// </summary>
    /// <param name="location">The worker's host, and the name of its node.</param>
    /// <param name="incarnation">The incarnation that runs.</param>
    public async Task KeepAsync(WorkerLocation location, long incarnation)
    {
        // Continues on another thread, because the caller may hold a lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            for (int losses = 0; incarnation != 0; )
            {
                long began = node.Time.GetTimestamp();
                await node.Table.WhenAsync(location.Node, incarnation, isMember: false, stopping).ConfigureAwait(false);
                if (isDrained(location.Node, incarnation))
                    return;
                node.CountLoss();
                if (node.Time.GetElapsedTime(began) > LongLife)
                    losses = 0;
                WorkerEnd? end = await node.HowEndedAsync(location.Node, incarnation, ReasonTimeout)
                    .ConfigureAwait(false);
                TimeSpan pause = PauseAfter(losses++, LongestPause);
                string reason = end?.ToString() ?? "there is no connection to it";
                LogLost(log, location.Node, location.Host, pause.TotalSeconds, reason);
                incarnation = await StartAsync(location, pause).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The pool stops.
        }
    }

    /// <summary>0 for the first loss, then 1 s, and twice as long after each further one.</summary>
    internal static TimeSpan PauseAfter(int losses, TimeSpan longest) =>
        losses == 0 ? TimeSpan.Zero
        : losses > 6 ? longest
        : TimeSpan.FromSeconds(Math.Min(1 << (losses - 1), longest.TotalSeconds));

    /// <summary>Tries until the worker runs.</summary>
    /// <returns>Its incarnation. 0 if another caller has started it.</returns>
    private async Task<long> StartAsync(WorkerLocation location, TimeSpan pause)
    {
        for (int failures = 1; ; failures++)
        {
            await Task.Delay(pause, node.Time, stopping).ConfigureAwait(false);
            WorkerStart started = await start(location with { IsRestart = true }, stopping).ConfigureAwait(false);
            if (started.Failure is null)
                return started.Incarnation;
            stopping.ThrowIfCancellationRequested();
            // While jobs wait for the worker, a host that is back from a reboot must be noticed soon.
            pause = PauseAfter(failures, node.Expects(location.Node) ? LongestPause : LongestPauseOfStarts);
            LogAgain(log, location.Node, location.Host, pause.TotalSeconds);
        }
    }

    [LoggerMessage(
        EventId = 523,
        Level = LogLevel.Warning,
        Message = "The worker {Node} on {Host} was lost and will be restarted in {Seconds} s: {Reason}"
    )]
    private static partial void LogLost(ILogger log, string node, string host, double seconds, string reason);

    [LoggerMessage(
        EventId = 524,
        Level = LogLevel.Warning,
        Message = "The worker {Node} is missing. The next attempt to start it on {Host} is in {Seconds} s."
    )]
    private static partial void LogAgain(ILogger log, string node, string host, double seconds);
}

/// <summary>The result of starting a worker.</summary>
/// <param name="Incarnation">The incarnation of the worker that was started. 0 if another node has its name.</param>
/// <param name="Failure">The reason why no node of that name is a member. Null if one is.</param>
internal readonly record struct WorkerStart(long Incarnation, PoolStartFailure? Failure);
