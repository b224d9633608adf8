using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Tests.Hosting;
using Paxtor.Tests.Processes.Remoting;

namespace Paxtor.Tests.Names;

/// <summary>Calls by a contract and a key: <c>names.Get&lt;ITally&gt;("ada")</c>.</summary>
public sealed class KeyedProcessTests
{
    [Fact]
    public async Task AllNodes_ReachTheOneProcessOfAKey()
    {
        await using Nodes nodes = await StartAsync(static o => o.Processes.Add<Tally>().Add<Seat>());
        Assert.Equal(1, await nodes["a"].Names.Get<ITally>("ada", Deadlines.PatientCalls).AddAsync(1));
        Assert.Equal(3, await nodes["b"].Names.Get<ITally>("ada", Deadlines.PatientCalls).AddAsync(2));
        Assert.Equal(1, await nodes["b"].Names.Get<ITally>("eve", Deadlines.PatientCalls).AddAsync(1));
        // Another contract of the class is the same process.
        Assert.Equal(3, await nodes["a"].Names.Get<IReader>("ada", Deadlines.PatientCalls).ReadAsync());

        (string owner, string name, Pid pid) = await nodes["a"]
            .Names.Get<ITally>("ada", Deadlines.PatientCalls)
            .WhoAsync();
        Assert.Equal(("ada", "(\"tally.v1\", \"ada\")"), (owner, name));
        Assert.Equal(pid, await nodes["b"].Names.LookupAsync<ITally>("ada"));
        Assert.True(await nodes["b"].Names.IsAliveAsync<ITally>("ada"));
        Assert.Null(await nodes["b"].Names.LookupAsync<ITally>("bob"));
        Assert.False(await nodes["b"].Names.IsAliveAsync<ISeat>("ada"));
        Assert.Equal(pid, await nodes["b"].Processes.WhereIsAsync(nodes["b"].Names.Name<ITally>("ada")));

        // The long form of the same name, and a reference that goes to another node.
        Assert.Equal(
            4,
            await nodes["a"]
                .Processes.Get<ITally>(
                    nodes["a"].Names.Name(("tally.v1", "ada"), ProcessSpec.For<Tally>("ada")),
                    Deadlines.PatientCalls
                )
                .AddAsync(1)
        );
        Assert.Equal(
            5,
            await nodes["a"]
                .Names.Get<ITally>("eve", Deadlines.PatientCalls)
                .RelayAsync(nodes["a"].Names.Name<ITally>("ada"), 1)
        );
    }

    [Fact]
    public async Task NodeThatOnlyCalls_NamesTheClass_AndTheHostKnowsTheRest()
    {
        await using Nodes nodes = new();
        await nodes.AddAsync("a", configure: static o =>
            o.Processes.Add<Tally>(static n => n.Restart = NameRestart.Permanent)
        );
        await nodes.AddAsync("b", configure: static o => o.Processes.AddClient<ITally>("tally.v1"));
        await nodes.SettleAsync();
        INames names = nodes["b"].Names;
        ITally ada = names.Get<ITally>("ada", Deadlines.PatientCalls);
        (string owner, _, Pid first) = await ada.WhoAsync();
        Assert.Equal(("ada", Nodes.NameOf("a")), (owner, first.Node));
        Assert.Equal(NameRestart.Permanent, Assert.Single(await AllAsync(names)).Restart);

        // Nobody uses it, and it is restarted with its key.
        await ada.EndAsync();
        await PermanentNameTests.UntilOtherAsync(nodes["b"], ("tally.v1", "ada"), first);
        Assert.Equal("ada", (await ada.WhoAsync()).Owner);
        Assert.True(await names.RemoveAsync<ITally>("ada"));
        Assert.False(await names.RemoveAsync<ITally>("ada"));
        Assert.Empty(await AllAsync(names));
    }

