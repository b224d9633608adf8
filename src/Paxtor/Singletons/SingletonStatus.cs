namespace Paxtor.Hosting;

/// <summary>The phases of a singleton on this node.</summary>
internal enum SingletonPhase
{
    /// <summary>The node waits for the ownership or for a quorum.</summary>
    Waiting,

    /// <summary>The node runs the service.</summary>
    Running,

    /// <summary>The node has the ownership, and the service has returned.</summary>
    Resting,

    /// <summary>The node has the ownership, and waits for the next due time.</summary>
    Scheduled,

    /// <summary>The service has failed here, and the node pauses.</summary>
    BackingOff,

    /// <summary>The singleton was stopped here.</summary>
    Stopped,
}

/// <summary>The state of a singleton on this node, for health checks.</summary>
/// <param name="Phase">The phase.</param>
/// <param name="Token">The token of the current tenure, or zero.</param>
/// <param name="Faults">The number of failures in a row on this node.</param>
/// <param name="FaultedAt">The timestamp of the last failure.</param>
/// <param name="Error">The exception of the last failure.</param>
/// <param name="Due">The next due time, while the node waits for it. Null when there is none.</param>
internal sealed record SingletonStatus(
    SingletonPhase Phase,
    long Token = 0,
    int Faults = 0,
    long FaultedAt = 0,
    Exception? Error = null,
    DateTimeOffset? Due = null
)
{
    /// <summary>Whether this node owns a scheduled job that is paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>The last failure, on any node, of a scheduled job that this node owns, until a run completes.</summary>
    public ScheduledJobRun? Failure { get; init; }

    /// <summary>The run of a scheduled job that is in progress on this node.</summary>
    public RunMonitor? Run { get; init; }
}
