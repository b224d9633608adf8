using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.EntityFrameworkCore;
using Paxtor.JobQueues;

namespace Paxtor.Fixtures;

/// <summary>An application whose tenants each have an outbox, in a schema with the tenant's name.</summary>
public static class TenantOutboxes
{
    public const string Queue = "invoices";

    public static IReadOnlyList<string> Tenants { get; } = ["acme", "globex"];

    /// <summary>Starts a node that relays the outboxes of all tenants, and runs their jobs.</summary>
    /// <param name="configure">Configures the node.</param>
    /// <param name="database">The connection string.</param>
    /// <param name="ran">Gets a line for each job that runs, with its request context.</param>
    public static async Task<IHost> StartAsync(
        Action<PaxtorOptions> configure,
        string database,
        ConcurrentQueue<string> ran
    )
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddPaxtor(configure);
        builder.Services.AddSingleton(ran);
        builder.Services.AddJobQueue<Basket, ContextRecorder>(Queue);
        builder.Services.AddJobOutbox<OrdersContext, string>(
            listTenants: static (_, _) => Task.FromResult<IEnumerable<string>>(Tenants),
            createContext: (_, tenant) => Open(database, tenant)
        );
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    /// <summary>Returns whether the rows of all tenants are marked as relayed.</summary>
    public static async Task<bool> AreRelayedAsync(string database)
    {
        foreach (string tenant in Tenants)
        {
            await using OrdersContext outbox = Open(database, tenant);
            if (await outbox.CountWaitingAsync() > 0)
                return false;
        }

        return true;
    }

    /// <summary>Leaves each tenant a row whose job has run, and a waiting one.</summary>
    internal static async Task WriteAsync(PaxtorNode client, Action<PaxtorOptions> configure, string database)
    {
        foreach (string tenant in Tenants)
        {
            await using OrdersContext outbox = Open(database, tenant);
            string script = $"CREATE SCHEMA {tenant}; {outbox.Database.GenerateCreateScript()}";
            await outbox.Database.ExecuteSqlRawAsync(script);
        }

        await SaveAsync("relayed");
        ConcurrentQueue<string> ran = [];
        using IHost relay = await StartAsync(configure, database, ran);
        await ClusterWriter.UntilAsync(async () => ran.Count == Tenants.Count && await AreRelayedAsync(database));
        await relay.StopAsync();
        await SaveAsync("waiting");

        async Task SaveAsync(string item)
        {
            foreach (string tenant in Tenants)
            {
                Billing.ActFor(tenant);
                await using OrdersContext outbox = Open(database, tenant);
                outbox.Enqueue(client.GetJobQueue<Basket>(Queue), new Basket(item, 1));
                await outbox.SaveChangesAsync();
            }
        }
    }

    private static OrdersContext Open(string database, string tenant) => new($"{database};Search Path={tenant}");
}
