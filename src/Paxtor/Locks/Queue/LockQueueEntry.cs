namespace Paxtor;

/// <summary>One entry in the queue of a lock.</summary>
/// <param name="Pid">The owner of the lock, or the waiter.</param>
/// <param name="Token">Its fencing token, which a waiter will have as the owner.</param>
/// <param name="AskedAt">The time of the request, by the clock of its node. Only informational.</param>
/// <param name="IsHolder">Whether it is an owner, and not a waiter. Several can be, in other modes than exclusive.</param>
/// <param name="OwnsSince">
/// The time since which the owner has the lock, by the clock of its node and to within a second. Null for waiters. An
/// owner that waited for a second or more records the time in the store right after the grant. Until then, the time of
/// its request is shown.
/// </param>
public sealed record LockQueueEntry(
    Pid Pid,
    long Token,
    DateTimeOffset AskedAt,
    bool IsHolder,
    DateTimeOffset? OwnsSince
)
{
    /// <summary>The mode in which the owner holds the lock, or the waiter will.</summary>
    public LockMode Mode { get; init; }

    /// <summary>Whether it is an owner that waits for shared owners, to hold the lock exclusively.</summary>
    public bool IsUpgrading => UpgradingSince > 0;

    /// <summary>
    /// The other pids with which the caller of a waiting request holds locks. It will not release those before it gets
    /// this one. Each call of <see cref="ILocks"/> has another pid. Empty until the request has waited for a
    /// second.
    /// </summary>
    public IReadOnlyList<Pid> CallerPids { get; init; } = [];

    /// <summary>
    /// The method that asked for the lock, such as <c>Shop.Billing.SendAsync</c>. Null until the request has waited for
    /// a second, and for callers that hold no other lock.
    /// </summary>
    public string? Call { get; init; }

    /// <summary>
    /// The token as of which new shared requests wait for the upgrade of this entry. 0 when it does not wait for one.
    /// </summary>
    internal long UpgradingSince { get; init; }

    /// <summary>Whether it is a node that waits to take over a singleton, which is no sign of contention.</summary>
    internal bool IsStandby { get; init; }
}
