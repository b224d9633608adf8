using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Tests.Fakes;
using Paxtor.Tests.Node;

namespace Paxtor.Tests.Locks;

/// <summary>Locks that an operator releases, and requests that an operator removes from their queue.</summary>
public sealed class LockRevocationTests
{
    private static readonly LockOptions FailFast = new() { OnLost = OnLost.FailFast };
    private readonly FakeWorld world = new FakeWorld().Ready();

    public static TheoryData<LockMode> Modes =>
        [LockMode.Exclusive, LockMode.Shared, LockMode.Upgradeable, LockMode.Semaphore(1)];

    [Theory]
    [MemberData(nameof(Modes))]
    public void Owner_gets_the_signal_before_the_next_one_gets_the_lock(LockMode mode)
    {
        Asked owner = world.A.Ask("k", new LockOptions { Mode = mode });
        world.Done(owner);
        Asked next = world.B.Ask("k");
        world.Run(0.1);
        bool isFirst = false;
        owner.Handle.Lost.Register(() => isFirst = !next.IsDone && world.LockEntries.Length == 2);
        Assert.True(Revoke(world.A, owner));
        world.Done(next);
        Assert.True(isFirst);
        Assert.False(owner.Handle.IsHeld);
        Assert.True(next.Handle.IsHeld);
        Assert.Contains("operator", Assert.Throws<LockLostException>(owner.Handle.ThrowIfLost).Message);
        owner.Release();
        Assert.True(next.Handle.IsHeld);
        next.Release();
        Assert.Empty(world.LockEntries);
        Assert.Empty(world.A.FailFasts);
        Assert.Equal(0, world.A.Service.Acquisitions + world.A.Service.Slots.Queues);
    }

    /// <summary>On one node the next owner gets a lock without waiting for the store, but not here.</summary>
    [Fact]
    public void Next_owner_on_the_same_node_waits_until_the_fence_of_the_last_one_is_void()
    {
        Asked owner = world.A.Ask("k");
        world.Done(owner);
        Compare fence = ((LockHold)owner.Handle).Fence;
        Asked next = world.A.Ask("k");
        world.Run(0.1);
        world.A.Store.Disconnect(TimeSpan.FromSeconds(1));
        Assert.True(Revoke(world.A, owner, isWithoutQuorum: true));
        Assert.True(owner.Handle.Lost.IsCancellationRequested);
        world.Run(1);
        Assert.False(next.IsDone);
        world.A.Store.Connect();
        world.Done(next);
        TransactionResult late = world.A.Run(() => world.A.Store.CommitAsync(new Transaction([fence], [], [])));
        Assert.False(late.Succeeded);
    }

    [Fact]
    public void Owner_that_requires_the_end_of_its_node_keeps_the_lock_until_it_has_ended_its_work()
    {
        Asked owner = world.A.Ask("k", FailFast);
        world.Done(owner);
        Asked next = world.B.Ask("k");
        world.Run(0.1);
        BeginToRevoke(world.A, owner);
        Assert.True(owner.Handle.Lost.IsCancellationRequested);
        world.Run(0.3);
        Assert.Empty(world.A.FailFasts);
        Assert.False(next.IsDone);
        owner.Release();
        world.Done(next);
        world.Run(1);
        Assert.Empty(world.A.FailFasts);

        BeginToRevoke(world.B, next);
        world.Run(5);
        Assert.Empty(world.LockEntries);
    }

