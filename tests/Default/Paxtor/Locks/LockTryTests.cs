using Paxtor.Locks;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Locks;

/// <summary>Requests that give up, and the tries that follow them.</summary>
public class LockTryTests
{
    private static readonly TimeSpan Tiny = TimeSpan.FromTicks(1);
    private static readonly LockOptions Shared = new() { Mode = LockMode.Shared };
    private static readonly LockOptions Upgradeable = new() { Mode = LockMode.Upgradeable };

    private static readonly LockMode[] Modes =
    [
        LockMode.Exclusive,
        LockMode.Shared,
        LockMode.Upgradeable,
        LockMode.Semaphore(1),
    ];

    private readonly FakeWorld world = new FakeWorld(nodes: 3).Ready();

    [Fact]
    public void A_try_on_any_node_gets_the_lock_right_after_a_cancelled_request_was_answered()
    {
        for (int i = 0; i < 48; i++)
        {
            LockOptions options = new() { Mode = Modes[i % 4], Block = i % 3 > 0 };
            Asked cancelled = world.A.Ask(i, options);
            cancelled.Cancel();
            world.Done(cancelled);
            Assert.IsType<OperationCanceledException>(cancelled.Error);
            Assert.Empty(world.LockEntries);
            AssertFree(world.Nodes[i / 24], i);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_try_waits_for_the_removal_of_what_its_node_has_cancelled(bool hasTimeout)
    {
        for (int i = 0; i < 40; i++)
        {
            world.A.AskAll([i, "other"]).Cancel();
            AssertFree(world.A, i, hasTimeout ? new LockOptions { Timeout = Tiny } : null);
        }
    }

    [Fact]
    public void A_try_on_any_node_gets_the_lock_right_after_an_owner_that_asked_was_disposed()
    {
        for (int i = 0; i < 20; i++)
        {
            LockOwnerState owner = world.A.NewOwner();
            world.A.Ask(i, owner: owner);
            world.A.Run(() => world.A.Service.CloseOwnerAsync(owner));
            AssertFree(world.B, i);
        }
    }

    [Fact]
    public void A_try_is_not_refused_by_a_release_of_its_node_that_must_be_repeated()
    {
        foreach (LockMode mode in Modes)
        {
            Asked owner = world.A.Ask("k", new LockOptions { Mode = mode });
            world.Done(owner);
            world.A.Store.Faults = static _ => Fault.NoQuorum;
            owner.Release();
            world.A.Store.Faults = null;
            AssertFree(world.A, "k");
        }
    }

    [Fact]
    public void A_request_that_times_out_has_left_the_queue_when_it_is_answered()
    {
        foreach (LockMode mode in Modes)
        {
            Asked owner = world.A.Ask("k");
            world.Done(owner);
            Asked late = world.B.Ask("k", new LockOptions { Mode = mode, Timeout = TimeSpan.FromSeconds(1) });
            world.Done(late);
            Assert.Null(Assert.IsType<TimeoutException>(late.Error).InnerException);
            Assert.Single(world.LockEntries);
            owner.Release();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_request_gives_up_in_time_although_the_quorum_does_not_answer(bool isCancelled)
    {
        world.Done(world.A.Ask("k"));
        Asked waiter = world.B.Ask("k", new LockOptions { Timeout = TimeSpan.FromSeconds(isCancelled ? 60 : 1) });
        world.Run(0.9);
        world.B.Store.Disconnect(TimeSpan.FromSeconds(5));
        if (isCancelled)
            waiter.Cancel();
        world.Until(() => waiter.IsDone, 1.2);
        Assert.IsType(isCancelled ? typeof(OperationCanceledException) : typeof(TimeoutException), waiter.Error);
        world.B.Store.Connect();
        world.Until(() => world.LockEntries.Length == 1, 5);
    }

    [Fact]
    public void Callers_with_tiny_timeouts_do_not_keep_each_other_from_a_free_lock()
    {
        LockOptions options = new() { Timeout = Tiny };
        Asked owner = world.A.Ask("k");
        world.Done(owner);
        Asked[] asked = [.. Enumerable.Range(0, 30).Select(i => world.Nodes[i % 3].Ask("k", options))];
        owner.BeginRelease();
        for (int tries = 0; !asked.Any(static a => a.IsAcquired); tries++)
        {
            Assert.InRange(tries, 0, 100);
            world.Until(() => asked.Any(static a => a.IsDone));
            int i = Array.FindIndex(asked, static a => a.IsDone);
            if (!asked[i].IsAcquired)
                asked[i] = world.Nodes[i % 3].Ask("k", options);
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(LockWithdrawal.MaxBlockers + 20)]
    public void A_try_that_loses_the_last_place_of_a_semaphore_has_left_the_queue_when_it_is_answered(int limit)
    {
        LockOptions options = new() { Mode = LockMode.Semaphore(limit), Block = false };
        world.Done([.. Enumerable.Range(1, limit - 1).Select(_ => world.A.Ask("k", options))]);
        for (int i = 0; i < 40; i++)
        {
            Asked[] both = [world.A.Ask("k", options), world.B.Ask("k", options)];
            world.Done(both);
            Assert.Equal(limit, world.LockEntries.Length);
            Assert.Single(both, static a => a.IsAcquired).Release();
        }
    }

    [Fact]
    public void An_upgrade_with_a_tiny_timeout_succeeds_without_readers()
    {
        Asked owner = world.A.Ask("k", Upgradeable);
        world.Done(owner);
        Task upgrade = owner.Handle.UpgradeAsync(Tiny);
        world.Until(() => upgrade.IsCompleted);
        Assert.Null(upgrade.Exception);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void An_upgrade_that_does_not_wait_passes_readers_behind_a_writer(int ticks)
    {
        Asked owner = world.A.Ask("k", Upgradeable);
        world.Done(owner);
        world.B.Ask("k");
        world.Run(0.1);
        world.B.Ask("k", Shared);
        world.Run(0.1);
        Task upgrade = owner.Handle.UpgradeAsync(TimeSpan.FromTicks(ticks));
        world.Until(() => upgrade.IsCompleted);
        Assert.Null(upgrade.Exception);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_reader_gets_the_lock_right_after_an_upgrade_has_given_up(bool isCancelled)
    {
        Asked owner = world.A.Ask("k", Upgradeable);
        world.Done(owner, world.B.Ask("k", Shared));
        for (int i = 0; i < 20; i++)
        {
            using CancellationTokenSource cancel = new();
            Task upgrade = owner.Handle.UpgradeAsync(TimeSpan.FromSeconds(0.2), cancel.Token);
            world.Run(0.1);
            if (isCancelled)
                cancel.Cancel();
            world.Until(() => upgrade.IsCompleted);
            Assert.Equal(isCancelled, upgrade.IsCanceled);
            AssertFree(world.B, "k", Shared with { Block = false });
        }
    }

    [Fact]
    public void An_upgrade_that_does_not_wait_changes_nothing_if_there_are_readers()
    {
        Asked owner = world.A.Ask("k", Upgradeable);
        world.Done(owner, world.B.Ask("k", Shared));
        long before = world.Data.Revision;
        Task upgrade = owner.Handle.UpgradeAsync(TimeSpan.Zero);
        world.Until(() => upgrade.IsCompleted);
        Assert.Null(Assert.IsType<TimeoutException>(upgrade.Exception?.InnerException).InnerException);
        Assert.Equal(before, world.Data.Revision);
    }

    [Fact]
    public void A_late_copy_of_an_upgrade_that_was_refused_keeps_out_no_reader()
    {
        Asked owner = world.A.Ask("k", Upgradeable);
        Asked reader = world.B.Ask("k", Shared);
        world.Done(owner, reader);
        int sent = 0;
        world.A.Store.Faults = _ => sent++ == 0 ? Fault.Late : Fault.None;
        Task upgrade = owner.Handle.UpgradeAsync(TimeSpan.Zero);
        world.Run(2.5);
        Assert.True(upgrade.IsFaulted);
        reader.Release();
        world.Run(1);
        AssertFree(world.B, "k", Shared with { Block = false });
    }

    [Fact]
    public void A_request_whose_withdrawal_has_no_answer_never_takes_its_turn()
    {
        Asked owner = world.A.Ask("k");
        world.Done(owner);
        LockOwnerState shared = world.A.NewOwner();
        Asked late = world.A.Ask("k", new LockOptions { Timeout = TimeSpan.FromSeconds(1) }, shared);
        world.Run(0.5);
        Asked next = world.B.Ask("k");
        world.Run(0.1);
        int sent = 0;
        world.A.Store.Faults = _ => sent++ == 0 ? Fault.AnswerLost : Fault.None;
        world.Run(0.5);
        Asked patient = world.A.Ask("k", owner: shared);
        owner.Release();
        world.Done(late, next);
        world.Run(5);
        Assert.False(late.IsAcquired || patient.IsDone);
        next.Release();
        world.Done(patient);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_exclusive_owner_that_asks_again_as_upgradeable_upgrades_at_once(bool hasSeveral)
    {
        LockOwnerState owner = world.A.NewOwner();
        Asked outer = world.A.AskAll(hasSeveral ? ["k", "other"] : ["k"], owner: owner);
        world.Done(outer);
        Task refused = outer.Handle.UpgradeAsync();
        world.Until(() => refused.IsCompleted);
        Assert.IsType<InvalidOperationException>(refused.Exception?.InnerException);

        Asked inner = world.A.Ask("k", Upgradeable, owner);
        world.Done(inner);
        Task upgrade = inner.Handle.UpgradeAsync(TimeSpan.Zero);
        world.Until(() => upgrade.IsCompleted);
        Assert.Null(upgrade.Exception);
        inner.Release();
        Assert.True(outer.Handle.IsHeld);
    }

    private void AssertFree(FakeNode node, LockKey key, LockOptions? options = null)
    {
        Asked tried = node.Ask(key, options ?? new LockOptions { Block = false });
        world.Done(tried);
        Assert.True(tried.IsAcquired, $"The try of {key} was refused: {tried.Result?.Holder} {tried.Error}");
        tried.Release();
    }
}
