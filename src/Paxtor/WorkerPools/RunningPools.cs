namespace Paxtor.Pools;

/// <summary>
/// The pools that run in this process, in the order of their starts, and then <see cref="Others"/>. A pool adds itself
/// when it has started, and removes itself when it has stopped. Thread-safe.
/// </summary>
internal static class RunningPools
{
    private static readonly Lock Gate = new();
    private static IPoolView[] own = [];
    private static Func<IReadOnlyList<IPoolView>>? others;

    public static IReadOnlyList<IPoolView> All =>
        Others is { } find ? [.. Volatile.Read(ref own), .. find()] : Volatile.Read(ref own);

    /// <summary>Finds pools of other processes. Called each time that the list is read. Null for none.</summary>
    public static Func<IReadOnlyList<IPoolView>>? Others
    {
        get => Volatile.Read(ref others);
        set => Volatile.Write(ref others, value);
    }

    public static void Add(IPoolView pool)
    {
        lock (Gate)
            Volatile.Write(ref own, [.. own, pool]);
    }

    /// <summary>Removes a pool. Does nothing if it is not in the list.</summary>
    public static void Remove(IPoolView pool)
    {
        lock (Gate)
            Volatile.Write(ref own, [.. own.Where(p => p != pool)]);
    }
}

/// <summary>A pool of workers, for a reader that does not depend on its package. Thread-safe.</summary>
internal interface IPoolView
{
    /// <summary>
    /// Returns the state of the pool, as this process knows it. Uses neither the network nor a file. It costs some
    /// microseconds for each member.
    /// </summary>
    PoolView Read();

    /// <summary>
    /// Drains a member: it gets no new jobs, finishes those that it has, and then leaves the pool. Returns when it has
    /// left.
    /// </summary>
    /// <param name="node">The name of its node in the pool.</param>
    /// <param name="cancellationToken">Ends the wait. The member is drained all the same.</param>
    /// <exception cref="PaxtorException">The member cannot be drained. The message says why.</exception>
    Task DrainAsync(string node, CancellationToken cancellationToken);
}

/// <summary>The state of a pool.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Master">The name of its master's node.</param>
/// <param name="ProcessId">The id of the process that has this view of the pool.</param>
/// <param name="UpSeconds">The seconds since the pool started in that process.</param>
/// <param name="Members">Its members, the master first, the others in the order of joining.</param>
/// <param name="Succeeded">How many jobs that the process asked for, and awaited, had a result.</param>
/// <param name="Failed">How many of them failed in the end. Jobs that their caller cancelled do not count.</param>
/// <param name="Failures">The last of these failures, the newest first.</param>
internal sealed record PoolView(
    string Name,
    string Master,
    int ProcessId,
    double UpSeconds,
    IReadOnlyList<PoolMemberView> Members,
    long Succeeded,
    long Failed,
    IReadOnlyList<FailedJob> Failures
);

/// <summary>A member of a pool. Its figures are those of its last report, and null before the first one.</summary>
/// <param name="Node">The name of its node.</param>
/// <param name="Kind"><c>master</c>, <c>worker</c>, <c>attached</c> or <c>standby</c>.</param>
/// <param name="Slots">How many jobs it runs at a time.</param>
/// <param name="Running">How many slots its running jobs hold.</param>
/// <param name="Load">Its run queue: jobs that wait for a slot.</param>
/// <param name="ExpectedLoad">The run queue that is expected there now.</param>
/// <param name="Reported">The time of the report.</param>
/// <param name="IsDraining">Whether it gets no new jobs, and leaves when it has finished those that it has.</param>
internal sealed record PoolMemberView(
    string Node,
    string Kind,
    int? Slots,
    int? Running,
    int? Load,
    double? ExpectedLoad,
    DateTimeOffset? Reported,
    bool IsDraining
);

/// <summary>A job that failed in the end, after all its starts.</summary>
/// <param name="Job">Its method.</param>
/// <param name="Node">The member of its last start. Null if no member took it.</param>
/// <param name="RanSeconds">
/// How long it ran. If that is unknown, because its member was lost, the time since it was given to that member. Null
/// if it did not run.
/// </param>
/// <param name="Error">The type of the exception.</param>
/// <param name="Message">The message of the exception, in one line, shortened if it is long.</param>
/// <param name="At">The time of the failure.</param>
internal sealed record FailedJob(
    string Job,
    string? Node,
    double? RanSeconds,
    string Error,
    string Message,
    DateTimeOffset At
);
