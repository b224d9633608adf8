using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Testing;

namespace Paxtor.JobQueues.Tests;

/// <summary>A filter that is registered either runs, or stops the start.</summary>
public sealed class SkippedFilterTests : QueueCluster
{
    private static readonly Dictionary<string, Action<IServiceCollection>> Skipped = new()
    {
        ["by its class"] = static s => s.AddScoped<TenantFilter>(),
        ["as an instance"] = static s => s.AddSingleton(new TenantFilter()),
        ["by a factory of its class"] = static s => s.AddTransient(static _ => new TenantFilter()),
        ["under a derived interface"] = static s => s.AddScoped<ITenantFilter, TenantFilter>(),
        ["by a factory of a derived interface"] = static s => s.AddScoped<ITenantFilter>(_ => new TenantFilter()),
        ["under an unrelated interface"] = static s => s.AddScoped<ITenantSource, TenantFilter>(),
        ["under a key"] = static s => s.AddKeyedScoped<IQueuedJobFilter, TenantFilter>("mail"),
        ["under any key"] = static s => s.AddKeyedScoped<IQueuedJobFilter, TenantFilter>(KeyedService.AnyKey),
        ["as an open generic class"] = static s => s.AddScoped(typeof(TenantFilter<>)),
        ["beside another filter's factory"] = static s =>
            s.AddScoped<TenantFilter>().AddScoped<IQueuedJobFilter>(static _ => new OtherFilter()),
        ["beside a wrapper of another filter"] = static s =>
            s.AddScoped<TenantFilter>()
                .AddScoped<OtherFilter>()
                .AddScoped<IQueuedJobFilter>(static p => new Wrapper<IQueuedJobFilter>(Get<OtherFilter>(p))),
        ["beside a factory that throws"] = static s =>
            s.AddScoped<TenantFilter>().AddScoped<IQueuedJobFilter>(static _ => throw new IOException()),
    };

    private static readonly Dictionary<string, Action<IServiceCollection>> Running = new()
    {
        ["also by its class"] = static s => s.AddScoped<TenantFilter>().AddScoped<IQueuedJobFilter, TenantFilter>(),
        ["by a factory"] = static s => s.AddScoped<TenantFilter>().AddScoped<IQueuedJobFilter>(Get<TenantFilter>),
        ["as one instance"] = static s =>
        {
            TenantFilter filter = new();
            s.AddSingleton(filter).AddSingleton<IQueuedJobFilter>(filter);
        },
        ["under all its interfaces"] = static s =>
            s.AddScoped<TenantFilter>()
                .AddScoped<ITenantFilter>(Get<TenantFilter>)
                .AddScoped<IQueuedJobFilter>(Get<TenantFilter>),
        ["through a derived interface"] = static s =>
            s.AddScoped<ITenantFilter>(static _ => new TenantFilter()).AddScoped<IQueuedJobFilter>(Get<ITenantFilter>),
        ["in another filter's constructor"] = static s =>
            s.AddScoped<TenantFilter>().AddScoped<IQueuedJobFilter, Wrapper<TenantFilter>>(),
        ["through two wrappers"] = static s =>
            s.AddScoped(typeof(TenantFilter<>))
                .AddScoped(typeof(Wrapper<>))
                .AddScoped<IQueuedJobFilter>(Get<Wrapper<Wrapper<TenantFilter<int>>>>),
        ["in a list"] = static s =>
            s.AddKeyedScoped<IQueuedJobFilter, TenantFilter>("parts")
                .AddKeyedScoped<IQueuedJobFilter, OtherFilter>("parts")
                .AddScoped<IQueuedJobFilter, FirstPart>(),
        ["under the key of a library for decorators"] = static s =>
            s.AddKeyedScoped<IQueuedJobFilter, TenantFilter>("inner")
                .AddScoped<IQueuedJobFilter>(static p =>
                    ActivatorUtilities.CreateInstance<Wrapper<IQueuedJobFilter>>(
                        p,
                        p.GetRequiredKeyedService<IQueuedJobFilter>("inner")
                    )
                ),
        ["although only an attempt can build it"] = static s =>
            s.AddScoped(static _ =>
                    PaxtorRequestContext.Get("user") is null ? throw new IOException() : new TenantFilter()
                )
                .AddScoped<IQueuedJobFilter>(Get<TenantFilter>),
    };

    private interface ITenantFilter : IQueuedJobFilter;

    private interface ITenantSource;

    public static TheoryData<string> SkippedCases => [.. Skipped.Keys];

    public static TheoryData<string> RunningCases => [.. Running.Keys];

    [Theory]
    [MemberData(nameof(SkippedCases))]
    public async Task Filter_ThatNoQueueWouldRun_StopsTheStart(string registered)
    {
        await AddAsync("a");
        string error = await RefusalAsync(Build("a", add: Skipped[registered]));

        Assert.Matches(@"^No queue would run the job filter I?TenantFilter", error);
        Assert.Contains("AddScoped<IQueuedJobFilter, ", error);
        Assert.Equal(0, (await JobAsync("a")).Attempts);
    }

    [Theory]
    [MemberData(nameof(RunningCases))]
    public async Task Filter_ThatAQueueReaches_Runs(string registered)
    {
        await StartAsync(add: Running[registered]);
        PaxtorRequestContext.Set("user", "ada");
        await AddAsync("a");

        Assert.Equal("acme", (await NextAsync()).Tenant);
    }

    [Fact]
    public async Task Filter_UnderTheNameOfItsQueuesCluster_StopsTheStart()
    {
        await using TestCluster billing = new();
        using IHost host = Build(
            "a",
            static o => o.Workers = 0,
            services =>
            {
                services.AddPaxtor("billing", options => billing.Configure(options, billing.ChooseName("b")));
                services.AddJobQueue<Work, Handler>("invoices", cluster: "billing");
                services.AddKeyedScoped<IQueuedJobFilter>("billing", static (_, _) => new TenantFilter());
            }
        );

        Assert.Contains("with the key 'billing'", await RefusalAsync(host));
    }

    [Fact]
    public async Task HostWithoutWorkers_StartsWithAnyFilter()
    {
        IHost host = await StartAsync(configure: static o => o.Workers = 0, add: Skipped["by its class"]);

        Assert.False((await Get<IJobQueue<Work>>(host.Services).EnqueueAsync(new("a"))).IsDuplicate);
    }

    private static T Get<T>(IServiceProvider services)
        where T : notnull => services.GetRequiredService<T>();

    private class TenantFilter : ITenantFilter, ITenantSource
    {
        public async ValueTask InvokeAsync(QueuedJobContext context)
        {
            PaxtorRequestContext.Set("tenant", "acme");
            await context.InvokeAsync();
        }
    }

    private sealed class TenantFilter<T> : TenantFilter;

    private sealed class OtherFilter : IQueuedJobFilter
    {
        public ValueTask InvokeAsync(QueuedJobContext context) => context.InvokeAsync();
    }

    private sealed class Wrapper<T>(T inner) : IQueuedJobFilter
        where T : IQueuedJobFilter
    {
        public ValueTask InvokeAsync(QueuedJobContext context) => inner.InvokeAsync(context);
    }

    private sealed class FirstPart([FromKeyedServices("parts")] IEnumerable<IQueuedJobFilter> parts) : IQueuedJobFilter
    {
        public ValueTask InvokeAsync(QueuedJobContext context) => parts.First().InvokeAsync(context);
    }
}
