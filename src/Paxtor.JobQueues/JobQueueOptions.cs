using System.Collections.Immutable;
using Paxtor.Foundation.Time;

namespace Paxtor.JobQueues;

/// <summary>The options of a job queue, named after it. Use the same on all nodes, except for the workers.</summary>
/// <remarks>They are read and validated once, when the host starts.</remarks>
public sealed class JobQueueOptions
{
    internal const int DefaultWorkers = 10;

    private const int MaxWorkers = 10_000;
    private static readonly TimeSpan Longest = TimeSpan.FromDays(45);
    private static readonly TimeSpan LongestKeepFailed = TimeSpan.FromDays(3653);
    private static readonly TimeSpan DefaultMaxBackOff = TimeSpan.FromHours(1);

    private TimeSpan? chosenMaxBackOff;

    /// <summary>The number of jobs that this node runs at a time, from 0 to 10,000. The default is 10.</summary>
    /// <remarks><see cref="PaxtorOptions.MaxQueueWorkers"/> limits the sum over all queues.</remarks>
    public int Workers { get; set; } = DefaultWorkers;

    /// <summary>
    /// The number of jobs with the same <see cref="EnqueueOptions.Key"/> that run at a time in the whole cluster. The
    /// default is 1. Jobs without a key have no limit.
    /// </summary>
    /// <remarks>
    /// With 1, a key's jobs run in the order in which they were enqueued, and wait for each other's retries. A delayed
    /// job takes its place once a node with workers finds it due. A changed limit applies to a key at the latest when
    /// one of its jobs starts or ends; those that are already ready still run.
    /// </remarks>
    public int LimitPerKey { get; set; } = 1;

    /// <summary>The number of attempts that may follow the first. The default is 10.</summary>
    /// <remarks>
    /// An attempt counts if it throws or times out, or if its node cannot read the arguments, crashes or is cut off.
    /// After the last, the job moves to the failed list. A recurring job instead keeps the error, and waits for its
    /// next due time.
    /// </remarks>
    public int MaxRetries { get; set; } = 10;

    /// <summary>The delay before the first retry. It doubles each time, less up to 25%. The default is 5 s.</summary>
    /// <remarks>After a crash there is no delay, unless the job's previous attempt also ended in one.</remarks>
    public TimeSpan BackOff { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The longest delay before a retry, up to 45 days. The default is 1 hour, or a longer <see cref="BackOff"/>.
    /// </summary>
    /// <remarks>A recurring job is retried by its next due time at the latest.</remarks>
    public TimeSpan MaxBackOff
    {
        get => chosenMaxBackOff ?? (BackOff > DefaultMaxBackOff ? BackOff : DefaultMaxBackOff);
        set => chosenMaxBackOff = value;
    }

    /// <summary>The time limit for each attempt, up to 45 days. The default is null, for no limit.</summary>
    /// <remarks>At the limit, the attempt is cancelled and fails. No other starts until its handler returns.</remarks>
    public TimeSpan? RunTimeout { get; set; }

    /// <summary>
    /// How long the <see cref="EnqueueOptions.Id"/> of a completed job stays taken, from zero to 45 days. The default
    /// is 10 minutes.
    /// </summary>
    public TimeSpan KeepCompleted { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a job stays in the failed list, from zero to 10 years. The default is null, which keeps it until it is
    /// retried or deleted.
    /// </summary>
    /// <remarks>
    /// Within a few seconds after that, a node with workers deletes the job, which frees its id and its space in the
    /// backlog. This includes cancelled jobs, and those that failed before the option was set.
    /// </remarks>
    public TimeSpan? KeepFailed { get; set; }

    /// <summary>
    /// The size of the queue from which this node refuses to enqueue. The default is null, which means 4 GiB on
    /// PostgreSQL and 128 MiB on other engines.
    /// </summary>
    /// <remarks>
    /// A job in any state counts its arguments, its error and about 700 bytes. Each node can exceed the limit by one
    /// commit. The embedded engine also refuses jobs once its whole store holds 192 MiB.
    /// </remarks>
    public long? MaxBacklogBytes { get; set; }

    internal ImmutableList<(object Job, EnqueueOptions Options)> RecurringJobs { get; private set; } = [];

    internal RetryPolicy RetryPolicy => new(new Backoff(BackOff, MaxBackOff), MaxRetries);

    /// <summary>Declares a recurring job, which the host adds to the queue in the background.</summary>
    /// <param name="id">The job's <see cref="EnqueueOptions.Id"/>.</param>
    /// <param name="schedule">A <see cref="Schedule.Cron"/> or <see cref="Schedule.Every"/>.</param>
    /// <param name="job">The arguments, of the queue's job type.</param>
    /// <param name="key">The job's <see cref="EnqueueOptions.Key"/>.</param>
    /// <remarks>
    /// Any number of instances may declare it, and their restarts neither move nor repeat a run. A deployment that
    /// changes or removes the declaration takes effect when the last instance with the old one has stopped. A queue can
    /// have 1,000 declared jobs. A node whose <see cref="PaxtorOptions.TakesWork"/> is false declares nothing.
    /// </remarks>
    public void AddRecurringJob(string id, Schedule schedule, object job, string? key = null)
    {
        ArgumentNullException.ThrowIfNull(id);
        ArgumentNullException.ThrowIfNull(schedule);
        ArgumentNullException.ThrowIfNull(job);
        RecurringJobs = RecurringJobs.Add(
            (
                job,
                new EnqueueOptions
                {
                    Id = id,
                    Schedule = schedule,
                    Key = key,
                }
            )
        );
    }

    /// <summary>Returns a validated copy that has a <see cref="MaxBacklogBytes"/>.</summary>
    /// <exception cref="PaxtorConfigurationException">An option is out of range.</exception>
    internal JobQueueOptions Resolve(string queue, long defaultBacklogBytes)
    {
        JobQueueOptions copy = (JobQueueOptions)MemberwiseClone();
        copy.MaxBacklogBytes ??= defaultBacklogBytes;
        if (RunTimeout == Timeout.InfiniteTimeSpan)
            copy.RunTimeout = null;
        if (KeepFailed == Timeout.InfiniteTimeSpan)
            copy.KeepFailed = null;

        Check(nameof(Workers), Workers, 0, MaxWorkers);
        Check(nameof(LimitPerKey), LimitPerKey, 1, int.MaxValue);
        Check(nameof(MaxRetries), MaxRetries, 0, int.MaxValue);
        Check(nameof(BackOff), BackOff, TimeSpan.Zero, Longest);
        Check(nameof(MaxBackOff), MaxBackOff, BackOff, Longest);
        Check(nameof(RunTimeout), copy.RunTimeout ?? Longest, TimeSpan.FromMilliseconds(1), Longest);
        Check(nameof(KeepCompleted), KeepCompleted, TimeSpan.Zero, Longest);
        Check(nameof(KeepFailed), copy.KeepFailed ?? TimeSpan.Zero, TimeSpan.Zero, LongestKeepFailed);
        Check(nameof(MaxBacklogBytes), copy.MaxBacklogBytes.Value, 1, long.MaxValue);
        return copy;

        void Check<T>(string option, T value, T least, T most)
            where T : IComparable<T>
        {
            string found = $"{nameof(JobQueueOptions)}.{option} of the queue '{queue}' is {value}";
            if (value.CompareTo(least) < 0)
                throw new PaxtorConfigurationException($"{found}; it must be at least {least}.");
            if (value.CompareTo(most) > 0)
                throw new PaxtorConfigurationException($"{found}; it must be at most {most}.");
        }
    }
}
