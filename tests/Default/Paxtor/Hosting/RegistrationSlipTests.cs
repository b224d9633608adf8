using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Tests.Hosting;

/// <summary>A registration takes effect, or stops the start with its remedy.</summary>
public sealed class RegistrationSlipTests
{
    private static readonly Dictionary<string, Action<IServiceCollection>> Slips = new()
    {
        ["with the key 'Orders'"] = static s => s.AddKeyedSingleton<IIncomingCallFilter, Denial>("Orders"),
        ["with the key '7'"] = static s => s.AddKeyedSingleton<IOutgoingCallFilter, OutgoingDenial>(7),
        ["with the key ''"] = static s => s.AddKeyedSingleton<IIncomingCallFilter, Denial>(""),
        ["with the key '*'"] = static s => s.AddKeyedSingleton<IIncomingCallFilter, Denial>(KeyedService.AnyKey),
        ["AddSingleton<IIncomingCallFilter, Denial>"] = static s => s.AddSingleton<Denial>(),
        ["call filter IDenial"] = static s => s.AddSingleton<IDenial>(static _ => new Denial()),
        ["AddSingleton<IOutgoingCallFilter, OutgoingDenial>"] = static s => s.AddSingleton<object, OutgoingDenial>(),
        ["call filter Denial"] = static s => s.AddSingleton<Denial>().AddSingleton<IIncomingCallFilter, Pass>(),
        ["call filter Decorator"] = static s => s.AddSingleton<IIncomingCallFilter, Pass>().AddSingleton<Decorator>(),
        ["builder.AddPaxtor(\"order\")"] = static s => s.AddProcess<Seeded>(cluster: "order"),
        ["AddProcessClient<ISeeded> has no node"] = static s => s.AddProcessClient<ISeeded>("seeded", "stock"),
    };

    private static readonly Dictionary<string, Action<IServiceCollection>> Indirections = new()
    {
        ["parameter"] = static s => s.AddSingleton<Denial>().AddSingleton<IIncomingCallFilter, Outer>(),
        ["type argument"] = static s => s.AddScoped<Denial>().AddSingleton<IIncomingCallFilter, Scoped<Denial>>(),
        ["open generic"] = static s =>
            s.AddScoped<Denial>()
                .AddSingleton(typeof(Scoped<>))
                .AddSingleton<IIncomingCallFilter>(static s => s.GetRequiredService<Scoped<Denial>>()),
        ["decorated key"] = static s =>
            s.AddKeyedSingleton<IIncomingCallFilter, Denial>("inner")
                .AddSingleton<IIncomingCallFilter>(static s => new Decorator(
                    s.GetRequiredKeyedService<IIncomingCallFilter>("inner")
                )),
    };

    public interface IDenial : IIncomingCallFilter;

    public static TheoryData<string> Reports => [.. Slips.Keys];

    public static TheoryData<string> IndirectionNames => [.. Indirections.Keys];

    [Fact]
    public async Task KeyedFilters_GuardOnlyTheirCluster()
    {
        using IHost incoming = await StartAsync(static s =>
            s.AddSingleton<Denial>()
                .AddKeyedSingleton<IIncomingCallFilter>("orders", static (s, _) => s.GetRequiredService<Denial>())
        );
        await Assert.ThrowsAsync<CallFaultedException>(() => CallAsync(incoming, "orders"));
        Assert.Equal(1, await CallAsync(incoming, null));

        using IHost outgoing = await StartAsync(static s =>
            s.AddKeyedSingleton<IOutgoingCallFilter, OutgoingDenial>("orders")
        );
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => CallAsync(outgoing, "orders"));
        Assert.Equal(1, await CallAsync(outgoing, null));
    }

    [Theory]
    [MemberData(nameof(Reports))]
    public async Task UnusedRegistration_StopsTheStart(string report)
    {
        var error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() => StartAsync(Slips[report]));
        Assert.Contains(report, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(IndirectionNames))]
    public async Task FilterThatAnotherCalls_Runs(string indirection)
    {
        using IHost host = await StartAsync(Indirections[indirection]);
        var error = await Assert.ThrowsAsync<CallFaultedException>(() => CallAsync(host, null));
        Assert.Contains(nameof(UnauthorizedAccessException), error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WithoutAddPaxtor_TheHostDoesNotStart_AndEachErrorNamesIt()
    {
        HostApplicationBuilder builder = TestHost.Builder();
        builder.Services.AddProcess<Seeded>();
        using IHost host = builder.Build();
        var error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() => host.StartAsync());
        Assert.Contains("builder.AddPaxtor()", error.Message, StringComparison.Ordinal);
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

    private static async Task<IHost> StartAsync(Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = TestHost.Builder([
            .. TestHost.InMemory(),
            .. TestHost.InMemory("Paxtor:orders"),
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

    public sealed class Pass : IIncomingCallFilter
    {
        public ValueTask InvokeAsync(IncomingCallContext context) => context.InvokeAsync();
    }

    public sealed class Outer(Denial inner) : IIncomingCallFilter
    {
        public ValueTask InvokeAsync(IncomingCallContext context) => inner.InvokeAsync(context);
    }

    public sealed class Decorator(IIncomingCallFilter inner) : IIncomingCallFilter
    {
        public ValueTask InvokeAsync(IncomingCallContext context) => inner.InvokeAsync(context);
    }

    public sealed class Scoped<TFilter>(IServiceScopeFactory scopes) : IIncomingCallFilter
        where TFilter : IIncomingCallFilter
    {
        public async ValueTask InvokeAsync(IncomingCallContext context)
        {
            await using AsyncServiceScope scope = scopes.CreateAsyncScope();
            await scope.ServiceProvider.GetRequiredService<TFilter>().InvokeAsync(context);
        }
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
