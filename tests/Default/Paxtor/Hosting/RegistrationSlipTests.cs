using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Tests.Hosting;

/// <summary>A registration takes effect, or is reported with the next step.</summary>
public sealed class RegistrationSlipTests
{
    private static readonly Dictionary<string, Action<IServiceCollection>> Slips = new()
    {
        ["with the key 'Orders'"] = static s => s.AddKeyedSingleton<IIncomingCallFilter, Denial>("Orders"),
        ["with the key '7'"] = static s => s.AddKeyedSingleton<IOutgoingCallFilter, OutgoingDenial>(7),
        ["with the key ''"] = static s => s.AddKeyedSingleton<IIncomingCallFilter, Denial>(""),
        ["with the key '*'"] = static s => s.AddKeyedSingleton<IIncomingCallFilter, Denial>(KeyedService.AnyKey),
        ["AddSingleton<IIncomingCallFilter, Denial>"] = static s => s.AddSingleton<Denial>(),
        ["call filter IDenial"] = static s => s.AddSingleton<IDenial>(new Denial()),
        ["builder.AddPaxtor(\"order\")"] = static s => s.AddProcess<Seeded>(cluster: "order"),
        ["AddProcessClient<ISeeded> has no node"] = static s => s.AddProcessClient<ISeeded>("seeded", "stock"),
    };

    public interface IDenial : IIncomingCallFilter;

    public static TheoryData<string> Reports => [.. Slips.Keys];

    [Fact]
    public async Task KeyedFilters_GuardOnlyTheirCluster()
    {
        using IHost incoming = await StartAsync(static s =>
            s.AddSingleton<Denial>()
                .AddKeyedSingleton<IIncomingCallFilter>("orders", static (s, _) => s.GetRequiredService<Denial>())
        );
        await Assert.ThrowsAsync<CallFaultedException>(() => CallAsync(incoming, "orders"));
        Assert.Equal(1, await CallAsync(incoming, null));
        Assert.False(incoming.Services.GetRequiredService<TestLog>().Has("No node runs"));

        using IHost outgoing = await StartAsync(static s =>
            s.AddKeyedSingleton<IOutgoingCallFilter, OutgoingDenial>("orders")
        );
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => CallAsync(outgoing, "orders"));
        Assert.Equal(1, await CallAsync(outgoing, null));
    }

    [Theory]
    [MemberData(nameof(Reports))]
    public async Task UnusedRegistration_IsAWarning_OrAnErrorIfStrict(string report)
    {
        using IHost host = await StartAsync(Slips[report], isStrict: false);
        Assert.Equal(1, host.Services.GetRequiredService<TestLog>().CountOf(report));
        Assert.Equal(1, await CallAsync(host, "orders"));
        var error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() => StartAsync(Slips[report]));
        Assert.Contains(report, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WithoutAddPaxtor_TheHostStarts_AndEachErrorNamesIt()
    {
        HostApplicationBuilder builder = TestHost.Builder();
        builder.Services.AddProcess<Seeded>();
        using IHost host = builder.Build();
        await host.StartAsync();
        Assert.True(host.Services.GetRequiredService<TestLog>().Has("builder.AddPaxtor()"));
        Assert.Null(host.Services.GetService<ILocks>());
        using ServiceProvider supervised = new ServiceCollection()
            .AddSupervisor("top", new SupervisorSpec())
            .BuildServiceProvider();
        Func<object>[] uses =
        [
            host.Services.GetRequiredService<INames>,
            host.Services.GetRequiredService<IProcesses>,
            supervised.GetServices<IHostedService>,
        ];
        Assert.All(uses, static use =>
            Assert.Matches(@"builder\.AddPaxtor\(\)", Assert.Throws<InvalidOperationException>(use).Message)
        );
    }

    [Fact]
    public async Task AmbiguousClasses_AreNamedWithTheRemedy()
    {
        Assert.Matches(
            "TwoStates.*'a' and 'b'.*one state class",
            await ErrorAsync(static s => s.AddProcess<TwoStates>())
        );
        Assert.Matches("'b'.*one state class", await ErrorAsync(static s => s.AddClusterSingleton<TwoStates>("k")));
        Assert.Matches("TwoMarks.*keep only one", await ErrorAsync(static s => s.AddProcess<TwoMarks>()));

        static async Task<string> ErrorAsync(Action<IServiceCollection> add) =>
            (await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(add))).Message;
    }

    private static Task<int> CallAsync(IHost host, string? cluster) =>
        Assert.Single(host.Services.GetKeyedServices<INames>(cluster)).Get<ISeeded>("k").AddAsync().AsTask();

    private static async Task<IHost> StartAsync(Action<IServiceCollection> add, bool isStrict = true)
    {
        HostApplicationBuilder builder = TestHost.Builder([
            .. TestHost.InMemory(),
            .. TestHost.InMemory("Paxtor:orders"),
            ("Paxtor:Strict", $"{isStrict}"),
        ]);
        builder.Services.AddProcess<Seeded>().AddProcess<Seeded>(cluster: "orders");
        add(builder.AddPaxtor().AddPaxtor("orders").Services);
        IHost host = builder.Build();
        try
        {
            await host.StartAsync();
            return host;
        }
        catch
        {
            host.Dispose();
            throw;
        }
    }

    public sealed class Denial : IDenial
    {
        public ValueTask InvokeAsync(IncomingCallContext context) => throw new UnauthorizedAccessException();
    }

    public sealed class OutgoingDenial : IOutgoingCallFilter
    {
        public ValueTask InvokeAsync(OutgoingCallContext context) => throw new UnauthorizedAccessException();
    }

    public sealed class TwoStates(DurableState<int> a, DurableState<int> b) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken) => await a.SaveAsync(b.Value);
    }

    public sealed class TwoMarks
    {
        [ActivatorUtilitiesConstructor]
        public TwoMarks() { }

        [ActivatorUtilitiesConstructor]
        public TwoMarks(ILocks locks) => ArgumentNullException.ThrowIfNull(locks);
    }
}
