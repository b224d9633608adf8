using Paxtor.Foundation.Time;

namespace Paxtor;

/// <summary>Options for a singleton or scheduled job. Use the same values on all nodes.</summary>
/// <example>
/// <code>
/// builder.Services.AddClusterSingleton&lt;Sweeper&gt;("sweep", Schedule.Cron("0 2 * * *"), options =&gt;
/// {
///     options.RunTimeout = TimeSpan.FromHours(1);
///     options.MaxRetries = 3;
///     options.BackOff = TimeSpan.FromMinutes(1);
///     options.MaxBackOff = TimeSpan.FromMinutes(10);
/// });
///
/// public sealed class Sweeper(Feed feed) : BackgroundService
/// {
///     protected override Task ExecuteAsync(CancellationToken stoppingToken) =&gt; feed.SweepAsync(stoppingToken);
/// }
/// </code>
/// </example>
public sealed class ClusterSingletonOptions
{
    private static readonly Backoff OfElections = Backoff.FromSeconds(1, 30);
    private static readonly Backoff OfRuns = Backoff.FromSeconds(5, 3600);
    private static readonly TimeSpan LongestBackOff = TimeSpan.FromDays(1);

    private TimeSpan? backOff;
    private TimeSpan? maxBackOff;

    /// <summary>
    /// What happens to a service that keeps running after leadership is lost. Unless it is set, the node's
    /// <see cref="PaxtorOptions.OnLost"/> applies, and it reads as <see cref="OnLost.FailFast"/>.
    /// </summary>
    /// <remarks>
    /// With <c>FailFast</c>, the service must stop within <see cref="PaxtorOptions.SessionGrace"/> plus 40% of
    /// <see cref="PaxtorOptions.SessionMargin"/>. Otherwise the process is terminated before another node takes over;
    /// see <see cref="PaxtorOptions.OnFatal"/>.
    /// </remarks>
    public OnLost OnLost
    {
        get => ChosenOnLost ?? OnLost.FailFast;
        set => ChosenOnLost = value;
    }

    /// <summary>Null unless <see cref="OnLost"/> is set.</summary>
    internal OnLost? ChosenOnLost { get; private set; }

    /// <summary>What happens when the service returns. The default is <see cref="SingletonCompletion.Rest"/>.</summary>
    public SingletonCompletion WhenCompleted { get; set; } = SingletonCompletion.Rest;

    /// <summary>
    /// The initial backoff after a failure: positive, and at most one day. The default is 5 s for the retry of a
    /// scheduled run, and otherwise 1 s.
    /// </summary>
    /// <remarks>
    /// It doubles with each consecutive failure, up to <see cref="MaxBackOff"/>, and jitter shortens it by up to 25%.
    /// For a scheduled job, it applies to all nodes, survives restarts, and delays no due time. It resets after a
    /// success, and with <see cref="MaxRetries"/> at each due time. Without a schedule, only the node that failed backs
    /// off, so another can take over immediately.
    /// </remarks>
    public TimeSpan BackOff
    {
        get => Delays.First;
        set => backOff = value;
    }

    /// <summary>
    /// The maximum backoff, from <see cref="BackOff"/> to one day. The default is 1 hour with a schedule and 30 s
    /// without, or <see cref="BackOff"/> if that is longer.
    /// </summary>
    /// <remarks>Without a schedule, the backoff resets after twice this time without a failure.</remarks>
    public TimeSpan MaxBackOff
    {
        get => Delays.Longest;
        set => maxBackOff = value;
    }

    /// <summary>
    /// What a scheduled job does about a due time that it missed by over a minute, because no node was running or the
    /// previous run took too long. The default is <see cref="LateRun.Run"/>.
    /// </summary>
    public LateRun WhenMissed { get; set; } = LateRun.Run;

    /// <summary>
    /// What a scheduled job does about a run that threw, was stopped or crashed with its node. The default is
    /// <see cref="LateRun.Run"/>.
    /// </summary>
    /// <remarks>
    /// <see cref="LateRun.Run"/> retries the run until the next due time. With <see cref="LateRun.Skip"/>, at most one
    /// attempt starts per due time.
    /// </remarks>
    public LateRun WhenInterrupted { get; set; } = LateRun.Run;

