using System.Text.Json.Serialization;
using Paxtor.State;

namespace Paxtor;

/// <summary>A snapshot of a scheduled job's status and history, returned by <see cref="IScheduledJobs"/>.</summary>
public sealed record ScheduledJobInfo
{
    /// <summary>The key passed to <c>AddClusterSingleton</c>.</summary>
    public required LockKey Key { get; init; }

    /// <summary>The schedule, as the job's last leader has recorded it.</summary>
    [JsonConverter(typeof(ScheduleJsonConverter))]
    public required Schedule Schedule { get; init; }

    /// <summary>Whether the job is paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>
    /// The first due time whose run has not begun. It is in the past if that run is overdue. Null if the job is paused,
    /// has no further due time, or has not had a leader yet.
    /// </summary>
    public DateTimeOffset? NextDue { get; init; }

    /// <summary>
    /// The earliest time of the retry of a failed run. Null if none is waiting, or the job is paused.
    /// </summary>
    public DateTimeOffset? NextRetry { get; init; }

    /// <summary>Whether a requested run is waiting to start.</summary>
    public bool IsRunRequested { get; init; }

    /// <summary>
    /// The node that owns the job and starts its runs. Null if no node that registers it is running, and briefly
    /// while the job passes to another node.
    /// </summary>
    public string? Leader { get; init; }

    /// <summary>The node on which a run is in progress. Null between runs.</summary>
    public string? RunningOn { get; init; }

    /// <summary>Whether the run in progress has timed out or was cancelled, and has not returned yet.</summary>
    public bool IsStopping { get; init; }

    /// <summary>Up to 20 recent attempts, newest first, including one in progress.</summary>
    /// <remarks>
    /// Before an earlier run is dropped, retried runs are reduced to their last two attempts and their latest failure.
    /// A full store may keep fewer.
    /// </remarks>
    public IReadOnlyList<ScheduledJobRun> Runs { get; init; } = [];

    /// <summary>The last scheduled run, which is stored even if the history is not.</summary>
    [JsonIgnore]
    internal RunRecord? Recorded { get; init; }

    /// <summary>The due time of the run in progress. Null between runs.</summary>
    internal DateTimeOffset? RunningDue =>
        RunningOn is null ? null
        : Runs is [{ Outcome: ScheduledJobOutcome.Running } run, ..] ? run.Due
        : Recorded?.Due;

    /// <summary>Describes a job by its records.</summary>
    /// <param name="key">The key of the job.</param>
    /// <param name="schedule">Its schedule.</param>
    /// <param name="run">Its last scheduled run; null before its first leader.</param>
    /// <param name="job">Its record.</param>
    /// <param name="leader">The node that owns it.</param>
    internal static ScheduledJobInfo Of(LockKey key, Schedule schedule, RunRecord? run, JobRecord job, string? leader)
    {
        bool isRunning = job.Runs is [{ Outcome: ScheduledJobOutcome.Running } open, ..] && open.Node == leader;
        if (!isRunning)
            job = job.WithoutRunning(run);
        DateTimeOffset? next = job.IsPaused ? null : run?.Following;
        if (next is { } due && job.Skips(schedule, due))
            next = schedule.Next(schedule.Latest(due, job.ResumedAt!.Value));
        DateTimeOffset? retry = new[] { job.AttemptOf(run), job.Extra }.Min(a =>
            a is null || job.IsCancelled(a) ? null : a.RetryAt
        );
        return new ScheduledJobInfo
        {
            Key = key,
            Schedule = schedule,
            IsPaused = job.IsPaused,
            NextDue = next,
            NextRetry = job.IsPaused || isRunning || retry >= next ? null : retry,
            IsRunRequested = job.Request is not null,
            Leader = leader,
            // A full store keeps no history.
            RunningOn = isRunning || (run is { IsOpen: true } && job.AttemptOf(run) is null) ? leader : null,
            IsStopping = isRunning && job.Stop > RunStop.None,
            Runs = job.Runs,
            Recorded = run,
        };
    }
}
