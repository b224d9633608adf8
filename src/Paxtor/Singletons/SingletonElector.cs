using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// Takes part in the election of the node that runs a singleton. It tries to acquire the ownership again and again, and
/// runs the work while this node has it.
/// </summary>
/// <remarks>
/// The ownership is released only when none of the work runs any more. With <see cref="OnLost.FailFast"/>, work that
/// does not end in time after a loss ends its node. The lock and the session's watchdog ensure that, and need neither
/// this loop nor the thread pool.
/// </remarks>
[OnLoop]
internal sealed partial class SingletonElector
{
    private readonly LockService locks;
    private readonly SingletonRegistration registration;
    private readonly ISingletonWork work;
    private readonly ILogger log;
    private readonly LoopAutoResetEvent wake;
    private readonly FailureBackoff backoff;
    private readonly LockOptions asks;
    private LoopLockRequest? request;
    private TenureEnd? ended;
    private bool stopping;
    private bool hasStoppedWork;
    private SingletonStatus status = new(SingletonPhase.Waiting);

    /// <summary>
    /// If the ownership comes back before this timestamp, no other node has taken what this one passed on. The work
    /// then starts however slow the pool is, as all may be. The window grows with each pass, to outlast a slow store.
    /// </summary>
    private long lastResortUntil = long.MinValue;
    private int passes;

    public SingletonElector(LockService locks, SingletonRegistration registration, ISingletonWork work, ILogger log)
    {
        locks.Loop.AssertCurrent();
        this.locks = locks;
        this.registration = registration;
        this.work = work;
        this.log = log;
        wake = new LoopAutoResetEvent(locks.Loop);
        backoff = new FailureBackoff(registration.Options, locks.Loop.Time, locks.Loop.Random);
        OnLost onLost = registration.Options.ChosenOnLost ?? locks.Sessions.DefaultOnLost;
        asks = new LockOptions { OnLost = onLost, IsStandby = true };
        journal = new JobJournal(locks.Store, registration, wake, log);
        rules = new JobRules(registration.Options, locks.Loop.Random);
    }

    public EventLoop Loop => locks.Loop;

    /// <summary>Null if the work needs no thread pool.</summary>
    public StarvationMonitor? Starvation { get; init; }

    /// <summary>The state of the singleton on this node. Thread-safe.</summary>
    public SingletonStatus Status => Volatile.Read(ref status);

    /// <summary>
    /// Acquires the ownership and runs the work, again and again, until this object or the node is stopped.
    /// </summary>
    public async ValueTask RunAsync()
    {
        if (registration.Options.RunAtStart)
            await ReadStartAsync();
        while (!stopping && await AcquireAsync() is { } hold)
        {
            TimeSpan pause = TimeSpan.Zero;
            if (!stopping)
                pause = await RunTenureAsync(hold);
            SingletonMetrics.DueAt(registration, null);
            journal.Close();
            Publish(status with { Failure = null, IsPaused = false });
            hold.WaiveFailFast();
            await hold.ReleaseAsync();
            await PauseAsync(pause);
            if (Starvation is { IsStarved: true } pool)
            {
                Report(SingletonPhase.Waiting);
                await pool.ProbeAsync(() => stopping);
                lastResortUntil = Loop.Time.GetTimestamp() + Loop.Time.ToTimestamp(pool.Limit * ++passes);
            }
        }

        Report(SingletonPhase.Stopped);
    }

    /// <summary>Ends the work, and releases the ownership when the work has ended. Does not acquire it again.</summary>
    public void Stop()
    {
        hasStoppedWork = true;
        work.Stop();
        StopAfterRun();
    }

    /// <summary>The same, but lets a run that has begun go on.</summary>
    public void StopAfterRun()
    {
        stopping = true;
        request?.Cancel();
        wake.Set();
    }

    private async ValueTask<LockHold?> AcquireAsync()
    {
        while (!stopping)
        {
            Report(SingletonPhase.Waiting);
            try
            {
                request = locks.Request(null, registration.Key, asks);
                return (LockHold)(await request.Task).Handle!;
            }
            catch (PaxtorException e)
            {
                SingletonLogMessages.NotAsked(log, e, registration.Key, registration.Service.Name);
                await PauseAsync(registration.Options.ElectionDelays.Longest);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                // This object or the node was stopped.
                return null;
            }
            finally
            {
                request = null;
            }
        }

        return null;
    }

