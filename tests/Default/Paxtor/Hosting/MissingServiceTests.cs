using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Paxtor.Processes;
using Paxtor.Testing;

namespace Paxtor.Tests.Hosting;

/// <summary>Services that a constructor lacks are found when the host or node starts.</summary>
public sealed class MissingServiceTests
{
    public interface IMailer;

    public interface IShelf<T>;

    [ProcessContract("missing.outbox")]
    public interface IOutbox
    {
        Task<string> NodeAsync();
    }

    [Fact]
    public async Task Host_DoesNotStart_AndNamesEachParameter()
    {
        string message = await RefusalAsync(static s => s.AddProcess<Needy>().AddKeyedSingleton<IMailer, Mailer>("us"));
        string[] lines = message.Split(Environment.NewLine);
        Assert.Equal(
            "The constructor parameter 'mailer' of the actor class Paxtor.Tests.Hosting.MissingServiceTests.Needy has "
                + "the type Paxtor.Tests.Hosting.MissingServiceTests.IMailer, which is not a registered service. "
                + "Register it, for example with services.AddSingleton<IMailer>(…), or give the parameter a default "
                + "value. If it is a start argument, mark it with [StartArgument].",
            lines[0]
        );
        Assert.Matches("'keyed'.* with the key 'eu'.*AddKeyedSingleton<IMailer>", lines[1]);
        Assert.Matches(@"'customer'.*Mark it with \[StartArgument\]", lines[2]);
        Assert.Matches("'log'.*Use ILogger<Needy>", lines[3]);
    }

    [Fact]
    public async Task NodeWithoutServices_DoesNotStart()
    {
        PaxtorOptions options = new() { Durability = DurabilityMode.Memory, Quorum = { PaxtorOptions.SingleQuorum } };
        options.Processes.Add<Needy>();
        PaxtorConfigurationException error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            PaxtorNode.StartAsync(options)
        );
        Assert.Matches(@"'mailer'.*Needy.*IMailer.*without services.*builder\.AddPaxtor\(\)", error.Message);
    }

    [Fact]
    public async Task SingletonsAndScheduledJobs_AreCheckedToo()
    {
        Assert.Matches(
            "'mailer' of the singleton .*Job has the type .*IMailer",
            await RefusalAsync(static s => s.AddClusterSingleton<Job>("job", Schedule.Every(TimeSpan.FromDays(1))))
        );
    }

    [Fact]
    public async Task WhatCanBeResolved_IsNeitherRefusedNorCreated()
    {
        using IHost host = Build(static s =>
            s.AddProcess<Content>()
                .AddProcess<Needy>(static o => o.Placement = static nodes => nodes[0])
                .AddClusterSingleton<Modest>("modest", Schedule.At(DateTimeOffset.MaxValue.AddYears(-1)))
                .AddScoped(typeof(IShelf<>), typeof(Shelf<>))
                .AddKeyedScoped(typeof(IShelf<>), "eu", typeof(Shelf<>))
                .AddKeyedSingleton<Mailer>(KeyedService.AnyKey, static (_, _) => throw new InvalidOperationException())
        );
        await host.StartAsync();
        Assert.True(host.Services.GetRequiredService<TestLog>().Has("the actor cannot run on this node"));
        await host.StopAsync();
    }

    [Fact]
    public async Task NodeThatLacksAService_LeavesAClassWithAPlacementRuleToOthers()
    {
        await using TestCluster cluster = new();
        using IHost lacking = await StartAsync("lacking", static _ => { });
        ProcessStartException alone = await Assert.ThrowsAsync<ProcessStartException>(() => NodeOfAsync(lacking, -1));
        Assert.Contains("AddSingleton<IMailer>", alone.Message, StringComparison.Ordinal);

        using IHost able = await StartAsync("able", static s => s.AddSingleton<IMailer, Mailer>());
        await Wait.UntilAsync(() => lacking.Services.GetRequiredService<IProcesses>().Members.Count == 2);
        for (int key = -1; key < 20; key++)
            Assert.Equal("able@test", await NodeOfAsync(key % 2 == 0 ? able : lacking, key));
        await able.StopAsync();
        await lacking.StopAsync();

        async Task<IHost> StartAsync(string name, Action<IServiceCollection> add)
        {
            HostApplicationBuilder builder = TestHost.Builder().AddPaxtor();
            builder.Services.AddProcess<Outbox>(static o => o.Placement = static nodes => nodes[0]);
            add(builder.Services.AddTestCluster(cluster, name));
            IHost host = builder.Build();
            await host.StartAsync();
            return host;
        }

        static Task<string> NodeOfAsync(IHost caller, int key) =>
            caller.Services.GetRequiredService<INames>().Get<IOutbox>(key, Deadlines.PatientCalls).NodeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ContainerThatCannotTell_OrResolvesMoreThanItAdmits_IsTrusted(bool answers) =>
        Assert.Empty(
            ConstructorServices.OfActor(ProcessClassInfo.Of(typeof(Needy)), new Generous(answers), typeof(INames))
        );

    private static IHost Build(Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory());
        add(builder.AddPaxtor().Services);
        return builder.Build();
    }

    private static async Task<string> RefusalAsync(Action<IServiceCollection> add)
    {
        using IHost host = Build(add);
        return (await Assert.ThrowsAsync<PaxtorConfigurationException>(() => host.StartAsync())).Message;
    }

    public sealed class Mailer : IMailer;

    public sealed class Shelf<T> : IShelf<T>;

