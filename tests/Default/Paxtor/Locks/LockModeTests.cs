using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Locks;

/// <summary>Locks in other modes than exclusively, and several locks at once.</summary>
public class LockModeTests
{
    private static readonly LockOptions Exclusive = new();
    private static readonly LockOptions Shared = new() { Mode = LockMode.Shared };
    private static readonly LockOptions Upgradeable = new() { Mode = LockMode.Upgradeable };
    private readonly FakeWorld world = new FakeWorld().Ready();

    [Fact]
    public void Shared_owners_hold_the_lock_together_and_take_one_transaction_each()
    {
        int before = world.A.Store.Commits;
        Asked[] readers = [world.A.Ask("k", Shared), world.A.Ask("k", Shared), world.B.Ask("k", Shared)];
        world.Done(readers);
        Assert.All(readers, static r => Assert.True(r.Handle.IsHeld));
        Assert.Equal(before + 2, world.A.Store.Commits);
        foreach (Asked reader in readers)
            reader.Release();
        Assert.Empty(world.LockEntries);
        Assert.Equal(0, world.A.Service.Views.Count + world.A.Service.Slots.Queues);
    }

    [Fact]
    public void Writers_are_not_starved_by_readers()
    {
        Asked first = world.A.Ask("k", Shared);
        world.Done(first);
        Asked writer = world.B.Ask("k");
        world.Run(0.1);
        Asked later = world.A.Ask("k", Shared);
        world.Run(1);
        Assert.False(writer.IsDone);
        Assert.False(later.IsDone);

        first.Release();
        world.Done(writer);
        world.Run(1);
        Assert.False(later.IsDone);

        writer.Release();
        world.Done(later);
        Assert.True(later.Handle.Token > writer.Handle.Token);
        Assert.True(writer.Handle.Token > first.Handle.Token);
        later.Release();
        Assert.Empty(world.LockEntries);
        Assert.Equal(0, world.A.Service.Views.Count);
    }

    [Fact]
    public void All_readers_behind_a_writer_get_the_lock_together()
    {
        Asked writer = world.A.Ask("k");
        world.Done(writer);
        Asked[] readers = [.. Enumerable.Range(0, 10).Select(i => world.Nodes[i % 2].Ask("k", Shared))];
        world.Run(1);
        Assert.DoesNotContain(readers, static r => r.IsDone);
        writer.Release();
        world.Done(readers);
        Assert.All(readers, static r => Assert.True(r.Handle.IsHeld));
    }

    [Fact]
    public void A_semaphore_has_at_most_its_number_of_owners_and_serves_in_order()
    {
        LockOptions two = new() { Mode = LockMode.Semaphore(2) };
        Asked[] all = new Asked[6];
        for (int i = 0; i < all.Length; i++)
        {
            all[i] = world.Nodes[i % 2].Ask("k", two);
            world.Run(0.1);
        }

        for (int i = 0; i < all.Length; i++)
        {
            world.Done(all[i]);
            world.Run(0.5);
            Assert.Equal(Math.Min(i + 2, all.Length), all.Count(static a => a.IsDone));
            all[i].Release();
        }

        Assert.Empty(world.LockEntries);
    }

    [Fact]
    public void A_request_that_does_not_wait_leaves_no_entry_and_is_never_refused_wrongly()
    {
        LockOptions tryTwo = new() { Mode = LockMode.Semaphore(2), Block = false };
        Asked first = world.A.Ask("k", tryTwo);
        world.Done(first);
        Asked second = world.B.Ask("k", tryTwo);
        world.Done(second);
        Assert.True(second.IsAcquired);
        Asked third = world.A.Ask("k", tryTwo);
        Asked writer = world.A.Ask("k", new LockOptions { Block = false });
        world.Done(third, writer);
        Assert.Equal(LockStatus.Held, third.Result!.Value.Status);
        Assert.Equal(first.Handle.Pid, third.Result!.Value.Holder);
        Assert.Equal(LockStatus.Held, writer.Result!.Value.Status);
        Assert.Equal(2, world.LockEntries.Length);

        Asked upgradeable = world.A.Ask("other", Upgradeable with { Block = false });
        world.Done(upgradeable);
        Asked reader = world.B.Ask("other", Shared with { Block = false });
        Asked rival = world.B.Ask("other", Upgradeable with { Block = false });
        world.Done(reader, rival);
        Assert.True(reader.IsAcquired);
        Assert.Equal(upgradeable.Handle.Pid, rival.Result!.Value.Holder);
    }

