using Paxtor.Coordination;

namespace Paxtor.Tests.Conformance;

/// <summary>Tests the store without a quorum, for engines whose quorum a test can take away.</summary>
public abstract class QuorumConformance : StoreConformance
{
    private Task WithQuorumLost(Func<Task> body) =>
        OnLoop(async () =>
        {
            Assert.SkipUnless(Harness.CanLoseQuorum, "This engine cannot be deprived of its quorum here.");
            await body();
        });

    [Fact]
    public Task Requests_WithoutQuorum_AreRefusedAndDoNothing() =>
        WithQuorumLost(async () =>
        {
            LeaseId lease = NewLease();
            await Store.GrantLeaseAsync(lease, Lasting);
            await Put("kept", "1", lease);
            await Harness.SetQuorumAsync(false);
            Assert.False(Store.HasQuorum);
            LeaseId refused = NewLease();
            // Together, because each may take the whole request time-out.
            Task[] requests =
            [
                Fails<NoQuorumException>(async () => await Put("a")),
                Fails<NoQuorumException>(async () => await Get("a")),
                Fails<NoQuorumException>(async () => await Store.GrantLeaseAsync(refused, Lasting)),
                Fails<NoQuorumException>(async () => await Store.RevokeLeaseAsync(lease)),
                Fails<NoQuorumException>(async () => await Store.KeepAliveAsync(lease)),
            ];
            foreach (Task request in requests)
                await request;
            await Harness.SetQuorumAsync(true);
            Assert.True(Store.HasQuorum);
            // The revision may have risen, since a new leader of the embedded engine writes checkpoints of leases.
            Assert.Equal("kept", NamesOf(await Read(Operation.Get(Prefix()))));
            await Fails<LeaseNotFoundException>(async () => await Store.KeepAliveAsync(refused));
        });

    [Fact]
    public Task Observers_AreToldOfEachChangeUntilDisposed() =>
        WithQuorumLost(async () =>
        {
            List<bool> told = [];
            List<bool> toldOnce = [];
            bool hadQuorum = Store.HasQuorum;
            using IDisposable registration = Store.ObserveQuorum(told.Add);
            IDisposable ends = Store.ObserveQuorum(toldOnce.Add);
            Assert.Empty(told);
            await Harness.SetQuorumAsync(false);
            ends.Dispose();
            int toldUntilThen = toldOnce.Count;
            await Harness.SetQuorumAsync(true);
            // Each may come more than once, if the machine stops for so long that the quorum seems lost.
            Assert.Equal(Enumerable.Range(0, told.Count).Select(i => i % 2 == 0 ? !hadQuorum : hadQuorum), told);
            Assert.True(told.Count >= 2 && told[^1]);
            Assert.Equal(told.Take(toldUntilThen), toldOnce);
            Assert.False(toldOnce[^1]);
        });

    [Fact]
    public Task Watches_AcrossALossOfQuorum_GoOnWithoutGapOrRepeat() =>
        WithQuorumLost(async () =>
        {
            long before = await Put("a");
            WatchRecorder watch = Watch(Prefix(), before);
            await watch.Await(1, Wait.Limit);
            await Harness.SetQuorumAsync(false);
            await Fails<NoQuorumException>(async () => await Put("never"));
            await Harness.SetQuorumAsync(true);
            await Put("b");
            await watch.Await(2, Wait.Limit);
            Assert.Equal("+a +b", watch.Story);
            Assert.Null(watch.Ended);
        });
}
