using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Paxtor.JobQueues;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Extension methods that enqueue jobs in an Entity Framework Core transaction, through an outbox.</summary>
public static class JobOutboxExtensions
{
#pragma warning disable RS0026 // The overloads extend unrelated types.
    /// <summary>
    /// Adds the outbox table to the model after <c>OnModelCreating</c>, so that no loop over the entity types affects
    /// it. The next migration creates the table.
    /// </summary>
    /// <param name="configurationBuilder">The builder of <c>ConfigureConventions</c>.</param>
    /// <param name="table">The name of the table. Do not share it between clusters.</param>
    /// <param name="schema">Its schema, or null for the model's default.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>
    /// Jobs are relayed in the order of the table's generated key. With Hi/Lo or a cached sequence, that is not the
    /// order in which different processes have saved them.
    /// </remarks>
    public static ModelConfigurationBuilder AddJobOutbox(
        this ModelConfigurationBuilder configurationBuilder,
        string table = "paxtor_outbox",
        string? schema = null
    )
    {
        ArgumentNullException.ThrowIfNull(configurationBuilder);
        ArgumentException.ThrowIfNullOrWhiteSpace(table);
        configurationBuilder.Conventions.Add(_ => new OutboxConvention(table, schema));
        return configurationBuilder;
    }

    /// <summary>Adds the outbox table to the model at once; the next migration creates it.</summary>
    /// <param name="modelBuilder">The builder of <c>OnModelCreating</c>.</param>
    /// <param name="table">The name of the table. Do not share it between clusters.</param>
    /// <param name="schema">Its schema, or null for the model's default.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>
    /// <para>Later code in <c>OnModelCreating</c> can rename the table's columns, or add some. The entity type is a
    /// shared type, so a loop that calls <c>modelBuilder.Entity(type.ClrType)</c> throws. Call this method after such a
    /// loop, or use <see cref="AddJobOutbox(ModelConfigurationBuilder, string, string)"/>.</para>
    /// <para>Jobs are relayed in the order of the table's generated key. With Hi/Lo or a cached sequence, that is not
    /// the order in which different processes have saved them.</para>
    /// </remarks>
    public static ModelBuilder AddJobOutbox(
        this ModelBuilder modelBuilder,
        string table = "paxtor_outbox",
        string? schema = null
    )
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        ArgumentException.ThrowIfNullOrWhiteSpace(table);
        OutboxTable.AddTo(modelBuilder.Model, table, schema);
        return modelBuilder;
    }

    /// <summary>Moves committed jobs from one database's outbox to this node's queues, while the host runs.</summary>
    /// <typeparam name="TContext">The context type.</typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="createContext">
    /// Creates a context, which the relay disposes. By default, the registered factory or context is used. If the type
    /// serves several databases, call this method for each, or use the overload that lists tenants.
    /// </param>
    /// <returns>The same services.</returns>
    /// <remarks>
    /// <para>Any number of nodes can relay at once. Each does so after its own saves, and polls every 5 seconds. While
    /// a queue is full or unavailable, its jobs wait in the table, and the error is logged once a minute. A job that
    /// is saved in a database that this node does not relay is reported with a warning.</para>
    /// <para>The relay needs its own connection to the primary, which must not read uncommitted rows, and the
    /// privileges SELECT, UPDATE and DELETE. Relayed rows are deleted after an hour. A job can be enqueued again if the
    /// database loses the relay's update, or does not accept it for 30 days.</para>
    /// </remarks>
    public static IServiceCollection AddJobOutbox<TContext>(
        this IServiceCollection services,
        Func<IServiceProvider, TContext>? createContext = null
    )
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(services);
        return AddSource(services, s => new SingleSource(OutboxDatabase.Of(s, createContext)));
    }

    /// <summary>Moves committed jobs from each tenant's outbox to this node's queues, while the host runs.</summary>
    /// <typeparam name="TContext">The context type.</typeparam>
    /// <typeparam name="TTenant">What selects a database: a tenant, its id or a connection string.</typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="listTenants">
    /// Returns at most 100,000 tenants, within 30 seconds. It gets a new scope, and is called every 30 seconds, and
    /// after the first save to a database that it has not listed. If it fails, the previous list stays in use.
    /// </param>
    /// <param name="createContext">
    /// Creates a tenant's context. It gets a new scope, in which it can set the current tenant and resolve the context.
    /// The relay disposes the scope, and the context unless that was resolved from it. The function is called for each
    /// tenant at each listing, so it should not connect.
    /// </param>
    /// <returns>The same services.</returns>
    /// <remarks>
    /// <para>Tenants with the same connection string, schema and table are relayed once. Each database is relayed
    /// independently, as by the overload for one database.</para>
    /// <para>With more than 10 databases, idle ones are polled without connection pooling, unless the context uses a
    /// data source. With more than 50, the interval between polls is 0.1 seconds for each. With more than 1,000
    /// tenants, the interval between listings is 0.03 seconds for each.</para>
    /// </remarks>
    public static IServiceCollection AddJobOutbox<TContext, TTenant>(
        this IServiceCollection services,
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<TTenant>>> listTenants,
        Func<IServiceProvider, TTenant, TContext> createContext
    )
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(listTenants);
        ArgumentNullException.ThrowIfNull(createContext);
        return AddSource(services, s => new TenantSource<TTenant>(s, typeof(TContext), listTenants, createContext));
    }
