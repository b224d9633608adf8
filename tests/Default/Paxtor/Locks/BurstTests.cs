using Paxtor.Coordination;
using Paxtor.Sessions;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Locks;

/// <summary>
/// Far more requests at once than the store can serve within its request time-out, or within a session's time to live.
/// </summary>
[Trait("Run", "Full")]
public class BurstTests
{
    private const int Burst = 3000;

    /// <summary>The store needs 15 s for a burst.</summary>
    private static readonly TimeSpan ServiceTime = TimeSpan.FromMilliseconds(5);

    private static readonly LockOptions Try = new() { Block = false, NoQuorum = NoQuorum.Fail };

    private static readonly Dictionary<string, LockOptions> Kinds = new()
    {
        ["exclusive"] = new(),
        ["shared"] = new() { Mode = LockMode.Shared },
        ["upgradeable"] = new() { Mode = LockMode.Upgradeable },
        ["semaphore try"] = Try with { Mode = LockMode.Semaphore(2) },
        ["try"] = Try,
        ["time-out of zero"] = new() { Timeout = TimeSpan.Zero },
        ["time-out of 1 ms"] = new() { Timeout = TimeSpan.FromMilliseconds(1) },
        ["time-out of 3 s"] = new() { Timeout = TimeSpan.FromSeconds(3) },
    };

    private readonly FakeWorld world = new FakeWorld().Ready();
    private readonly Asked unrelated;

    public BurstTests()
    {
        unrelated = world.A.Ask("unrelated");
        world.Done(unrelated);
        world.A.Store.ServiceTime = ServiceTime;
    }

    public static TheoryData<string> AllKinds => [.. Kinds.Keys];

    [Theory]
    [MemberData(nameof(AllKinds))]
    public void FreeLocks_AreAllAcquired_AndTheSessionSurvives(string kind)
    {
        Asked[] burst = AskMany(i => world.A.Ask(i, Kinds[kind]));
        Finish(burst);
        Assert.True(burst.All(static a => a.Handle.IsHeld));
    }

