using Npgsql;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.Conformance;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>The commit of a release names the first entry of its queue, which saves the waiter a read.</summary>
[Collection(nameof(StoreServer))]
public sealed class SuccessorTests(PostgreSqlServer server)
{
    public static MatrixTheoryData<int, int, bool> Cases => new([10, 1980, 3000], [0, 1], [false, true]);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Release_NamesTheOldestEntryThatIsLeft(int keyBytes, int leaves, bool withAnother)
    {
        await using StoreHarness harness = await PostgreSqlHarness.StartAsync(server);
        await harness.Store.Loop.RunOnLoopAsync(async () =>
        {
            // The order of the keys is not that of the queue.
            StoreKey queue = WellKnownKeys.Locks.Append(new string('k', keyBytes));
            StoreKey[] entries = [.. "cbad".Select(c => queue.Append(new string(c, 16)))];
            List<long> created = [];
            foreach (StoreKey entry in entries)
                created.Add((await harness.Other.CommitAsync(Transaction.Of(Operation.Put(entry, default)))).Revision);
            Waiter waiter = new(harness.Store.Loop);
            using IWatch watch = harness.Store.Watch(
                new WatchRequest(KeyRange.Single(entries[leaves]), created[^1] + 1),
                waiter
            );
            WatchRecorder all = new(harness.Store, new WatchRequest(KeyRange.Prefix(default), created[^1] + 1));

            StoreKey[] released = withAnother ? [entries[leaves], entries[^1]] : [entries[leaves]];
            await harness.Other.CommitAsync(Transaction.Of([.. released.Select(static key => Operation.Delete(key))]));

            Assert.True(await waiter.Told.Task == created[1 - leaves], "The wrong successor was named.");
            await all.Await(released.Length, Wait.Limit);
            Assert.Equal(released, all.Events.Select(static e => e.Item.Key));
        });
    }

    [Fact]
    public async Task OnlyAHandoverBetweenNodes_IsNotified_AndNoNotificationGrants()
    {
        string database = EngineServer.At(server.Port, await server.CreateDatabaseAsync());
        await using EngineNodes nodes = new();
        PaxtorNode near = await nodes.StartAsync("near", database),
            far = await nodes.StartAsync("far", database);
        LockHandle first = await near.Locks.AcquireAsync("k", Wait.Limit);
        Task<LockHandle> local = near.Locks.AcquireAsync("k", Wait.Limit);
        // A node's requests are answered in order.
        await near.PairAsync("other");
        Task<LockHandle> remote = far.Locks.AcquireAsync("k", Wait.Limit);
        await far.PairAsync("other");
        await using NpgsqlConnection listener = new($"{database};Pooling=false");
        await listener.OpenAsync();
        object? channel = listener.Run(0, "SELECT 'paxtor_' || to_hex(cluster) FROM paxtor.paxtor_head");
        List<string> heard = [];
        listener.Notification += (_, e) =>
            heard.AddRange(ChangeHint.Parse(e.Payload).Groups == KeyGroups.Locks ? [e.Payload] : []);
        listener.Run(0, $"LISTEN {channel}");

        await first.DisposeAsync();
        LockHandle second = await local;
        string forged = $"{second.Token + 100} 1 *";
        listener.Run(0, $"NOTIFY {channel}, '{forged}'");
        await far.PairAsync("other");
        Assert.Equal([forged], heard);
        Assert.False(remote.IsCompleted);

        await second.DisposeAsync();
        Assert.True((await remote).Token > second.Token);
        while (heard.Count < 2)
            Assert.True(await listener.WaitAsync(Wait.Limit));
    }

    private sealed class Waiter(EventLoop loop) : ILockQueueObserver
    {
        public LoopCompletion<long> Told { get; } = new(loop);

        public void OnFirstInQueue(long createRevision) => Told.TrySetResult(createRevision);

        public void OnEvents(IReadOnlyList<WatchEvent> events, long revision) => Told.TrySetResult(0);

        public void OnEnded(StoreException reason) => Told.TrySetException(reason);
    }
}
