using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Sessions;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Sessions;

/// <summary>The node A owns a lock, B waits for it and receives the notices.</summary>
public class CrashNoticesTests
{
    /// <summary>The incarnation of every <see cref="FakeNode"/>.</summary>
    private const ulong Incarnation = 7;

    private readonly FakeWorld world = new FakeWorld().Ready();
    private readonly TestLog log = new();
    private readonly CrashNotices notices;
    private readonly Asked held;
    private readonly Asked next;
    private readonly LeaseId lease;

    public CrashNoticesTests()
    {
        notices = new CrashNotices(world.B.Store, TimeSpan.FromSeconds(10), log);
        lease = world.A.Sessions.Valid!.Lease;
        held = world.A.Ask("k");
        world.Done(held);
        next = world.B.Ask("k");
        world.Run(1);
    }

    [Fact]
    public void Notice_OfACrashedNode_GivesItsLockToTheNextOwner()
    {
        world.A.Loop.Crash();
        Receive();
        world.Run(0.1);
        Assert.True(next.IsAcquired);
        Assert.Contains(log.Lines, l => l.Contains($"Its session {lease} is revoked", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("n2@test", Incarnation)]
    [InlineData("n1@test", Incarnation + 1)]
    public void Notice_WithTheLeaseOfAnotherProcess_IsRefused(string node, ulong incarnation)
    {
        Receive(node, incarnation);
        world.Run(30);
        Assert.True(held.Handle.IsHeld);
        Assert.Contains(log.Lines, static l => l.Contains("belongs to another node", StringComparison.Ordinal));
    }

    [Fact]
    public void Notice_ThatIsLateOrRepeated_EndsNoOtherSession()
    {
        world.Data.Revoke(lease);
        world.Until(() => world.A.Sessions.Valid is { } session && session.Lease != lease);
        Session present = world.A.Sessions.Valid!;
        Receive();
        Receive();
        world.Run(30);
        Assert.Same(present, world.A.Sessions.Valid);
    }

    [Fact]
    public void Notice_WithoutALeader_IsHandledWhenThereIsOne()
    {
        world.A.Loop.Crash();
        world.B.Store.Disconnect(TimeSpan.Zero);
        world.Run(0.1);
        Receive();
        world.Run(3);
        Assert.False(next.IsDone);
        world.B.Store.Connect();
        world.Run(1);
        Assert.True(next.IsAcquired);
    }

    [Fact]
    public void Notice_WhoseRevocationHasNoAnswer_IsHandledAgain()
    {
        world.A.Loop.Crash();
        int lost = 2;
        world.B.Store.Faults = _ => lost-- > 0 ? Fault.Dropped : Fault.None;
        Receive();
        world.Run(5);
        Assert.True(next.IsAcquired);
    }

    [Fact]
    public void Notice_WithADelay_RevokesTheLeaseAfterIt()
    {
        world.A.Loop.Crash();
        Receive(delay: 2);
        world.Run(1.9);
        Assert.False(next.IsDone);
        world.Run(0.2);
        Assert.True(next.IsAcquired);
    }

    /// <summary>Otherwise a hostile node could make the receiver wait for any number of delays.</summary>
    [Fact]
    public void Notice_ThatIsRepeatedDuringItsDelay_IsHandledOnce()
    {
        world.A.Loop.Crash();
        int revocations = 0;
        world.B.Store.Faults = t =>
        {
            revocations += t is null ? 1 : 0;
            return Fault.None;
        };
        for (int i = 0; i < 3; i++)
            Receive(delay: 2);
        world.Run(2.5);
        Assert.True(next.IsAcquired);
        Assert.Equal(1, revocations);
    }

    [Fact]
    public void Notice_OfASecondCrash_WaitsForASecond()
    {
        Receive("other@test", Incarnation, new LeaseId(5));
        world.Run(0.1);
        world.A.Loop.Crash();
        Receive();
        world.Run(0.8);
        Assert.False(next.IsDone);
        world.Run(0.2);
        Assert.True(next.IsAcquired);
    }

    /// <summary>The lock is free when the lease expires, and the receiver lives on.</summary>
    [Fact]
    public void Notice_ToANodeThatMayNotRevoke_IsLogged()
    {
        world.A.Loop.Crash();
        world.B.Store.Faults = static t => t is null ? Fault.Denied : Fault.None;
        Receive();
        world.Run(1);
        Assert.False(next.IsDone);
        Assert.Contains(log.Lines, static l => l.Contains("not allowed", StringComparison.Ordinal));
        world.Done(next);
        Assert.True(next.IsAcquired);
    }

    [Fact]
    public void Notice_ThatIsMalformed_IsRefused()
    {
        byte[][] malformed =
        [
            [],
            [0xff],
            new CrashNotice(new LeaseId(-5), TimeSpan.Zero).Encode(),
            new CrashNotice(lease, TimeSpan.FromSeconds(-1)).Encode(),
            new CrashNotice(lease, TimeSpan.FromDays(1)).Encode(),
        ];
        foreach (byte[] notice in malformed)
            Assert.Throws<WireFormatException>(() => notices.Receive("n1@test", Incarnation, notice));
        world.Run(1);
        Assert.True(held.Handle.IsHeld);
    }

    private void Receive(
        string node = "n1@test",
        ulong incarnation = Incarnation,
        LeaseId? of = null,
        double delay = 0
    ) =>
        world.B.Loop.RunNow(() =>
            notices.Receive(node, incarnation, new CrashNotice(of ?? lease, TimeSpan.FromSeconds(delay)).Encode())
        );
}