    [Fact]
    public void SetsOfLocks_AreAllAcquired()
    {
        Asked[] burst = AskMany(i => world.A.AskAll([2 * i, (2 * i) + 1], Try));
        Finish(burst);
        Assert.True(burst.All(static a => a.Handle.IsHeld));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public void Upgrade_BehindABurstOfReleases_DoesNotTimeOut(int milliseconds)
    {
        Asked owner = world.A.Ask("k", Kinds["upgradeable"]);
        world.Done(owner);
        BeginManyReleases();
        Task upgrade = owner.Handle.UpgradeAsync(TimeSpan.FromMilliseconds(milliseconds));
        world.Until(() => upgrade.IsCompleted);
        Assert.Null(upgrade.Exception);
    }

    [Fact]
    public void Acquisition_BehindABurstOfReleases_StillWaitsForTheOwner()
    {
        Asked owner = world.B.Ask("k");
        world.Done(owner);
        BeginManyReleases();
        Asked next = world.A.Ask("k", Kinds["time-out of 3 s"]);
        // Its entry is put after the last release. Then only the two of "k" and the unrelated one are left.
        while (!next.IsDone && world.LockEntries.Length != 3)
            world.Run(0.1);
        world.Run(0.1);
        owner.BeginRelease();
        world.Done(next);
        Assert.True(next.IsAcquired);
    }

    [Fact]
    public void OneKey_IsQueuedInTheOrderOfAsking()
    {
        world.A.Store.ServiceTime = TimeSpan.FromMilliseconds(2);
        Asked[] burst = AskMany(_ => world.A.Ask("k"));
        world.Run(10);
        foreach (Asked next in burst[..1500])
        {
            Finish([next]);
            next.BeginRelease();
        }

        Assert.DoesNotContain(burst[1501..], static a => a.IsDone);
    }

    [Fact]
    public void WaitersForAHeldLock_HoldUpNoOtherRequest()
    {
        Asked[] waiters = AskMany(_ => world.A.Ask("unrelated"));
        Asked other = world.A.Ask("other", Try);
        Finish([other]);
        Assert.True(other.Handle.IsHeld);
        Assert.DoesNotContain(waiters, static a => a.IsDone);
    }

    [Fact]
    public void TimeOutForAHeldLock_BeginsWhenTheRequestIsAdmitted()
    {
        Asked[] burst = AskMany(i => world.A.Ask(i));
        Asked last = world.A.Ask("unrelated", Kinds["time-out of 3 s"]);
        Finish([.. burst, last]);
        Assert.Null(Assert.IsType<TimeoutException>(last.Error).InnerException);
        Assert.InRange((last.AnsweredAt - burst[^1].AnsweredAt).TotalSeconds, 2, 3);
    }

    [Fact]
    public void Releases_KeepTheSession_AndOnlyDelayATry()
    {
        Asked[] held = AskAtNoCost(i => world.A.Ask(i));
        Array.ForEach(held, static a => a.BeginRelease());
        Asked tried = world.A.Ask(Burst - 1, Try);
        Finish([tried]);
        Assert.True(tried.Handle.IsHeld);
        Assert.True(unrelated.Handle.IsHeld);
        Assert.Equal(2, world.LockEntries.Length);
    }

    [Fact]
    public void CancelledWaiters_LeaveTheirQueue_AndTheSessionSurvives()
    {
        Asked[] waiters = AskAtNoCost(_ => world.A.Ask("unrelated"));
        Array.ForEach(waiters, static a => a.Cancel());
        world.Until(() => world.A.Service.Acquisitions == 1);
        Assert.True(unrelated.Handle.IsHeld);
        Assert.Single(world.LockEntries);
    }

    [Fact]
    public void QueuedRequests_AreCancelledAtOnce_AndNeverSent()
    {
        int before = world.A.Store.Commits;
        Asked[] burst = AskMany(i => world.A.Ask(i));
        Array.ForEach(burst[1000..], static a => a.Cancel());
        world.Run(0.01);
        Assert.All(burst[1000..], static a => Assert.IsType<OperationCanceledException>(a.Error));
        Assert.Equal(1001, world.A.Service.Acquisitions);
        Finish(burst);
        Assert.InRange(world.A.Store.Commits - before, 1000, Burst - 1);
    }

    [Fact]
    public void WaitersOfALostSession_QueueAgain_AndTheNextSessionSurvives()
    {
        Asked owner = world.B.Ask("k");
        world.Done(owner);
        Asked[] waiters = AskAtNoCost(_ => world.A.Ask("k", new LockOptions { NoQuorum = NoQuorum.Fail }));
        Session lost = world.A.Sessions.Valid!;
        world.A.Loop.RunNow(() => world.A.Sessions.Lose(lost));
        world.Until(() => world.A.Sessions.Valid is { } valid && valid != lost);
        Session next = world.A.Sessions.Valid!;
        world.Run(30);
        Assert.True(next.IsValid);
        Assert.DoesNotContain(waiters, static a => a.IsDone);
        Assert.Equal(Burst + 1, world.LockEntries.Length);
    }

    [Theory]
    [InlineData("try", 2)]
    [InlineData("time-out of zero", 2)]
    [InlineData("time-out of 1 ms", 2)]
    [InlineData("time-out of 3 s", 3.01)]
    public void QuorumLostDuringABurst_QueuedRequestsAreAnsweredInTime(string kind, double seconds)
    {
        world.A.Store.ServiceTime = TimeSpan.FromMilliseconds(2);
        AskMany(i => world.A.Ask(i));
        Asked[] queued = AskMany(i => world.A.Ask(Burst + i, Kinds[kind]));
        world.Run(4);
        Assert.DoesNotContain(queued, static a => a.IsDone);
        world.A.Store.Disconnect(noticedAfter: TimeSpan.FromSeconds(1.5));
        world.Run(seconds);
        Assert.All(queued, static a => Assert.IsType<QuorumUnavailableException>(a.Error?.GetBaseException()));
    }

    /// <summary>Claims of names and saves of states take this way too.</summary>
    [Fact]
    public void Transactions_DoNotTimeOutWhileTheyQueue()
    {
        world.A.Store.ServiceTime = TimeSpan.FromMilliseconds(1);
        Task<TransactionResult>[] reads = ReadMany();
        world.Run(4);
        Assert.All(reads, static r => Assert.True(r.IsCompletedSuccessfully));
    }

    [Fact]
    public void QuorumLostDuringABurst_QueuedTransactionsFailInTime()
    {
        Task<TransactionResult>[] reads = ReadMany();
        world.A.Store.Disconnect(noticedAfter: TimeSpan.FromSeconds(1.5));
        world.Run(2);
        Assert.All(reads, static r => Assert.IsType<NoQuorumException>(r.Exception?.InnerException));
    }

    [Fact]
    public void AfterABurst_256CallersAreNotThrottled()
    {
        Finish(AskMany(i => world.A.Ask(i)));
        Asked[] held = AskAtNoCost(i => world.A.Ask(Burst + i));
        int before = world.A.Store.Commits;
        for (int i = 0; i < 256; i++)
        {
            held[i].BeginRelease();
            world.A.Ask(-1 - i);
        }

        Assert.Equal(512, world.A.Store.Commits - before);
    }

    private void BeginManyReleases()
    {
        Asked[] burst = AskMany(i => world.A.Ask(i));
        Finish(burst);
        Array.ForEach(burst, static a => a.BeginRelease());
    }

    private static Asked[] AskMany(Func<int, Asked> ask) => [.. Enumerable.Range(0, Burst).Select(ask)];

    private Asked[] AskAtNoCost(Func<int, Asked> ask)
    {
        world.A.Store.ServiceTime = TimeSpan.FromMicroseconds(1);
        Asked[] asked = AskMany(ask);
        world.Run(1);
        world.A.Store.ServiceTime = ServiceTime;
        return asked;
    }

    private Task<TransactionResult>[] ReadMany()
    {
        Transaction read = Transaction.Of(Operation.Get(WellKnownKeys.TokenBase));
        Task<TransactionResult>[] reads = [];
        world.A.Loop.RunNow(() =>
            reads = [.. Enumerable.Range(0, Burst).Select(_ => world.A.Service.Store.CommitAsync(read).AsTask())]
        );
        return reads;
    }

    /// <summary>Runs until all are answered, while the session lives.</summary>
    private void Finish(Asked[] asked)
    {
        foreach (Asked each in asked)
            world.Until(() => each.IsDone || !unrelated.Handle.IsHeld);
        Assert.True(unrelated.Handle.IsHeld, "The session is lost.");
    }
}
