using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Tests.Conformance;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>A node reads a lock's queue from its floor on, and so misses dead entries, but no others.</summary>
[Collection(nameof(StoreServer))]
public sealed class QueueFloorTests(PostgreSqlServer server) : StoreConformance
{
    private static readonly LeaseId Lease = new(7);

    /// <summary>The longest that has a floor, and two that the index does not tell apart.</summary>
    private static readonly StoreKey[] Queues =
    [
        WellKnownKeys.Locks.Append("a."),
        WellKnownKeys.Locks.Append("b."),
        WellKnownKeys.Locks.Append(new string('c', 1969) + "."),
        WellKnownKeys.Locks.Append(new string('d', 1990) + "1."),
        WellKnownKeys.Locks.Append(new string('d', 1990) + "2."),
    ];

    protected override ValueTask<StoreHarness> StartAsync() => PostgreSqlHarness.StartAsync(server);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public Task Reads_OfTwoNodes_FindTheEndsOfEachQueue(int seed) =>
        OnLoop(async () =>
        {
            await Store.GrantLeaseAsync(Lease, Lasting);
            Random random = new(seed);
            Dictionary<StoreKey, List<StoreKey>> model = Queues.ToDictionary(q => q, _ => new List<StoreKey>());
            for (int round = 0; round < 150; round++)
            {
                // The requests of a round share a batch, in which three of a kind make a run.
                ICoordinationStore store = random.Next(2) == 0 ? Store : Harness.Other;
                int kind = random.Next(5);
                List<Task> sent = [];
                for (int i = random.Next(2) == 0 ? 1 : random.Next(2, 6); i > 0; i--)
                {
                    StoreKey queue = Queues[random.Next(Queues.Length)];
                    List<StoreKey> line = model[queue];
                    if (kind == 0)
                        sent.Add(EnterAsync(store, queue, line, queue.Append($"{random.Next():x8}{round:x4}{i:x4}")));
                    else if (kind == 1)
                        sent.Add(ReadAsync(store, queue, line));
                    else if (line.Count > 0)
                        sent.Add(LeaveAsync(store, line, random.Next(line.Count)));
                }

                foreach (Task request in sent)
                    await request;
            }
        });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public Task Reads_OfPartsOfAQueue_MatchAModel(int seed) =>
        OnLoop(async () =>
        {
            await Store.GrantLeaseAsync(Lease, Lasting);
            Random random = new(seed);
            List<Entry> model = [];
            for (int round = 0; round < 200; round++)
            {
                ICoordinationStore store = random.Next(2) == 0 ? Store : Harness.Other;
                StoreKey queue = Queues[random.Next(Queues.Length)];
                if (random.Next(30) < model.Count)
                {
                    Entry leaving = model[random.Next(model.Count)];
                    model.Remove(leaving);
                    await store.CommitAsync(Transaction.Of(Operation.Delete(leaving.Key)));
                }
                else
                {
                    byte[] suffix = new byte[16];
                    random.NextBytes(suffix);
                    (StoreKey key, int bytes) = (queue.Append(suffix), random.Next(5));
                    Transaction enter = Transaction.Of(Operation.Put(key, new byte[bytes], Lease));
                    model.Add(new Entry(key, (await store.CommitAsync(enter)).Revision, bytes));
                }

                Operation[] reads = [.. Enumerable.Range(0, 8).Select(_ => RandomRead(random, queue, model))];
                TransactionResult result = await store.CommitAsync(Transaction.Of(reads));
                for (int i = 0; i < reads.Length; i++)
                    Check(reads[i], result.Results[i], model);
            }
        });

    private static Operation RandomRead(Random random, StoreKey queue, List<Entry> model)
    {
        (StoreKey middle, StoreKey end) = (queue.Append([0x80]), KeyRange.Prefix(queue).End);
        KeyRange[] ranges =
        [
            KeyRange.Between(queue, end),
            KeyRange.Between(queue, middle),
            KeyRange.Between(middle, end),
            KeyRange.Between(middle, KeyRange.Prefix(WellKnownKeys.Locks).End),
        ];
        Operation read = Operation.Get(
            ranges[random.Next(ranges.Length)],
            random.Next(3) == 0 ? SortTarget.Key : SortTarget.CreateRevision,
            descending: random.Next(5) == 0,
            limit: random.Next(4),
            maxCreateRevision: model.Count > 0 && random.Next(3) == 0 ? model[random.Next(model.Count)].Created : 0
        );
        return read with { OmitValuesOver = read.SortBy == SortTarget.Key ? random.Next(3) : 0 };
    }

    private static void Check(Operation read, OperationResult result, List<Entry> model)
    {
        List<Entry> inRange = model.FindAll(e => read.Range.Contains(e.Key.Span));
        IEnumerable<Entry> sorted = read.SortBy == SortTarget.Key ? inRange.OrderBy(e => e.Key) : inRange;
        IEnumerable<Entry> expected = (read.Descending ? sorted.Reverse() : sorted)
            .Where(e => read.MaxCreateRevision == 0 || e.Created <= read.MaxCreateRevision)
            .Take(read.Limit == 0 ? int.MaxValue : read.Limit)
            .Select(e => read.OmitValuesOver > 0 && e.Bytes > read.OmitValuesOver ? e with { Bytes = 0 } : e);
        Assert.Equal(expected, result.Items.Select(i => new Entry(i.Key, i.CreateRevision, i.Value.Length)));
        Assert.True(inRange.Count == result.Count, $"{inRange.Count} entries were counted as {result.Count}.");
    }

    private static Operation End(StoreKey queue, bool last) =>
        Operation.Get(KeyRange.Prefix(queue), SortTarget.CreateRevision, last, limit: 1) with
        {
            IgnoresCount = true,
        };

    private static async Task EnterAsync(ICoordinationStore store, StoreKey queue, List<StoreKey> line, StoreKey entry)
    {
        StoreKey before = line.LastOrDefault();
        line.Add(entry);
        Compare[] isNew = [Compare.ModIs(StoreKey.FromText("fence"), 0), Compare.CreateIs(entry, 0)];
        TransactionResult result = await store.CommitAsync(
            new Transaction(isNew, [End(queue, last: true), Operation.Put(entry, default, Lease)], [])
        );
        Assert.True((result.Results[0].First?.Key ?? default) == before, "An entry of the queue was missed.");
    }

    private static async Task ReadAsync(ICoordinationStore store, StoreKey queue, List<StoreKey> line)
    {
        StoreKey first = line.FirstOrDefault();
        TransactionResult result = await store.CommitAsync(
            new Transaction([Compare.NoneIn(KeyRange.Prefix(queue))], [], [End(queue, last: false)])
        );
        StoreKey found = result.Succeeded ? default : result.Results[0].First!.Key;
        Assert.True(found == first, "An entry of the queue was missed.");
    }

    private static async Task LeaveAsync(ICoordinationStore store, List<StoreKey> line, int place)
    {
        Transaction release = Transaction.Of(Operation.Delete(line[place])) with
        {
            Ordered = place == 0 ? new LoopCompletion<bool>(store.Loop) : null,
        };
        line.RemoveAt(place);
        Assert.Equal(1, (await store.CommitAsync(release)).Results[0].Count);
    }

    private sealed record Entry(StoreKey Key, long Created, int Bytes);
}
