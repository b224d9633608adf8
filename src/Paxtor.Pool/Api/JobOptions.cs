namespace Paxtor;

/// <summary>Options for a job's placement, timeout, retries and output.</summary>
public record JobOptions
{
    /// <summary>
    /// The member to which the job is pinned. The default is null, which picks the least loaded member.
    /// </summary>
    public string? Node { get; init; }

    /// <summary>The number of slots that the job occupies, at least 1. The default is 1.</summary>
    /// <remarks>
    /// A host has one slot per processor unless <see cref="PoolHost.Slots"/> is set. A job holds its slots even while
    /// it awaits; see <see cref="JobContext.FreeSlots"/>.
    /// </remarks>
    public int Processors { get; init; } = 1;

    /// <summary>The memory that the job needs, in bytes, zero or more. The default is 0.</summary>
    /// <remarks>The job starts once its member has that much of <see cref="PoolHost.MemoryBytes"/> left.</remarks>
    public long MemoryBytes { get; init; }

    /// <summary>
    /// The <see cref="PoolHost.Labels"/> that the job's host must have, such as <c>gpu</c>. The default is none.
    /// </summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>
    /// The job's priority among the jobs queued on its member; higher values start first. The default is 0.
    /// </summary>
    public int Priority { get; init; }

    /// <summary>
    /// How long the job may run once it has started; must be positive. The default is null, for no limit.
    /// </summary>
    /// <remarks>A job that exceeds it is cancelled, and fails with a <see cref="JobTimeoutException"/>.</remarks>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Whether the job is rerun if its worker is lost, once that worker has certainly exited. The default is false for
    /// a single job, and true for a map.
    /// </summary>
    /// <remarks>
    /// The job starts over, so it must be idempotent. Jobs that are lost with the master or an attached node are never
    /// rerun, because those nodes may keep running.
    /// </remarks>
    public bool RunAgainWhenLost { get; init; }

    /// <summary>
    /// Whether the job is retried if it throws or exceeds its <see cref="Timeout"/>. The default is false.
    /// </summary>
    public bool RunAgainWhenFailed { get; init; }

    /// <summary>
    /// The maximum number of attempts, including the first, if retries are enabled; at least 1. The default is 3.
    /// </summary>
    /// <remarks>
    /// If the job has lost a worker, its last attempt runs alone on a worker, so that another job's crash cannot fail
    /// it. A job that a map has sent ahead can run once without being counted, as on a worker that is cut off.
    /// </remarks>
    public int MaxAttempts { get; init; } = 3;

    /// <summary>The delay before a failed job is retried, zero or more. The default is 1 s.</summary>
    /// <remarks>
    /// The backoff doubles with each further failure, up to a minute. A longer initial delay stays constant.
    /// </remarks>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Receives what the job writes to <see cref="Console.Out"/>, in order and from one thread at a time. The default
    /// is null, which uses the output of the calling job or program.
    /// </summary>
    public TextWriter? Output { get; init; }

    /// <summary>
    /// Receives what the job writes to <see cref="Console.Error"/>. The default is null, which uses
    /// <see cref="Output"/> if that is set, and otherwise the caller's error output.
    /// </summary>
    public TextWriter? Error { get; init; }

    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    internal void Check()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Processors, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(MemoryBytes);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxAttempts, 1);
        if (Labels.Any(static l => string.IsNullOrEmpty(l) || l.Contains(',', StringComparison.Ordinal)))
            throw new ArgumentOutOfRangeException(nameof(Labels), "A label must be a single word without commas.");
        ArgumentOutOfRangeException.ThrowIfLessThan(RetryDelay, TimeSpan.Zero);
        if (Timeout is { } limit)
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero, nameof(Timeout));
    }
}
