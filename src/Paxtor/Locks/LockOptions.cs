namespace Paxtor;

/// <summary>The options of a request for a lock.</summary>
public sealed record LockOptions
{
    private static readonly LockOptions DoNotWait = new() { Block = false, NoQuorum = NoQuorum.Fail };

    internal static LockOptions Default { get; } = new();

    /// <summary>
    /// Which other owners may hold the lock at the same time. Default <see cref="LockMode.Exclusive"/>.
    /// </summary>
    public LockMode Mode { get; init; }

    /// <summary>
    /// Whether to wait in the queue while another owner has the lock. When false, the request waits for no owner.
    /// Default true.
    /// </summary>
    public bool Block { get; init; } = true;

    /// <summary>The behaviour while there is no quorum. Default <see cref="NoQuorum.Retry"/>.</summary>
    public NoQuorum NoQuorum { get; init; }

    /// <summary>
    /// The treatment of code that goes on after the lock was lost. Default <see cref="OnLost.Fence"/>.
    /// </summary>
    public OnLost OnLost { get; init; }

    /// <summary>
    /// The longest wait, counted from the call. After it, <see cref="TimeoutException"/> is thrown. Null, the default,
    /// and <see cref="System.Threading.Timeout.InfiniteTimeSpan"/> mean no limit. A request that no quorum has answered
    /// yet waits for up to 2 s, even if this is shorter. So the exception can say whether there is a quorum. A
    /// request in the queue takes up to 1 s more to leave it, and gets the lock if its turn has come by then.
    /// </summary>
    /// <remarks>
    /// During a burst, requests queue inside the node. That time does not count while the store keeps answering.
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
