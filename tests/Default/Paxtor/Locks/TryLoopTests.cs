using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Locks;

/// <summary>Many callers that try one lock again and again. Rates are in simulated time.</summary>
public class TryLoopTests
{
    private const int Callers = 400;

    private static readonly LockOptions Try = new() { Block = false, NoQuorum = NoQuorum.Fail };
    private static readonly LockOptions Briefly = new() { Timeout = TimeSpan.FromMilliseconds(1) };

    private readonly FakeWorld world = new FakeWorld().Ready();
    private TimeSpan holdTime;
    private TimeSpan longestCall;
    private long lastToken;
    private int running;
    private int grants;
    private int refusals;
    private bool stopped;

    public TryLoopTests()
    {
        // With a service time, the store keeps the order of a node's requests.
        foreach (FakeNode node in world.Nodes)
            node.Store.ServiceTime = TimeSpan.FromMicroseconds(20);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_grant_costs_about_the_two_writes_of_a_waiter(bool hasTimeout)
    {
        Start(world.A, Callers, hasTimeout ? Briefly : Try);
        world.Until(() => grants >= 2 * Callers, 1);
        (int commits, int before) = (world.A.Store.Commits, grants);
        world.Until(() => grants >= 6 * Callers, 1);
        Assert.InRange((world.A.Store.Commits - commits) / (double)(grants - before), 1.5, 2.5);
        Stop();
    }

    [Theory]
    [InlineData("exclusive")]
    [InlineData("shared")]
    [InlineData("upgradeable")]
    [InlineData("semaphore")]
    public void Refusals_are_paced_and_share_their_questions(string kind)
    {
        LockMode mode = kind switch
        {
            "shared" => LockMode.Shared,
            "upgradeable" => LockMode.Upgradeable,
            "semaphore" => LockMode.Semaphore(2),
            _ => LockMode.Exclusive,
        };
        Asked owner = Hold(world.B);
        world.A.Store.ServiceTime = TimeSpan.FromMilliseconds(1);
        Start(world.A, 100, Try with { Mode = mode });
        world.Run(0.15);
        (int commits, refusals) = (world.A.Store.Commits, 0);
        world.Run(0.1);
        Assert.InRange(refusals, 500, 1_300);
        Assert.InRange(world.A.Store.Commits - commits, 1, refusals / 5);
        Assert.Single(world.LockEntries);
        Assert.Equal(0, grants);
        owner.BeginRelease();
        world.Until(() => grants > 0, 0.01);
        Stop();
    }

    [Fact]
    public void Timeouts_behind_an_owner_are_paced()
    {
        Asked owner = Hold(world.B);
        Start(world.A, Callers, Briefly);
        world.Run(0.2);
        refusals = 0;
        world.Run(0.2);
        Assert.InRange(refusals, Callers, 1_300);
        owner.Release();
        Stop();
    }

    [Fact]
    public void A_single_burst_is_refused_without_delay()
    {
        Hold(world.B);
        TimeSpan askedAt = world.Simulation.Now;
        Asked[] burst = [.. Enumerable.Range(0, Callers).Select(_ => world.A.Ask("k", Try))];
        world.Done(burst);
        Assert.All(burst, static a => Assert.Equal(LockStatus.Held, a.Result!.Value.Status));
        Assert.InRange(burst.Max(static a => a.AnsweredAt) - askedAt, TimeSpan.Zero, TimeSpan.FromMilliseconds(1));
    }

    [Fact]
    public void A_batch_withdraws_when_an_owner_keeps_the_lock()
    {
        Start(world.A, Callers, Try);
        world.Until(() => world.A.Service.Slots.Find("k", slot: 100) is not null, 1);
        holdTime = TimeSpan.FromSeconds(1);
        world.Run(0.3);
        Assert.Single(world.LockEntries);
        Assert.InRange(longestCall, TimeSpan.Zero, TryLine.MaxPatience);
        holdTime = TimeSpan.Zero;
        Stop();
    }

    [Fact]
    public void Tries_never_queue_behind_a_reader()
    {
        Start(world.A, Callers, Try);
        world.Until(() => grants > 2 * Callers, 1);
        LockOptions shared = new() { Mode = LockMode.Shared };
        for (int i = 0; i < 10; i++)
        {
            Asked reader = world.B.Ask("k", shared);
            world.Done(reader);
            Asked second = world.B.Ask("k", shared with { Block = false });
            world.Done(second);
            Assert.True(second.IsAcquired);
            second.Release();
            reader.Release();
        }

        Stop();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_caller_on_another_node_gets_the_lock_too(bool waits)
    {
        foreach (FakeNode node in world.Nodes)
            node.Store.ServiceTime = TimeSpan.Zero;
        Start(world.A, 50, Try);
        world.Until(() => grants > 200, 10);
        Asked other;
        int tries = 0;
        do
        {
            Assert.InRange(tries++, 0, 200);
            world.Done(other = world.B.Ask("k", waits ? null : Try));
        } while (!other.IsAcquired);
        other.Release();
        Stop();
    }

    [Fact]
    public void Tries_throw_in_time_when_the_quorum_is_lost()
    {
        Hold(world.A);
        Start(world.A, 100, Try);
        world.Until(() => refusals > 1_000, 1);
        stopped = true;
        world.A.Store.Disconnect(noticedAfter: TimeSpan.FromSeconds(1.5));
        Asked tried = world.A.Ask("k", Try);
        world.Until(() => tried.IsDone && running == 0, 2);
        Assert.IsType<QuorumUnavailableException>(tried.Error);
    }

    [Fact]
    public void A_try_of_several_keys_does_not_answer_for_the_key_that_is_their_list()
    {
        Hold(world.A);
        LockKey[] keys = LockKeySet.Of(["k", "other"]);
        Asked[] all = [world.A.AskAll(keys, Try), world.A.AskAll(keys, Try)];
        Asked list = world.A.Ask(LockKeySet.NameOf(keys), Try);
        world.Until(() => list.IsDone && all[1].IsDone);
        Assert.True(list.Handle.IsHeld);
    }

    [Fact]
    public void Tries_of_a_batch_end_in_time_when_the_store_stalls()
    {
        Start(world.A, 100, Try);
        world.Until(() => grants > 200 && world.LockEntries.Length > 20, 5);
        stopped = true;
        holdTime = TimeSpan.FromSeconds(30);
        world.Run(0.005);
        world.A.Store.ServiceTime = TimeSpan.FromSeconds(30);
        world.Until(() => running <= 1, 2.5);
        Assert.Equal(0, world.A.Service.Waiting);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_request_leaves_a_queue_that_moves_faster_than_the_store_answers(int limit)
    {
        LockOptions options = new() { Mode = limit == 0 ? LockMode.Exclusive : LockMode.Semaphore(limit) };
        holdTime = TimeSpan.FromMilliseconds(1);
        Start(world.A, Callers, options);
        world.Run(0.02);
        world.B.Store.ServiceTime = TimeSpan.FromMilliseconds(3);
        int before = world.B.Store.Commits;
        Asked late = world.B.Ask("k", options with { Timeout = Briefly.Timeout });
        world.Done(late);
        Assert.IsType<TimeoutException>(late.Error);
        Assert.InRange(world.B.Store.Commits - before, 3, 6);
        Stop();
    }

    private Asked Hold(FakeNode node)
    {
        Asked owner = node.Ask("k");
        world.Done(owner);
        return owner;
    }

    private void Start(FakeNode node, int callers, LockOptions options)
    {
        running += callers;
        for (int i = 0; i < callers; i++)
            node.Loop.RunNow(() => LoopTasks.Run(node.Loop, CallAsync(node, options)));
    }

    private void Stop()
    {
        stopped = true;
        world.Until(() => running == 0);
        world.Run(1);
        Assert.Empty(world.LockEntries);
        Assert.All(world.Nodes, static n => Assert.Equal(0, n.Service.Tries.Count + n.Service.Slots.Queues));
    }

    private async ValueTask CallAsync(FakeNode node, LockOptions options)
    {
        LoopAutoResetEvent pause = new(node.Loop);
        while (!stopped)
        {
            TimeSpan askedAt = world.Simulation.Now;
            LockHandle? held = await AskAsync(node, options).ConfigureAwait(false);
            longestCall = TimeSpan.FromTicks(Math.Max(longestCall.Ticks, (world.Simulation.Now - askedAt).Ticks));
            if (held is null)
            {
                refusals++;
                continue;
            }

            grants++;
            Assert.True(options.Mode.IsShared || held.Token > lastToken, "The token did not grow.");
            lastToken = held.Token;
            if (holdTime > TimeSpan.Zero)
                await pause.WaitAsync(holdTime).ConfigureAwait(false);
            await ((LockHold)held).ReleaseAsync().ConfigureAwait(false);
        }

        running--;
    }

    private async ValueTask<LockHandle?> AskAsync(FakeNode node, LockOptions options)
    {
        try
        {
            return (await node.Service.Request(null, "k", options).Task.ConfigureAwait(false)).Handle;
        }
        catch (Exception e) when (e is TimeoutException || (stopped && e is QuorumUnavailableException))
        {
            return null;
        }
    }
}
