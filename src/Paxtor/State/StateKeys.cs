using System.Globalization;
using Paxtor.Coordination;

namespace Paxtor.State;

/// <summary>
/// The keys of durable states and reminders. None has a lease. Each ends with the canonical bytes of the name's or the
/// singleton's key.
/// </summary>
internal static class StateKeys
{
    /// <summary>The prefix of all records.</summary>
    public static StoreKey All { get; } = WellKnownKeys.StatePrefix;

    /// <summary>The prefix of the records of named processes.</summary>
    public static StoreKey Names { get; } = WellKnownKeys.NameStatePrefix;

    /// <summary>The prefix of the records of cluster singletons.</summary>
    public static StoreKey Singletons { get; } = WellKnownKeys.StatePrefix.Append("s/"u8);

    /// <summary>The prefix of the keys that say when a name has its next reminder.</summary>
    public static StoreKey Wakes { get; } = WellKnownKeys.WakePrefix;

    /// <summary>The keys below <see cref="Wakes"/> that begin with a time. The others belong to job queues.</summary>
    public static KeyRange WakeTimes { get; } = KeyRange.Between(Wakes, Wakes.Append([(byte)'9' + 1]));

    /// <summary>The prefix of the keys that <see cref="StoreOf"/> returns.</summary>
    public static StoreKey Stores { get; } = WellKnownKeys.StatePrefix.Append("c/"u8);

    /// <summary>The key that says in which <see cref="IStateStore"/> the states of a class are.</summary>
    public static StoreKey StoreOf(string className) => Stores.Append(System.Text.Encoding.UTF8.GetBytes(className));

    /// <summary>The prefix of the records that say which application runs a queue, singleton or actor class.</summary>
    public static StoreKey WorkOwners { get; } = WellKnownKeys.StatePrefix.Append("a/"u8);

    public static StoreKey OfName(LockKey name) => Names.Append(name.Encoded);

    /// <summary>The prefix of the records whose name is the pair of a class and any key.</summary>
    public static StoreKey OfClass(string className) =>
        Names.Append([(byte)KeyKind.Tuple, 2, .. ((LockKey)className).Encoded]);

    public static StoreKey OfSingleton(LockKey key) => Singletons.Append(key.Encoded);

    /// <summary>
    /// The prefix of the keys that wake a name at a time. Times have 15 digits, so that they are in order.
    /// </summary>
    /// <param name="milliseconds">Milliseconds since 1970.</param>
    public static StoreKey WakeAt(long milliseconds) =>
        Wakes.Append(
            System.Text.Encoding.ASCII.GetBytes(
                Math.Clamp(milliseconds, 0, 999_999_999_999_999).ToString("D15", CultureInfo.InvariantCulture) + "/"
            )
        );

    /// <summary>The key that wakes a name at a time.</summary>
    /// <param name="milliseconds">Milliseconds since 1970.</param>
    /// <param name="name">The name.</param>
    public static StoreKey Wake(long milliseconds, LockKey name) => WakeAt(milliseconds).Append(name.Encoded);

    /// <summary>Returns the name in the key of a record, or null when it is no such key.</summary>
    public static LockKey? ReadName(StoreKey key, StoreKey prefix) =>
        key.Span.StartsWith(prefix.Span) ? LockKey.Read(key.Span[prefix.Length..]) : null;

    /// <summary>Returns the time in a wake key in milliseconds since 1970; 0 when it is no such key.</summary>
    public static long TimeOfWake(StoreKey key) =>
        key.Length >= Wakes.Length + 15
        && long.TryParse(
            key.Span.Slice(Wakes.Length, 15),
            NumberStyles.None,
            CultureInfo.InvariantCulture,
            out long time
        )
            ? time
            : 0;

    /// <summary>Returns the name in a wake key, or null when it is no such key.</summary>
    public static LockKey? ReadWake(StoreKey key)
    {
        int time = Wakes.Length + 16;
        return key.Span.StartsWith(Wakes.Span) && key.Length > time ? LockKey.Read(key.Span[time..]) : null;
    }
}
