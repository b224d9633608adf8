using System.Collections.Concurrent;
using System.Diagnostics;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Sessions;
using Paxtor.Testing.Stores;

namespace Paxtor.Tests.Sessions;

/// <summary>
/// Real threads and real time: what they wait for are events, with a bound that only a failure reaches.
/// </summary>
public sealed class ThreadSessionWatchdogTests : IDisposable
{
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);
    private readonly SerialLoop loop = new(TimeProvider.System, 1, static _ => { });

    /// <summary>Not disposed: the watchdog may still report that a resource is late.</summary>
    private readonly BlockingCollection<string> failFasts = [];
    private readonly ThreadSessionWatchdog watchdog;

    public ThreadSessionWatchdogTests() =>
        watchdog = new ThreadSessionWatchdog(loop, TimeSpan.FromMilliseconds(50), failFasts.Add);

    public void Dispose()
    {
        watchdog.Dispose();
        loop.Dispose();
    }

    [Fact]
    public async Task Watchdog_LoopStuck_TellsAtTheDeadline()
    {
        using StalledLoop stuck = await StalledLoop.StartAsync(loop);
        TimeSpan timeToLive = TimeSpan.FromSeconds(3);
        long from = loop.Time.GetTimestamp();
        Session session = NewSession(timeToLive);
        using Item item = new(session);
        watchdog.Watch(session);
        Assert.True(item.Told.Wait(Bound));
        Assert.True(session.IsLost);
        Assert.Equal(SessionLoss.Expired, session.Loss);
        Assert.True(loop.Time.GetElapsedTime(from) >= timeToLive);
        Assert.False(session.IsNotified);
    }

    [Fact]
    public void Watchdog_DeadlineMoved_TellsAtTheNewOne()
    {
        Session session = NewSession(TimeSpan.FromSeconds(3));
        using Item item = new(session);
        watchdog.Watch(session);
        long from = loop.Time.GetTimestamp();
        session.Renewed(from, TimeSpan.FromSeconds(4));
        Assert.True(item.Told.Wait(Bound));
        Assert.True(loop.Time.GetElapsedTime(from) >= TimeSpan.FromSeconds(4));
    }

    [Fact]
    public void Watchdog_CallbackBlocks_OthersAreToldAllTheSame()
    {
        Session session = NewSession(Bound);
        using ManualResetEventSlim block = new();
        List<Item> items = [];
        for (int i = 0; i < 20; i++)
            items.Add(new Item(session, i % 5 == 0 ? block : null));
        using ManualResetEventSlim told = new();
        session.OnNotified = _ => told.Set();
        watchdog.Watch(session);
        watchdog.Lose(session, SessionLoss.LeaseGone);
        Assert.All(items, static i => Assert.True(i.Told.Wait(Bound)));
        Assert.True(told.Wait(Bound));
        block.Set();
        items.ForEach(static i => i.Dispose());
    }

    [Fact]
    public void Watchdog_MustEndNode_FailsFastAfterTheGrace()
    {
        Session session = NewSession(Bound);
        using Item item = new(session) { End = true };
        watchdog.Lose(session, SessionLoss.LeaseGone);
        Assert.True(failFasts.TryTake(out string? why, Bound));
        Assert.Contains("was lost and not released in time", why, StringComparison.Ordinal);
    }

    /// <summary>As when each callback writes a line to a console that is blocked.</summary>
    [Fact]
    public void Watchdog_MoreCallbacksBlockThanThereAreThreads_FailsFastAllTheSame()
    {
        Session session = NewSession(Bound);

        // Not disposed: callbacks may still come to it.
        ManualResetEventSlim block = new();
        Item[] items = [.. Enumerable.Range(0, 1_100).Select(_ => new Item(session, block) { End = true })];
        watchdog.Lose(session, SessionLoss.LeaseGone);
        Assert.True(failFasts.TryTake(out _, Bound));
        Assert.All(items, static item => Assert.True(item.IsMarked));
        Assert.Contains(items, static item => !item.Told.IsSet);
        block.Set();
        Assert.All(items, static item => Assert.True(item.Told.Wait(Bound)));
    }

    [Fact]
    public void Watchdog_CallbacksOfOthersFillAllThreads_AnOwnerWithFailFastIsCalledFirst()
    {
        Session session = NewSession(Bound);

        // Not disposed: callbacks may still come to it.
        ManualResetEventSlim block = new();
        Item urgent = new(session) { End = true };
        Item[] others = [.. Enumerable.Range(0, 1_100).Select(_ => new Item(session, block, Bound * 2))];
        watchdog.Lose(session, SessionLoss.LeaseGone);
        Assert.True(urgent.Told.Wait(Bound));
        block.Set();
        Assert.All(others, static item => Assert.True(item.Told.Wait(Bound)));
    }

    [Fact]
    public void Watchdogs_OfManyNodes_ShareAThread()
    {
        int before = Threads();
        ThreadSessionWatchdog[] many =
        [
            .. Enumerable.Range(0, 500).Select(_ => new ThreadSessionWatchdog(loop, Bound, failFasts.Add)),
        ];
        foreach (ThreadSessionWatchdog each in many)
            each.Watch(NewSession(Bound));

        // Other tests start threads too.
        Assert.True(Threads() < before + 250);
        Array.ForEach(many, static w => w.Dispose());

        static int Threads()
        {
            using Process process = Process.GetCurrentProcess();
            return process.Threads.Count;
        }
    }

    [Fact]
    public void Session_OwnedConcurrentlyWithItsLoss_ToldOrRefused()
    {
        for (int round = 0; round < 50; round++)
        {
            Session session = NewSession(Bound);
            List<Item> owned = [];
            using Barrier barrier = new(2);
            Thread thread = new(() =>
            {
                barrier.SignalAndWait();
                watchdog.Lose(session, SessionLoss.LeaseGone);
            });
            thread.Start();
            barrier.SignalAndWait();
            for (int i = 0; i < 100; i++)
            {
                Item item = new(session);
                if (!item.IsOwned)
                    break;
                owned.Add(item);
                if (i % 3 == 0)
                    session.Detach(item);
            }

            thread.Join();
            Assert.False(new Item(session).IsOwned);
            Assert.All(owned.Where(static (_, i) => i % 3 != 0), static i => Assert.True(i.Told.Wait(Bound)));
        }
    }

    private Session NewSession(TimeSpan timeToLive)
    {
        Session session = new(
            loop,
            new MemoryStore(loop),
            new LeaseId(1),
            StoreKey.FromText("s"),
            [],
            1,
            0,
            TimeSpan.Zero
        );
        session.Renewed(loop.Time.GetTimestamp(), timeToLive);
        return session;
    }

    private sealed class Item : SessionResource, IDisposable
    {
        private readonly ManualResetEventSlim? block;
        private readonly TimeSpan longest;

        public Item(Session session, ManualResetEventSlim? block = null, TimeSpan? longest = null)
        {
            this.block = block;
            this.longest = longest ?? Bound;
            IsOwned = session.TryAttach(this);
        }

        public bool IsOwned { get; }

        public bool End { get; init; }

        public ManualResetEventSlim Told { get; } = new();

        public override bool MustEndNode => End;

        public bool IsMarked { get; private set; }

        public override bool MarkLost() => IsMarked = true;

        public override void RunLostCallbacks()
        {
            Told.Set();
            block?.Wait(longest);
        }

        public void Dispose() { }
    }
}
