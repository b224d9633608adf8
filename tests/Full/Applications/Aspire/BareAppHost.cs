using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Eventing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Aspire.Hosting;

namespace Paxtor.AspireTests;

/// <summary>
/// An AppHost without Aspire's orchestrator, whose start takes seconds. It raises the orchestrator's events itself, so
/// Paxtor's resources run, and no others.
/// </summary>
internal sealed class BareAppHost(DistributedApplication app) : IAsyncDisposable
{
    public IServiceProvider Services => app.Services;

    private DistributedApplicationModel Model => Services.GetRequiredService<DistributedApplicationModel>();

    public static IDistributedApplicationBuilder CreateBuilder(params string[] arguments)
    {
        IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(
            new DistributedApplicationOptions
            {
                Args = arguments,
                DisableDashboard = true,
                // The metadata of this assembly says where the orchestrator is.
                AssemblyName = typeof(Projects.AppHost).Assembly.GetName().Name,
            }
        );
        builder.Services.AddLogging(static logging => logging.ClearProviders());
        return builder;
    }

    /// <summary>Returns once each cluster runs or has failed to start.</summary>
    public static async Task<BareAppHost> StartAsync(Action<IDistributedApplicationBuilder> add)
    {
        // With a secret from the start, none is written to the sample's user secrets.
        string secret = Transport.ClusterSecret.New().Reveal();
        IDistributedApplicationBuilder builder = CreateBuilder();
        add(builder);
        foreach (PaxtorResource resource in builder.Resources.OfType<PaxtorResource>())
            builder.Configuration[$"Parameters:{resource.Name}-secret"] ??= secret;
        BareAppHost host = new(builder.Build());
        IServiceProvider services = host.Services;
        IDistributedApplicationEventing eventing = services.GetRequiredService<IDistributedApplicationEventing>();
        await DefaultConnection.AddToAllAsync(new BeforeStartEvent(services, host.Model), default);
        foreach (PaxtorResource resource in host.Model.Resources.OfType<PaxtorResource>())
            await eventing.PublishAsync(
                new InitializeResourceEvent(
                    resource,
                    eventing,
                    services.GetRequiredService<ResourceLoggerService>(),
                    services.GetRequiredService<ResourceNotificationService>(),
                    services
                )
            );
        return host;
    }

    public CustomResourceSnapshot Snapshot(string name = "paxtor") =>
        app.ResourceNotifications.TryGetCurrentState(name, out ResourceEvent? state)
            ? state.Snapshot
            : throw new InvalidOperationException($"{name} has no state.");

    public Task<ExecuteCommandResult> CommandAsync(string command) =>
        app.ResourceCommands.ExecuteCommandAsync(Find("paxtor"), command);

    public Task<HealthReport> HealthAsync() => Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    public Task UntilHealthyAsync() => Wait.ForAsync(HealthAsync, static r => r.Status == HealthStatus.Healthy);

    public async Task<string> ConnectionStringAsync(string name = "paxtor") =>
        (await ((PaxtorResource)Find(name)).ConnectionStringExpression.GetValueAsync(default))!;

    public async Task<string> ConsoleLogAsync()
    {
        // The first batch has all lines so far.
        IReadOnlyList<LogLine> lines = await Services
            .GetRequiredService<ResourceLoggerService>()
            .WatchAsync(Find("paxtor"))
            .FirstAsync()
            .AsTask()
            .WaitAsync(Wait.Limit);
        return string.Join('\n', lines.Select(static line => line.Content));
    }

    /// <summary>The environment that the orchestrator would give a resource.</summary>
    public Task<IExecutionConfigurationResult> EnvironmentAsync(string name) =>
        ExecutionConfigurationBuilder
            .Create(Find(name))
            .WithEnvironmentVariablesConfig()
            .BuildAsync(Services.GetRequiredService<DistributedApplicationExecutionContext>(), NullLogger.Instance);

    /// <summary>Starts an application with the connection string of a cluster.</summary>
    public async Task<Client> JoinAsync(string name = "paxtor")
    {
        HostApplicationBuilder builder = new(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Configuration["ConnectionStrings:paxtor"] = await ConnectionStringAsync(name);
        builder.AddPaxtor(static options =>
        {
            options.Patient();
        });
        IHost host = builder.Build();
        await host.StartAsync();
        return new Client(host);
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private IResource Find(string name) => Model.Resources.Single(r => r.Name == name);

    public sealed class Client(IHost host) : IAsyncDisposable
    {
        public PaxtorNode Node => host.Services.GetRequiredService<PaxtorNode>();

        public Task<LockHandle> AcquireAsync(string key) => Node.Locks.AcquireAsync(key).WaitAsync(Wait.Limit);

        public async Task<long> NextTokenAsync()
        {
            await using LockHandle held = await AcquireAsync("token");
            return held.Token;
        }

        public async ValueTask DisposeAsync()
        {
            await host.StopAsync();
            host.Dispose();
        }
    }
}