#pragma warning restore RS0026

    /// <summary>Adds a job that is enqueued if and only if the context's next <c>SaveChanges</c> commits.</summary>
    /// <typeparam name="TJob">The type of the job's arguments.</typeparam>
    /// <param name="context">The context.</param>
    /// <param name="queue">The queue.</param>
    /// <param name="job">The arguments. They are serialized now, before the save generates any keys.</param>
    /// <param name="options">The job's id, key and schedule. A delay counts from now.</param>
    /// <returns>The id of the job.</returns>
    /// <remarks>
    /// <para>Each call enqueues once, even if EF Core loses the answer to a commit and repeats the save within an
    /// hour.</para>
    /// <para>The job is tracked like an added entity, so it remains after a failed save. If an execution strategy
    /// repeats a function that calls this method, start that with <c>ChangeTracker.Clear()</c>, and set
    /// <see cref="EnqueueOptions.Id"/> in case it commits twice.</para>
    /// </remarks>
    /// <exception cref="InvalidOperationException">A call of <c>AddJobOutbox</c> is missing.</exception>
    /// <exception cref="ArgumentException">An option is invalid, or the queue is not Paxtor's own.</exception>
    /// <exception cref="ContractException">The arguments would not survive serialization.</exception>
    /// <exception cref="LimitReachedException">The arguments are too large.</exception>
    public static string Enqueue<TJob>(
        this DbContext context,
        IJobQueue<TJob> queue,
        TJob job,
        EnqueueOptions? options = null
    )
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(queue);
        if (queue is not IOutboxQueue<TJob> own)
            throw new ArgumentException(
                $"{queue.GetType().Name} cannot be used with an outbox. Pass the queue that AddJobQueue registers; in "
                    + "a test, use a TestCluster.",
                nameof(queue)
            );
        OutboxTable table = new(context);
        if (own.Services is not null)
            RelayAfterSave(context, own.Services);

        Activity? span = QueueTelemetry.StartEnqueue(queue.Name);
        try
        {
            OutboxRow row = OutboxRow.Of(own.Prepare(job, options));
            table.Add(queue.Name, row);
            QueueTelemetry.End(span?.SetTag("paxtor.queue.job.id", row.JobId), null);
            return row.JobId;
        }
        catch (Exception e)
        {
            QueueTelemetry.End(span, e);
            throw;
        }
    }

    private static IServiceCollection AddSource(
        IServiceCollection services,
        Func<IServiceProvider, OutboxSource> create
    )
    {
        services.AddSingleton(create);
        services.TryAddSingleton(static s => new OutboxService([.. s.GetServices<OutboxSource>()], s));
        return services.AddHostedService(static s => s.GetRequiredService<OutboxService>());
    }

    private static void RelayAfterSave(DbContext context, IServiceProvider services)
    {
        OutboxService? outbox = services.GetService<OutboxService>();
        if (outbox?.Serves(context) != true)
            throw new InvalidOperationException(
                "Nothing would move the job from the outbox to its queue. "
                    + $"Call services.AddJobOutbox<{context.GetType().Name}>()."
            );
        outbox.WakeAfterSave(context);
    }
}
