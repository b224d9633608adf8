namespace Paxtor.JobQueues;

/// <summary>The options of one job.</summary>
public sealed record EnqueueOptions
{
    /// <summary>An id of 1 to 200 characters that is unique in the queue. By default, one is generated.</summary>
    /// <remarks>
    /// Enqueueing has no effect while a job with this id waits, runs or has failed, and for
    /// <see cref="JobQueueOptions.KeepCompleted"/> after it has completed. A failed job keeps its id for
    /// <see cref="JobQueueOptions.KeepFailed"/>, by default until it is deleted. Ids are case-sensitive.
    /// </remarks>
    public string? Id { get; init; }

    /// <summary>
    /// A key of 1 to 200 characters, such as a tenant, to which <see cref="JobQueueOptions.LimitPerKey"/> applies.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>When the job is due. The default is now. A recurring schedule requires an <see cref="Id"/>.</summary>
    public Schedule? Schedule { get; init; }

    /// <summary>Whether the job replaces one with the same <see cref="Id"/>, which is required.</summary>
    /// <remarks>
    /// <para>A running attempt ends first, and is neither cancelled nor retried. If a crash or shutdown interrupts it,
    /// a recurring replacement runs once in its place.</para>
    /// <para>If a recurring job's schedule and key are unchanged, only its arguments are replaced, so registering it at
    /// each start neither postpones nor skips a run.</para>
    /// </remarks>
    public bool Replace { get; init; }
}

/// <summary>The result of enqueueing a job.</summary>
/// <param name="Id">The id of the job.</param>
/// <param name="IsDuplicate">Whether the id was already taken, so that nothing was changed.</param>
public readonly record struct EnqueueResult(string Id, bool IsDuplicate);
