namespace Paxtor;

/// <summary>Options for one job.</summary>
public record JobOptions
{
    /// <summary>The member to run on. Null, the default, for the one with the least expected load.</summary>
    public string? Node { get; init; }

    /// <summary>
    /// How many slots of its member the job takes, from its begin to its end. A member has as many slots as its host
    /// has processors, or as <see cref="PoolHost.Slots"/> says. The default is 1.
    /// </summary>
    public int Processors { get; init; } = 1;

    /// <summary>
    /// The memory that the job needs, in bytes. It begins when its member has that much left of
    /// <see cref="PoolHost.MemoryBytes"/>. The default is 0.
    /// </summary>
    public long MemoryBytes { get; init; }

    /// <summary>
    /// What the job's host must have (<see cref="PoolHost.Labels"/>), such as <c>gpu</c>. The default is nothing.
    /// </summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>
    /// Of the jobs that wait on a member, those with the greatest priority begin first. The default is 0.
    /// </summary>
    public int Priority { get; init; }

    /// <summary>The maximum time from the job's begin to its end. Null, the default, for no limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Whether the job runs again if its worker is lost, once that worker has certainly ended. What the job had done by
    /// then is done again. Jobs of the master and of attached nodes never run again, because these nodes go on. The
    /// default is false for a single job, and true for the jobs of a map.
    /// </summary>
    public bool RunAgainWhenLost { get; init; }

    /// <summary>
    /// Whether the job runs again if it threw an exception, or exceeded its <see cref="Timeout"/>. The default is
    /// false.
    /// </summary>
    public bool RunAgainWhenFailed { get; init; }

    /// <summary>
    /// The maximum number of starts of a job that runs again. If its workers were lost, the last start is alone on a
    /// worker. So it does not fail because of a neighbour that ends its process. The default is 3.
    /// </summary>
    public int MaxAttempts { get; init; } = 3;

    /// <summary>
    /// The pause before a failed job runs again. It doubles with each further failure, up to a minute. The default is 1
    /// s.
    /// </summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Receives what the job prints to <see cref="Console.Out"/>, in order, from one thread at a time. Null, the
    /// default, for the output of the code that starts the job. That is the output of another job, or this program's
    /// own.
    /// </summary>
    public TextWriter? Output { get; init; }

    /// <summary>
    /// Receives what the job prints to <see cref="Console.Error"/>. If it is null, the default, errors go to
    /// <see cref="Output"/>. If that is null too, they go to the error output of the code that starts the job.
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
