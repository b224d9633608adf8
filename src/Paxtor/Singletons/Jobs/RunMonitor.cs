using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// Watches one attempt of a scheduled job: stops it at its timeout or on an operator's order, and reports it if it
/// runs long or does not stop.
/// </summary>
/// <param name="loop">The loop.</param>
/// <param name="job">The job.</param>
/// <param name="attempt">The attempt.</param>
/// <param name="untilNext">The time until the next due time; null if there is none.</param>
/// <param name="log">The log.</param>
[OnLoop]
internal sealed class RunMonitor(
    EventLoop loop,
    SingletonRegistration job,
    ScheduledAttempt attempt,
    TimeSpan? untilNext,
    ILogger log
)
{
    /// <summary>The time to clean up, after which a run counts as ignoring its stopping token.</summary>
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(10);

    /// <summary>A run is reported after this time even if it delays no due time.</summary>
    private static readonly TimeSpan LongRun = TimeSpan.FromDays(1);

    private readonly CancellationTokenSource interruption = new();
    private readonly long begin = loop.Time.GetTimestamp();
    private readonly TimeSpan? limit = job.Options.RunTimeout > TimeSpan.Zero ? job.Options.RunTimeout : null;
    private RunStop stop = RunStop.None;
    private volatile string? problem;

    /// <summary>The age of the run at which it is reported next. It doubles, so a hang cannot flood the log.</summary>
    private TimeSpan reportAt = untilNext < LongRun ? untilNext.Value + SingletonPlan.Grace : LongRun;

    public ScheduledAttempt Attempt => attempt;

    /// <summary>See <see cref="SingletonTenure.Interrupted"/>.</summary>
    public CancellationToken Interrupted => interruption.Token;

    /// <summary>Why the run degrades the node's health; null if it does not. Thread-safe.</summary>
    public string? Problem => problem;

    public RunStop Reason => stop;

    public TimeSpan Age => loop.Time.GetElapsedTime(begin);

    private string Cause => stop == RunStop.TimedOut ? $"exceeded its RunTimeout of {limit}" : "was cancelled";

    /// <summary>Watches the run until it has ended, or is stopped by a shutdown or a loss.</summary>
    /// <param name="hold">The ownership.</param>
    /// <param name="journal">The record of the job.</param>
    /// <param name="wake">Set when the run ends, or the record has changed.</param>
    /// <param name="isWatched">False from that end or stop on.</param>
    public async ValueTask WatchAsync(LockHold hold, JobJournal journal, LoopAutoResetEvent wake, Func<bool> isWatched)
    {
        // A timer of its own, so that a slow store does not delay the timeout.
        LoopTimer timer = null!;
        timer = loop.CreateTimer(_ => Check(), this);
        Check();
        while (isWatched())
        {
            try
            {
                if (!await journal.RefreshAsync(isWatched) || !isWatched())
                    break;
                if (journal.Record.Stop == RunStop.Cancelled && stop != RunStop.Cancelled)
                {
                    Stop(RunStop.Cancelled);
                    Check();
                }

                if (journal.Record.Stop < stop && await journal.ChangeAsync(hold, j => j.WithStop(stop), isWatched))
                    continue;
            }
            catch (ForeignValueException e)
            {
                // The ownership must be kept while the work runs.
                JobLogMessages.NoOrders(log, e, job.Key, job.Service.Name);
            }

            if (isWatched())
                await wake.WaitAsync(JobJournal.ReadInterval);
        }

        timer.Cancel();

        void Check()
        {
            if (!isWatched())
                return;
            TimeSpan age = Age;
            if (stop == RunStop.None && age >= limit)
            {
                Stop(RunStop.TimedOut);
                wake.Set();
            }
            else if (age >= reportAt)
            {
                Report(age);
            }

            TimeSpan wait = (stop == RunStop.None && limit < reportAt ? limit.Value : reportAt) - age;
            timer.Arm(wait < LongRun ? wait : LongRun);
        }
    }

    /// <summary>Returns how the attempt has ended, given how its work has.</summary>
    public TenureEnd Judge(TenureEnd end) =>
        (end.Kind, stop) switch
        {
            (TenureEndKind.Stopped, RunStop.Cancelled) => new(TenureEndKind.Cancelled),
            // The inner exception's stack shows where the run was waiting.
            (TenureEndKind.Stopped, RunStop.TimedOut) => new(
                TenureEndKind.Faulted,
                new TimeoutException($"The run {Cause}.", end.Error)
            ),
            _ => end,
        };

    private void Stop(RunStop reason)
    {
        (stop, reportAt) = (reason, Age + StopGrace);
        if (reason == RunStop.TimedOut)
            Degrade();
        JobLogMessages.Stops(log, job.Key, job.Service.Name, attempt.Due, Cause);
        interruption.Cancel();
    }

    private void Report(TimeSpan age)
    {
        reportAt = age < LongRun && age * 2 > LongRun ? LongRun : age * 2;
        age = TimeSpan.FromSeconds((long)age.TotalSeconds);
        if (stop == RunStop.None)
        {
            problem = age < LongRun ? null : $"The run of {job} for {attempt.Due:u} has lasted for over a day.";
            JobLogMessages.RunsLong(log, job.Key, job.Service.Name, attempt.Due, age);
            return;
        }

        Degrade();
        JobLogMessages.DoesNotStop(log, job.Key, job.Service.Name, attempt.Due, Cause, age);
    }

    private void Degrade() => problem = $"The run of {job} for {attempt.Due:u} {Cause}, but is still running.";
}