    [Fact]
    public void An_upgrade_waits_for_readers_and_lets_no_new_ones_in()
    {
        Asked reader = world.A.Ask("k", Shared);
        Asked owner = world.B.Ask("k", Upgradeable);
        world.Done(reader, owner);
        Task upgrade = owner.Handle.UpgradeAsync();
        world.Run(1);
        Assert.False(upgrade.IsCompleted);
        Asked late = world.A.Ask("k", Shared);
        world.Run(1);
        Assert.False(late.IsDone);

        reader.Release();
        world.Until(() => upgrade.IsCompletedSuccessfully);
        world.Run(1);
        Assert.False(late.IsDone);
        Assert.True(owner.Handle.IsHeld);

        owner.Release();
        world.Done(late);
        late.Release();
        Assert.Empty(world.LockEntries);
    }

    [Fact]
    public void A_lock_that_is_released_while_its_upgrade_waits_ignores_later_changes_of_the_queue()
    {
        Asked reader = world.A.Ask("k", Shared);
        Asked owner = world.B.Ask("k", Upgradeable);
        world.Done(reader, owner);
        Task upgrade = owner.Handle.UpgradeAsync();
        world.Run(1);

        // The change waits in the loop when the lock is released.
        world.B.Loop.Pause(TimeSpan.FromSeconds(1));
        reader.Release();
        world.Run(0.1);
        owner.BeginRelease();
        world.Until(() => upgrade.IsCompleted);
        Assert.IsType<LockLostException>(upgrade.Exception?.InnerException);
        world.Run(1);
        Assert.Empty(world.LockEntries);
        Assert.Equal(0, world.B.Service.Views.Count);
    }

    [Fact]
    public void An_upgrade_that_times_out_lets_readers_in_again()
    {
        Asked reader = world.A.Ask("k", Shared);
        Asked owner = world.B.Ask("k", Upgradeable);
        world.Done(reader, owner);
        Task upgrade = owner.Handle.UpgradeAsync(TimeSpan.FromSeconds(1));
        Asked late = world.A.Ask("k", Shared);
        world.Until(() => upgrade.IsFaulted);
        Assert.IsType<TimeoutException>(upgrade.Exception!.InnerException);
        world.Done(late);
        Assert.True(owner.Handle.IsHeld);

        Task atOnce = owner.Handle.UpgradeAsync(TimeSpan.Zero);
        world.Until(() => atOnce.IsFaulted, 1);
        late.Release();
        reader.Release();
        Task now = owner.Handle.UpgradeAsync(TimeSpan.Zero);
        world.Until(() => now.IsCompletedSuccessfully);
        owner.Release();
        Assert.Empty(world.LockEntries);
        Assert.Equal(0, world.B.Service.Views.Count);
    }

    [Fact]
    public void An_upgrade_passes_a_writer_that_waits_and_the_readers_behind_it()
    {
        Asked owner = world.B.Ask("k", Upgradeable);
        world.Done(owner);
        Asked writer = world.A.Ask("k", Exclusive with { Timeout = TimeSpan.FromSeconds(5) });
        world.Run(0.1);
        Asked reader = world.A.Ask("k", Shared);
        world.Run(0.1);
        Task upgrade = owner.Handle.UpgradeAsync();
        world.Until(() => upgrade.IsCompletedSuccessfully);
        world.Until(() => writer.IsDone);
        world.Run(1);
        Assert.False(reader.IsDone);
        owner.Release();
        world.Done(reader);
    }

