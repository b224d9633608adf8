using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.JobQueues;

/// <summary>A queue of the application.</summary>
internal sealed class QueueRegistration(string name, Type jobType, string cluster)
{
    public string Name => name;

    public Type JobType => jobType;

    public string Cluster => cluster;

    /// <summary>Null if the application only enqueues.</summary>
    public HandlerRegistration? Handler { get; private set; }

    /// <summary>Registers a queue's services, unless an earlier call has.</summary>
    public static QueueRegistration Add<TJob>(IServiceCollection services, string name, string cluster)
    {
        QueueRegistration[] earlier =
        [
            .. services
                .Where(static service => service.ServiceType == typeof(QueueRegistration))
                .Select(static service => (QueueRegistration)service.ImplementationInstance!),
        ];
        QueueRegistration? queue = Array.Find(earlier, other => other.Name == name);
        if (queue is not null)
        {
            bool isSame = queue.JobType == typeof(TJob) && queue.Cluster == cluster;
            return isSame ? queue : throw queue.Conflict("job type or cluster");
        }

        queue = new QueueRegistration(name, typeof(TJob), cluster);
        services.AddSingleton(queue);
        services.AddOptions();
        services.AddSingleton(s => new Instance(name, () =>
            new JobQueue<TJob>(
                queue.NodeOf(s).Node,
                name,
                s.GetRequiredService<IOptionsMonitor<JobQueueOptions>>().Get(name)
            )
            {
                Services = s,
            }
        ));
        services.AddKeyedSingleton(name, (s, _) => (IJobQueue<TJob>)queue.Resolve(s));
        services.TryAddSingleton<IJobQueue<TJob>>(ResolveOnly<TJob>);
        services.AddSingleton<IHostedService>(s => new QueueHost(
            queue.NodeOf(s),
            queue.Resolve(s),
            onDisposed => queue.CreateBinder<TJob>(services, s, onDisposed),
            () => s.GetServices<ClusterLimit>().First(limit => limit.Cluster == cluster).Limit
        ));
        services.AddSingleton<IHostedService>(queue.CreateDeclarationHost);
        if (earlier.Length == 0)
            services.AddSingleton<IHostedService>(s => new QueueStartCheck(services, s));
        if (!Array.Exists(earlier, other => other.Cluster == cluster))
        {
            NodeLookup.AddService(services, cluster, static (hosted, _) => hosted.Node.GetJobQueues());
            services.AddSingleton(s => new ClusterLimit(cluster, () => queue.CreateLimit(s)));
            services.AddSingleton<IHostedService>(queue.CreateMonitor);
        }

        return queue;
    }

    public JobQueue Resolve(IServiceProvider services) =>
        services.GetServices<Instance>().First(instance => instance.Name == name).Queue;

    public void SetHandler<
        TJob,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler
    >(IServiceCollection services)
        where THandler : class, IJobHandler<TJob>
    {
        if (Handler is not null && Handler.Type != typeof(THandler))
            throw Conflict("handler");
        if (Handler is not null)
            return;
        Handler = HandlerRegistration.Add<TJob, THandler>(services);
        services.Configure<PaxtorOptions>(cluster, options =>
            options.Work.Add(new DeclaredWork(WorkKind.Queue, name, typeof(THandler)) { Job = typeof(TJob) })
        );
    }

    /// <summary>Returns the number of the queue's workers that the host starts.</summary>
    public int CountWorkers(IServiceProvider services) =>
        Handler is not null && NodeOf(services).TakesWork ? Resolve(services).Options.Workers : 0;

    private JobBinder? CreateBinder<TJob>(IServiceCollection registered, IServiceProvider services, Action onDisposed)
    {
        if (CountWorkers(services) == 0)
            return null;
        JobQueue queue = Resolve(services);
        ArgumentReader<TJob> reader = new(queue.Queues.Node, name, queue.Queues.Log);
        ScopedHandler<TJob> handler = new(
            services.GetRequiredService<IServiceScopeFactory>(),
            new HandlerResolver(this, registered, services),
            cluster,
            onDisposed
        );
        return arguments =>
        {
            TJob job = reader.Read(arguments);
            return attempt => handler.RunAsync(job, attempt);
        };
    }

    private DeclarationHost CreateDeclarationHost(IServiceProvider services) =>
        new(NodeOf(services), Resolve(services), CountWorkers(services) > 0);

    private NodeWorkerLimit? CreateLimit(IServiceProvider services)
    {
        IEnumerable<QueueRegistration> queues = services
            .GetServices<QueueRegistration>()
            .Where(q => q.Cluster == cluster);
        return NodeWorkerLimit.For(
            NodeOf(services).Node.MaxQueueWorkers,
            [.. queues.Select(q => q.CountWorkers(services))]
        );
    }

    private static JobQueue<TJob> ResolveOnly<TJob>(IServiceProvider services)
    {
        QueueRegistration[] queues =
        [
            .. services.GetServices<QueueRegistration>().Where(static q => q.JobType == typeof(TJob)),
        ];
        if (queues.Length > 1)
            throw new InvalidOperationException(
                $"Several queues take {typeof(TJob).Name}: {string.Join(", ", queues.Select(static q => q.Name))}. "
                    + $"Choose one with [FromKeyedServices(\"{queues[0].Name}\")]."
            );
        return (JobQueue<TJob>)queues[0].Resolve(services);
    }

    public HostedNode NodeOf(IServiceProvider services) =>
        services.FindNode(cluster)
        ?? throw new PaxtorConfigurationException(new NodeNeed($"AddJobQueue(\"{name}\")", cluster).Problem);

    private QueueMonitor CreateMonitor(IServiceProvider services)
    {
        List<string> withoutWorkers = [];
        List<string> others = [];
        foreach (QueueRegistration queue in services.GetServices<QueueRegistration>())
        {
            if (queue.Cluster == cluster && queue.CountWorkers(services) == 0)
                withoutWorkers.Add(queue.Name);
            else
                others.Add(queue.Name);
        }

        return new QueueMonitor(NodeOf(services), [.. withoutWorkers], [.. others]);
    }

    private InvalidOperationException Conflict(string what) =>
        new($"The queue '{name}' was already added with another {what}. Give each queue its own name.");

    /// <summary>The limit that the queues of a node share, if they need one.</summary>
    private sealed class ClusterLimit(string cluster, Func<NodeWorkerLimit?> create)
    {
        private readonly Lazy<NodeWorkerLimit?> limit = new(create);

        public string Cluster => cluster;

        public NodeWorkerLimit? Limit => limit.Value;
    }

    /// <summary>A queue in one container. It is no keyed service, since not every container has those.</summary>
    private sealed class Instance(string name, Func<JobQueue> create)
    {
        private readonly Lazy<JobQueue> queue = new(create);

        public string Name => name;

        public JobQueue Queue => queue.Value;
    }
}
