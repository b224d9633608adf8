using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Foundation.Loop;

namespace Paxtor.Etcd.Tests.Locks;

/// <summary>Tests a node that is paused while its lease expires.</summary>
[Collection(nameof(LockMembers))]
[Trait("Run", "Full")]
public sealed class PausedClientTests(LockMembers cluster)
{
    [Fact]
    public async Task LoopThatStandsStill_TheLossIsToldBeforeAnotherOwns_AndTheNodeRecovers()
    {
        await using EtcdNodes others = new(cluster, "paused/");
        PaxtorNode other = await others.StartAsync("b", Deadlines.Hasty);
        CapturingEngine engine = new(new PaxtorOptions().UseEtcd(cluster.Options("paused/")).Engine!);
        PaxtorOptions options = new()
        {
            Name = "a@127.0.0.1",
            Engine = engine,
            SessionTimeToLive = TimeSpan.FromSeconds(10),
            SessionMargin = TimeSpan.FromSeconds(5),
        };
        await using PaxtorNode node = await PaxtorNode.StartAsync(options);
        LockHandle held = await node.Locks.AcquireAsync("k");
        long lostAt = 0,
            ownedAt = 0;
        held.Lost.Register(() => lostAt = TimeProvider.System.GetTimestamp());
        using (await StalledLoop.StartAsync((SerialLoop)engine.Loop!))
        await using (LockHandle next = await other.Locks.AcquireAsync("k").WaitAsync(Wait.Limit))
        {
            ownedAt = TimeProvider.System.GetTimestamp();
            Assert.True(next.Token > held.Token);
        }

        Assert.True(lostAt > 0 && lostAt < ownedAt, "The loss was not told before another owned the lock.");
        Assert.False(held.IsHeld);
        await using LockHandle again = await node.Locks.AcquireAsync("k").WaitAsync(Wait.Limit);
        Assert.True(again.Token > held.Token);
    }

    private sealed class CapturingEngine(StoreEngine inner) : StoreEngine
    {
        public EventLoop? Loop { get; private set; }

        public override string Name => inner.Name;

        internal override string Setting => inner.Setting;

        internal override ICoordinationStore CreateStore(StoreEngineContext context)
        {
            Loop = context.Loop;
            return inner.CreateStore(context);
        }
    }
}