    [Fact]
    public void A_reader_that_does_not_wait_is_not_refused_because_of_many_upgradeable_waiters()
    {
        Asked[] all = [.. Enumerable.Range(0, 12).Select(_ => world.A.Ask("k", Upgradeable))];
        world.Run(1);
        Assert.Single(all, static a => a.IsDone);
        Asked reader = world.B.Ask("k", Shared with { Block = false });
        world.Done(reader);
        Assert.True(reader.IsAcquired);

        Asked writer = world.B.Ask("k");
        world.Run(1);
        Asked late = world.B.Ask("k", Shared with { Block = false });
        world.Done(late);
        Assert.Equal(LockStatus.Held, late.Result!.Value.Status);
        Assert.False(writer.IsDone);
        world.Run(1);
        Assert.Equal(14, world.LockEntries.Length);
    }

    [Fact]
    public void Requests_that_do_not_wait_enter_a_semaphore_with_room_at_the_same_time()
    {
        LockOptions room = new() { Mode = LockMode.Semaphore(100), Block = false };
        Asked first = world.B.Ask("k", room);
        world.Done(first);
        int before = world.A.Store.Commits;
        Asked[] all = [.. Enumerable.Range(0, 100).Select(_ => world.A.Ask("k", room))];
        world.Done(all);
        Assert.Equal(99, all.Count(static a => a.IsAcquired));
        // One asks how many places are free. Then 99 enter, and the last of them finds that no place is left.
        Assert.InRange(world.A.Store.Commits - before, 100, 105);
        world.Run(1);
        Assert.Equal(100, world.LockEntries.Length);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void Callers_that_try_a_semaphore_in_a_loop_all_get_it_with_few_requests(int limit)
    {
        const int Callers = 300;
        int left = Callers;
        int before = world.Nodes.Sum(static n => n.Store.Commits);
        LockOptions options = new() { Mode = LockMode.Semaphore(limit), Block = false };
        for (int i = 0; i < Callers; i++)
        {
            FakeNode node = world.Nodes[i % 2];
            node.Loop.RunNow(() => LoopTasks.Run(node.Loop, TryAsync(node)));
        }

        world.Until(() => left == 0);
        // Includes the release.
        double cost = (world.Nodes.Sum(static n => n.Store.Commits) - before) / (double)Callers;
        Assert.InRange(cost, 2, 6);
        world.Run(1);
        Assert.Empty(world.LockEntries);
        Assert.All(world.Nodes, static n => Assert.Equal(0, n.Service.Tries.Count + n.Service.Slots.Queues));

        async ValueTask TryAsync(FakeNode node)
        {
            while (true)
            {
                LockResult result = await node.Service.Request(null, "k", options).Task.ConfigureAwait(false);
                if (!result.IsAcquired)
                    continue;
                await ((LockHold)result.Handle).ReleaseAsync().ConfigureAwait(false);
                left--;
                return;
            }
        }
    }

    [Fact]
    public void Callers_that_try_a_semaphore_in_a_loop_do_not_pass_one_that_waits()
    {
        LockOptions waits = new() { Mode = LockMode.Semaphore(2) };
        Asked[] owners = [world.A.Ask("k", waits), world.B.Ask("k", waits)];
        world.Done(owners);
        Asked waiter = world.A.Ask("k", waits);
        world.Run(0.1);
        int tries = 0;
        bool stopped = false;
        for (int i = 0; i < 50; i++)
        {
            FakeNode node = world.Nodes[i % 2];
            node.Loop.RunNow(() => LoopTasks.Run(node.Loop, TryAsync(node)));
        }

        world.Run(0.1);
        owners[0].Release();
        world.Done(waiter);
        world.Run(0.1);
        stopped = true;
        world.Run(0.1);
        Assert.InRange(tries, 500, int.MaxValue);

        async ValueTask TryAsync(FakeNode node)
        {
            while (!stopped)
            {
                tries++;
                LockResult result = await node
                    .Service.Request(null, "k", waits with { Block = false })
                    .Task.ConfigureAwait(false);
                Assert.False(result.IsAcquired);
            }
        }
    }

    [Fact]
    public void A_request_is_not_refused_by_an_answer_that_is_older()
    {
        LockOptions one = new() { Mode = LockMode.Semaphore(1), Block = false };
        int cases = 0;
        for (int i = 0; i < 200; i++)
        {
            Asked owner = world.B.Ask("k", one);
            world.Done(owner);
            Asked first = world.A.Ask("k", one);
            owner.BeginRelease();
            world.Until(() => !world.LockEntries.Any(e => e.CreateRevision == owner.Handle.Token));
            bool isAsking = !first.IsDone;
            Asked second = world.A.Ask("k", one);
            world.Done(first, second);
            Assert.True(first.IsAcquired || second.IsAcquired);
            if (isAsking && second.IsAcquired)
                cases++;
            (first.IsAcquired ? first : second).Release();
        }

        Assert.InRange(cases, 10, 200);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_request_that_shares_an_acquisition_is_not_refused_by_an_answer_that_is_older(int limit)
    {
        LockOptions options = new() { Mode = limit == 0 ? default : LockMode.Semaphore(limit), Block = false };
        int cases = 0;
        for (int i = 0; i < 200; i++)
        {
            Asked owner = world.B.Ask("k", options);
            world.Done(owner);
            LockOwnerState shared = world.A.NewOwner();
            // If the lock is a semaphore, the last two wait for the answer to the first, which is too old for them.
            Asked asks = world.A.Ask("k", options);
            world.Run(0.000_001);
            Asked[] first = [asks, world.A.Ask("k", options), world.A.Ask("k", options, shared)];
            if (limit > 0)
                world.Done(first[0]);
            owner.BeginRelease();
            world.Until(() => !world.LockEntries.Any(e => e.CreateRevision == owner.Handle.Token));
            if (first[^1].IsDone || world.LockEntries.Length > 0)
            {
                world.Done(first);
            }
            else
            {
                cases++;
                Asked second = world.A.Ask("k", options, shared);
                world.Done([.. first, second]);
                Assert.Contains([.. first, second], static a => a.IsAcquired);
                first = [.. first, second];
            }

            foreach (Asked asked in first.Where(static a => a.IsAcquired))
                asked.Release();
            world.Run(0.1);
        }

        Assert.InRange(cases, 10, 200);
    }

    [Fact]
    public void A_request_gets_the_place_of_one_that_was_cancelled_while_it_asked()
    {
        LockOptions one = new() { Mode = LockMode.Semaphore(1), Block = false };
        int acquired = 0;
        for (int i = 0; i < 200; i++)
        {
            Asked owner = world.B.Ask("k", one);
            world.Done(owner);
            int before = world.A.Store.Commits;
            Asked first = world.A.Ask("k", one);
            world.Run(0.000_001);
            Asked[] all = [first, world.A.Ask("k", one), world.A.Ask("k", one)];
            owner.BeginRelease();
            world.Until(() => world.A.Store.Commits == before + 2 || first.IsAcquired);
            all[1].Cancel();
            world.Done(all);
            if (all[2].IsAcquired)
                acquired++;
            foreach (Asked asked in all.Where(static a => a.IsAcquired))
                asked.Release();
            world.Run(0.1);
        }

        // The removal of the entry and the next question may overtake each other here.
        Assert.InRange(acquired, 10, 200);
    }

    [Fact]
    public void A_request_that_does_not_wait_ignores_entries_behind_that_of_its_owner()
    {
        Asked writer = world.B.Ask("k");
        world.Done(writer);
        LockOwnerState owner = world.A.NewOwner();
        Asked reader = world.A.Ask("k", Shared, owner);
        world.Run(0.1);
        Asked[] behind = [.. Enumerable.Range(0, 12).Select(_ => world.B.Ask("k"))];
        world.Run(0.1);
        writer.Release();
        Asked again = world.A.Ask("k", Shared with { Block = false }, owner);
        world.Done(reader, again);
        Assert.True(again.IsAcquired);
        Assert.DoesNotContain(behind, static a => a.IsDone);
    }

    [Fact]
    public void An_upgrade_that_does_not_wait_says_that_there_is_no_quorum()
    {
        Asked owner = world.A.Ask("k", Upgradeable);
        world.Done(owner);
        world.A.Store.Disconnect(TimeSpan.FromSeconds(1.9));
        Task upgrade = owner.Handle.UpgradeAsync(TimeSpan.Zero);
        world.Until(() => upgrade.IsCompleted, 2);
        Assert.IsType<QuorumUnavailableException>(upgrade.Exception?.InnerException?.InnerException);
        Assert.True(owner.Handle.IsHeld);
    }

    [Fact]
    public void Several_locks_are_acquired_together_whatever_their_order()
    {
        Asked held = world.A.Ask("b");
        world.Done(held);
        Asked one = world.A.AskAll(["a", "b", "c"]);
        Asked other = world.B.AskAll(["c", "b", "a"]);
        world.Run(1);
        Assert.False(one.IsDone || other.IsDone);
        held.Release();
        world.Until(() => one.IsDone || other.IsDone);
        Asked first = one.IsDone ? one : other;
        Asked second = one.IsDone ? other : one;
        world.Run(1);
        Assert.False(second.IsDone);
        first.Release();
        world.Done(second);
        Assert.True(second.Handle.Token > first.Handle.Token);
        Assert.Equal(LockKey.From(new[] { "a", "b", "c" }), second.Handle.Key);
        second.Release();
        Assert.Empty(world.LockEntries);
    }

    [Fact]
    public void Several_locks_of_which_one_is_held_are_not_acquired_by_a_request_that_does_not_wait()
    {
        Asked held = world.A.Ask("b");
        world.Done(held);
        Asked both = world.B.AskAll(["a", "b"], new LockOptions { Block = false });
        world.Done(both);
        Assert.Equal(held.Handle.Pid, both.Result!.Value.Holder);
        Asked free = world.B.Ask("a", new LockOptions { Block = false });
        world.Done(free);
        Assert.True(free.IsAcquired);
    }

    [Fact]
    public void An_owner_shares_its_lock_with_itself_but_gets_no_stronger_mode()
    {
        LockOwnerState owner = world.A.NewOwner();
        Asked writer = world.A.Ask("k", owner: owner);
        Asked reader = world.A.Ask("k", Shared, owner);
        world.Done(writer, reader);
        Assert.Equal(writer.Handle.Token, reader.Handle.Token);

        Asked weak = world.A.Ask("other", Shared, owner);
        Asked strong = world.A.Ask("other", owner: owner);
        Asked set = world.A.AskAll(["other", "third"], owner: owner);
        world.Done(weak, strong, set);
        Assert.Contains("would wait for itself", strong.Error!.Message, StringComparison.Ordinal);
        Assert.Contains("would wait for itself", set.Error!.Message, StringComparison.Ordinal);
        Assert.True(weak.IsAcquired);

        Asked upgradeable = world.A.Ask("fourth", Upgradeable, owner);
        Asked exclusive = world.A.Ask("fourth", owner: owner);
        world.Done(upgradeable, exclusive);
        Assert.Contains("Call UpgradeAsync()", exclusive.Error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_watch_the_queue_is_read_at_intervals()
    {
        Asked writer = world.A.Ask("k");
        world.Done(writer);
        world.B.Store.RefusesWatches = true;
        Asked reader = world.B.Ask("k", Shared);
        world.Run(1);
        int before = world.B.Store.Commits;
        world.Run(60);
        Assert.InRange(world.B.Store.Commits - before, 60, 400);
        writer.Release();
        world.Done(reader);
        Assert.Equal(0, world.B.Service.Views.Count);
    }

    [Fact]
    public void The_queue_says_which_entries_hold_the_lock()
    {
        Asked[] all = [world.A.Ask("k", Shared), world.B.Ask("k", Shared)];
        world.Done(all);
        Asked writer = world.A.Ask("k");
        world.Run(0.1);
        Asked reader = world.A.Ask("k", Shared);
        world.Run(0.1);
        IReadOnlyList<LockQueueEntry> queue = world.A.Run(() => world.A.Service.GetQueueAsync("k"));
        Assert.Equal([true, true, false, false], queue.Select(static e => e.IsHolder));
        Assert.Equal(
            [LockMode.Shared, LockMode.Shared, LockMode.Exclusive, LockMode.Shared],
            queue.Select(static e => e.Mode)
        );
        Assert.All(queue, static e => Assert.Equal(e.IsHolder, e.OwnsSince is not null));
        Assert.False(writer.IsDone || reader.IsDone);
    }
}
