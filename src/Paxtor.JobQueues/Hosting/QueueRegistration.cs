using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Hosting;

namespace Paxtor.JobQueues;

/// <summary>A queue of the application. Its <see cref="JobQueue"/> is a service keyed by its name.</summary>
internal sealed class QueueRegistration(string name, Type jobType, string cluster)
{
    private Type? handlerType;
    private Func<IServiceProvider, Action, JobBinder>? createBinder;

    public string Name => name;

    public Type JobType => jobType;

    private string Cluster => cluster;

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
        services.AddKeyedSingleton<JobQueue>(name, (s, _) =>
            new JobQueue<TJob>(
                queue.NodeOf(s).Node,
                name,
                s.GetRequiredService<IOptionsMonitor<JobQueueOptions>>().Get(name)
            )
            {
                Services = s,
            }
        );
        services.AddKeyedSingleton(name, (s, _) => (IJobQueue<TJob>)queue.Resolve(s));
        services.TryAddSingleton<IJobQueue<TJob>>(ResolveOnly<TJob>);
        services.TryAddKeyedSingleton(cluster.Length == 0 ? null : cluster, (s, _) =>
            queue.NodeOf(s).Node.GetJobQueues()
        );
        services.AddSingleton<IHostedService>(s => new QueueHost(queue.NodeOf(s), queue.Resolve(s), onDisposed =>
            queue.createBinder?.Invoke(s, onDisposed)
        ));
        if (!Array.Exists(earlier, other => other.Cluster == cluster))
            services.AddSingleton<IHostedService>(queue.CreateMonitor);
        return queue;
    }

    public JobQueue Resolve(IServiceProvider services) => services.GetRequiredKeyedService<JobQueue>(name);

    public void SetHandler<TJob, THandler>()
        where THandler : class, IJobHandler<TJob>
    {
        if (handlerType is not null && handlerType != typeof(THandler))
            throw Conflict("handler");
        handlerType = typeof(THandler);
        createBinder = (services, onDisposed) =>
        {
            NodeQueues queues = Resolve(services).Queues;
            ArgumentReader<TJob> reader = new(queues.Node, name, queues.Log);
            IServiceScopeFactory scopes = services.GetRequiredService<IServiceScopeFactory>();
            return arguments =>
            {
                TJob job = reader.Read(arguments);
                return (attempt, token) => RunInScopeAsync<TJob, THandler>(scopes, onDisposed, job, attempt, token);
            };
        };
    }

    private static async Task RunInScopeAsync<TJob, THandler>(
        IServiceScopeFactory scopes,
        Action onDisposed,
        TJob job,
        JobAttempt attempt,
        CancellationToken cancellationToken
    )
        where THandler : class, IJobHandler<TJob>
    {
        AsyncServiceScope scope;
        try
        {
            scope = scopes.CreateAsyncScope();
        }
        catch (ObjectDisposedException)
        {
            // The host is being disposed without a stop, and it is not this queue's turn yet. As a failure of the job,
            // this would cost the whole backlog an attempt.
            onDisposed();
            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(false);
            throw;
        }

        await using (scope.ConfigureAwait(false))
        {
            THandler handler = scope.ServiceProvider.GetRequiredService<THandler>();
            await handler.RunAsync(job, attempt, cancellationToken).ConfigureAwait(false);
        }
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
        services.GetKeyedService<HostedNode>(cluster)
        ?? throw new PaxtorConfigurationException(new NodeNeed($"AddJobQueue(\"{name}\")", cluster).Problem);

    private QueueMonitor CreateMonitor(IServiceProvider services)
    {
        List<string> withoutWorkers = [];
        List<string> others = [];
        foreach (QueueRegistration queue in services.GetServices<QueueRegistration>())
        {
            bool hasWorkers = queue.handlerType is not null && queue.Resolve(services).Options.Workers > 0;
            if (queue.Cluster == cluster && !hasWorkers)
                withoutWorkers.Add(queue.Name);
            else
                others.Add(queue.Name);
        }

        return new QueueMonitor(NodeOf(services), [.. withoutWorkers], [.. others]);
    }

    private InvalidOperationException Conflict(string what) =>
        new($"The queue '{name}' was already added with another {what}. Give each queue its own name.");
}
