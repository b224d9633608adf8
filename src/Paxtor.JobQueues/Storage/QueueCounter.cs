using System.Buffers.Binary;
using Paxtor.Coordination;

namespace Paxtor.JobQueues;

/// <summary>One of the counters whose sum is a queue's <see cref="QueueCounts"/>.</summary>
/// <remarks>
/// Its key is its name, and may end with a generation, which grows as <see cref="StoreLimits.RewritesPerKey"/> asks.
/// Only one generation exists at a time.
/// </remarks>
/// <param name="Name">The prefix of the counters, and a number.</param>
internal sealed record QueueCounter(StoreKey Name)
{
    private const int Choices = 64;

    public StoreKey Key { get; init; } = Name;

    public QueueCounts Counts { get; init; }

    /// <summary>The mod revision; 0 if it does not exist.</summary>
    public long Revision { get; init; }

    /// <summary>The number of writes to its key.</summary>
    public long Version { get; init; }

    /// <summary>Holds if nobody has changed it.</summary>
    public Compare IsUnchanged => Revision == 0 ? Compare.NoneIn(KeyRange.Prefix(Name)) : Compare.ModIs(Key, Revision);

    private long Generation => Key == Name ? 0 : BinaryPrimitives.ReadInt64BigEndian(Key.Span[Name.Length..]);

    /// <summary>Returns the length of all names.</summary>
    public static int NameBytes(QueueKeys keys) => keys.Counts.Length + sizeof(long);

    public static StoreKey RandomName(QueueStore queue)
    {
        // Stored queues have their renamed counters in the second range. Using both would double what each read sums.
        int first = queue.Store.Limits.RewritesPerKey is null ? 0 : Choices;
        return queue.Keys.Counts.Append(QueueKeys.Number(first + queue.Loop.Random.Next(Choices)));
    }

    public static QueueCounter Read(KeyValue stored, QueueKeys keys) =>
        new(StoreKey.Copy(stored.Key.Span[..Math.Min(NameBytes(keys), stored.Key.Length)]))
        {
            Key = stored.Key,
            Counts = QueueCounts.Decode(stored.Value.Span),
            Revision = stored.ModRevision,
            Version = stored.Version,
        };

    /// <summary>Adds the operations that change it, and returns what it is after them, but for its revision.</summary>
    public QueueCounter Add(QueueCounts growth, StoreLimits limits, List<Operation> operations)
    {
        QueueCounter next = this with { Counts = Counts + growth, Version = Version + 1 };
        if (Version >= limits.RewritesPerKey)
        {
            next = next with { Key = Name.Append(QueueKeys.Number(Generation + 1)), Version = 1 };
            operations.Add(Operation.Delete(Key));
        }

        operations.Add(Operation.Put(next.Key, next.Counts.Encode()));
        return next;
    }
}
