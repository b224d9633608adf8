using Paxtor.Coordination;
using Paxtor.Loop;
using Paxtor.Tests.Conformance;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>The signals of job queues change often, so they have a group of their own.</summary>
[Collection(nameof(StoreServer))]
public sealed class QueueSignalTests(PostgreSqlServer server)
{
    private static readonly StoreKey Signal = WellKnownKeys.QueueSignalPrefix.Append("mail");

    [Theory]
    [InlineData("paxtor/queues/mail", true)]
    [InlineData("paxtor/queues/other", false)]
    [InlineData("paxtor/sessions/", false)]
    [InlineData("paxtor/", true)]
    public void Signal_MakesOnlyItsWatchersPoll(string watched, bool polls)
    {
        Batch batch = new();
        batch.RecordChange(Signal, mayUnblockWaiter: false);
        StoreKey key = StoreKey.FromText(watched);
        KeyRange range = watched.EndsWith('/') ? KeyRange.Prefix(key) : KeyRange.Single(key);
        PolledWatch watch = new(null!, new WatchRequest(range, 1), null!);
        Assert.Equal(polls, watch.MayHaveEvents(new ChangeHint(1, batch.ChangedGroups, batch.ChangedKeys)));
    }

    [Fact]
    public async Task Watch_ReportsASignal_AndItsEndWithTheLease()
    {
        await using StoreHarness harness = await PostgreSqlHarness.StartAsync(server);
        await harness.Store.Loop.RunOnLoopAsync(async () =>
        {
            LeaseId lease = new(7);
            await harness.Other.GrantLeaseAsync(lease, Wait.Limit);
            TransactionResult put = await harness.Other.CommitAsync(
                Transaction.Of(Operation.Put(Signal, default, lease))
            );
            WatchRecorder watch = new(harness.Store, new WatchRequest(KeyRange.Single(Signal), put.Revision));
            await harness.Other.RevokeLeaseAsync(lease);
            await watch.Await(2, Wait.Limit);
            Assert.Equal([WatchEventKind.Put, WatchEventKind.Delete], watch.Events.Select(static e => e.Kind));
        });
    }
}
