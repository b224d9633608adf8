using System.Globalization;
using Paxtor.Foundation.Wire;

namespace Paxtor;

/// <summary>Which other owners may hold a lock at the same time. The default is <see cref="Exclusive"/>.</summary>
/// <remarks>
/// Requests are served in the order in which the quorum accepted them. So neither readers nor writers are starved. All
/// modes can be used with one key.
/// </remarks>
public readonly record struct LockMode
{
    private LockMode(LockKind kind, int limit = 0)
    {
        Kind = kind;
        Limit = limit;
    }

    /// <summary>No other owner holds the lock.</summary>
    public static LockMode Exclusive => default;

    /// <summary>
    /// Other shared owners may hold the lock, for example all readers. Exclusive owners wait for them.
    /// </summary>
    /// <remarks>
    /// Two nested shared requests from separate calls deadlock if a writer queues between them, because the queue is
    /// fair. Use one <see cref="LockOwner"/> for both.
    /// </remarks>
    public static LockMode Shared { get; } = new(LockKind.Shared);

    /// <summary>
    /// Shared owners may hold the lock, but only one upgradeable owner. It can become exclusive:
    /// <see cref="LockHandle.UpgradeAsync"/>.
    /// </summary>
    public static LockMode Upgradeable { get; } = new(LockKind.Upgradeable);

    /// <summary>The number of owners for a semaphore, otherwise 0.</summary>
    public int Limit { get; }

    internal LockKind Kind { get; }

    /// <summary>Whether entries of this mode stand among the shared ones of a queue.</summary>
    internal bool IsShared => Kind == LockKind.Shared;

    /// <summary>At most <paramref name="limit"/> owners hold the lock.</summary>
    /// <param name="limit">
    /// The number of owners. Use the same one everywhere. During a change from one number to another, each request
    /// counts the owners by its own.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">The number is less than 1.</exception>
    public static LockMode Semaphore(int limit)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        return new LockMode(LockKind.Shared, limit);
    }

    /// <summary>Whether an owner in this mode may do all that another mode allows.</summary>
    internal bool Includes(LockMode other) =>
        this == other
        || Kind == LockKind.Exclusive
        || (other == Shared && Kind != LockKind.Exclusive)
        || (other.Limit >= Limit && Limit > 0);

    /// <summary>Reads a mode from the store.</summary>
    /// <exception cref="WireFormatException">There is no such mode.</exception>
    internal static LockMode Read(long kind, long limit) =>
        (kind, limit) switch
        {
            (0, 0) => Exclusive,
            (1, 0) => Shared,
            (1, > 0 and <= int.MaxValue) => Semaphore((int)limit),
            (2, 0) => Upgradeable,
            _ => throw new WireFormatException($"{kind} with the limit {limit} is not a valid lock mode"),
        };

    /// <summary>Returns the mode as text, such as "shared" or "semaphore of 5".</summary>
    public override string ToString() =>
        Limit > 0 ? string.Create(CultureInfo.InvariantCulture, $"semaphore of {Limit}")
        : Kind == LockKind.Shared ? "shared"
        : Kind == LockKind.Upgradeable ? "upgradeable"
        : "exclusive";
}

/// <summary>The kinds of entries in the queue of a lock. The numbers stand in the store.</summary>
internal enum LockKind
{
    Exclusive = 0,

    /// <summary>Shared, or with a limit a semaphore.</summary>
    Shared = 1,

    Upgradeable = 2,
}
