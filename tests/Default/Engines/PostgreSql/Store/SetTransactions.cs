using Paxtor.Coordination;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>
/// Makes random transactions with runs of comparisons, gets, puts and deletes on few keys. Some keys are watched or
/// long, and so must interrupt a run.
/// </summary>
/// <param name="random">The source of chance.</param>
/// <param name="lease">A lease that exists.</param>
internal sealed class SetTransactions(Random random, LeaseId lease)
{
    private static readonly StoreKey Unwatched = WellKnownKeys.StatePrefix;

    private static readonly StoreKey[] Usual =
    [
        .. Enumerable.Range(0, 24).Select(static i => Unwatched.Append($"{i}")),
    ];

    private static readonly StoreKey[] Unusual =
    [
        StoreKey.FromText("watched1"),
        StoreKey.FromText("watched2"),
        Usual[1].Append([0]),
        .. Enumerable.Range(-1, 6).Select(static extra => Padded(Batch.IndexedKeyBytes + extra)),
    ];

    /// <summary>The stored keys, from which comparisons take their revisions.</summary>
    public Dictionary<StoreKey, KeyValue> Stored { get; set; } = [];

    /// <summary>Returns puts of values so large that about a dozen fill an answer.</summary>
    public Transaction[] LargeValues() =>
        [.. Usual.Select(key => Transaction.Of(Operation.Put(key, new byte[random.Next(100_000, 500_000)])))];

    public Transaction Next(bool writes)
    {
        while (true)
        {
            Compare[] compares = [.. Enumerable.Range(0, random.Next(8)).Select(_ => Comparison())];
            Transaction transaction = new(compares, Branch(writes), Branch(writes));
            if (StoreRequestValidator.Validate(transaction, PostgreSqlStore.RequestLimits) is null)
                return transaction;
        }
    }

    private static StoreKey Padded(int length) => Usual[5].Append(new string('x', length - Usual[5].Length));

    private StoreKey Key() => random.GetItems(random.Next(10) == 0 ? Unusual : Usual, 1)[0];

    private Compare Comparison()
    {
        StoreKey key = Key();
        KeyValue? stored = random.Next(30) == 0 ? null : Stored.GetValueOrDefault(key);
        (long modified, long created) = (stored?.ModRevision ?? 0, stored?.CreateRevision ?? 0);
        if (random.Next(20) == 0)
            (modified, created) = (created, modified);
        return random.Next(2) == 0 ? Compare.ModIs(key, modified) : Compare.CreateIs(key, created);
    }

    private Operation[] Branch(bool writes)
    {
        Func<Operation>[] kinds = writes ? [Get, Put, Delete] : [Get];
        return
        [
            .. random
                .GetItems(kinds, random.Next(5))
                .SelectMany(make => Enumerable.Range(0, random.Next(1, 9)).Select(_ => make())),
        ];
    }

    private Operation Get()
    {
        if (random.Next(5) > 0)
            return Operation.Get(Key());
        KeyRange range = random.Next(2) == 0 ? KeyRange.Prefix(Unwatched) : KeyRange.Between(Key(), Key());
        Operation page = Operation.Get(range, limit: random.Next(30)) with { IgnoresCount = random.Next(8) > 0 };
        return random.Next(16) switch
        {
            0 => page with { OmitValuesOver = 1 },
            1 => Operation.Get(range, descending: true, limit: 3),
            2 => Operation.Get(range, SortTarget.CreateRevision, limit: 30),
            3 => Operation.Get(
                range,
                limit: 3,
                maxCreateRevision: Stored.GetValueOrDefault(Key())?.CreateRevision ?? 0
            ),
            _ => page,
        };
    }

    private Operation Put()
    {
        byte[] value = new byte[random.Next(4)];
        value.AsSpan().Fill((byte)random.Next(256));
        return Operation.Put(Key(), value, random.Next(4) == 0 ? lease : default, returnPrevious: random.Next(20) == 0);
    }

    private Operation Delete() => Operation.Delete(Key());
}
