namespace Paxtor.Coordination;

/// <summary>Keys and key prefixes that have a special meaning to engines.</summary>
/// <remarks>
/// Standalone keys start with a zero byte, which keeps them outside the ranges of locks, virtual actors and sessions.
/// </remarks>
internal static class WellKnownKeys
{
    /// <summary>The key of the token base, which is added to a revision to form a fencing token.</summary>
    /// <remarks>
    /// The value is an 8-byte big-endian integer, and a missing key means 0. It is raised when revisions restart from a
    /// lower number, as after restoring a backup or switching engines.
    /// </remarks>
    public static StoreKey TokenBase { get; } = StoreKey.FromText("\0paxtor/token-base");

    /// <summary>
    /// The amount by which the token base is raised when the highest fencing token is unknown: 2^40, or four months of
    /// revisions at 100,000 changes per second.
    /// </summary>
    public const long TokenBaseStep = 1L << 40;

    /// <summary>The prefix of session keys. The embedded engine reserves space for them.</summary>
    public static StoreKey Sessions { get; } = StoreKey.FromText("paxtor/sessions/");

    /// <summary>
    /// The prefix of lock keys. The embedded engine reserves space for them, in case other keys fill the store.
    /// </summary>
    public static StoreKey Locks { get; } = StoreKey.FromText("paxtor/locks/");

    /// <summary>
    /// The prefix of the records that hold the states of named processes and singletons. The embedded engine reserves
    /// space for all other keys.
    /// </summary>
    internal static StoreKey StatePrefix { get; } = StoreKey.FromText("paxtor/state/");

    /// <summary>
    /// The prefix of the states of named processes. Apart from queued jobs, the other keys below
    /// <see cref="StatePrefix"/> are few: one for each singleton, and for each class whose states are in a database.
    /// </summary>
    internal static StoreKey NameStatePrefix { get; } = StatePrefix.Append("n/"u8);

    /// <summary>The prefix of the records of queued jobs.</summary>
    /// <remarks>Commands of all releases take every key from <c>n/</c> to <c>s/</c> for a state.</remarks>
    internal static StoreKey QueuedJobPrefix { get; } = StatePrefix.Append("w/"u8);

    /// <summary>The prefix of the keys that wake the workers of job queues.</summary>
    internal static StoreKey QueueSignalPrefix { get; } = StoreKey.FromText("paxtor/queues/");

    /// <summary>
    /// The prefix of the keys that say when a name has its earliest reminder. The records below
    /// <see cref="StatePrefix"/> have the same times.
    /// </summary>
    internal static StoreKey WakePrefix { get; } = StoreKey.FromText("paxtor/wake/");

    /// <summary>
    /// Whether no watch reports the changes of a key: it is below <see cref="StatePrefix"/> or
    /// <see cref="WakePrefix"/>. Such keys are written so often that they would displace all other changes from the
    /// history of an engine. Then the watches of locks would end as compacted.
    /// </summary>
    internal static bool IsUnwatched(ReadOnlySpan<byte> key) =>
        key.StartsWith(StatePrefix.Span) || key.StartsWith(WakePrefix.Span);
}
