using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Loop;

namespace Paxtor.Node;

/// <summary>The phases of a node's shutdown, in order.</summary>
internal enum StopPhase
{
    /// <summary>Hands work over to other nodes. Only in a graceful shutdown.</summary>
    Leave,

    /// <summary>Stops what does not need the loop for that.</summary>
    Abort,

    /// <summary>Runs on the loop. Skipped after a fatal error, since the loop may be dead.</summary>
    Loop,

    /// <summary>Closes sockets, files and threads.</summary>
    Close,
}

/// <summary>The time that a host's shutdown leaves for the running handlers of actors.</summary>
/// <param name="FinishTimeOver">Signals that their tokens must be cancelled.</param>
/// <param name="Over">Signals that the host waits no longer.</param>
internal sealed record HostDeadline(CancellationToken FinishTimeOver, CancellationToken Over);

/// <summary>
/// Stops a node, once. In each phase it runs the steps that the start has added, the last one first. Thread-safe.
/// </summary>
internal sealed partial class NodeShutdown(NodeRuntime node)
{
    private static readonly TimeSpan WorkPollInterval = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentStack<Step> steps = new();
    private readonly TaskCompletionSource stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource stoppedSignal = new();

    /// <summary>Never reset. Only the caller that sets it runs steps; others await <see cref="stopped"/>.</summary>
    private bool hasBegun;

    /// <summary>The timestamp from which the steps of <see cref="AddLeave"/> share one stop timeout.</summary>
    private long leavingSince;

    private HostDeadline? hostDeadline;

    public bool HasBegun => Volatile.Read(ref hasBegun);

    /// <summary>Signals that the node has stopped, so its loop answers no more requests.</summary>
    public CancellationToken Stopped => stoppedSignal.Token;

    public void AddAwaited(StopPhase phase, Func<ValueTask> step) => steps.Push(new Step(phase, step));

    public void Add(StopPhase phase, Action step) => AddAwaited(phase, () =>
        {
            step();
            return default;
        });

    /// <summary>Adds a step of a graceful shutdown, which is awaited only until the stop timeout.</summary>
    public void AddLeave(string what, Func<Task> step) =>
        AddAwaited(StopPhase.Leave, () => WithinAsync(step(), what, leavingSince));

    /// <summary>Shuts down gracefully. See <see cref="PaxtorNode.DisposeAsync"/>.</summary>
    /// <param name="deadline">Null if the stop timeout also limits running handlers.</param>
    public async Task LeaveAsync(HostDeadline? deadline)
    {
        if (!Interlocked.Exchange(ref hasBegun, true))
        {
            hostDeadline = deadline;
            node.Engine.BeginStop();
            leavingSince = node.Loop.Time.GetTimestamp();
            if (node.Failure.Error is null)
                await RunAsync(StopPhase.Leave).ConfigureAwait(false);
            else
                node.Watchdog?.Dispose();
            await StopAsync().ConfigureAwait(false);
            LogStopped(node.Log, node.Settings.Name);
        }

        await stopped.Task.ConfigureAwait(false);
    }

    /// <summary>
    /// The step that stops the actors. A host's deadline applies only to the application's work: without a quorum,
    /// Paxtor's own steps would use up any time, and the last voter of a cluster has none.
    /// </summary>
    public async ValueTask StopActorsAsync()
    {
        TimeProvider time = node.Loop.Time;
        node.Processes.BeginStop();
        if (hostDeadline is not null && node.Processes.DoesApplicationWork)
        {
            node.Processes.BeginServing();
            await WaitForWorkAsync(hostDeadline.FinishTimeOver).ConfigureAwait(false);
            node.Processes.EndServing();
        }

        TimeSpan waited = time.GetElapsedTime(leavingSince);
        Task drained = node.Processes.DrainAsync(node.Settings.Options.StopTimeout, waited).AsTask();
        if (hostDeadline is not null)
        {
            await WaitForWorkAsync(hostDeadline.Over).ConfigureAwait(false);
            if (!hostDeadline.Over.IsCancellationRequested)
                leavingSince = time.GetTimestamp();
        }

        await WithinAsync(drained, "stopping actors", leavingSince).ConfigureAwait(false);
    }