#pragma warning disable CS9113 // Only the parameters matter.
    public sealed class Needy(IMailer mailer, [FromKeyedServices("eu")] IMailer keyed, string customer, ILogger log);

    [Process("missing.outbox")]
    public sealed class Outbox(IMailer mailer, ProcessContext context) : IOutbox
    {
        public Task<string> NodeAsync() => Task.FromResult(context.Self.Node);
    }

    [Process("content")]
    public sealed class Content(
        [StartArgument] string key,
        ProcessContext context,
        DurableState<int> state,
        NameTenure tenure,
        ILocks locks,
        IProcesses processes,
        INames names,
        PaxtorNode node,
        IServiceProvider services,
        ILogger<Content> log,
        IOptions<Mailer> options,
        IEnumerable<IMailer> none,
        IShelf<int> open,
        [FromKeyedServices("eu")] IShelf<int> keyedOpen,
        [FromKeyedServices("any")] Mailer anyKey,
        [FromKeyedServices("eu")] IEnumerable<IMailer> keyedNone,
        IMailer? optional = null
    );

    public sealed class Job(DurableState<int> state, SingletonTenure tenure, IMailer mailer) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    public sealed class Modest(DurableState<int> state, SingletonTenure tenure, ILocks locks) : BackgroundService
    {
        public Modest(DurableState<int> state, SingletonTenure tenure, ILocks locks, IMailer mailer)
            : this(state, tenure, locks) { }

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
#pragma warning restore CS9113

    /// <summary>A container that resolves everything, and either says that it has nothing or cannot be asked.</summary>
    private sealed class Generous(bool answers)
        : IKeyedServiceProvider,
            IServiceProviderIsKeyedService,
            IServiceScopeFactory,
            IServiceScope
    {
        public IServiceProvider ServiceProvider => this;

        public object? GetService(Type serviceType) =>
            answers || !serviceType.IsAssignableTo(typeof(IServiceProviderIsService)) ? this : null;

        public object? GetKeyedService(Type serviceType, object? serviceKey) => this;

        public object GetRequiredKeyedService(Type serviceType, object? serviceKey) => this;

        public bool IsService(Type serviceType) => false;

        public bool IsKeyedService(Type serviceType, object? serviceKey) => false;

        public IServiceScope CreateScope() =>
            answers ? this : throw new InvalidOperationException("Nothing is resolved.");

        public void Dispose() { }
    }
}
