using Paxtor.Foundation.Text;
using Paxtor.Hosting;
using Paxtor.State;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>A singleton that has a schedule.</summary>
/// <param name="Key">The text of its key.</param>
/// <param name="Schedule">Its schedule.</param>
/// <param name="Node">The node that owns it.</param>
/// <param name="Begun">When its last attempt began.</param>
/// <param name="Ended">When that ended.</param>
/// <param name="Next">Its next due time.</param>
internal sealed record ServiceRow(
    string Key,
    string Schedule,
    string? Node,
    DateTimeOffset? Begun,
    DateTimeOffset? Ended,
    DateTimeOffset? Next
)
{
    /// <summary>The outcome of its last attempt. Null if the history lacks it.</summary>
    public ScheduledJobOutcome? Outcome { get; init; }

    public DateTimeOffset? NextRetry { get; init; }

    public bool IsPaused { get; init; }

    public bool IsRunRequested { get; init; }

    /// <summary>Identifies the run in progress, so that a cancellation cannot hit a later one.</summary>
    public DateTimeOffset? RunningDue { get; init; }

    public bool IsStopping { get; init; }

    /// <summary>The error of its latest failure, also during a retry. Null once a run has succeeded.</summary>
    public string? Error { get; init; }

    public static ServiceRow Of(ScheduledJobInfo job)
    {
        ScheduledJobRun? failure = job.Recorded is null
            ? null
            : JobRules.Failure(new JobRecord { Runs = [.. job.Runs.Select(CountCrashAsFailure)] }, job.Recorded);
        ServiceRow row = new(
            job.Key.ToString(),
            job.Schedule.ToString(),
            job.Leader,
            job.Recorded?.Begun,
            job.Recorded?.Ended,
            job.NextDue
        )
        {
            NextRetry = job.NextRetry,
            IsPaused = job.IsPaused,
            IsRunRequested = job.IsRunRequested,
            RunningDue = job.RunningDue,
            IsStopping = job.IsStopping,
            Error = failure?.Error is { } error ? VisibleText.Line(error) : null,
        };
        bool isInHistory = row.Begun is null || job.Runs.Any(r => r.Due == job.Recorded!.Due);
        return job.Runs is [var last, ..] && (isInHistory || last.Started >= row.Begun)
            ? row with
            {
                Begun = last.Started,
                Ended = last.Started + last.Duration,
                Outcome = last.Outcome,
            }
            : row;
    }

    /// <summary>A job that kills its process, for example by running out of memory, never records an error.</summary>
    private static ScheduledJobRun CountCrashAsFailure(ScheduledJobRun run)
    {
        if (run.Outcome != ScheduledJobOutcome.Interrupted || run.Duration is not null)
            return run;
        return run with { Outcome = ScheduledJobOutcome.Failed, Error = JobRules.InterruptedError };
    }
}

/// <summary>An attempt in the history of a job. See <see cref="ScheduledJobRun"/>.</summary>
internal sealed record RunRow(
    DateTimeOffset Begun,
    DateTimeOffset? Ended,
    ScheduledJobOutcome Outcome,
    ScheduledJobTrigger Trigger,
    int Attempt,
    string Node,
    string? Error,
    bool RetriesExhausted
)
{
    /// <summary>Reads the history of a job, the latest attempt first. Null when there is no such job.</summary>
    /// <exception cref="FormatException">The text is not that of a key.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public static async Task<RunRow[]?> ReadAsync(IScheduledJobs jobs, string key, CancellationToken cancellationToken)
    {
        try
        {
            ScheduledJobInfo job = await jobs.GetAsync(LockKey.Parse(key), cancellationToken).ConfigureAwait(false);
            return
            [
                .. job.Runs.Select(static r => new RunRow(
                    r.Started,
                    r.Started + r.Duration,
                    r.Outcome,
                    r.Trigger,
                    r.Attempt,
                    r.Node,
                    r.Error is null ? null : VisibleText.Line(r.Error),
                    r.RetriesExhausted
                )),
            ];
        }
        catch (ScheduledJobNotFoundException)
        {
            return null;
        }
    }
}