    /// <summary>Stops at once, as a crash would. Nothing is released or handed over. The data on disk stays.</summary>
    public async Task KillAsync()
    {
        if (!Interlocked.Exchange(ref hasBegun, true))
        {
            node.Watchdog?.Dispose();
            try
            {
                if (node is { Failure.Error: null, Services: not null })
                    await WithinAsync(node.Loop.RunOnLoopAsync(Abort), "stopping actors").ConfigureAwait(false);
            }
            finally
            {
                await StopAsync().ConfigureAwait(false);
            }
        }

        await stopped.Task.ConfigureAwait(false);

        // In one turn of the loop, which would otherwise tell other nodes of the aborted actors.
        void Abort()
        {
            node.Processes.Abort();
            node.Services.Remoting?.Close(inOrder: false);
        }
    }

    /// <summary>
    /// Stops a node that cannot continue, for example because its loop is dead or its disk has failed. The owners of
    /// its locks and actors are notified at once, and the other nodes see that it is gone.
    /// </summary>
    public void StopAfterFailure()
    {
        node.LoseSession();

        // On another thread, because the threads of the loop and the log must exit.
        _ = Task.Run(KillAsync);
    }

    private async Task StopAsync()
    {
        try
        {
            await RunAsync(StopPhase.Abort).ConfigureAwait(false);
            if (node is { Failure.Error: null, Network: not null })
                await WithinAsync(node.Loop.RunOnLoopAsync(() => RunAsync(StopPhase.Loop)), "stopping the loop")
                    .ConfigureAwait(false);
            await RunAsync(StopPhase.Close).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            LogStopFailed(node.Log, e);
            stopped.TrySetException(e);
            throw;
        }
        finally
        {
            (node.Loop?.Time as PausingClock)?.Dispose();
            // Not inline, because the callers that it releases may dispose the node, and so wait for this method.
            ThreadPool.UnsafeQueueUserWorkItem(static signal => signal.Cancel(), stoppedSignal, preferLocal: false);
        }

        stopped.TrySetResult();
    }

    private async Task WaitForWorkAsync(CancellationToken limit)
    {
        // The host's time is real, also in a test cluster.
        while (!limit.IsCancellationRequested && node.Processes.DoesApplicationWork)
            await Task.Delay(WorkPollInterval, TimeProvider.System, CancellationToken.None).ConfigureAwait(false);
    }

    private async ValueTask RunAsync(StopPhase phase)
    {
        foreach (Step step in steps.Where(s => s.Phase == phase))
            await step.Run().ConfigureAwait(false);
    }

    private async ValueTask WithinAsync(Task step, string what, long? since = null)
    {
        TimeSpan timeout = node.Settings.Options.StopTimeout;
        TimeSpan left = since is { } begun ? timeout - node.Loop.Time.GetElapsedTime(begun) : timeout;
        try
        {
            await step.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, node.Loop.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LogCutShort(node.Log, what, timeout);
        }
    }

    [LoggerMessage(EventId = 202, Level = LogLevel.Information, Message = "The node {Node} has stopped.")]
    private static partial void LogStopped(ILogger logger, string node);

    [LoggerMessage(EventId = 203, Level = LogLevel.Error, Message = "The node did not shut down cleanly.")]
    private static partial void LogStopFailed(ILogger logger, Exception error);

    [LoggerMessage(
        EventId = 204,
        Level = LogLevel.Warning,
        Message = "Shutdown timed out while {What}: Paxtor:StopTimeout is {Timeout}."
    )]
    private static partial void LogCutShort(ILogger logger, string what, TimeSpan timeout);

    private sealed record Step(StopPhase Phase, Func<ValueTask> Run);
}
