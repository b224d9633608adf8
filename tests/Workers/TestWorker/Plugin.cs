using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Workers;

/// <summary>What <see cref="PluginWorker"/> loads.</summary>
internal static class Plugin
{
    /// <summary>The quorum is "single", "host", voters with commas, etcd's URL or a connection string.</summary>
    public static async Task RunAsync(string quorum, string folder)
    {
        if (quorum == "host")
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.AddPaxtor(options => Configure(options, "single", folder));
            builder.Services.AddClusterSingleton<Job>("job", Schedule.Cron("0 2 * * *"));
            using IHost host = builder.Build();
            await host.StartAsync();
            await UseAsync(host.Services.GetRequiredService<PaxtorNode>());
            await host.StopAsync();
            return;
        }

        string secret = Transport.ClusterSecret.New().Reveal();
        PaxtorNode[] nodes = await Task.WhenAll(quorum.Split(',').Select(StartAsync));
        foreach (PaxtorNode node in nodes)
            await UseAsync(node);
        await Task.WhenAll(nodes.Select(static n => n.DisposeAsync().AsTask()));

        Task<PaxtorNode> StartAsync(string voter)
        {
            PaxtorOptions options = new();
            if (voter != quorum)
                (options.Name, options.Secret) = (voter.Split('=')[0], secret);
            Configure(options, quorum, Path.Combine(folder, Path.GetRandomFileName()));
            return PaxtorNode.StartAsync(options);
        }
    }

    private static void Configure(PaxtorOptions options, string quorum, string folder)
    {
        options.Processes.Add<Jar>().Add<Pantry>();
        options.RequestTimeout = TimeSpan.FromSeconds(30);
        options.Processes.CallTimeout = TimeSpan.FromSeconds(30);
        options.SessionTimeToLive = TimeSpan.FromMinutes(1);
        if (quorum.StartsWith("http", StringComparison.Ordinal))
            options.UseEtcd(quorum);
        else if (quorum.StartsWith("Host=", StringComparison.Ordinal))
            options.UsePostgreSql(quorum);
        else
        {
            options.DataDirectory = folder;
            foreach (string voter in quorum.Split(','))
                options.Quorum.Add(voter);
        }
    }

    private static async Task UseAsync(PaxtorNode node)
    {
        await using LockHandle held = await node.Locks.AcquireAsync(LockKey.From(new Shelf(1)));
        await node.Names.Get<IJar>("jar").AddAsync(1);
        await node.Names.Get<IJar>("jar").PlanAsync();
        await using LockHandle? refused = await node.Locks.TryAcquireAsync(held.Key);
        IPantry pantry = node.Names.Get<IPantry>(held.Key);
        await pantry.PutAsync(["tea"], new Shelf(2));
        await pantry.ListAsync().ToListAsync();
        await pantry.FailAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [PaxtorKey("shelf")]
    internal sealed record Shelf(int Number);

    [ProcessContract("pantry")]
    internal interface IPantry
    {
        Task<string> PutAsync(ImmutableList<string> goods, Shelf shelf);

        IAsyncEnumerable<Shelf> ListAsync();

        Task FailAsync();
    }

    [Process("pantry")]
    internal sealed class Pantry(DurableState<ImmutableList<string>> state) : IPantry
    {
        public async Task<string> PutAsync(ImmutableList<string> goods, Shelf shelf)
        {
            await state.SaveAsync(goods);
            return goods[0];
        }

        public IAsyncEnumerable<Shelf> ListAsync() => AsyncEnumerable.Repeat(new Shelf(3), 2);

        public Task FailAsync() => throw new InvalidOperationException("The pantry is empty.");
    }

    internal sealed class Job : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
