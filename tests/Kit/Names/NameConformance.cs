namespace Paxtor.Tests.Names;

/// <summary>Tests names on either engine, with three nodes in this process.</summary>
public abstract class NameConformance : IAsyncLifetime
{
    private readonly Desk desk = new();
    private readonly Dictionary<string, PaxtorNode> nodes = [];
    private readonly List<string> killed = [];

    private ProcessSpec Spec => ProcessSpec.For<Clerk>(desk.Id);

    public virtual async ValueTask InitializeAsync()
    {
        foreach (string name in new[] { "a", "b", "c" })
            await JoinAsync(name);
    }

    public virtual async ValueTask DisposeAsync()
    {
        foreach (PaxtorNode node in nodes.Values.Reverse())
            await node.DisposeAsync();
        desk.Check([.. killed]);
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task FirstUse_StartsOneProcess_ThatAllNodesReach_AndLookingNeverDoes()
    {
        foreach (PaxtorNode node in nodes.Values)
        {
            Assert.Null(await node.Names.LookupAsync("k"));
            Assert.False(await node.Names.IsAliveAsync("k"));
        }

        await Assert.ThrowsAsync<ProcessNotFoundException>(async () =>
            await nodes["a"].Processes.Get<IClerk>(nodes["a"].Names.Temporary.Via("k")).AddAsync(1)
        );
        Assert.Empty(desk.Tenancies);
        ClerkState last = await Get("a", "k").AddAsync(1);
        last = await Get("b", "k").AddAsync(2);
        last = await Get("c", "k").AddAsync(3);
        Assert.Equal(6, last.Sum);
        foreach (PaxtorNode node in nodes.Values)
        {
            Assert.Equal(last.Self, await node.Names.LookupAsync("k"));
            Assert.True(await node.Names.IsAliveAsync("k"));
            Assert.Equal(last.Self, await node.Processes.WhereIsAsync(node.Names.Name("k", Spec)));
        }

        NameInfo info = Assert.Single(await ListAsync("c"));
        Assert.Equal(
            (last.Self, "clerk", NameRestart.Temporary, last.Token),
            (info.Pid, info.Class, info.Restart, info.Token)
        );
        Assert.Single(desk.Tenancies);
    }

    [Fact]
    public async Task Crowd_NamingOneNewKey_StartsOneProcess()
    {
        string[] names = [.. nodes.Keys];
        Task<ClerkState>[] calls =
        [
            .. Enumerable.Range(0, 64).Select(i => Task.Run(() => Get(names[i % 3], "k").AddAsync(1).AsTask())),
        ];
        ClerkState[] states = await Task.WhenAll(calls).WaitAsync(Wait.Limit);
        Assert.Equal(Enumerable.Range(1, 64), states.Select(static s => s.Sum).Order());
        Assert.Single(desk.Tenancies);
    }

    [Fact]
    public async Task Temporary_ThatEnds_IsStartedByTheNextUse_AndNotBefore()
    {
        ClerkState first = await Get("a", "k", on: "b").AddAsync(1);
        Task<ExitReason> end = nodes["c"].Processes.WaitForExitAsync(first.Self);
        await Get("a", "k").ExitAsync();
        await end.WaitAsync(Wait.Limit);

        // An observer of its end finds the name free.
        Assert.Null(await nodes["a"].Names.LookupAsync("k"));
        Assert.Single(desk.Tenancies);
        ClerkState second = await Get("c", "k").AddAsync(1);
        Assert.Equal((1, true), (second.Sum, second.Token > first.Token));
    }

    [Fact]
    public async Task Idle_AreReleased_AndStartedByTheNextUse()
    {
        PaxtorNode node = nodes["a"];
        NameOptions options = new() { IdleTimeout = TimeSpan.FromSeconds(1) };
        CallOptions patient = new() { Timeout = Wait.Limit };
        IClerk[] clerks =
        [
            .. Enumerable
                .Range(0, 20)
                .Select(i => node.Processes.Get<IClerk>(node.Names.Name(i, Spec, options), patient)),
        ];
        ClerkState[] first = await Task.WhenAll(clerks.Select(static c => c.AddAsync(1).AsTask()));
        await Wait.UntilAsync(async () => !await node.Names.ListAsync().AnyAsync());
        Assert.True((await clerks[0].AddAsync(1)).Token > first[0].Token);
    }

    [Fact]
    public async Task Permanent_ThatEnds_IsStartedWithoutAnyUse_UntilItIsRemoved()
    {
        Pid? first = await nodes["a"].Names.Permanent.EnsureStartedAsync("k", Spec, On("b"));
        Assert.Equal(first, await nodes["c"].Names.Permanent.EnsureStartedAsync("k", Spec));
        await nodes["a"].Processes.Get<IClerk>(first!.Value, Deadlines.PatientCalls).ExitAsync();
        await desk.BeganAsync("k", 2);
        nodes["a"].Processes.Exit(desk.Tenancies[1].Pid, ExitReason.Killed);
        await desk.BeganAsync("k", 3);
        NameInfo info = Assert.Single(await ListAsync("c"));
        Assert.Equal((NameRestart.Permanent, 2), (info.Restart, info.Restarts));
        Assert.True(await nodes["c"].Names.RemoveAsync("k").WaitAsync(Wait.Limit));
        Assert.Null(await nodes["a"].Names.LookupAsync("k"));
        Assert.Empty(await ListAsync("a"));
        Assert.False(await nodes["b"].Names.RemoveAsync("k"));

        // The key may be a temporary name now. Its tokens continue to grow.
        Assert.True((await Get("a", "k").AddAsync(1)).Token > desk.Tenancies[2].Token);
        Assert.Equal(4, desk.Tenancies.Count);
    }

    [Fact]
    public async Task AnotherClassOrKind_IsAnErrorThatNamesBoth()
    {
        await Get("a", "t").AddAsync(1);
        await nodes["a"].Names.Permanent.WhereIsAsync("p", Spec);
        NameConflictException error = await Assert.ThrowsAsync<NameConflictException>(async () =>
            await nodes["b"].Names.Temporary.WhereIsAsync("t", ProcessSpec.For<Another>())
        );
        Assert.Contains("clerk", error.Message, StringComparison.Ordinal);
        Assert.Contains("another", error.Message, StringComparison.Ordinal);
        error = await Assert.ThrowsAsync<NameConflictException>(async () =>
            await nodes["c"].Names.Permanent.WhereIsAsync("t", Spec)
        );
        Assert.Contains("temporary", error.Message, StringComparison.Ordinal);
        Assert.Contains("permanent", error.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<NameConflictException>(async () => await Get("b", "p").AddAsync(1));
        Assert.Equal(2, desk.Tenancies.Count);
    }

    [Fact]
    public async Task NodeLeaves_ItsNamesMove_AndCallsWaitForThem()
    {
        ClerkState first = await Get("a", "t", on: "c").AddAsync(1);
        Pid permanent = await nodes["a"].Names.Permanent.WhereIsAsync("p", Spec, On("c"));
        Pid unused = await nodes["a"].Names.Temporary.WhereIsAsync("u", Spec, On("c"));
        await Get("a", "ended", on: "c").ExitAsync();
        await Wait.UntilAsync(async () => await nodes["a"].Names.LookupAsync("ended") is null);
        Task leave = LeaveAsync("c");
        Task watched = WatchAsync("u", unused);
        ClerkState second = first;
        while (second.Self == first.Self)
        {
            try
            {
                second = await Get("a", "t").AddAsync(1);
            }
            catch (CallInterruptedException)
            {
                // The call may have been handled when the process ended. The caller decides.
            }
        }

        await leave.WaitAsync(Wait.Limit);
        await desk.BeganAsync("p", 2);

        // Also the name that has no callers. Some process has it at each moment.
        await desk.BeganAsync("u", 2);
        await watched.WaitAsync(Wait.Limit);
        Assert.Single(desk.Tenancies, static t => t.Key == "ended");
        Assert.True(second.Token > first.Token);
        Assert.NotEqual(first.Self.Node, second.Self.Node);
        Assert.NotEqual(permanent.Node, desk.Tenancies.Last(static t => t.Key == "p").Pid.Node);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task NodeIsKilled_PermanentOnesComeBack_TemporaryOnesByTheNextUse()
    {
        await ShortenSessionAsync("c");
        ClerkState first = await Get("a", "t", on: "c").AddAsync(1);
        await nodes["a"].Names.Permanent.WhereIsAsync("p", Spec, On("c"));
        Task handled = Get("a", "t").HoldAsync().AsTask();
        await desk.UntilAsync(static t => t[0].IsHolding, "a call under way");
        killed.Add("c");
        await nodes["c"].KillAsync();
        nodes.Remove("c");

        // It is unknown whether the call was handled, so it is not sent again.
        await Assert.ThrowsAsync<CallInterruptedException>(() => handled.WaitAsync(Wait.Limit));

        // Its session lives for a while. No second process starts before it has ended, and calls wait for that.
        CallOptions hasty = new() { Timeout = TimeSpan.FromMilliseconds(100) };
        Exception early = await Assert.ThrowsAnyAsync<Exception>(async () =>
            await Get("a", "t", options: hasty).AddAsync(1)
        );
        Assert.True(early is PaxtorException or TimeoutException, early.ToString());
        Task<ClerkState> waits = Get("a", "t").AddAsync(1).AsTask();
        await desk.BeganAsync("p", 2);
        ClerkState second = await waits.WaitAsync(Wait.Limit);
        Assert.True(second.Token > first.Token);
        Assert.False(desk.Tenancies.Last().IsHolding);
    }

    [Fact]
    public async Task ProcessEnds_ItsHandlerReturnsFirst_AndCallsThatWereNotHandledGoToTheNext()
    {
        IClerk clerk = Get("a", "k", on: "b");
        ClerkState first = await clerk.AddAsync(1);
        Task handled = clerk.HoldAsync().AsTask();
        await desk.UntilAsync(static t => t[0].IsHolding, "a call under way");
        Task<ClerkState>[] waiting = [.. Enumerable.Range(0, 8).Select(_ => clerk.AddAsync(1).AsTask())];
        nodes["c"].Processes.Exit(first.Self, ExitReason.Killed);
        await Wait.UntilAsync(async () => !await nodes["b"].Processes.IsAliveAsync(first.Self).AsTask());
        Assert.False(handled.IsCompleted);
        desk.Open();
        await handled.WaitAsync(Wait.Limit);
        ClerkState[] states = await Task.WhenAll(waiting).WaitAsync(Wait.Limit);
        Assert.Equal(Enumerable.Range(1, 8), states.Select(static s => s.Sum).Order());
        Assert.All(states, s => Assert.NotEqual(first.Self, s.Self));
        Assert.Equal(2, desk.Tenancies.Count);
    }

    /// <summary>Sets the options of a node of the cluster.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="name">The node: a, b or c. a starts first.</param>
    protected abstract void Configure(PaxtorOptions options, string name);

    [Fact]
    public async Task NodeIsKilled_TheStateIsThereOnAnotherOne()
    {
        await ShortenSessionAsync("c");

        // One of many is on that node.
        string[] keys = [.. Enumerable.Range(0, 20).Select(static i => $"diary {i}")];
        Dictionary<string, Pid> first = [];
        CallOptions patient = new() { Timeout = Wait.Limit };
        foreach (string key in keys)
            first[key] = await nodes["a"].Names.Get<IDiary>(key, patient).WriteAsync(key);
        Assert.Contains(first.Values, static p => p.Node == "c@127.0.0.1");
        killed.Add("c");
        await nodes["c"].KillAsync();
        nodes.Remove("c");
        foreach (string key in keys)
        {
            IDiary diary = nodes["b"].Names.Get<IDiary>(key, patient);
            Assert.Equal([key], await diary.ReadAsync());
            Pid second = await diary.WriteAsync("more");
            Assert.Equal(first[key].Node != "c@127.0.0.1", first[key] == second);
            Assert.Equal([key, "more"], await diary.ReadAsync());
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Topic_MovesWithoutAGap_AndReportsOneAfterACrash()
    {
        IDiary diary = nodes["a"].Names.Get<IDiary>("d", Deadlines.PatientCalls);
        Assert.Empty(await diary.ReadAsync());
        await JoinAsync("d", Hosts);
        IPaxtorTopic<string> topic = nodes["a"].Names.GetTopic<string>(1);
        await topic.AddSubscriberAsync<IDiary>("d");
        var loop = (await nodes["b"].Names.GetTopic<string>(1).SubscribeAsync()).GetAsyncEnumerator();
        await topic.PublishAsync("one");
        await JoinAsync("e", Hosts + new Action<PaxtorOptions>(Deadlines.Expiring));
        await LeaveAsync("d");
        await ExpectAsync("one");
        await topic.PublishAsync("two");
        await ExpectAsync("two");

        await JoinAsync("f", Hosts);
        await nodes["e"].KillAsync();
        nodes.Remove("e");
        await ExpectAsync("(gap)");
        await topic.PublishAsync("three");
        await ExpectAsync("three");
        Assert.Equal(["one", "two", "(gap)", "three"], await diary.ReadAsync());

        static void Hosts(PaxtorOptions options) => options.Processes.AddPaxtorTopic<string>("news");

        async Task ExpectAsync(string line)
        {
            Assert.True(await loop.MoveNextAsync().AsTask().WaitAsync(Wait.Limit));
            Assert.Equal(line, $"{loop.Current}");
            await Wait.UntilAsync(async () => (await diary.ReadAsync()).Contains(line));
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Reminder_WakesANameWithoutAProcess()
    {
        // A node looks for due reminders only after its first time to live.
        await ShortenSessionAsync("c");
        IDiary diary = nodes["a"].Names.Get<IDiary>("d", Deadlines.PatientCalls);
        Assert.Empty(await diary.ReadAsync());
        Pid? first = await nodes["b"].Names.LookupAsync<IDiary>("d");
        await diary.RemindAsync(TimeSpan.FromSeconds(1));
        // Only looks, because a call would start the process.
        await Wait.UntilAsync(async () => await nodes["b"].Names.LookupAsync<IDiary>("d") is { } pid && pid != first);
        await Wait.UntilAsync(async () => (await diary.ReadAsync()).SequenceEqual(["write"]));
    }

    [Fact]
    public async Task StoredKeysAndReminders_AreListed_WithoutAnActivation()
    {
        INames names = nodes["b"].Names;
        await nodes["a"].Names.Get<IDiary>("a", Deadlines.PatientCalls).WriteAsync(new string('x', 9_000));
        await nodes["a"].Names.Get<IDiary>("b", Deadlines.PatientCalls).WriteAsync("gone");
        await nodes["a"].Names.Get<IDiary>("b", Deadlines.PatientCalls).DeleteAsync();
        await nodes["a"].Names.Get<IDiary>("c", Deadlines.PatientCalls).RemindAsync(TimeSpan.FromDays(1));
        await Wait.UntilAsync(async () => await names.LookupAsync<IDiary>("c") is null);

        StoredKeyPage first = await nodes["c"].Names.ListKeysAsync<IDiary>(1);
        StoredKeyPage last = await names.ListKeysAsync<IDiary>(1, first.ContinuationToken);
        Assert.Equal(["a", "c"], first.Keys.Concat(last.Keys));
        Assert.Null(last.ContinuationToken);
        Assert.Equal("write", Assert.Single(await names.GetRemindersAsync<IDiary>("c")).Name);
        Assert.Empty(await names.GetRemindersAsync<IDiary>("unused"));
        Assert.Null(await names.LookupAsync<IDiary>("c"));

        // At least two of these calls are remote.
        foreach (PaxtorNode node in nodes.Values)
            Assert.Equal(
                await node.Names.Get<IDiary>("c", Deadlines.PatientCalls).PlanAsync(node.Name),
                await names.GetRemindersAsync<IDiary>("c")
            );
    }

    private static NameOptions On(string? node) =>
        node is null
            ? new NameOptions()
            : new NameOptions { Placement = c => c.Single(n => n.Member.Name == $"{node}@127.0.0.1") };

    /// <summary>
    /// Completes when another process has a name. Until then, one process must have it at each moment.
    /// </summary>
    private async Task WatchAsync(LockKey key, Pid pid)
    {
        while (true)
        {
            Pid? now = await nodes["a"].Names.LookupAsync(key);
            Assert.NotNull(now);
            if (now != pid)
                return;
        }
    }

    /// <summary>
    /// Returns a proxy. Its time-out is long enough for a busy machine, unless the test is about the time-out.
    /// </summary>
    private IClerk Get(string from, LockKey key, string? on = null, CallOptions? options = null) =>
        nodes[from]
            .Processes.Get<IClerk>(
                nodes[from].Names.Name(key, Spec, options: On(on)),
                options ?? new CallOptions { Timeout = Wait.Limit }
            );

    /// <summary>Starts a node, and waits until all nodes know each other.</summary>
    private async Task JoinAsync(string name, Action<PaxtorOptions>? change = null)
    {
        PaxtorOptions options = new PaxtorOptions
        {
            Name = $"{name}@127.0.0.1",
            Listen = "127.0.0.1:0",
            SessionMargin = TimeSpan.FromSeconds(10),
            StopTimeout = TestOptions.RequestTimeout,
        }.Patient();
        options.Processes.Add<Clerk>().Add<Another>().Add<Diary>().AddPaxtorTopic<string>("news", hostsTopics: false);
        change?.Invoke(options);
        Configure(options, name);
        PaxtorNode added = nodes[name] = await PaxtorNode.StartAsync(options);
        await Wait.UntilAsync(() => nodes.Values.All(n => Knows(n, added) && Knows(added, n)));

        static bool Knows(PaxtorNode node, PaxtorNode other) =>
            node.Processes.Members.Any(m => m.Name == other.Name && m.Incarnation == other.ProcessRuntime.Incarnation);
    }

    /// <summary>Restarts a node with a short time to live.</summary>
    private async Task ShortenSessionAsync(string name)
    {
        await LeaveAsync(name);
        await JoinAsync(name, Deadlines.Expiring);
    }

    private async Task LeaveAsync(string name)
    {
        PaxtorNode leaving = nodes[name];
        nodes.Remove(name);
        await leaving.DisposeAsync();
    }

    private async Task<List<NameInfo>> ListAsync(string from)
    {
        List<NameInfo> all = [];
        await foreach (NameInfo name in nodes[from].Names.ListAsync())
            all.Add(name);
        return all;
    }
}
