using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.JobQueues;

/// <summary>Adds job queues to a host, or opens them on a node.</summary>
public static class JobQueueExtensions
{
#pragma warning disable RS0026 // The number of type arguments tells the overloads apart.
    /// <summary>Adds a queue, and runs its jobs on this node while the host runs.</summary>
    /// <typeparam name="TJob">The type of the jobs' arguments.</typeparam>
    /// <typeparam name="THandler">
    /// The handler, which becomes a scoped service unless it is registered. It is also registered as
    /// <see cref="IJobHandler{TJob}"/>, which can then be decorated. If you register that interface yourself, pass the
    /// interface here. The host does not start if the queue would skip a decorator.
    /// </typeparam>
    /// <inheritdoc cref="AddJobQueue{TJob}"/>
    public static IServiceCollection AddJobQueue<
        TJob,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler
    >(this IServiceCollection services, string name, Action<JobQueueOptions>? configure = null, string? cluster = null)
        where THandler : class, IJobHandler<TJob>
    {
        Add<TJob>(services, name, configure, cluster).SetHandler<TJob, THandler>(services);
        return services;
    }

    /// <summary>Adds a queue to which this node only enqueues.</summary>
    /// <typeparam name="TJob">The type of the jobs' arguments.</typeparam>
    /// <param name="services">The application's services, to which <c>AddPaxtor</c> adds the node.</param>
    /// <param name="name">The queue's name in the cluster: up to 64 ASCII letters, digits, '-', '_' and '.'.</param>
    /// <param name="configure">Sets the options.</param>
    /// <param name="cluster">The name that was passed to <c>AddPaxtor</c>, if any.</param>
    /// <remarks>
    /// Registers <see cref="IJobQueue{TJob}"/>, also with the queue's name as its key, and <see cref="IJobQueues"/>,
    /// keyed by the cluster's name if there is one.
    /// </remarks>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    /// <exception cref="InvalidOperationException">A different queue has the name.</exception>
    public static IServiceCollection AddJobQueue<TJob>(
        this IServiceCollection services,
        string name,
        Action<JobQueueOptions>? configure = null,
        string? cluster = null
    )
    {
        Add<TJob>(services, name, configure, cluster);
        return services;
    }
#pragma warning restore RS0026

    /// <summary>Opens a queue for enqueueing, in a program without a host.</summary>
    /// <typeparam name="TJob">The type of the jobs' arguments.</typeparam>
    /// <param name="node">The node.</param>
    /// <param name="name">The name of the queue.</param>
    /// <param name="options">The options, of which only the backlog limit applies.</param>
    public static IJobQueue<TJob> GetJobQueue<TJob>(this PaxtorNode node, string name, JobQueueOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(node);
        NodeQueues.CheckName(name);
        return new JobQueue<TJob>(node, name, options ?? new JobQueueOptions());
    }

    /// <summary>Returns the controls of all queues in the node's cluster.</summary>
    public static IJobQueues GetJobQueues(this PaxtorNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        return new QueueAdmin(NodeQueues.Of(node));
    }

    private static QueueRegistration Add<TJob>(
        IServiceCollection services,
        string name,
        Action<JobQueueOptions>? configure,
        string? cluster
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        NodeQueues.CheckName(name);
        QueueRegistration queue = QueueRegistration.Add<TJob>(services, name, cluster ?? "");
        if (configure is not null)
            services.Configure(name, configure);
        return queue;
    }
}
