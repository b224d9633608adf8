using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Processes;
using Paxtor.Testing;
using Paxtor.Tests.States;

namespace Paxtor.Tests.Processes.References;

public sealed class ReferenceTests : IAsyncDisposable
{
    private readonly TestCluster cluster = new();

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Theory]
    [InlineData("default")]
    [InlineData("copied")]
    [InlineData("external")]
    [InlineData("context")]
    public async Task References_AreSentAndSaved_AndOutliveTheNodesThatMadeThem(string mode)
    {
        JsonPayloadSerializer shared = mode == "context" ? new(CircleJson.Default.Options) : new();
        MemoryStateStore? store = mode == "external" ? new() : null;
        await Start("first", Users);
        PaxtorNode bots = await Start("bots", static p => p.Add<Bot>().AddClient<IUser>("user"));
        (IUser ada, IUser bob) = (bots.Names.Get<IUser>("ada"), bots.Names.Get<IUser>("bob"));
        IFollower bot = bots.Names.Get<IFollower>("bob");
        await bob.FollowAsync(ada);
        await ada.AddAsync(bot);

        cluster.Kill("first");
        ada = (await Start("second", Users)).Names.Get<IUser>("ada");
        Assert.Equal(["bot bob", "user bob"], await ada.AskAllAsync());
        Circle circle = await ada.AddAsync(bob);
        Assert.Equal(2, circle.All.Count);
        Assert.Equal(bot, circle.Before[bob]);
        Assert.Contains(ProcessRef.From(bob), circle.All.Select(ProcessRef.From).ToHashSet());
        Assert.NotEqual(ProcessRef.From(ada), ProcessRef.From(bob));

        PaxtorNode bare = await Start("bare", static _ => { });
        List<IFollower> listed = await bare
            .Processes.Get<IUser>(ProcessRef.From(ada))
            .ListAsync()
            .ToListAsync(TestContext.Current.CancellationToken);
        Assert.True(circle.All.SetEquals(listed));
        cluster.Kill("second");
        Assert.Equal("bot bob", await listed.Single(bot.Equals).WhoAsync());

        void Users(ProcessOptions p) => p.Add<User>(n => n.StateStore = store);

        Task<PaxtorNode> Start(string name, Action<ProcessOptions> add) => StartAsync(name, p =>
            {
                (p.Serializer, p.CopyLocalMessages) = (shared, mode == "copied");
                add(p);
            });
    }

    [Fact]
    public async Task PidsLocalNamesAndSpecs_MeanTheSameActorOnAnotherNode()
    {
        await StartAsync("users", static p => p.Add<User>());
        PaxtorNode node = await StartAsync("bots", static p => p.Add<Bot>().AddClient<IUser>("user"));
        IUser ada = node.Names.Get<IUser>("ada");
        Pid pid = await node.Processes.StartAsync(
            ProcessSpec.For<Bot>("a"),
            new() { Name = "my bot" },
            TestContext.Current.CancellationToken
        );
        ProcessRef named = node.Names.Name("the bot", ProcessSpec.For<Bot>("b", node.Names.Get<IUser>("bob")));
        IFollower[] all =
        [
            .. new[] { pid, ProcessRef.Named("my bot"), named }.Select(p => node.Processes.Get<IFollower>(p)),
        ];
        foreach (IFollower one in all)
            Assert.Equal(one, (await ada.AddAsync(one)).Last);
        Assert.Equal(["bot a", "bot a", "bot b of user bob"], await ada.AskAllAsync());
        Assert.Equal(all[0], await all[1].SelfAsync());
        Assert.Equal(pid, ProcessRef.From(all[0]).Pid);
        Assert.Throws<ArgumentException>(static () => ProcessRef.KeyOf(new FakeFollower()));
        Assert.Throws<ArgumentException>(() => ProcessRef.KeyOf(all[0]));
        Assert.Equal("the bot", ProcessRef.KeyOf(all[2]).As<string>());

        IFollower self = await all[2].SelfAsync();
        cluster.Kill("bots");
        PaxtorNode next = await StartAsync("next", static p => p.Add<Bot>());
        Assert.Equal("bot b of user bob", await LocalCopies.CopyValue(next.ProcessRuntime, self).WhoAsync());
    }

    [Fact]
    public async Task EveryKindOfKey_ComesBack()
    {
        PaxtorNode node = await StartAsync("a", static p => p.Add<User>());
        LockKey[] keys =
        [
            "",
            "1",
            "<a\"\\\n é😀",
            1,
            '1',
            '\ud800',
            1m,
            1d,
            double.NaN,
            true,
            Guid.Empty,
            new byte[] { 1 },
            TimeSpan.MinValue,
            DateTime.MaxValue,
            DateTimeOffset.UnixEpoch,
            DateOnly.MaxValue,
            TimeOnly.MaxValue,
            ("user", 1),
            new object[] { "user", 1 },
            LockKey.Parse("@\"id\"{1}"),
            new string('x', 4000),
        ];
        HashSet<IUser> users = [.. keys.Select(k => node.Names.Get<IUser>(k))];
        Assert.Equal(keys, LocalCopies.CopyValue(node.ProcessRuntime, users).Select(ProcessRef.KeyOf));
        Assert.InRange(MessageSize.OfItem(users.First()), 0, 200);
    }

    [Fact]
    public async Task ProxyFromBeforeTheStart_StaysEqual_AndSingletonsCallThroughTheFilters()
    {
        Calls calls = new();
        await StartAsync("users", static p => p.Add<User>());
        foreach (string name in new[] { "saves", "reads" })
        {
            TaskCompletionSource<IUser> saved = new(TaskCreationOptions.RunContinuationsAsynchronously);
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.AddPaxtor(static o => o.Processes.CallTimeout = Wait.Limit);
            builder
                .Services.AddTestCluster(cluster, name)
                .AddProcessClient<IUser>("user")
                .AddClusterSingleton<Keeper>("keeper");
            builder.Services.AddSingleton(saved).AddSingleton<IOutgoingCallFilter>(calls);
            using IHost host = builder.Build();
            HashSet<IUser> early = [host.Services.GetRequiredService<INames>().Get<IUser>("ada", new CallOptions())];
            await host.StartAsync(TestContext.Current.CancellationToken);
            IUser user = await saved.Task.WaitAsync(Wait.Limit, TestContext.Current.CancellationToken);
            Assert.False(early.Add(user));
            Assert.Equal("(\"user\", \"ada\")", user.ToString());
            await user.WhoAsync();
            await host.StopAsync(TestContext.Current.CancellationToken);
        }

        Assert.Equal(["WhoAsync", "WhoAsync"], calls.Seen);
    }

    [Fact]
    public async Task WhatIsNoReferenceOfThisCluster_IsNeitherSentNorSaved()
    {
        await using TestCluster other = new();
        IUser foreign = (await other.StartNodeAsync("a", static o => o.Processes.Add<User>())).Names.Get<IUser>("ada");
        PaxtorNode host = await StartAsync("a", static p => p.Add<User>());
        PaxtorNode client = await StartAsync("b", static p => p.Add<Bot>().AddClient<IUser>("user"));
        Assert.NotEqual(foreign, host.Names.Get<IUser>("ada"));
        (IFollower, string)[] cases =
        [
            (foreign, "another cluster"),
            (new FakeFollower(), "In place of 'this', use SelfAs<"),
            (host.Processes.Get<IFollower>(host.Names.Temporary.Via("x")), "the registry is local"),
        ];
        foreach ((IFollower value, string text) in cases)
        {
            await FailsAsync<ContractException>(text, () => client.Names.Get<IUser>("ada").AddAsync(value));
            await FailsAsync<CallFaultedException>(text, () => host.Names.Get<IUser>("ada").AddAsync(value));
        }

        await FailsAsync<CallFaultedException>("does not implement", client.Names.Get<IFollower>("wrong").SelfAsync);
    }

    [Fact]
    public async Task EmbeddedClustersOfOneName_AreToldApart()
    {
        await using PaxtorNode a = await SingleAsync();
        await using PaxtorNode b = await SingleAsync();
        IFollower foreign = await b.Names.Get<IUser>("bob").SelfAsync();
        await FailsAsync<CallFaultedException>("another cluster", () => a.Names.Get<IUser>("ada").AddAsync(foreign));

        static Task<PaxtorNode> SingleAsync()
        {
            PaxtorOptions options = new()
            {
                Quorum = { PaxtorOptions.SingleQuorum },
                Durability = DurabilityMode.Memory,
            };
            options.Patient().Processes.Add<User>();
            return PaxtorNode.StartAsync(options);
        }
    }

    [Fact]
    public async Task StateOfAUnitTest_TakesFakes()
    {
        User user = new("ada", new DurableState<Circle>(), null!);
        await user.AddAsync(new FakeFollower());
        Assert.Equal(["fake"], await user.AskAllAsync());
    }

    private static async Task FailsAsync<T>(string text, Func<Task> call)
        where T : Exception =>
        Assert.Contains(text, (await Assert.ThrowsAsync<T>(call)).Message, StringComparison.Ordinal);

    private Task<PaxtorNode> StartAsync(string name, Action<ProcessOptions> configure) =>
        cluster.StartNodeAsync(name, o =>
        {
            o.Processes.CallTimeout = Wait.Limit;
            configure(o.Processes);
        });

    public sealed class Keeper(DurableState<IUser> state, INames names, TaskCompletionSource<IUser> saved)
        : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await state.SaveAsync(state.Value ?? names.Get<IUser>("ada"));
            saved.SetResult(state.Value!);
            await new TaskCompletionSource().Task.WaitAsync(stoppingToken);
        }
    }

    private sealed class Calls : IOutgoingCallFilter
    {
        public ConcurrentQueue<string> Seen { get; } = [];

        public ValueTask InvokeAsync(OutgoingCallContext context)
        {
            Seen.Enqueue(context.Method.Name);
            return context.InvokeAsync();
        }
    }
}
