using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Paxtor.JobQueues.Tests;

/// <summary>A decorator of a queue's handler either runs, or stops the start.</summary>
/// <remarks>Each case adds the queue "mail", whose handler enqueues its job to the queue of the test.</remarks>
public sealed class SkippedDecoratorTests : QueueCluster
{
    private const string Direct = "calls Mailer directly";
    private const string Unused = "No queue would run";

    private static readonly Dictionary<string, (Action<IServiceCollection> Add, string Error)> Skipped = new()
    {
        ["around the application's registration"] = (static s => AddQueue(Decorate(AddOwn(s))), Direct),
        ["around a later registration"] = (static s => Decorate(AddOwn(AddQueue(s))), Direct),
        ["by a factory before the queue"] = (static s => AddQueue(s.AddScoped(Wrap)), Direct),
        ["by a factory after the queue"] = (static s => AddQueue(s).AddScoped(Wrap), Direct),
        ["by a replacement"] = (static s => AddQueue(s).Replace(ServiceDescriptor.Scoped(Wrap)), Direct),
        ["around a handler that needs a tenant"] = (static s => NeedTenant(AddQueue(s)).AddScoped(Wrap), Direct),
        ["as its own inner handler"] = (static s => AddQueue(s).AddScoped<IJobHandler<string>, Loud>(), Direct),
        ["for the first of two handlers"] = (
            static s => Decorate(AddQueue(s.AddJobQueue<string, Silent>("other"))),
            "job type of its own"
        ),
        ["as open generic before the queue"] = (static s => AddQueue(AddOpen(s)), Direct),
        ["as open generic after the queue"] = (static s => AddOpen(AddQueue(s)), $"{Unused} the decorator Loud"),
        ["by its class"] = (static s => AddQueue(s).AddScoped<Loud>(), $"{Unused} the decorator Loud"),
        ["by its open generic class"] = (static s => AddQueue(s).AddScoped(typeof(Loud<>)), Unused),
        ["under a key"] = (static s => AddQueue(s).AddKeyedScoped<IJobHandler<string>, Loud>(7), "the key '7'"),
        ["under the queue's name"] = (static s => AddQueue(s).AddKeyedScoped("mail", (p, _) => Wrap(p)), Unused),
        ["before the registration that the queue runs"] = (
            static s => AddInterface(AddOwn(s.AddScoped<IJobHandler<string>, Loud>())),
            Unused
        ),
    };

    private static readonly Dictionary<string, (Action<IServiceCollection> Add, string Text)> Running = new()
    {
        ["twice"] = (static s => Decorate(Decorate(AddQueue(s))), "a!!"),
        ["for two queues with one handler"] = (
            static s => Decorate(AddQueue(s.AddJobQueue<string, Mailer>("other"))),
            "a!"
        ),
        ["around a handler that needs a tenant"] = (static s => Decorate(NeedTenant(AddQueue(s))), "a!"),
        ["although it needs a tenant"] = (static s => Decorate(AddQueue(s), RequireTenant), "a!"),
        ["with the interface as the handler"] = (static s => AddInterface(s.AddScoped<Mailer>().AddScoped(Wrap)), "a!"),
        ["although an assembly scan has found it too"] = (
            static s => Decorate(NeedTenant(AddInterface(AddOwn(s.AddScoped<IJobHandler<string>, Loud>())))),
            "a!"
        ),
        ["as the handler"] = (static s => AddOwn(s).AddJobQueue<string, Loud>("mail"), "a!"),
        ["by its class and a factory"] = (
            static s =>
                AddInterface(
                    s.AddKeyedScoped<IJobHandler<string>, Mailer>("mail")
                        .AddScoped<KeyedLoud>()
                        .AddScoped<IJobHandler<string>>(static p => p.GetRequiredService<KeyedLoud>())
                ),
            "a!"
        ),
        ["none, with the application's registration"] = (static s => AddQueue(AddOwn(s)), "a"),
        ["none, with a registration that needs a tenant"] = (
            static s => AddQueue(AddOwn(s.AddScoped(static _ => RequireTenant()))),
            "a"
        ),
        ["none, with another queue's handler"] = (static s => AddQueue(s.AddJobQueue<string, Silent>("other")), "a"),
        ["none, with another queue's registration"] = (
            static s =>
                AddQueue(s.AddScoped<IJobHandler<string>, Silent>().AddJobQueue<string, IJobHandler<string>>("other")),
            "a"
        ),
    };