    /// <summary>
    /// The maximum number of retries of a scheduled run, zero or more, counted across all nodes. The default is null,
    /// for no limit.
    /// </summary>
    /// <remarks>
    /// <para>An attempt counts if it throws, or if its node crashes or loses leadership, but not if its node shuts down
    /// gracefully. After a crash, the backoff is measured from the attempt's start. Without a limit, a first attempt
    /// that is lost with its node is retried immediately.</para>
    /// <para>At the limit, the run is recorded as failed, and the leader's <c>paxtor.singletons</c> health check is
    /// degraded until a run completes. The next due time runs normally.</para>
    /// <para>While the store is too full for the job's history, retries are counted per node.</para>
    /// </remarks>
    public int? MaxRetries { get; set; }

    /// <summary>
    /// The time limit for each attempt of a scheduled job, which must be positive. The default is null, for no limit.
    /// </summary>
    /// <remarks>
    /// <para>At the limit, the stopping token is cancelled. The attempt fails with a <see cref="TimeoutException"/>,
    /// even if it then returns normally, and is retried like any other. If it ignores the token for 10 s, an error is
    /// logged and health is degraded. No other run starts until it returns.</para>
    /// <para>Even without a limit, a run that lasts a minute past the next due time, or a day, logs a warning. After a
    /// day, health is degraded.</para>
    /// </remarks>
    public TimeSpan? RunTimeout { get; set; }

    /// <summary>Whether a scheduled job also runs once per application start. The default is false.</summary>
    /// <remarks>
    /// It runs when a node starts while no other node has the job, and when the first node with a different build of
    /// the job's assembly takes over. Further replicas, failovers, a rolling restart of the same build and a start
    /// while the job is paused cause no run. A scheduled run that is due at the start takes its place.
    /// </remarks>
    public bool RunAtStart { get; set; }

    /// <summary>The version of the service's <see cref="DurableState{T}"/>. The default is 0.</summary>
    /// <remarks>
    /// Increase it to migrate the state or to drop a removed property. Once the state is saved with that version, nodes
    /// with a lower one do not run the service.
    /// </remarks>
    public int StateVersion { get; set; }

    internal bool HasSchedule { get; init; }

    /// <summary>When a scheduled run is retried.</summary>
    internal RetryPolicy RetryPolicy => new(Delays, MaxRetries);

    /// <summary>How long a node stays out of the election, after a failure or a handover.</summary>
    /// <remarks>The longest delay of a run is no such time: the node would miss the due times meanwhile.</remarks>
    internal Backoff ElectionDelays => Chosen(OfElections, HasSchedule ? null : maxBackOff);

    private Backoff Delays => Chosen(HasSchedule ? OfRuns : OfElections, maxBackOff);

    internal void Validate()
    {
        CheckDefined(OnLost, nameof(OnLost));
        CheckDefined(WhenCompleted, nameof(WhenCompleted));
        CheckDefined(WhenMissed, nameof(WhenMissed));
        CheckDefined(WhenInterrupted, nameof(WhenInterrupted));
        if (MaxRetries < 0)
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(ClusterSingletonOptions)}.{nameof(MaxRetries)} is {MaxRetries}; it must be zero or greater, "
                    + "or null for no limit."
            );
        if (RunTimeout <= TimeSpan.Zero && RunTimeout != Timeout.InfiniteTimeSpan)
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(ClusterSingletonOptions)}.{nameof(RunTimeout)} is {RunTimeout}; it must be greater than "
                    + "zero, or null for no limit."
            );
        if (BackOff <= TimeSpan.Zero || BackOff > LongestBackOff)
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(ClusterSingletonOptions)}.{nameof(BackOff)} is {BackOff}; it must be greater than zero, "
                    + "and at most one day."
            );
        if (MaxBackOff < BackOff || MaxBackOff > LongestBackOff)
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(ClusterSingletonOptions)}.{nameof(MaxBackOff)} is {MaxBackOff}; it must be between "
                    + $"{nameof(BackOff)} ({BackOff}) and one day."
            );
    }

    /// <summary>Returns the delays that are set, and for the others the defaults as far as they fit.</summary>
    private Backoff Chosen(Backoff usual, TimeSpan? longest)
    {
        TimeSpan first = backOff ?? (longest > TimeSpan.Zero && longest < usual.First ? longest.Value : usual.First);
        return new Backoff(first, longest ?? (first > usual.Longest ? first : usual.Longest));
    }

    private static void CheckDefined<T>(T value, string name)
        where T : struct, Enum
    {
        if (!Enum.IsDefined(value))
            throw new ArgumentException($"{nameof(ClusterSingletonOptions)}.{name} has the invalid value {value}.");
    }
}
