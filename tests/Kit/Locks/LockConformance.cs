using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Paxtor.Tests.Locks;

/// <summary>
/// Tests locks in all modes, and several locks at once, on either engine. Two nodes run in this process.
/// </summary>
public abstract class LockConformance : IAsyncLifetime
{
    private static readonly LockMode Exclusive = LockMode.Exclusive;
    private static readonly LockMode Shared = LockMode.Shared;
    private static readonly LockMode Upgradeable = LockMode.Upgradeable;

    private readonly List<PaxtorNode> nodes = [];

    /// <summary>All modes, and two semaphores.</summary>
    private static LockMode[] Modes => [Exclusive, Shared, Upgradeable, LockMode.Semaphore(1), LockMode.Semaphore(2)];

    private ILocks A => nodes[0].Locks;

    private ILocks B => nodes[1].Locks;

    public virtual async ValueTask InitializeAsync()
    {
        nodes.Add(await StartAsync("a"));
        nodes.Add(await StartAsync("b"));
    }

    public virtual async ValueTask DisposeAsync()
    {
        foreach (PaxtorNode node in Enumerable.Reverse(nodes))
            await node.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(200)]
    public async Task Tries_OnTwoNodesAtOnce_TakeExactlyTheFreePlaces(int places)
    {
        LockKey key = ("burst", places);
        LockMode mode = places == 1 ? Exclusive : LockMode.Semaphore(places);
        LockHandle?[] answers = await Task.WhenAll(
            Enumerable.Range(0, 200).Select(i => (i % 2 == 0 ? A : B).TryAcquireAsync(key, mode))
        );
        Assert.Equal(places, answers.Count(static a => a is not null));
        Assert.Equal(places, (await A.GetQueueAsync(key)).Count);
        await Task.WhenAll(answers.OfType<LockHandle>().Select(static h => h.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task Try_GetsTheLockIfItsOwnerAllowsThat_AndOtherwiseLeavesNoEntry()
    {
        foreach (LockMode held in Modes)
        {
            foreach (LockMode asked in Modes)
            {
                LockKey key = (held.ToString(), asked.ToString());
                await using LockHandle owner = await A.AcquireAsync(key, held);
                await using (LockHandle? handle = await B.TryAcquireAsync(key, asked))
                {
                    Assert.True(
                        LockCrowd.MayMeet(held, asked) == handle is not null,
                        $"{asked} beside {held}: {handle}"
                    );
                    Assert.Equal(handle is null ? 1 : 2, (await B.GetQueueAsync(key)).Count);
                    if (handle is null)
                        Assert.Equal(owner.Pid, (await B.LockAsync(key, DoNotWait(asked))).Holder);
                }

                Assert.Equal(owner.Pid, Assert.Single(await B.GetQueueAsync(key)).Pid);
            }
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Timeout_NamesTheHolder_InEachMode(int milliseconds)
    {
        TimeSpan timeout = TimeSpan.FromMilliseconds(milliseconds);
        // Until it has connected, a node has no quorum.
        await (await B.AcquireAsync("k")).DisposeAsync();
        foreach (LockMode held in Modes)
        {
            LockKey key = held.ToString();
            await using LockHandle owner = await A.AcquireAsync(key, held);
            string holder = Regex.Escape($"{owner.Pid} ({held}, token {owner.Token}, for ") + @"[0-9:]+\)\.$";
            foreach (LockMode asked in Modes.Where(m => !LockCrowd.MayMeet(held, m)))
                Assert.Matches($"It is held by {holder}", await LateAsync(B.AcquireAsync(key, asked, timeout)));
            Assert.Matches(
                $"The lock {key} is held by {holder}",
                await LateAsync(B.AcquireAllAsync(["a", key, "a much longer key"], timeout))
            );
        }

        await using LockHandle reader = await A.AcquireAsync("k", Shared);
        await using LockHandle upgradeable = await B.AcquireAsync("k", Upgradeable);
        Assert.Contains(
            $"The upgrade waited for {reader.Pid} (shared, token {reader.Token}, ",
            await LateAsync(upgradeable.UpgradeAsync(timeout)),
            StringComparison.Ordinal
        );

        // Without the advice for a caller that holds the lock itself, as this method does.
        static async Task<string> LateAsync(Task request) =>
            (await Assert.ThrowsAsync<TimeoutException>(() => request)).Message.Split(" The calling code")[0];
    }

    [Fact]
    public async Task Timeout_OfANestedRequest_SaysThatLocksAreNotReentrant()
    {
        await using LockHandle outer = await A.AcquireAsync("k");
        TimeoutException error = await Assert.ThrowsAsync<TimeoutException>(() =>
            A.AcquireAsync("k", TimeSpan.FromMilliseconds(1))
        );
        Assert.Matches(@"\(this node, exclusive, .*holds the lock itself.*LockOwner", error.Message);
    }

    [Fact]
    public async Task Try_OfAFreeLock_IsNeverRefused()
    {
        LockMode[] modes = [.. Modes.Concat(Modes)];
        for (int i = 0; i < 40; i++)
        {
            // The entry before is removed only when its release is confirmed. The next request must not see it.
            LockHandle? handle = await (i % 3 == 0 ? A : B).TryAcquireAsync("k", modes[i % modes.Length]);
            Assert.NotNull(handle);
            await handle.DisposeAsync();
        }
    }

    [Fact]
    public async Task Try_RightAfterACancelledRequest_IsNeverRefused()
    {
        for (int i = 0; i < 30; i++)
        {
            using CancellationTokenSource cancel = new();
            Task<LockHandle> request = A.AcquireAsync("k", Modes[i % Modes.Length], cancellationToken: cancel.Token);
            await cancel.CancelAsync();
            await ((Task)request).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
            if (!request.IsCanceled)
                await (await request).DisposeAsync();
            await using LockHandle? handle = await A.TryAcquireAsync("k");
            Assert.NotNull(handle);
        }
    }

    [Fact]
    public async Task Upgrade_WithATinyTimeout_SucceedsWithoutReaders()
    {
        for (int i = 0; i < 10; i++)
        {
            await using LockHandle held = await A.AcquireAsync("k", Upgradeable);
            Assert.True(await held.TryUpgradeAsync(TimeSpan.FromTicks(1)));
        }
    }

    [Fact]
    public async Task Try_InALoop_GivesEachCallerAPlaceInASemaphore()
    {
        int owners = 0;
        await Task.WhenAll(
                Enumerable
                    .Range(0, TestOptions.Scale(100, 500))
                    .Select(i => Task.Run(() => LoopAsync(i % 2 == 0 ? A : B)))
            )
            .WaitAsync(Wait.Limit);

        async Task LoopAsync(ILocks locks)
        {
            while (true)
            {
                await using LockHandle? handle = await locks.TryAcquireAsync("k", LockMode.Semaphore(5));
                if (handle is null)
                    continue;
                Assert.InRange(Interlocked.Increment(ref owners), 1, 5);
                Interlocked.Decrement(ref owners);
                return;
            }
        }
    }

    [Fact]
    public async Task Waiters_GetTheLockInTheOrderOfAsking_AndReadersTogether()
    {
        LockMode two = LockMode.Semaphore(2);
        LockMode[] modes = [Exclusive, Shared, Upgradeable, Shared, Exclusive, two, two, two, Exclusive, Upgradeable];
        LockHandle first = await A.AcquireAsync("k");
        List<Task<LockHandle>> asked = [];
        foreach (LockMode mode in modes)
            asked.Add((await QueueAsync(asked.Count % 2 == 0 ? B : A, "k", mode)).Request);
        Assert.Equal([Exclusive, .. modes], (await A.GetQueueAsync("k")).Select(static e => e.Mode));

        await GrantedAsync(first, asked, [0]);
        await GrantedAsync(await asked[0], asked, [1, 2, 3]);
        await (await asked[2]).DisposeAsync();
        await (await asked[1]).DisposeAsync();
        await GrantedAsync(await asked[3], asked, [4]);
        await GrantedAsync(await asked[4], asked, [5, 6]);
        await GrantedAsync(await asked[6], asked, [5, 7]);
        await (await asked[5]).DisposeAsync();
        await GrantedAsync(await asked[7], asked, [8]);
        await GrantedAsync(await asked[8], asked, [9]);
        await (await asked[9]).DisposeAsync();
        Assert.Empty(await B.GetQueueAsync("k"));
        long[] tokens = [.. asked.Select(static a => a.Result.Token)];
        Assert.Equal(tokens.Order(), tokens);
    }

    [Fact]
    public async Task Writer_IsNotOvertakenByReaders()
    {
        LockHandle reader = await A.AcquireAsync("k", Shared);
        Task<LockHandle> writer = (await QueueAsync(B, "k", Exclusive)).Request;
        Assert.Null(await A.TryAcquireAsync("k", Shared));
        Assert.Null(await B.TryAcquireAsync("k", LockMode.Semaphore(9)));
        Assert.Null(await B.TryAcquireAsync("k", Upgradeable, TimeSpan.FromMilliseconds(100)));
        await CountAsync(2, "k");
        Task<LockHandle> next = (await QueueAsync(A, "k", Shared)).Request;
        await GrantedAsync(reader, [writer, next], [0]);
        await GrantedAsync(await writer, [writer, next], [1]);
        await (await next).DisposeAsync();
    }

    [Fact]
    public async Task WriterThatLeaves_LetsTheReadersBehindItIn()
    {
        await using LockHandle reader = await A.AcquireAsync("k", Shared);
        (Task<LockHandle> writer, CancellationTokenSource cancel) = await QueueAsync(B, "k", Exclusive);
        Task<LockHandle> sameNode = (await QueueAsync(B, "k", Shared)).Request;
        Task<LockHandle> otherNode = (await QueueAsync(A, "k", Upgradeable)).Request;
        Assert.False(sameNode.IsCompleted || otherNode.IsCompleted);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writer);
        await (await sameNode.WaitAsync(Wait.Limit)).DisposeAsync();
        await (await otherNode.WaitAsync(Wait.Limit)).DisposeAsync();

        Task<LockHandle> late = B.AcquireAsync("k", Exclusive, TimeSpan.FromMilliseconds(200));
        Task<LockHandle> patient = A.AcquireAsync("k", Shared);
        await Assert.ThrowsAsync<TimeoutException>(() => late);
        await (await patient.WaitAsync(Wait.Limit)).DisposeAsync();
        await CountAsync(1, "k");
        Assert.True(reader.IsHeld);
    }

    [Fact]
    public async Task Semaphore_HasItsOwnersAtOnce_AndNeverMore()
    {
        const int Limit = 3;
        LockCrowd crowd = new();
        int inside = 0;
        TaskCompletionSource full = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Task.WhenAll(Enumerable.Range(0, 10).Select(i => WorkAsync(i % 2 == 0 ? A : B))).WaitAsync(Wait.Limit);
        Assert.Empty(await A.GetQueueAsync("k"));

        async Task WorkAsync(ILocks locks)
        {
            for (int i = 0; i < 5; i++)
            {
                LockHandle held = await locks.AcquireAsync("k", LockMode.Semaphore(Limit));
                crowd.Enter(held, LockMode.Semaphore(Limit));
                if (Interlocked.Increment(ref inside) == Limit)
                    full.TrySetResult();
                // The first owners wait until there are as many as the semaphore allows.
                await full.Task;
                Interlocked.Decrement(ref inside);
                crowd.Leave(held);
                await held.DisposeAsync();
            }
        }
    }

    [Fact]
    public async Task Semaphore_OneThatLeavesTheQueue_IsNoPlaceForTheNext()
    {
        LockMode two = LockMode.Semaphore(2);
        LockHandle first = await A.AcquireAsync("k", two);
        await using LockHandle second = await B.AcquireAsync("k", two);
        (Task<LockHandle> leaves, CancellationTokenSource cancel) = await QueueAsync(A, "k", two);
        Task<LockHandle> stays = (await QueueAsync(A, "k", two)).Request;
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leaves);
        await CountAsync(3, "k");
        Assert.Equal([true, true, false], (await A.GetQueueAsync("k")).Select(static e => e.IsHolder));
        Assert.False(stays.IsCompleted);
        await first.DisposeAsync();
        await (await stays.WaitAsync(Wait.Limit)).DisposeAsync();
    }

    [Fact]
    public async Task Upgrade_WaitsForReaders_AndLetsNoNewOnesIn()
    {
        LockHandle reader = await B.AcquireAsync("k", Shared);
        await using LockHandle upgradeable = await A.AcquireAsync("k", Upgradeable);
        Assert.False(await upgradeable.TryUpgradeAsync());
        await (await B.AcquireAsync("k", Shared).WaitAsync(Wait.Limit)).DisposeAsync();
        await Assert.ThrowsAsync<TimeoutException>(() => upgradeable.UpgradeAsync(TimeSpan.FromMilliseconds(100)));
        Assert.True(upgradeable.IsHeld);
        await (await B.AcquireAsync("k", Shared).WaitAsync(Wait.Limit)).DisposeAsync();

        Task upgrade = upgradeable.UpgradeAsync();
        await Wait.UntilAsync(async () =>
        {
            LockHandle? early = await B.TryAcquireAsync("k", Shared);
            if (early is not null)
                await early.DisposeAsync();
            return early is null;
        });
        Assert.False(upgrade.IsCompleted);
        Task<LockHandle> next = (await QueueAsync(B, "k", Shared)).Request;
        await reader.DisposeAsync();
        await upgrade.WaitAsync(Wait.Limit);
        Assert.False(next.IsCompleted);
        Assert.True(await upgradeable.TryUpgradeAsync());
        await GrantedAsync(upgradeable, [next], [0]);
        await (await next).DisposeAsync();
    }

    [Fact]
    public async Task Upgrade_DoesNotWaitForWhatStandsBehindIt()
    {
        // The writer waits for the upgradeable owner, and the last reader for the writer.
        LockHandle upgradeable = await A.AcquireAsync("k", Upgradeable);
        LockHandle reader = await B.AcquireAsync("k", Shared);
        Task<LockHandle>[] waiting =
        [
            (await QueueAsync(B, "k", Exclusive)).Request,
            (await QueueAsync(A, "k", Shared)).Request,
        ];
        Task upgrade = upgradeable.UpgradeAsync();
        await reader.DisposeAsync();
        await upgrade.WaitAsync(Wait.Limit);
        Assert.DoesNotContain(waiting, static w => w.IsCompleted);
        await GrantedAsync(upgradeable, waiting, [0]);
        LockHandle writer = await waiting[0];
        Assert.True(writer.Token > upgradeable.Token, $"{writer.Token} after {upgradeable.Token}");
        await GrantedAsync(writer, waiting, [1]);
        await (await waiting[1]).DisposeAsync();
    }

    [Fact]
    public async Task Upgrade_InAnotherMode_IsAClearError()
    {
        foreach (LockMode mode in new[] { Shared, LockMode.Semaphore(2) })
        {
            await using LockHandle held = await A.AcquireAsync("k", mode);
            await Assert.ThrowsAsync<InvalidOperationException>(() => held.UpgradeAsync());
            Assert.True(held.IsHeld);
        }

        LockHandle upgradeable = await A.AcquireAsync("k", Upgradeable);
        await upgradeable.DisposeAsync();
        await Assert.ThrowsAsync<LockLostException>(() => upgradeable.UpgradeAsync());
    }

    [Fact]
    public async Task Owner_SharesItsLock_UntilTheLastHandle()
    {
        foreach (LockMode mode in Modes)
        {
            await using LockOwner owner = A.CreateOwner();
            LockHandle outer = await owner.AcquireAsync("k", mode);
            LockHandle inner = await owner.AcquireAsync("k", mode).WaitAsync(Wait.Limit);
            LockHandle? tried = await owner.TryAcquireAsync("k", mode);
            Assert.Equal((outer.Token, outer.Token), (inner.Token, tried!.Token));
            Assert.Single(await B.GetQueueAsync("k"));
            await outer.DisposeAsync();
            await tried.DisposeAsync();
            Assert.True(inner.IsHeld);
            Assert.Single(await B.GetQueueAsync("k"));
            await inner.DisposeAsync();
            Assert.Empty(await B.GetQueueAsync("k"));
        }
    }

    [Fact]
    public async Task SeveralLocks_InOppositeOrders_CauseNoDeadlock()
    {
        LockKey[] keys = ["1", "2", "3", "4"];
        ConcurrentDictionary<LockKey, LockCrowd> crowds = new(
            keys.Select(static k => KeyValuePair.Create(k, new LockCrowd()))
        );
        await Task.WhenAll(Enumerable.Range(0, 12).Select(WorkAsync)).WaitAsync(Wait.Limit);
        foreach (LockKey key in keys)
            Assert.Empty(await B.GetQueueAsync(key));

        async Task WorkAsync(int number)
        {
            Random random = new(number);
            for (int i = 0; i < 15; i++)
            {
                LockKey[] mine = [.. random.GetItems(keys, 1 + random.Next(4)).Distinct()];
                LockMode mode = random.Next(3) == 0 ? Shared : Exclusive;
                LockResult result = await (number % 2 == 0 ? A : B).LockAllAsync(mine, new LockOptions { Mode = mode });
                foreach (LockKey key in mine)
                    crowds[key].Enter(result.Handle!, mode);
                await Task.Yield();
                foreach (LockKey key in mine)
                    crowds[key].Leave(result.Handle!);
                await result.Handle!.DisposeAsync();
            }
        }
    }

    [Fact]
    public async Task SeveralLocks_AreAcquiredTogetherOrNotAtAll()
    {
        LockHandle one = await A.AcquireAsync("2");
        Assert.Null(await B.TryAcquireAllAsync(["1", "2", "3"]));
        Assert.Equal(one.Pid, (await B.LockAllAsync(["1", "2"], DoNotWait(Exclusive))).Holder);
        Assert.Null(await B.TryAcquireAllAsync(["1", "2", "3"], TimeSpan.FromMilliseconds(100)));
        await CountAsync(0, "1", "3");
        await Assert.ThrowsAsync<TimeoutException>(() => B.AcquireAllAsync(["3", "2"], TimeSpan.FromMilliseconds(100)));
        await CountAsync(0, "1", "3");
        using CancellationTokenSource cancel = new();
        Task<LockHandle> cancelled = B.AcquireAllAsync(["2", "1"], cancellationToken: cancel.Token);
        await CountAsync(1, "1");
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await CountAsync(0, "1", "3");
        Assert.Equal(one.Pid, Assert.Single(await B.GetQueueAsync("2")).Pid);

        Task<LockHandle> waits = B.AcquireAllAsync(["3", "1", "2", "1"]);
        await CountAsync(2, "2");
        await one.DisposeAsync();
        LockHandle all = await waits.WaitAsync(Wait.Limit);
        Assert.True(all.Token > one.Token);
        foreach (LockKey key in new LockKey[] { "1", "2", "3" })
        {
            Assert.Equal(
                (all.Pid, all.Token),
                (await A.GetQueueAsync(key)).Select(static e => (e.Pid, e.Token)).Single()
            );
            Assert.Null(await A.TryAcquireAsync(key));
        }

        await all.DisposeAsync();
        await using LockHandle? free = await A.TryAcquireAllAsync(["1", "2", "3"]);
        Assert.NotNull(free);
    }

    [Fact]
    public async Task Queue_ShowsEveryOwnerAndMode()
    {
        await using LockHandle first = await A.AcquireAsync("k", LockMode.Semaphore(2));
        await using LockHandle second = await B.AcquireAsync("k", Upgradeable);
        (Task<LockHandle> writer, CancellationTokenSource cancel) = await QueueAsync(B, "k", Exclusive);
        IReadOnlyList<LockQueueEntry> queue = await A.GetQueueAsync("k");
        Assert.Equal(
            [(first.Pid, true, LockMode.Semaphore(2)), (second.Pid, true, Upgradeable)],
            queue.Take(2).Select(static e => (e.Pid, e.IsHolder, e.Mode))
        );
        Assert.Equal((false, Exclusive), (queue[2].IsHolder, queue[2].Mode));
        Assert.Equal([first.Token, second.Token], queue.Take(2).Select(static e => e.Token));
        Assert.Equal(first.Pid, await B.WhereIsAsync("k"));
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writer);
    }

    [Fact]
    public async Task NodeDies_ItsLocksAreFree_InEachMode()
    {
        PaxtorNode dies = await StartAsync("c", Deadlines.Expiring);
        Dictionary<LockKey, LockHandle> held = [];
        foreach (LockMode mode in Modes)
            held.Add(mode.ToString(), await dies.Locks.AcquireAsync(mode.ToString(), mode));
        LockHandle several = await dies.Locks.AcquireAllAsync(["1", "2"]);
        held.Add("1", several);
        held.Add("2", several);
        Dictionary<LockKey, Task<LockHandle>> next = [];
        foreach (LockKey key in held.Keys)
            next.Add(key, (await QueueAsync(A, key, Exclusive)).Request);
        Assert.All(held.Values, static h => Assert.True(h.IsHeld));
        await dies.KillAsync();
        foreach ((LockKey key, Task<LockHandle> request) in next)
        {
            await using LockHandle mine = await request.WaitAsync(Wait.Limit);
            Assert.True(mine.Token > held[key].Token);
            Assert.False(held[key].IsHeld);
        }
    }

    /// <summary>
    /// Requests of all kinds, which wait, try, are cancelled or upgraded. What their callers see must be the history of
    /// a lock.
    /// </summary>
    [Fact]
    public async Task RandomRequests_GiveTheHistoryOfALock()
    {
        for (int round = 0; round < TestOptions.Scale(3, 8); round++)
        {
            LockKey[] keys = [(round, 1), (round, 2)];
            LockHistories histories = new();
            await Task.WhenAll(
                    Enumerable.Range(0, 8).Select(i => histories.RunAsync(i % 2 == 0 ? A : B, keys, (round * 8) + i, 8))
                )
                .WaitAsync(Wait.Limit);
            await CountAsync(0, keys);
            histories.Check();
        }
    }

    /// <summary>Sets the options of a node of the cluster.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="name">The node: a, b or c. a starts first.</param>
    protected abstract void Configure(PaxtorOptions options, string name);

    private async Task<PaxtorNode> StartAsync(string name, Action<PaxtorOptions>? change = null)
    {
        PaxtorOptions options = new PaxtorOptions { Name = $"{name}@127.0.0.1", Listen = "127.0.0.1:0" }.Patient();
        change?.Invoke(options);
        Configure(options, name);
        return await PaxtorNode.StartAsync(options);
    }

    private static LockOptions DoNotWait(LockMode mode) => new() { Mode = mode, Block = false };

    /// <summary>Makes a request, and waits until its entry stands in the queue.</summary>
    private async Task<(Task<LockHandle> Request, CancellationTokenSource Cancel)> QueueAsync(
        ILocks locks,
        LockKey key,
        LockMode mode
    )
    {
        // Not their number: the entry of a request that has ended may be removed meanwhile.
        long last = await LastAsync();
        CancellationTokenSource cancel = new();
        Task<LockHandle> request = locks.AcquireAsync(key, mode, cancellationToken: cancel.Token);
        await Wait.UntilAsync(async () => await LastAsync() > last);
        return (request, cancel);

        async Task<long> LastAsync() => (await A.GetQueueAsync(key)).Select(static e => e.Token).LastOrDefault();
    }

    /// <summary>Releases a lock, and checks which requests for it are granted then.</summary>
    /// <param name="released">The handle.</param>
    /// <param name="requests">All requests in the order of the queue.</param>
    /// <param name="granted">The numbers of those that hold the lock afterwards.</param>
    private async Task GrantedAsync(LockHandle released, IReadOnlyList<Task<LockHandle>> requests, int[] granted)
    {
        await released.DisposeAsync();
        foreach (int number in granted)
            Assert.True((await requests[number].WaitAsync(Wait.Limit)).IsHeld);
        IEnumerable<long> owners = granted.Select(n => requests[n].Result.Token);
        await Wait.UntilAsync(async () =>
            (await A.GetQueueAsync(released.Key))
                .Where(static e => e.IsHolder)
                .Select(static e => e.Token)
                .SequenceEqual(owners)
        );
        Assert.Equal(granted.Max() + 1, requests.Count(static r => r.IsCompleted));
    }

    /// <summary>
    /// Waits until queues have a number of entries. Those of requests that have ended are removed in the background.
    /// </summary>
    private async Task CountAsync(int count, params LockKey[] keys)
    {
        foreach (LockKey key in keys)
            await Wait.UntilAsync(async () => (await A.GetQueueAsync(key)).Count == count);
    }
}