    public static TheoryData<string> SkippedCases => [.. Skipped.Keys];

    public static TheoryData<string> RunningCases => [.. Running.Keys];

    [Theory]
    [MemberData(nameof(SkippedCases))]
    public async Task Decorator_ThatAQueueWouldSkip_StopsTheStart(string registered)
    {
        (Action<IServiceCollection> add, string error) = Skipped[registered];
        Assert.Contains(error, await RefusalAsync(Build("a", add: add)));
    }

    [Theory]
    [MemberData(nameof(RunningCases))]
    public async Task Decorator_ThatTheQueueReaches_Runs(string registered)
    {
        (Action<IServiceCollection> add, string text) = Running[registered];
        await StartAsync(add: add);
        PaxtorRequestContext.Set("tenant", "acme");
        await Client.GetJobQueue<string>("mail").EnqueueAsync("a");

        await NextAsync(text);
    }

    [Fact]
    public async Task SkippedDecorator_ThatOnlyAnAttemptCanBuild_FailsTheAttempt()
    {
        await StartAsync(add: static s => NeedTenant(AddQueue(s)).Replace(ServiceDescriptor.Scoped(Wrap)));
        PaxtorRequestContext.Set("tenant", "acme");
        await Client.GetJobQueue<string>("mail").EnqueueAsync("a", new() { Id = "a" });

        QueuedJob? job = await Wait.ForAsync(() => Queues.GetJobAsync("mail", "a"), static j => j!.Error is not null);
        Assert.Contains(Direct, job!.Error);
    }

    private static IServiceCollection AddQueue(IServiceCollection services) =>
        services.AddJobQueue<string, Mailer>("mail");

    private static IServiceCollection AddInterface(IServiceCollection services) =>
        services.AddJobQueue<string, IJobHandler<string>>("mail");

    private static IServiceCollection AddOwn(IServiceCollection services) =>
        services.AddScoped<IJobHandler<string>, Mailer>();

    private static IServiceCollection AddOpen(IServiceCollection services) =>
        services.AddScoped(typeof(IJobHandler<>), typeof(Loud<>));

    private static IJobHandler<string> Wrap(IServiceProvider services) =>
        new Loud(services.GetRequiredService<Mailer>());

    private static IServiceCollection NeedTenant(IServiceCollection services) =>
        services.AddScoped(static _ => RequireTenant());

    private static Tenant RequireTenant() =>
        new(PaxtorRequestContext.Get("tenant") ?? throw new InvalidOperationException("There is no tenant."));

    /// <summary>Moves the last registration to a key, and wraps it, as Scrutor does.</summary>
    private static IServiceCollection Decorate(IServiceCollection services, Func<Tenant>? first = null)
    {
        Type contract = typeof(IJobHandler<string>);
        ServiceDescriptor inner = services.Last(s => s.ServiceType == contract && !s.IsKeyedService);
        object key = new();
        services[services.IndexOf(inner)] = ServiceDescriptor.Scoped<IJobHandler<string>>(s =>
        {
            first?.Invoke();
            return new Loud(s.GetRequiredKeyedService<IJobHandler<string>>(key));
        });
        return inner.ImplementationType is null
            ? services.AddKeyedScoped(contract, key, (s, _) => inner.ImplementationFactory!(s))
            : services.AddKeyedScoped(contract, key, inner.ImplementationType);
    }

    private sealed record Tenant(string Name);

    private sealed class Mailer(IJobQueue<Work> queue, Tenant? tenant = null) : IJobHandler<string>
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) =>
            queue.EnqueueAsync(new Work(job), new() { Key = tenant?.Name }, cancellationToken);
    }

    private sealed class Silent : IJobHandler<string>
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private class Loud(IJobHandler<string> inner) : IJobHandler<string>
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) =>
            inner.RunAsync($"{job}!", attempt, cancellationToken);
    }

    private sealed class KeyedLoud([FromKeyedServices("mail")] IJobHandler<string> inner) : Loud(inner);

    private sealed class Loud<T>(IJobHandler<T> inner) : IJobHandler<T>
    {
        public Task RunAsync(T job, JobAttempt attempt, CancellationToken cancellationToken) =>
            inner.RunAsync(job, attempt, cancellationToken);
    }
}