    [Fact]
    public void Node_ends_when_an_owner_that_requires_it_ignores_the_signal()
    {
        Asked owner = world.A.Ask("k", FailFast);
        world.Done(owner);
        Asked next = world.B.Ask("k");
        world.Run(0.1);
        BeginToRevoke(world.A, owner);
        // Longer than after the loss of a session: the next owner has to wait anyway.
        world.Run(4.9);
        Assert.Empty(world.A.FailFasts);
        world.Until(() => world.A.FailFasts.Count > 0, 0.2);
        // The test goes on with the node. The lock is free only when it has ended.
        world.Run(5);
        Assert.False(next.IsDone);
        Assert.Single(world.A.FailFasts);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Request_that_waits_fails_and_the_others_wait_on(LockMode mode)
    {
        Asked owner = world.A.Ask("k");
        world.Done(owner);
        Asked waiter = world.B.Ask("k", new LockOptions { Mode = mode });
        world.Run(0.1);
        Asked last = world.A.Ask("k");
        world.Run(0.1);
        Assert.True(
            RevokeAt(
                world.B,
                "k",
                world.LockEntries.Max(e => e.Lease == world.B.Sessions.Valid!.Lease ? e.CreateRevision : 0)
            )
        );
        world.Done(waiter);
        Assert.Contains("operator", Assert.IsType<LockLostException>(waiter.Error).Message);
        world.Run(1);
        Assert.False(last.IsDone);
        Assert.True(owner.Handle.IsHeld);
        owner.Release();
        world.Done(last);
    }

    [Fact]
    public void Several_locks_are_released_together()
    {
        Asked owner = world.A.AskAll(["a", "b"]);
        world.Done(owner);
        Assert.True(RevokeAt(world.A, "b", owner.Handle.Token));
        Asked a = world.B.Ask("a");
        Asked b = world.B.Ask("b");
        world.Done(a, b);
        Assert.False(owner.Handle.IsHeld);
    }

    [Fact]
    public void Token_that_has_ended_releases_nothing()
    {
        Asked first = world.A.Ask("k");
        world.Done(first);
        long token = first.Handle.Token;
        first.Release();
        Asked second = world.A.Ask("k");
        world.Done(second);
        Assert.False(RevokeAt(world.A, "k", token));
        Assert.False(RevokeAt(world.A, "other", second.Handle.Token));
        Assert.False(RevokeAt(world.B, "k", second.Handle.Token));
        Assert.True(second.Handle.IsHeld);
    }

    [Fact]
    public void Upgrade_under_way_fails_and_changes_nothing_later()
    {
        Asked reader = world.B.Ask("k", new LockOptions { Mode = LockMode.Shared });
        Asked owner = world.A.Ask("k", new LockOptions { Mode = LockMode.Upgradeable, OnLost = OnLost.FailFast });
        world.Done(reader, owner);
        Task upgrade = owner.Handle.UpgradeAsync();
        world.Run(1);
        BeginToRevoke(world.A, owner);
        world.Until(() => upgrade.IsCompleted, 0.1);
        Assert.Contains("operator", Assert.IsType<LockLostException>(upgrade.Exception!.InnerException).Message);
        reader.Release();
        world.Run(0.1);
        Assert.Equal(LockMode.Upgradeable, owner.Handle.Mode);
        owner.Release();
        world.Run(1);
        Assert.Empty(world.LockEntries);
        Assert.Equal(0, world.A.Service.Views.Count);
    }

    [Fact]
    public void Session_lost_meanwhile_ends_the_lock_once()
    {
        Asked owner = world.A.Ask("k", FailFast);
        world.Done(owner);
        BeginToRevoke(world.A, owner);
        world.Run(0.1);
        world.A.Loop.RunNow(() => world.A.Watchdog.Lose(world.A.Sessions.Valid!, SessionLoss.Expired));
        world.Run(0.1);
        owner.Release();
        world.Run(5);
        Assert.Empty(world.LockEntries);
        Assert.Empty(world.A.FailFasts);
        Assert.Equal(0, world.A.Service.Acquisitions + world.A.Service.Slots.Queues);
        Asked again = world.A.Ask("k");
        world.Done(again);
        Assert.True(again.Handle.IsHeld);
    }

    /// <summary>The callbacks of other owners may take long. Until they return, the lock is not ended.</summary>
    [Fact]
    public void Session_lost_meanwhile_still_ends_the_node_for_an_owner_that_ignores_it()
    {
        Asked owner = world.A.Ask("k", FailFast);
        world.Done(owner);
        BeginToRevoke(world.A, owner);
        world.Run(0.1);
        SessionResource[]? lost = null;
        world.A.Loop.RunNow(() => lost = world.A.Sessions.Valid!.TryLose(SessionLoss.Expired));
        world.Run(0.1);
        Assert.True(Assert.Single(lost!).MustEndNode);
    }

    [Fact]
    public void Owner_object_asks_again_at_once_and_gets_a_new_token()
    {
        LockOwnerState owner = world.A.NewOwner();
        Asked first = world.A.Ask("k", FailFast, owner);
        world.Done(first);
        BeginToRevoke(world.A, first);
        Asked second = world.A.Ask("k", null, owner);
        world.Run(0.2);
        Assert.False(second.IsDone);
        first.Release();
        world.Done(second);
        Assert.True(second.Handle.IsHeld);
        Assert.True(second.Handle.Token > first.Handle.Token);
    }

    private static bool Revoke(FakeNode node, Asked owner, bool isWithoutQuorum = false)
    {
        if (!isWithoutQuorum)
            return RevokeAt(node, owner.Handle.Key, owner.Handle.Token);
        BeginToRevoke(node, owner);
        return true;
    }

    private static bool RevokeAt(FakeNode node, LockKey key, long token) =>
        node.Run(() => node.Service.RevokeAsync(key, token, "operator@test"));

    private static void BeginToRevoke(FakeNode node, Asked owner) =>
        node.Loop.RunNow(() =>
            LoopTasks.Run(
                node.Loop,
                node.Service.RevokeAsync(owner.Handle.Key, owner.Handle.Token, "operator@test").Discard()
            )
        );
}
