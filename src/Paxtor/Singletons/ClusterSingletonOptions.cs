namespace Paxtor;

/// <summary>The options of a cluster singleton. Use the same on every node.</summary>
public sealed class ClusterSingletonOptions
{
    /// <summary>
    /// What happens to a service that goes on after its ownership was lost. Default <see cref="OnLost.FailFast"/>. The
    /// service must end within two fifths of the session's margin after the lost signal. Otherwise its node ends (see
    /// <see cref="PaxtorOptions.OnFatal"/>), before another node may run the service. The node also ends when the
    /// service ignores the stop of its host for longer than the host waits.
    /// </summary>
    public OnLost OnLost { get; set; } = OnLost.FailFast;

    /// <summary>What happens when the service returns. Default <see cref="SingletonCompletion.Rest"/>.</summary>
    public SingletonCompletion WhenCompleted { get; set; } = SingletonCompletion.Rest;

    /// <summary>
    /// How long this node pauses after the service has failed on it. Other nodes may run the service during that time.
    /// Each failure that follows soon doubles the pause, up to <see cref="MaxBackOff"/>. Chance shortens each pause, at
    /// most by a quarter. With <see cref="MaxRetries"/>, no node retries the run during the pause. Default 1 s.
    /// </summary>
    public TimeSpan BackOff { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The longest pause. After twice this time without a failure, the next pause is <see cref="BackOff"/> again.
    /// Default 30 s.
    /// </summary>
    public TimeSpan MaxBackOff { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// For a singleton with a schedule: what happens to a due time at which no run could begin, because no node was
    /// there or the run before took too long. It counts as missed after a minute. Default <see cref="LateRun.Run"/>.
    /// </summary>
    public LateRun WhenMissed { get; set; } = LateRun.Run;

    /// <summary>
    /// For a singleton with a schedule: what happens to a due time whose run has begun and not returned, because it
    /// threw, was stopped, or died with its node. Default <see cref="LateRun.Run"/>: the run is repeated, unless the
    /// next due time has come. <see cref="LateRun.Skip"/>: at most one run begins for each due time.
    /// </summary>
    public LateRun WhenInterrupted { get; set; } = LateRun.Run;

    /// <summary>
    /// For a singleton with a schedule: how often a run is retried after its first attempt, on all nodes together. An
    /// attempt counts if it throws or its node crashes or loses the ownership, but not if its node shuts down
    /// gracefully. At the limit, the run is recorded as failed, and the next due time runs normally. Default null: no
    /// limit.
    /// </summary>
    public int? MaxRetries { get; set; }

    /// <summary>
    /// For a singleton with a schedule: the time limit of each attempt. At the limit, its stopping token is cancelled,
    /// and it fails with a <see cref="TimeoutException"/> and is retried like any other. A run that ignores the token
    /// degrades the health check, and no other run starts until it returns. Default null: no limit.
    /// </summary>
    public TimeSpan? RunTimeout { get; set; }

    /// <summary>
    /// For a singleton with a schedule: whether it also runs once when the application starts. That is when a node
    /// starts while no other has the singleton, or when the first node with another build of the service's assembly
    /// takes over. Further replicas and failovers cause no run. Default false.
    /// </summary>
    public bool RunAtStart { get; set; }

    /// <summary>
    /// The version of the type in the service's <see cref="DurableState{T}"/>. Raise it to migrate the state or
    /// to drop a removed property. Then nodes with a lower version do not run the service.
    /// </summary>
    public int StateVersion { get; set; }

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
        if (BackOff <= TimeSpan.Zero)
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(ClusterSingletonOptions)}.{nameof(BackOff)} is {BackOff}; it must be greater than zero."
            );
        if (MaxBackOff < BackOff || MaxBackOff > TimeSpan.FromDays(1))
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(ClusterSingletonOptions)}.{nameof(MaxBackOff)} is {MaxBackOff}; it must be between "
                    + $"{nameof(BackOff)} ({BackOff}) and one day."
            );
    }

    private static void CheckDefined<T>(T value, string name)
        where T : struct, Enum
    {
        if (!Enum.IsDefined(value))
            throw new ArgumentException($"{nameof(ClusterSingletonOptions)}.{name} has the invalid value {value}.");
    }
}
