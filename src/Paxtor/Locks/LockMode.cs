using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Paxtor.Foundation.Wire;

namespace Paxtor;

/// <summary>
/// Specifies which other owners may hold a lock at the same time. The default is <see cref="Exclusive"/>.
/// </summary>
/// <remarks>
/// Requests are served in the order in which the quorum accepted them, so neither readers nor writers starve. Modes can
/// be mixed on one key. Each node that waits for a semaphore, a shared lock or several keys receives every change of
/// their queues.
/// </remarks>
public readonly record struct LockMode
{
    private LockMode(LockKind kind, int limit = 0)
    {
        Kind = kind;
        Limit = limit;
    }

    /// <summary>Restores a mode from JSON. Public so that a <see cref="JsonSerializerContext"/> can call it.</summary>
    /// <param name="limit">See <see cref="Limit"/>.</param>
    /// <param name="name">See <see cref="Name"/>. Stored JSON may lack it.</param>
    /// <exception cref="JsonException">There is no such mode.</exception>
    [JsonConstructor]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public LockMode(int limit, string? name = null) =>
        this = (name, limit) switch
        {
            ("exclusive" or null, 0) => Exclusive,
            ("shared", 0) => Shared,
            ("upgradeable", 0) => Upgradeable,
            ("semaphore" or null, > 0) => Semaphore(limit),
            _ => throw new JsonException(
                "A lock mode needs the name 'exclusive', 'shared' or 'upgradeable' and no limit, or 'semaphore' and a "
                    + "positive limit."
            ),
        };

    /// <summary>A write lock, which admits no other owner.</summary>
    public static LockMode Exclusive => default;

    /// <summary>
    /// A read lock, which admits other readers and one upgradeable owner. Exclusive requests wait for all of them.
    /// </summary>
    /// <remarks>
    /// Two nested shared requests from separate calls deadlock if a writer queues between them, because the queue is
    /// fair. Use one <see cref="LockOwner"/> for both.
    /// </remarks>
    public static LockMode Shared { get; } = new(LockKind.Shared);

    /// <summary>
    /// A read lock that <see cref="LockHandle.UpgradeAsync"/> can upgrade to exclusive. It admits readers, but no other
    /// upgradeable owner.
    /// </summary>
    public static LockMode Upgradeable { get; } = new(LockKind.Upgradeable);

    /// <summary>The maximum number of owners of a semaphore, or 0 for other modes.</summary>
    public int Limit { get; }

    /// <summary>The kind of mode: <c>exclusive</c>, <c>shared</c>, <c>upgradeable</c> or <c>semaphore</c>.</summary>
    public string Name => Limit > 0 ? "semaphore" : ToString();

    internal LockKind Kind { get; }

    /// <summary>Whether entries of this mode stand among the shared ones of a queue.</summary>
    internal bool IsShared => Kind == LockKind.Shared;

    /// <summary>Returns a mode that admits at most <paramref name="limit"/> owners at a time.</summary>
    /// <param name="limit">
    /// The maximum number of owners. Use the same value everywhere; while values differ, each request applies its own.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="limit"/> is less than 1.</exception>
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
