using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Members;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Master;

/// <summary>Starts a worker or standby and waits until it has joined. Thread-safe.</summary>
/// <remarks>Concurrent starts of one name share a task.</remarks>
internal sealed partial class WorkerLauncher(
    PoolNode master,
    MasterLifetime lifetime,
    Admissions admissions,
    WantedWorkers wanted,
    WorkerStarter starter,
    NodeAttacher attacher,
    MemberExits exits,
    Func<JoinCredentials> credentials,
    Random random,
    ILogger log
)
{
    private const int MaxAttempts = 12;

    private static readonly Backoff Pauses = Backoff.FromSeconds(0.5, 4);

    private readonly Dictionary<string, Task<WorkerStart>> starting = new(StringComparer.Ordinal);

    public Task[] StartsInProgress()
    {
        lock (lifetime.Gate)
            return [.. starting.Values];
    }

    /// <summary>Starts a worker. If it is being started, waits for that start.</summary>
    public async Task<WorkerStart> StartAsync(WorkerLocation location, CancellationToken cancellationToken)
    {
        Task<WorkerStart>? start;
        bool isOwn;
        lock (lifetime.Gate)
        {
            isOwn = !starting.TryGetValue(location.Node, out start);
            if (isOwn)
            {
                start = StartNewAsync(location, cancellationToken);
                starting.Add(location.Node, start);
            }
        }

        // Only the caller that began the start learns the incarnation, or two would restart the worker.
        if (!isOwn)
            return await start!.ConfigureAwait(false) with { Incarnation = 0 };
        try
        {
            WorkerStart result = await start!.ConfigureAwait(false);
            if (!location.IsStandby)
                master.FailedStarts.Set(location.Node, result.Failure);
            return result;
        }
        finally
        {
            lock (lifetime.Gate)
                starting.Remove(location.Node);
        }
    }

    private async Task<WorkerStart> StartNewAsync(WorkerLocation location, CancellationToken cancellationToken)
    {
        // Continues on another thread, because the caller holds the gate.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        PoolMemberInfo? member = admissions.Find(location.Node);
        if (member is not null)
            return member.IsDraining
                ? NotStarted(location, "It is being drained. Start it again when it has left the pool.")
                : default;
        if (attacher.IsRunning(location.Node))
            return await AttachInsteadAsync(location, cancellationToken).ConfigureAwait(false);
        if (credentials().IsLoopbackOnly && !location.IsHere)
            return NotStarted(
                location,
                "The pool was started for this machine only. Set PoolOptions.Host to a name that others can reach."
            );
        return await StartProcessAsync(location, cancellationToken).ConfigureAwait(false);
    }

    private async Task<WorkerStart> AttachInsteadAsync(WorkerLocation location, CancellationToken cancellationToken)
    {
        try
        {
            await attacher.AttachAsync(location.Node, cancellationToken).ConfigureAwait(false);
            return default;
        }
        catch (PoolException e)
        {
            return NotStarted(location, $"It is already running. {e.Message}");
        }
    }

    /// <summary>Starts a worker, and tries again after a failure that may be transient.</summary>
    private async Task<WorkerStart> StartProcessAsync(WorkerLocation location, CancellationToken cancellationToken)
    {
        using CancellationTokenSource until = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            lifetime.Stopping
        );
        WorkerStart result = await AttemptAsync(location, until.Token).ConfigureAwait(false);
        long failingSince = 0;
        SortedSet<TimeSpan> limits = [];
        for (int attempts = 1; attempts < MaxAttempts && !location.IsRestart; attempts++)
        {
            if (result.Failure is not { } failure || failure.RetryFor == TimeSpan.Zero)
                break;
            // Each kind of failure is retried, and the longest limit holds: a connection that broke may be followed
            // by a network that is unreachable for a while.
            if (limits.Add(failure.RetryFor))
                failingSince = master.Time.GetTimestamp();
            if (master.Time.GetElapsedTime(failingSince) >= limits.Max)
                break;
            TimeSpan pause;
            lock (random)
                pause = Backoff.Jitter(Pauses.Delay(attempts - 1), random);
            LogRetrying(log, location.Node, location.Host, failure.Reason);
            await Task.Delay(pause, master.Time, until.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (until.IsCancellationRequested)
                break;
            WorkerStart next = await AttemptAsync(location, until.Token).ConfigureAwait(false);
            // The last error says more than the cancellation does.
            if (next.Failure is not null && until.IsCancellationRequested)
                break;
            result = next;
        }

        if (result.Failure is { } last)
            LogFailed(log, location.Node, location.Host, last.Reason);
        return result;
    }

    /// <summary>Each attempt has its own incarnation, so the worker of one that has failed cannot join.</summary>
    private async Task<WorkerStart> AttemptAsync(WorkerLocation location, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        long? expected = admissions.Expect(location.Node);
        if (expected is null)
            return NotStarted(
                location,
                lifetime.Stopping.IsCancellationRequested
                    ? "The pool is stopping."
                    : "A node with the same name is being attached."
            );
        long incarnation = expected.Value;
        // A worker that was removed and hangs still has its connection. Another node with its name would be refused
        // until the network has noticed.
        await master.Node.DisconnectAsync(location.Node).ConfigureAwait(false);
        wanted.BeginStart(location);
        Task joined = master.Table.WhenAsync(location.Node, incarnation, isMember: true, limit.Token);
        (ShellProcess? shell, PoolStartFailure? failure) = await starter
            .StartAsync(location, credentials() with { Incarnation = incarnation }, joined, limit.Token)
            .ConfigureAwait(false);
        admissions.StopExpecting(location.Node);
        wanted.EndStart(location.Node, failed: shell is null);
#pragma warning disable VSTHRD103 // Nothing that is registered there takes long.
        limit.Cancel();
#pragma warning restore VSTHRD103
        await joined.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (shell is null)
        {
            // It may have joined in the moment in which its start was abandoned.
            admissions.RemoveMember(location.Node, incarnation);
            return new WorkerStart(0, failure);
        }

        LogStarted(log, location.Node, location.Host);
        exits.Watch(location, incarnation, shell);
        return new WorkerStart(incarnation, null);
    }

    private static WorkerStart NotStarted(WorkerLocation location, string reason) =>
        new(0, new PoolStartFailure(location.Host, location.Node, reason, null, []));

    [LoggerMessage(EventId = 520, Level = LogLevel.Information, Message = "The worker {Node} is running on {Host}.")]
    private static partial void LogStarted(ILogger log, string node, string host);

    [LoggerMessage(
        EventId = 521,
        Level = LogLevel.Warning,
        Message = "The worker {Node} could not be started on {Host}: {Reason}"
    )]
    private static partial void LogFailed(ILogger log, string node, string host, string reason);

    [LoggerMessage(
        EventId = 529,
        Level = LogLevel.Information,
        Message = "Retrying the start of the worker {Node} on {Host}: {Reason}"
    )]
    private static partial void LogRetrying(ILogger log, string node, string host, string reason);
}
