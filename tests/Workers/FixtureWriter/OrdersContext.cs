using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.EntityFrameworkCore;
using Paxtor.JobQueues;

namespace Paxtor.Fixtures;

/// <summary>A database that has nothing but a job outbox.</summary>
public sealed class OrdersContext(string connectionString) : DbContext
{
    public const string Queue = "orders";

    /// <summary>Starts a node that relays the outbox and runs its jobs.</summary>
    /// <param name="configure">Configures the node.</param>
    /// <param name="connectionString">The database.</param>
    /// <param name="ran">Gets the <see cref="Basket.Item"/> of each job that runs.</param>
    public static async Task<IHost> StartAsync(
        Action<PaxtorOptions> configure,
        string connectionString,
        ConcurrentQueue<string> ran
    )
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddPaxtor(configure);
        builder.Services.AddSingleton(ran);
        builder.Services.AddJobQueue<Basket, Recorder>(Queue);
        builder.Services.AddJobOutbox(_ => new OrdersContext(connectionString));
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    /// <summary>Saves a row in the outbox.</summary>
    public async Task OrderAsync(PaxtorNode node, string item, EnqueueOptions? options = null)
    {
        this.Enqueue(node.GetJobQueue<Basket>(Queue), new Basket(item, 1), options);
        await SaveChangesAsync();
    }

    /// <summary>Counts the rows that are yet to be relayed.</summary>
    public Task<long> CountWaitingAsync() =>
        Database.SqlQuery<long>($"""SELECT count(*) AS "Value" FROM paxtor_outbox WHERE relayed = 0""").SingleAsync();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
        optionsBuilder.UseNpgsql(connectionString);

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddJobOutbox();
}

/// <summary>Completes each job, and records its <see cref="Basket.Item"/>.</summary>
public sealed class Recorder(ConcurrentQueue<string> ran) : IJobHandler<Basket>
{
    public Task RunAsync(Basket job, JobAttempt attempt, CancellationToken cancellationToken)
    {
        ran.Enqueue(job.Item);
        return Task.CompletedTask;
    }
}
