using Paxtor.AspNetCore.Dashboard;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Testing.Stores;

namespace Paxtor.AspNetCore.Tests.Dashboard;

public sealed class LiveIndexTests : IDisposable
{
    private const int Rounds = 10;
    private const int Keys = 40;
    private static readonly string[] Nodes = ["a@x", "b@x", "c@y"];

    private static readonly ListFilter[] Filters =
    [
        new(null, null, false),
        new(null, null, true),
        new(null, Nodes[0], false),
        new("K1", null, false),
        new("@Y", null, true),
    ];

    private readonly SerialLoop loop = new(TimeProvider.System, 1, static e => throw e);

    public void Dispose() => loop.Dispose();

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Locks_AreThoseOfTheStore_AfterRandomChanges(int seed)
    {
        Random random = new(seed);
        await RunAsync(
            random,
            LockQueueKeys.All,
            static () => new LockList(),
            store => ChangeLockAsync(store, random),
            ReadLocksAsync
        );
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Names_AreThoseOfTheStore_AfterRandomChanges(int seed)
    {
        Random random = new(seed);
        await RunAsync(
            random,
            NameKeys.All,
            static () => new NameList(),
            store => ChangeNameAsync(store, random),
            ReadNamesAsync
        );
    }

    [Fact]
    public async Task Search_WaitsForTheOneBefore_WithoutAThread()
    {
        using LiveIndex index = new(
            new MemoryStore(loop),
            LockQueueKeys.All,
            static () => new LockList(),
            TimeProvider.System
        );
        using ManualResetEventSlim end = new();
        TaskCompletionSource begun = new();
        Task<int> first = Task.Run(() =>
            index.ReadAsync(
                _ =>
                {
                    begun.SetResult();
                    end.Wait();
                    return 1;
                },
                default
            )
        );
        await begun.Task;
        Task<int> second = index.ReadAsync(static _ => 2, default);
        Assert.False(second.IsCompleted);
        end.Set();
        Assert.Equal((1, 2), (await first, await second));
    }

    [Fact]
    public async Task Mistake_IsNoExceptionThatTheFeedPassesOver()
    {
        int lists = 0;
        using LiveIndex index = new(
            new MemoryStore(loop),
            LockQueueKeys.All,
            () => ++lists == 1 ? new LockList() : throw new InvalidOperationException("A mistake"),
            TimeProvider.System
        );
        await Assert.ThrowsAsync<InvalidOperationException>(() => index.Begun);
        Assert.Throws<AggregateException>(() => index.State);
    }

    public static TheoryData<int> Seeds() => [.. Enumerable.Range(1, 20)];

    private async Task RunAsync(
        Random random,
        StoreKey prefix,
        Func<KeyList> create,
        Func<ICoordinationStore, ValueTask> change,
        Func<ICoordinationStore, ValueTask<Row[]>> read
    )
    {
        UnevenStore store = await loop.RunOnLoopAsync(async () =>
        {
            UnevenStore made = new(new MemoryStore(loop), new Random(random.Next()));
            for (int i = 1; i <= Nodes.Length; i++)
                await made.GrantLeaseAsync(new LeaseId(i), TimeSpan.FromHours(1));
            for (int i = 0; i < 2 * Keys; i++)
                await change(made);
            return made;
        });
        for (int round = 0; round < Rounds; round++)
        {
            using LiveIndex index = new(store, prefix, create, new FastTime(), pageKeys: 3);
            // Most changes come while the keys are read.
            Row[] truth = await loop.RunOnLoopAsync(async () =>
            {
                store.EndsWatches = round % 2 == 0;
                for (int i = random.Next(2 * Keys); i > 0; i--)
                {
                    await change(store);
                    // The results of searches are kept up to date.
                    if (i % 10 == 0)
                        index.Read(l => l.Find(Filters[random.Next(Filters.Length)]));
                }

                store.EndsWatches = false;
                return await read(store);
            });
            await CheckAsync(index, truth);
        }
    }

    private static async Task CheckAsync(LiveIndex index, Row[] truth)
    {
        string expected = Text(
            f => truth.Where(r => r.Matches(f)).Select(static r => r.Key),
            n => truth.Count(r => r.Nodes.Contains(n))
        );
        await Wait.UntilAsync(
            () => Found() == expected && index.State.Read is null,
            () => $"a complete index of\n{expected}\nIt has:\n{Found()}"
        );

        string Found() =>
            index.Read(static l =>
                Text(
                    f => l.Find(f).All.Select(static e => e.Key),
                    n => l.Sessions.Where(s => s.Node == n).Sum(static s => s.Entries)
                )
            );
    }

    /// <summary>Describes the results of all searches, and the number of entries of each node.</summary>
    private static string Text(Func<ListFilter, IEnumerable<string>> find, Func<string, int> count) =>
        string.Join(
            '\n',
            [.. Filters.Select(f => $"{f}: {string.Join(' ', find(f))}"), .. Nodes.Select(n => $"{count(n)}")]
        );

    private static async ValueTask ChangeLockAsync(ICoordinationStore store, Random random)
    {
        int node = random.Next(Nodes.Length);
        LeaseId lease = new(node + 1);
        (LockMode mode, UpgradeStage stage) = random.Next(6) switch
        {
            0 => (LockMode.Shared, default),
            1 => (LockMode.Semaphore(2), default),
            2 => (LockMode.Upgradeable, (UpgradeStage)random.Next(3)),
            _ => (LockMode.Exclusive, default(UpgradeStage)),
        };
        KeyRange queue = LockQueueKeys.QueueOf($"k{random.Next(Keys)}");
        StoreKey key = LockQueueKeys.EntryIn(queue, lease, random.Next(2), mode.IsShared);
        LockQueueRecord record = new(new Pid(Nodes[node], 1, random.Next(1, 100)), 1) { Mode = mode, Upgrade = stage };
        Operation put = Operation.Put(key, record.Encode(new ProtoWriter()), lease);
        int change = random.Next(5);
        await store.CommitAsync(Transaction.Of(change < 2 ? put : Operation.Delete(key)));
        // A node uses the key of a released lock again, often at once.
        if (change == 2)
            await store.CommitAsync(Transaction.Of(put));
    }

    private static async ValueTask ChangeNameAsync(ICoordinationStore store, Random random)
    {
        int node = random.Next(Nodes.Length);
        LockKey name = $"k{random.Next(Keys)}";
        (StoreKey key, byte[] value) = random.Next(3) switch
        {
            0 => (NameKeys.Spec(name), new SpecRecord("Cart", [], OnLost.Fence, 0).Encode()),
            int n => (
                n == 1 ? NameKeys.PermanentClaim(name) : NameKeys.TemporaryClaim(name),
                new ClaimRecord(new Pid(Nodes[node], 1, 7), "Cart", 1, 0).Encode()
            ),
        };
        LeaseId lease = key == NameKeys.Spec(name) ? default : new LeaseId(node + 1);
        await store.CommitAsync(
            Transaction.Of(random.Next(2) == 0 ? Operation.Put(key, value, lease) : Operation.Delete(key))
        );
    }

    private static async ValueTask<Row[]> ReadLocksAsync(ICoordinationStore store)
    {
        TransactionResult read = await store.CommitAsync(
            Transaction.Of(Operation.Get(KeyRange.Prefix(LockQueueKeys.All), SortTarget.CreateRevision))
        );
        return
        [
            .. read.Results[0]
                .Items.GroupBy(static i => LockQueueKeys.LockOf(i.Key)!.Value)
                .Select(static q => (q.Key, Entries: LockListing.Entries([.. q], 0)))
                .Select(static q => new Row(
                    q.Key.ToString(),
                    [.. q.Entries.Where(static e => e.IsHolder).Select(static e => e.Pid.Node).Distinct()],
                    q.Entries.Any(static e => !e.IsHolder || e.IsUpgrading)
                ))
                .OrderBy(static r => r.Key.Length)
                .ThenBy(static r => r.Key, StringComparer.Ordinal),
        ];
    }

    private static async ValueTask<Row[]> ReadNamesAsync(ICoordinationStore store)
    {
        TransactionResult read = await store.CommitAsync(Transaction.Of(Operation.Get(KeyRange.Prefix(NameKeys.All))));
        return
        [
            .. read.Results[0]
                .Items.Select(static i => (Id: NameKeys.Read(i.Key), Item: i))
                .GroupBy(static i => (i.Id.Name, IsPermanent: i.Id.Kind != NameKeyKind.TemporaryClaim))
                .Select(static n =>
                    (
                        n.Key,
                        Claims: n.Where(static i => i.Id.Kind != NameKeyKind.Spec).Select(static i => i.Item).ToArray()
                    )
                )
                .OrderBy(static n => n.Key.Name.ToString().Length)
                .ThenBy(static n => n.Key.Name.ToString(), StringComparer.Ordinal)
                .ThenBy(static n => n.Key.IsPermanent)
                .Select(static n => new Row(
                    n.Key.Name.ToString(),
                    [.. n.Claims.Select(static c => ClaimRecord.Decode(c).Pid.Node)],
                    n.Claims.Length == 0
                )),
        ];
    }

    /// <summary>What the store says of a lock or a name.</summary>
    private sealed record Row(string Key, string[] Nodes, bool Waits)
    {
        public bool Matches(ListFilter filter) =>
            (!filter.OnlyWaiting || Waits)
            && (filter.Node is not { } node || Nodes.Contains(node))
            && (
                filter.Search is not { } search
                || Nodes.Append(Key).Any(t => t.Contains(search, StringComparison.OrdinalIgnoreCase))
            );
    }
}