    /// <summary>Runs the work for one tenure.</summary>
    /// <returns>The pause before the next attempt.</returns>
    private async ValueTask<TimeSpan> RunTenureAsync(LockHold hold)
    {
        // Until work runs, the node need not end for a loss.
        hold.WaiveFailFast();
        StateWriter? writer = null;
        if (registration.Schedule is not null || registration.State is not null)
        {
            try
            {
                writer = await OpenRecordAsync(hold);
                if (writer is null)
                    return TimeSpan.Zero;
                if (registration.Schedule is { } schedule)
                    return await RunOnScheduleAsync(hold, schedule, writer);
            }
            catch (Exception e) when (e is ForeignValueException or ContractException)
            {
                return NotCompleted(hold, new TenureEnd(TenureEndKind.Faulted, e));
            }
        }

        if (!await CanStartAsync())
            return TimeSpan.Zero;
        TenureEnd end = await RunWorkAsync(hold, writer, null);
        if (end.Kind != TenureEndKind.Completed)
            return NotCompleted(hold, end);
        backoff.Reset();
        return await CompletedAsync(hold);
    }

    /// <summary>Returns whether the thread pool would start the work. If not, the ownership must pass on.</summary>
    private async ValueTask<bool> CanStartAsync()
    {
        if (Starvation is not { } pool || (pool.IsStarved && Loop.Time.GetTimestamp() < lastResortUntil))
            return true;
        if (await pool.ProbeAsync(static () => true))
            return true;
        SingletonLogMessages.PassedOn(log, registration.Key, registration.Service.Name);
        return false;
    }

    /// <summary>Runs the work once.</summary>
    /// <param name="hold">The ownership.</param>
    /// <param name="writer">The record of the singleton; null when it needs none.</param>
    /// <param name="run">The attempt of a scheduled job; null without a schedule.</param>
    private async ValueTask<TenureEnd> RunWorkAsync(LockHold hold, StateWriter? writer, RunMonitor? run)
    {
        // First the demand, then the look at the clock. In the other order, a loss in between would not end the node.
        hold.DemandFailFast(asks.OnLost);
        if (stopping || !hold.IsHeld)
            return new TenureEnd(TenureEndKind.Stopped);
        (ended, passes) = (null, 0);
        hold.Resource.IsWorking = true;
        Report(SingletonPhase.Running, hold.Token);
        DateTimeOffset due = run?.Attempt.Due ?? default;
        if (due == default)
            SingletonLogMessages.Begins(log, registration.Key, registration.Service.Name, hold.Token);
        else
            SingletonLogMessages.BeginsDue(log, registration.Key, registration.Service.Name, hold.Token, due);
        SingletonMetrics.Started(registration);
        // The work may send its token as a LockFence.
        hold.UseFence();
        SingletonTenure tenure = new(hold)
        {
            Due = due,
            Attempt = run?.Attempt.Number ?? 1,
            OnCodeEnded = () => CodeEnded(hold),
            Interrupted = run?.Interrupted ?? default,
            Trigger = run?.Attempt.Trigger ?? ScheduledJobTrigger.Schedule,
            State = registration.State is null ? null : new SingletonState(registration, locks, hold, writer!),
        };
        work.Begin(tenure, end => WorkEnded(hold, end));
        Publish(status with { Run = run });
        if (run is not null)
            await run.WatchAsync(hold, journal, wake, () => ended is null && !hasStoppedWork && hold.IsHeld);
        while (ended is null)
            await wake.WaitAsync();
        Publish(status with { Run = null });
        return ended.Value;
    }

