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
    [InlineData("exclusive")]
    [InlineData("shared")]
    [InlineData("upgradeable")]
    [InlineData("semaphore")]
    public void Refusals_share_their_questions_and_are_not_delayed(string kind)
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
        int commits = world.A.Store.Commits;
        world.Run(0.05);
        Assert.InRange(longestCall.TotalMilliseconds, 1, 2.5);
        Assert.InRange(world.A.Store.Commits - commits, 1, refusals / 25);
        Assert.Single(world.LockEntries);
        Assert.Equal(0, grants);
        owner.BeginRelease();
        world.Until(() => grants > 0, 0.01);
        Stop();
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(6, 1)]
    [InlineData(6, 2)]
    public void As_many_callers_as_a_semaphore_has_places_are_never_refused(int limit, int nodes)
    {
        foreach (FakeNode node in world.Nodes.Take(nodes))
        {
            node.Store.ServiceTime = TimeSpan.Zero;
            Start(node, limit / nodes, Try with { Mode = LockMode.Semaphore(limit) });
        }

        world.Until(() => grants > 300, 10);
        Assert.Equal(0, refusals);
        Stop();
    }

    [Fact]
    public void The_place_of_a_cancelled_try_goes_to_another()
    {
        LockOptions options = Try with { Mode = LockMode.Semaphore(3) };
        Asked[] burst = [.. Enumerable.Range(0, 4).Select(_ => world.A.Ask("k", options))];
        world.Done(burst[0]);
        burst[2].Cancel();
        world.Done(burst);
        Assert.Equal([true, true, false, true], burst.Select(static a => a.IsAcquired));
    }

    [Fact]
    public void Tries_of_several_semaphores_enter_only_the_places_of_the_fullest()
    {
        LockOptions options = new() { Mode = LockMode.Semaphore(3), Timeout = TimeSpan.Zero };
        world.Done(world.B.Ask("l", options), world.B.Ask("l", options));
        long before = world.Data.Revision;
        Asked[] burst = [.. Enumerable.Range(0, 9).Select(_ => world.A.AskAll(["k", "l"], options))];
        world.Done(burst);
        Assert.All(burst[1..], static a => Assert.IsType<TimeoutException>(a.Error));
        Assert.Equal(before + 1, world.Data.Revision);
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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_caller_on_another_node_gets_the_lock_too(bool waits)
    {
        foreach (FakeNode node in world.Nodes)
            node.Store.ServiceTime = TimeSpan.Zero;
        Start(world.A, 50, Try);
        world.Until(() => grants > 20, 10);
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

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(0)]
    [InlineData(3)]
    public void Loops_with_short_timeouts_cost_a_few_requests_a_call_and_let_other_keys_through(int limit)
    {
        holdTime = TimeSpan.FromMilliseconds(5);
        int before = world.A.Store.Commits;
        Start(world.A, Callers, Briefly with { Mode = limit == 0 ? LockMode.Exclusive : LockMode.Semaphore(limit) });
        world.Until(() => refusals > 3 * Callers && grants > 3, 5);
        Asked other = world.A.Ask("other");
        // At most one request of each caller is ahead of it.
        world.Until(() => other.IsAcquired, 2 * Callers * world.A.Store.ServiceTime.TotalSeconds);
        other.Release();
        Stop();
        Assert.InRange(world.A.Store.Commits - before, 1, 6 * (refusals + grants));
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
