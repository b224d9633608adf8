using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Testing;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>With <c>TakesWork=false</c>, a node with all registrations uses the cluster, and runs nothing.</summary>
public sealed class TakesWorkTests : IAsyncDisposable
{
    private const string NoWork = "--Paxtor:TakesWork=false";
    private static readonly CallOptions Patient = new() { Timeout = Wait.Limit };

    private readonly TestCluster cluster = new();
    private readonly Desk desk = new();
    private readonly List<IHost> hosts = [];

    public TakesWorkTests() => desk.Finish();

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in hosts)
            await ((IAsyncDisposable)host).DisposeAsync();
        await cluster.DisposeAsync();
    }

    [Fact]
    public async Task SingletonsAndJobs_WaitForAWorker_ButCanBeRequested()
    {
        static void Add(IServiceCollection s) =>
            s.AddClusterSingleton<Chore>("singleton")
                .AddClusterSingleton<Chore>("due", Chore.Once)
                .AddClusterSingleton<Chore>("requested", Schedule.Every(TimeSpan.FromDays(1)));
        PaxtorNode web = NodeOf(await StartAsync("web", Add, NoWork));
        await web.Jobs.RunNowAsync("requested");
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Empty(desk.Turns);
        Assert.Empty(await web.Locks.GetQueueAsync("singleton"));

        PaxtorNode worker = NodeOf(await StartAsync("worker", Add));
        await desk.TurnAsync(3);
        Assert.All(desk.Turns, turn => Assert.Equal(worker.Name, turn.Node));
    }

    [Fact]
    public async Task Actors_StartOnAWorker_AlsoForItsOwnCalls()
    {
        PaxtorNode web = NodeOf(await StartAsync("web", AddClerk, NoWork));
        PaxtorNode worker = NodeOf(await StartAsync("worker", AddClerk));
        for (int i = 0; i < 10; i++)
        {
            Assert.Equal(worker.Name, await web.Names.Get<IClerk>($"web {i}", Patient).WhereAsync());
            Assert.Equal(worker.Name, await worker.Names.Get<IClerk>($"worker {i}", Patient).WhereAsync());
        }

        // Nodes of all releases choose by the classes, and the dashboard warns of a node that keeps out names.
        Member seen = Assert.Single(worker.Members, m => m.Name == web.Name);
        Assert.Empty(seen.Classes);
        Assert.False(seen.KeepsOutNames);
    }

    [Fact]
    public async Task WorkerThatLeaves_HandsNothingOver_AndItsWorkWaitsForTheNext()
    {
        static void Add(IServiceCollection s) =>
            s.AddProcess<Clerk>().AddProcess<Whereabouts>(static o => o.Restart = NameRestart.Permanent);
        PaxtorNode web = NodeOf(await StartAsync("web", Add, NoWork));
        IHost first = await StartAsync("first", Add);
        await web.Names.Get<IWhereabouts>("permanent", Patient).WhereAsync();
        // A host that stops delivers no reminder, so this one stays due.
        NodeOf(first).SetTakesWork(false);
        await NodeOf(first).Names.Get<IClerk>("reminded", Patient).ArrangeAsync(Handler.Reminder);
        await first.StopAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(0, web.NameService.Host.Count);
        Assert.Empty(desk.Turns);

        PaxtorNode next = NodeOf(await StartAsync("next", Add));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(next.Name, (await desk.TurnAsync(1)).Node);
        await Wait.UntilAsync(() => next.NameService.Host.Count == 2);
    }

    /// <summary>A member list may still show the classes of an earlier incarnation with the same name.</summary>
    [Fact]
    public async Task RequestToStartAnActor_IsRefused_EvenAsTheLastResort()
    {
        PaxtorNode web = NodeOf(await StartAsync("web", AddClerk, NoWork));
        StartNameRequest request = new()
        {
            Key = "k",
            Class = "clerk",
            Restart = NameRestart.Temporary,
            Arguments = [],
            StartTimeout = Wait.Limit,
            IsLastResort = true,
        };
        StartNameReply reply = await web.OnStoreAsync(_ => web.NameService.Host.StartAsync(request));
        Assert.Equal(StartNameOutcome.Leaving, reply.Outcome);
    }

    [Fact]
    public async Task WithoutAWorker_CallsAndPublicationsNameTheSetting_AlsoWithoutAHost()
    {
        PaxtorNode tool = await cluster.StartNodeAsync("tool", static options =>
        {
            options.TakesWork = false;
            options.Processes.Add<Whereabouts>().AddPaxtorTopic<string>("news");
        });
        await tool.WhenMemberAsync(tool.Name, CancellationToken.None);
        Task call = tool.Names.Get<IWhereabouts>("k").WhereAsync().AsTask();
        Task publication = tool.Names.GetTopic<string>("k").PublishAsync("hello").AsTask();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        foreach (Task request in (Task[])[call, publication])
        {
            ContractException error = await Assert.ThrowsAsync<ContractException>(() => request);
            Assert.Contains("Paxtor:TakesWork is false on this node", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Topics_RunOnAWorker_AndReachItsSubscribers()
    {
        static void Add(IServiceCollection s) => s.AddPaxtorTopic<string>("news");
        PaxtorNode web = NodeOf(await StartAsync("web", Add, NoWork));
        PaxtorNode worker = NodeOf(await StartAsync("worker", Add));
        for (int i = 0; i < 10; i++)
        {
            IPaxtorTopic<string> topic = web.Names.GetTopic<string>($"k{i}");
            await using var messages = (await topic.SubscribeAsync()).GetAsyncEnumerator();
            await topic.PublishAsync("hello");
            Assert.True(await messages.MoveNextAsync());
            Assert.Equal("hello", messages.Current.Value);
        }

        Assert.Equal((0, 10), (web.NameService.Host.Count, worker.NameService.Host.Count));
    }

    [Fact]
    public async Task RegisteredSupervisor_DoesNotRun_ButWhatCodeStartsDoes()
    {
        static void Add(IServiceCollection s) => s.AddProcess<Whereabouts>().AddSupervisor("top", new SupervisorSpec());
        PaxtorNode web = NodeOf(await StartAsync("web", Add, NoWork));
        PaxtorNode worker = NodeOf(await StartAsync("worker", Add));
        Assert.NotNull(await worker.Processes.WhereIsAsync(ProcessRef.Named("top")));
        Assert.Null(await web.Processes.WhereIsAsync(ProcessRef.Named("top")));

        await worker.WhenMemberAsync(web.Name, CancellationToken.None);
        foreach (PaxtorNode starter in (PaxtorNode[])[web, worker])
        {
            StartOptions onWeb = new() { Node = web.Name, Timeout = Wait.Limit };
            Pid started = await starter.Processes.StartAsync(ProcessSpec.For<Whereabouts>(), onWeb);
            Assert.Equal(web.Name, await starter.Processes.Get<IWhereabouts>(started, Patient).WhereAsync());
        }
    }

    [Fact]
    public async Task VoterWithoutTheServicesOfItsWork_Locks_IsHealthy_AndWarnsOfNothing()
    {
        HostApplicationBuilder builder = TestHost
            .Builder([.. TestHost.InMemory(), ("Paxtor:TakesWork", "false")])
            .AddPaxtor();
        builder.Services.AddProcess<Clerk>().AddClusterSingleton<Chore>("job", Chore.Once);
        builder.Services.AddHealthChecks().AddPaxtor();
        using IHost host = builder.Build();
        await host.StartAsync();
        Assert.True((await NodeOf(host).Locks.AcquireAsync("k", Wait.Limit)).IsHeld);

        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        await Wait.UntilAsync(() => NodeOf(host).Status is { HasQuorum: true, SessionValid: true });
        HealthReport report = await health.CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, report.Status);
        Assert.Contains("TakesWork", (string)Assert.Single(report.Entries["paxtor.singletons"].Data).Value);
        TestLog log = host.Services.GetRequiredService<TestLog>();
        Assert.Equal(LogLevel.Information, Assert.Single(log.Entries, static e => e.Line.Contains("TakesWork")).Level);
        Assert.False(log.Has(nameof(Desk)), log.ToString());
        Assert.False(log.Has("Paxtor:OnLost"), log.ToString());
        await host.StopAsync();
    }

    [Fact]
    public async Task Session_SaysThatItTakesNoWork()
    {
        PaxtorNode web = NodeOf(await StartAsync("web", AddClerk, NoWork));
        PaxtorNode worker = NodeOf(await StartAsync("worker", AddClerk));
        Assert.True(Assert.Single(await ClusterUsers.ReadSessionsAsync(worker, default)).Record!.TakesNoWork);
        Assert.False(Assert.Single(await ClusterUsers.ReadSessionsAsync(web, default)).Record!.TakesNoWork);
    }

    private static void AddClerk(IServiceCollection services) => services.AddProcess<Clerk>();

    private static PaxtorNode NodeOf(IHost host) => host.Services.GetRequiredService<PaxtorNode>();

    private async Task<IHost> StartAsync(string name, Action<IServiceCollection> add, params string[] arguments)
    {
        HostApplicationBuilder builder = TestHost.Builder();
        builder.Configuration.AddCommandLine(arguments);
        add(builder.AddPaxtor().Services.AddTestCluster(cluster, name).AddSingleton(desk));
        IHost host = builder.Build();
        hosts.Add(host);
        await host.StartAsync();
        await NodeOf(host).WhenMemberAsync(NodeOf(host).Name, CancellationToken.None);
        return host;
    }
}

[ProcessContract("whereabouts")]
internal interface IWhereabouts
{
    ValueTask<string> WhereAsync();
}

[Process("whereabouts")]
internal sealed class Whereabouts(ProcessContext context) : IWhereabouts
{
    public ValueTask<string> WhereAsync() => new(context.Self.Node);
}
