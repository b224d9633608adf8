using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Primitives;

namespace Paxtor.Surface.Tests.Discovery;

/// <summary>
/// A web application with the dashboard and a sole voter. It has one of everything that outputs show: a lock with a
/// deadlock, a name, and a scheduled singleton.
/// </summary>
internal sealed class RunningCluster : IAsyncDisposable
{
    private readonly CancellationTokenSource end = new();
    private Task deadlock = Task.CompletedTask;

    private RunningCluster()
    {
        string endpoint = $"127.0.0.1:{OwnPorts.Take()}";
        Quorum = $"n1@{endpoint}";
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Production" });
        builder.WebHost.UseTestServer();
        builder.Services.AddRouting();
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor(options =>
        {
            options.Name = "n1@127.0.0.1";
            options.Quorum.Add(PaxtorOptions.SingleQuorum);
            options.Listen = endpoint;
            options.Durability = DurabilityMode.Memory;
            options.SessionWitness = false;
            options.Patient();
        });
        builder.Services.AddProcess<Greeter>();
        builder.Services.AddClusterSingleton<Report>("report", Schedule.Every(TimeSpan.FromDays(365)));
        App = builder.Build();
        App.Use(
            (context, next) =>
            {
                context.Request.Query = new WatchedQuery(context.Request, QueriesRead);
                return next(context);
            }
        );
        App.MapPaxtorDashboard(configure: options =>
        {
            options.RoleOf = _ => DashboardRole.Operator;
            options.CanReadState = _ => true;
        });
    }

    public WebApplication App { get; }

    public PaxtorNode Node => App.Services.GetRequiredService<PaxtorNode>();

    /// <summary>The value of <c>--quorum</c>.</summary>
    public string Quorum { get; }

    /// <summary>Each query parameter that an endpoint has looked for, as <c>GET /path?name</c>.</summary>
    public ConcurrentBag<string> QueriesRead { get; } = [];

    public static async Task<RunningCluster> StartAsync()
    {
        RunningCluster cluster = new();
        await cluster.App.StartAsync();
        cluster.deadlock = cluster.WaitForItselfAsync();
        await cluster.Node.Names.Get<IGreeter>("ada").GreetAsync();
        await Wait.UntilAsync(async () =>
            await cluster.Node.Locks.GetQueueAsync("door") is [_, { CallerPids.Count: > 0 }]
        );
        return cluster;
    }

    public async ValueTask DisposeAsync()
    {
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => deadlock);
        await App.StopAsync();
        await App.DisposeAsync();
        end.Dispose();
    }

    private async Task WaitForItselfAsync()
    {
        await using LockHandle first = await Node.Locks.AcquireAsync("door", cancellationToken: end.Token);
        await using LockHandle second = await Node.Locks.AcquireAsync("door", cancellationToken: end.Token);
    }

    private sealed class Report : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed class WatchedQuery(HttpRequest request, ConcurrentBag<string> read)
        : QueryCollection(request.Query.ToDictionary()),
            IQueryCollection
    {
        StringValues IQueryCollection.this[string key]
        {
            get
            {
                read.Add($"{request.Method} {request.Path}?{key}");
                return this[key];
            }
        }
    }
}

[ProcessContract("greeter")]
public interface IGreeter
{
    ValueTask GreetAsync();
}

[Process("greeter")]
public sealed class Greeter : IGreeter
{
    public ValueTask GreetAsync() => ValueTask.CompletedTask;
}