    /// <summary>Reports that the work has ended before it was done.</summary>
    /// <param name="hold">The ownership.</param>
    /// <param name="end">How it has ended.</param>
    /// <returns>The pause before the next attempt.</returns>
    private TimeSpan NotCompleted(LockHold hold, TenureEnd end)
    {
        switch (end)
        {
            case { Kind: TenureEndKind.Faulted, Error: var error }:
                TimeSpan pause = CountFault(error);
                SingletonLogMessages.Faulted(
                    log,
                    error,
                    registration.Key,
                    registration.Service.Name,
                    hold.Token,
                    backoff.Faults,
                    pause
                );
                return pause;
            default:
                if (hold.IsHeld || hold.IsRevoked)
                    SingletonLogMessages.Stopped(log, registration.Key, registration.Service.Name, hold.Token);
                else
                    SingletonLogMessages.Lost(log, registration.Key, registration.Service.Name, hold.Token);
                return TimeSpan.Zero;
        }
    }

    /// <summary>Counts a failure on this node.</summary>
    /// <returns>This node's back-off.</returns>
    private TimeSpan CountFault(Exception? error)
    {
        TimeSpan pause = backoff.Fault();
        Publish(
            new SingletonStatus(SingletonPhase.BackingOff, 0, backoff.Faults, locks.Loop.Time.GetTimestamp(), error)
        );
        SingletonMetrics.Faulted(registration);
        return pause;
    }

    private async ValueTask<TimeSpan> CompletedAsync(LockHold hold)
    {
        if (registration.Options.WhenCompleted == SingletonCompletion.HandOver)
        {
            SingletonLogMessages.HandsOver(log, registration.Key, registration.Service.Name, hold.Token);
            return registration.Options.ElectionDelays.First;
        }

        SingletonLogMessages.Rests(log, registration.Key, registration.Service.Name, hold.Token);
        Report(SingletonPhase.Resting, hold.Token);
        CancellationTokenRegistration lost = hold.Lost.UnsafeRegister(
            static k => ((SingletonElector)k!).WakeFromAnywhere(),
            this
        );
        while (!stopping && hold.IsHeld)
            await wake.WaitAsync();
        lost.Unregister();
        return TimeSpan.Zero;
    }

    /// <summary>
    /// Called on any thread. The node need not end for work that has ended, however late the loop is notified.
    /// </summary>
    private static void CodeEnded(LockHold hold)
    {
        hold.WaiveFailFast();
        hold.Resource.IsWorking = false;
    }

    /// <summary>Called on any thread, also after the node has stopped.</summary>
    private void WorkEnded(LockHold hold, TenureEnd end)
    {
        CodeEnded(hold);
        SingletonMetrics.Ended(registration);
        locks.Loop.Post(
            static s =>
            {
                s.Elector.ended = s.End;
                s.Elector.wake.Set();
            },
            (Elector: this, End: end)
        );
    }

    private void WakeFromAnywhere() => locks.Loop.Post(static k => k.wake.Set(), this);

    private async ValueTask PauseAsync(TimeSpan pause)
    {
        long until = locks.Loop.Time.GetTimestamp() + locks.Loop.Time.ToTimestamp(pause);
        while (!stopping && locks.Loop.Time.GetTimestamp() < until)
            await wake.WaitAsync(locks.Loop.Time.Until(until));
    }

    private void Report(SingletonPhase phase, long token = 0) =>
        Publish(status with { Phase = phase, Token = token, Faults = backoff.Faults });

    private void Publish(SingletonStatus now) => Volatile.Write(ref status, now);
}

/// <summary>Counts failures in a row, and returns the pause after each: exponential backoff with jitter.</summary>
internal sealed class FailureBackoff(ClusterSingletonOptions options, TimeProvider time, Random random)
{
    private long lastAt;

    /// <summary>The number of failures in a row.</summary>
    public int Faults { get; private set; }

    /// <summary>Returns whether the last failure is so long ago that the next one counts as the first.</summary>
    public static bool IsForgotten(ClusterSingletonOptions options, TimeProvider time, long faultedAt) =>
        time.GetElapsedTime(faultedAt) > options.ElectionDelays.Longest * 2;

    /// <summary>Counts a failure.</summary>
    /// <returns>The pause.</returns>
    public TimeSpan Fault()
    {
        if (Faults > 0 && IsForgotten(options, time, lastAt))
            Faults = 0;
        Faults++;
        lastAt = time.GetTimestamp();
        return new RetryPolicy(options.ElectionDelays).Delay(Faults, random);
    }

    /// <summary>Called when the work has ended without a failure.</summary>
    public void Reset() => Faults = 0;
}
