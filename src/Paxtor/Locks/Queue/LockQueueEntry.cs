using System.Text.Json.Serialization;

namespace Paxtor;

/// <summary>An owner or waiter in the queue of a lock.</summary>
/// <param name="Pid">The owner of the lock, or the waiter.</param>
/// <param name="Token">The fencing token, which a waiter keeps when it becomes the owner.</param>
/// <param name="AskedAt">The time of the request, by the clock of its node. For information only.</param>
/// <param name="IsHolder">Whether the entry holds the lock. In non-exclusive modes, several can.</param>
/// <param name="OwnsSince">
/// When the owner acquired the lock, by the clock of its node and to within a second. Null for waiters. An owner that
/// waited for a second or more records the time in the store right after the grant. Until then, the time of its request
/// is shown.
/// </param>
public sealed record LockQueueEntry(
    Pid Pid,
    long Token,
    DateTimeOffset AskedAt,
    bool IsHolder,
    DateTimeOffset? OwnsSince
)
{
    /// <summary>The mode in which the lock is held or requested.</summary>
    public LockMode Mode { get; init; }

    /// <summary>Whether this owner is waiting for readers in order to upgrade to an exclusive lock.</summary>
    public bool IsUpgrading
    {
        get => UpgradingSince > 0;
        init => UpgradingSince = value ? long.MaxValue : 0;
    }

    /// <summary>
    /// The other pids under which this waiter's caller holds locks, which it will not release while it waits.
    /// </summary>
    /// <remarks>
    /// Each <see cref="ILocks"/> call has its own pid. The list is empty until the request has waited for a second.
    /// </remarks>
    public IReadOnlyList<Pid> CallerPids { get; init; } = [];

    /// <summary>
    /// The method that requested the lock, such as <c>Shop.Billing.SendAsync</c>. Null until the request has waited for
    /// a second, and for callers that hold no other lock.
    /// </summary>
    public string? Call { get; init; }

    /// <summary>
    /// The token as of which new shared requests wait for the upgrade of this entry. 0 when it does not wait for one.
    /// A deserialized entry knows only whether it waits.
    /// </summary>
    [JsonIgnore]
    internal long UpgradingSince { get; init; }

    /// <summary>Whether it is a node that waits to take over a singleton, which is no sign of contention.</summary>
    [JsonIgnore]
    internal bool IsStandby { get; init; }
}
