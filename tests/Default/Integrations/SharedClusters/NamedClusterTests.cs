using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.JobQueues;

namespace Paxtor.Tests.SharedClusters;

/// <summary>Which cluster's services the work of a named node gets without a key.</summary>
public sealed class NamedClusterTests
{
    [Theory]
    [InlineData("singleton", true)]
    [InlineData("singleton", false)]
    [InlineData("job", true)]
    [InlineData("job", false)]
    [InlineData("actor", true)]
    [InlineData("actor", false)]
    public async Task Work_ItsServices_AndItsOwnScopes_UseTheirOwnCluster(string kind, bool hasUnnamedNode)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Staging" });
        builder.ConfigureContainer(
            new DefaultServiceProviderFactory(new() { ValidateScopes = true, ValidateOnBuild = true })
        );
        if (hasUnnamedNode)
            builder.AddPaxtor(static options => InMemory(options, "main"));
        builder.AddPaxtor("orders", static options => InMemory(options, "orders"));
        TaskCompletionSource<Seen> seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        builder.Services.AddSingleton(seen).AddScoped<Repository>();
        builder.Services.AddJobQueue<string, Work>("work", cluster: "orders");
        if (kind == "singleton")
            builder.Services.AddClusterSingleton<Work>("work", cluster: "orders");
        builder.Services.AddProcess<Work>(cluster: "orders");
        using IHost host = builder.Build();
        await host.StartAsync();
        IServiceProvider services = host.Services;
        PaxtorNode orders = services.GetRequiredKeyedService<PaxtorNode>("orders");
        if (kind == "job")
            await services.GetRequiredService<IJobQueue<string>>().EnqueueAsync("job");
        if (kind == "actor")
            await orders.Names.Get<IWork>("a").LookAsync();

        Seen result = await seen.Task.WaitAsync(Wait.Limit);

        Assert.Equal([orders.Name, orders.Name, orders.Name], result.Holders);
        Assert.Same(services.GetRequiredKeyedService<INames>("orders"), result.Repository.Names);
        Assert.Same(orders.Jobs, result.Repository.Jobs);
        Assert.Equal(
            "work",
            Assert.Single(await Wait.ForAsync(() => result.Repository.Queues.ListAsync(), static q => q.Count > 0)).Name
        );
        await using AsyncServiceScope request = services.CreateAsyncScope();
        if (hasUnnamedNode)
            Assert.Same(
                services.GetRequiredService<PaxtorNode>().Jobs,
                request.ServiceProvider.GetService<IScheduledJobs>()
            );
        else
            Assert.Contains(
                "[FromKeyedServices(\"orders\")]",
                Assert.Throws<InvalidOperationException>(request.ServiceProvider.GetService<ILocks>).Message
            );
        await host.StopAsync();
    }

    private static void InMemory(PaxtorOptions options, string name)
    {
        options.Patient().Quorum.Add(PaxtorOptions.SingleQuorum);
        (options.Name, options.Durability) = ($"{name}@localhost", DurabilityMode.Memory);
    }

    public sealed record Seen(string[] Holders, Repository Repository);

    public sealed record Repository(ILocks Locks, INames Names, IScheduledJobs Jobs, IJobQueues Queues);

    [ProcessContract("work")]
    public interface IWork
    {
        Task LookAsync();
    }

    [Process("work")]
    public sealed class Work(
        ILocks locks,
        Repository repository,
        IServiceScopeFactory scopes,
        TaskCompletionSource<Seen> seen
    ) : BackgroundService, IJobHandler<string>, IWork
    {
        public async Task LookAsync()
        {
            string[] injected = [await HolderAsync(locks), await HolderAsync(repository.Locks)];
            await using AsyncServiceScope own = scopes.CreateAsyncScope();
            string created = await HolderAsync(own.ServiceProvider.GetRequiredService<ILocks>());
            seen.TrySetResult(new Seen([.. injected, created], repository));
        }

        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) => LookAsync();

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => LookAsync();

        private static async Task<string> HolderAsync(ILocks locks)
        {
            await using LockHandle held = await locks.AcquireAsync("order");
            return (await locks.WhereIsAsync("order"))!.Value.Node;
        }
    }
}
