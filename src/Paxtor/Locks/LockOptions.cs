namespace Paxtor;

/// <summary>Options for a lock request.</summary>
/// <example>
/// <code>
/// LockOptions options = new() { Block = false, NoQuorum = NoQuorum.Return };
/// LockResult result = await locks.LockAsync("import", options);
/// await using LockHandle? held = result.Handle;
/// if (held is not null)
///     await feed.ImportAsync(held.Token, held.Lost);
/// else if (result.Status == LockStatus.Held)
///     Console.WriteLine($"Held by {result.Holder}");
/// </code>
/// </example>
public sealed record LockOptions
{
    private static readonly LockOptions DoNotWait = new() { Block = false, NoQuorum = NoQuorum.Fail };

    internal static LockOptions Default { get; } = new();

    /// <summary>
    /// Which other owners may hold the lock at the same time. The default is <see cref="LockMode.Exclusive"/>.
    /// </summary>
    public LockMode Mode { get; init; }

    /// <summary>Whether to wait while another owner holds the lock. The default is true.</summary>
    public bool Block { get; init; } = true;

    /// <summary>The behaviour while there is no quorum. The default is <see cref="NoQuorum.Retry"/>.</summary>
    public NoQuorum NoQuorum { get; init; }

    /// <summary>
    /// What happens to code that keeps running after the lock is lost. The default is <see cref="OnLost.Fence"/>.
    /// </summary>
    public OnLost OnLost { get; init; }

    /// <summary>
    /// The maximum time to wait, measured from the call, before <see cref="TimeoutException"/> is thrown. Null, the
    /// default, and <see cref="System.Threading.Timeout.InfiniteTimeSpan"/> mean no limit.
    /// </summary>
    /// <remarks>
    /// <para>Even with a shorter timeout, a request waits up to 2 s for its first response, so that the exception can
    /// report whether there is a quorum. A queued request takes up to 1 s more to leave the queue, and acquires the
    /// lock if its turn comes meanwhile. Both times assume the default
    /// <see cref="PaxtorOptions.RequestTimeout"/>.</para>
    /// <para>During a burst, requests queue inside the node. That time does not count while the store keeps
    /// responding.</para>
    /// </remarks>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Whether the request is meant to wait, however long. Then it is shown as a standby.</summary>
    internal bool IsStandby { get; init; }

    /// <summary>Returns the options of <see cref="ILocks.TryAcquireAsync"/>.</summary>
    internal static LockOptions ToTry(TimeSpan timeout) =>
        timeout == TimeSpan.Zero ? DoNotWait : Default with { Timeout = timeout };

    /// <summary>
    /// Returns the result of <see cref="ILocks.TryAcquireAsync"/> after its time-out: null, or an exception when there
    /// is no quorum.
    /// </summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    internal static LockHandle? TriedInVain(TimeoutException error) =>
        error.InnerException is QuorumUnavailableException noQuorum ? throw noQuorum : null;

    internal void Validate()
    {
        if (NoQuorum is < NoQuorum.Retry or > NoQuorum.Return)
            throw new ArgumentException(
                $"{nameof(LockOptions)}.{nameof(NoQuorum)} has the invalid value {(int)NoQuorum}."
            );
        if (OnLost is < OnLost.Fence or > OnLost.FailFast)
            throw new ArgumentException($"{nameof(LockOptions)}.{nameof(OnLost)} has the invalid value {(int)OnLost}.");
        CheckTimeout(Timeout);
    }

    /// <summary>Throws if a time-out is negative and not infinite.</summary>
    internal static void CheckTimeout(TimeSpan? timeout)
    {
        if (timeout is { } limit && limit < TimeSpan.Zero && limit != System.Threading.Timeout.InfiniteTimeSpan)
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(LockOptions)}.{nameof(Timeout)} is negative: {limit}."
            );
    }
}