    [Fact]
    public async Task StartArguments_AreTheKey_OrThePartsOfATuple()
    {
        await using Nodes nodes = new();
        PaxtorNode node = await nodes.AddAsync("a", configure: static o =>
            o.Processes.Add<Tally>().Add<Seat>().Add<Keyed>()
        );
        Assert.Equal(
            "hamlet, row 12, seat 7",
            await node.Names.Get<ISeat>(("hamlet", 12, 7), Deadlines.PatientCalls).DescribeAsync()
        );
        Assert.Equal(
            "hamlet, row 12, seat 1",
            await node.Names.Get<ISeat>(("hamlet", 12), Deadlines.PatientCalls).DescribeAsync()
        );
        Assert.Equal(
            "(\"a\", [1, 2])",
            await node.Names.Get<IKeyed>(("a", new[] { 1, 2 }), Deadlines.PatientCalls).KeyAsync()
        );

        ContractException error = await Assert.ThrowsAsync<ContractException>(async () =>
            await node.Names.Get<ITally>(42, Deadlines.PatientCalls).AddAsync(1)
        );
        Assert.Contains(
            "'owner' is the key, 42, which is not of type System.String",
            error.Message,
            StringComparison.Ordinal
        );
        error = await Assert.ThrowsAsync<ContractException>(async () =>
            await node.Names.Get<ISeat>("hamlet", Deadlines.PatientCalls).DescribeAsync()
        );
        Assert.Contains("has no part for 'row'", error.Message, StringComparison.Ordinal);
        error = await Assert.ThrowsAsync<ContractException>(async () =>
            await node.Names.Get<ISeat>(LockKey.Tuple("hamlet", 1, 2, 3), Deadlines.PatientCalls).DescribeAsync()
        );
        Assert.Contains("has 4 parts", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Get_CostsNoMoreThanTheLongForm()
    {
        await using Nodes nodes = new();
        PaxtorNode node = await nodes.AddAsync("a", configure: static o => o.Processes.Add<Tally>());
        long Bytes(Func<ITally> get)
        {
            get();
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < 1000; i++)
                get();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        long shortForm = Bytes(() => node.Names.Get<ITally>("ada"));
        long longForm = Bytes(() =>
            node.Processes.Get<ITally>(node.Names.Name(("tally.v1", "ada"), ProcessSpec.For<Tally>("ada")))
        );
        Assert.InRange(shortForm, 1, longForm);
    }

    [Fact]
    public async Task Host_InjectsNames_AlsoOfOneOfSeveralClusters()
    {
        HostApplicationBuilder builder = TestHost.Builder([.. TestHost.InMemory(), .. TestHost.InMemory("Paxtor:eu")]);
        builder.AddPaxtor().AddPaxtor("eu");
        builder.Services.AddProcess<Tally>().AddProcess<Tally>(cluster: "eu");
        using IHost host = builder.Build();
        // Before the start, too.
        ITally here = host.Services.GetRequiredService<INames>().Get<ITally>("ada", Deadlines.PatientCalls);
        ITally europe = host.Services.GetRequiredKeyedService<INames>("eu").Get<ITally>("ada", Deadlines.PatientCalls);
        await host.StartAsync();
        Assert.Equal(1, await here.AddAsync(1));
        Assert.Equal(2, await europe.AddAsync(2));
        Assert.Equal(
            2,
            await host
                .Services.GetRequiredService<PaxtorNode>()
                .Names.Get<ITally>("ada", Deadlines.PatientCalls)
                .AddAsync(1)
        );
        await host.StopAsync();
    }

    [Fact]
    public async Task KeyThatTheStoreRefuses_ThrowsAPublicException()
    {
        await using Nodes nodes = await StartAsync(static o => o.Processes.Add<Tally>());
        PaxtorNode node = nodes["b"];
        LockKey key = new string('k', 5_000);
        await Assert.ThrowsAsync<LimitReachedException>(() => node.Names.LookupAsync(key));
        await Assert.ThrowsAsync<LimitReachedException>(() => node.Names.IsAliveAsync(key));
        await Assert.ThrowsAsync<LimitReachedException>(() => node.Names.RemoveAsync(key));
    }

    private static async Task<Nodes> StartAsync(Action<PaxtorOptions> configure) => await Nodes.StartAsync(configure);

    private static async Task<List<NameInfo>> AllAsync(INames names)
    {
        List<NameInfo> all = [];
        await foreach (NameInfo name in names.ListAsync())
            all.Add(name);
        return all;
    }
}
