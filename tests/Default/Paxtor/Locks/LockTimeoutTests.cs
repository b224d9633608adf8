using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Locks;

/// <summary>What the message of a time-out says about the queue.</summary>
public class LockTimeoutTests
{
    private static readonly LockOptions Briefly = new() { Timeout = TimeSpan.FromSeconds(2.5) };

    private readonly FakeWorld world = new FakeWorld().Ready();

    [Fact]
    public void It_names_the_holder_and_not_the_waiter_before_it()
    {
        Asked owner = Queue(world.A, LockMode.Exclusive);
        world.Run(60);
        Queue(world.A, LockMode.Exclusive);
        Queue(world.A, LockMode.Shared);
        int commits = world.B.Store.Commits;
        Assert.Equal(
            $"The lock \"k\" was not acquired within 00:00:02.5000000. It is held by {owner.Handle.Pid} (exclusive, "
                + $"token {owner.Handle.Token}, for 00:01:02). Its queue has 2 more requests.",
            Late(Briefly)
        );
        // It entered, read the queue and withdrew.
        Assert.Equal(commits + 3, world.B.Store.Commits);
    }

    [Fact]
    public void A_reader_learns_of_the_writer_that_waits_before_it()
    {
        Asked reader = Queue(world.B, LockMode.Shared);
        Queue(world.A, LockMode.Exclusive);
        Assert.Matches(
            $@"held by {reader.Handle.Pid} \(this node, shared, [^)]+\)\. The request was queued behind <[^>]+> "
                + @"\(exclusive, [^)]+\), which is waiting\.$",
            Late(Briefly with { Mode = LockMode.Shared })
        );
    }

    [Fact]
    public void Of_many_holders_three_are_named()
    {
        Asked[] owners = [.. Enumerable.Range(0, 5).Select(_ => Queue(world.A, LockMode.Semaphore(5)))];
        Assert.Matches(
            $@"held by {owners[0].Handle.Pid} .*{owners[2].Handle.Pid} \(semaphore of 5, [^)]+\) and 2 more\.$",
            Late(Briefly with { Mode = LockMode.Semaphore(5) })
        );
    }

    [Fact]
    public void Tries_of_a_semaphore_that_share_an_answer_all_name_the_holder()
    {
        LockOptions now = new() { Mode = LockMode.Semaphore(1), Timeout = TimeSpan.Zero };
        Asked[] tries = [.. Enumerable.Range(0, 4).Select(_ => world.B.Ask("k", now))];
        world.Done(tries);
        Assert.All(tries[1..], t => Assert.Contains($"held by {tries[0].Handle.Pid}", t.Error!.Message));
    }

    [Fact]
    public void It_says_so_when_the_quorum_is_silent_or_missing()
    {
        Queue(world.A, LockMode.Exclusive);
        Asked asked = world.B.Ask("k", Briefly);
        world.Run(1);
        world.B.Store.Disconnect(noticedAfter: TimeSpan.FromSeconds(3));
        world.Done(asked);
        Assert.EndsWith("because the quorum did not answer in time.", asked.Error!.Message, StringComparison.Ordinal);
        Assert.EndsWith(": there is no quorum.", Late(Briefly), StringComparison.Ordinal);
    }

    [Fact]
    public void An_upgrade_names_its_readers_or_the_missing_quorum()
    {
        Asked[] readers = [Queue(world.A, LockMode.Shared), Queue(world.A, LockMode.Shared)];
        LockHandle held = Queue(world.B, LockMode.Upgradeable).Handle;
        Queue(world.A, LockMode.Exclusive);
        Queue(world.A, LockMode.Shared);
        Assert.Matches(
            $@"waited for {readers[0].Handle.Pid} \([^)]+\), {readers[1].Handle.Pid} \([^)]+\)\. The lock is still",
            Upgrade()
        );
        world.B.Store.Disconnect(noticedAfter: TimeSpan.Zero);
        Assert.Contains(": there is no quorum.", Upgrade(), StringComparison.Ordinal);

        string Upgrade()
        {
            Task upgrade = held.UpgradeAsync(TimeSpan.FromSeconds(1));
            world.Until(() => upgrade.IsCompleted);
            return Assert.IsType<TimeoutException>(upgrade.Exception?.InnerException).Message;
        }
    }

    [Fact]
    public void Of_several_locks_it_names_the_held_one_even_if_its_entry_has_a_foreign_key()
    {
        LockQueueRecord record = new(new Pid("other", 1, 1), AskedAtMs: 1);
        StoreKey foreign = LockQueueKeys.QueueOf("k").Start.Append("foreign");
        world.Data.Commit(Transaction.Of(Operation.Put(foreign, record.Encode(new ProtoWriter()))));
        Asked asked = world.B.AskAll(["a", "k", "z"], Briefly);
        world.Done(asked);
        Assert.Contains($"The lock \"k\" is held by {record.Pid}", asked.Error!.Message, StringComparison.Ordinal);
    }

    private Asked Queue(FakeNode node, LockMode mode)
    {
        Asked asked = node.Ask("k", new LockOptions { Mode = mode });
        world.Run(0.1);
        return asked;
    }

    private string Late(LockOptions options)
    {
        Asked asked = world.B.Ask("k", options);
        world.Done(asked);
        return Assert.IsType<TimeoutException>(asked.Error).Message;
    }
}
