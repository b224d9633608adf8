using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.JobQueues;

/// <summary>Warns of likely mistakes in a host's queues, when it starts.</summary>
internal sealed class QueueStartCheck(IServiceCollection registered, IServiceProvider services) : IHostedService
{
    /// <summary>With more, two instances exceed the 100 connections that PostgreSQL allows by default.</summary>
    private const int SafeWorkers = 50;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        QueueRegistration[] running =
        [
            .. services.GetServices<QueueRegistration>().Where(queue => queue.CountWorkers(services) > 0),
        ];
        HandlerServices.Check(running, registered, services);
        foreach (IGrouping<string, QueueRegistration> cluster in running.GroupBy(static queue => queue.Cluster))
            CheckWorkers([.. cluster]);
        if (running.Length > 0)
            CheckFilters(running[0].Resolve(services).Queues.Log);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The workers of a single queue are already a limit for the node.</summary>
    private void CheckWorkers(QueueRegistration[] queues)
    {
        NodeQueues node = queues[0].Resolve(services).Queues;
        int workers = queues.Sum(queue => queue.CountWorkers(services));
        if (node.WorkerLimit is null && queues.Length > 1 && workers > SafeWorkers)
            QueueLog.ManyWorkers(node.Log, queues.Length, workers);
    }

    private void CheckFilters(ILogger log)
    {
        ServiceDescriptor[] filters =
        [
            .. registered.Where(static service => service.ServiceType.IsAssignableTo(typeof(IQueuedJobFilter))),
        ];
        ServiceDescriptor[] used = Array.FindAll(filters, static service =>
            service.ServiceType == typeof(IQueuedJobFilter) && !service.IsKeyedService
        );
        foreach (ServiceDescriptor other in filters.Except(used))
        {
            // A factory or a decorator may lead to it.
            bool mayBeUsed = Array.Exists(used, service =>
                service.ImplementationType is null || service.ImplementationType == other.ServiceType
            );
            if (!mayBeUsed)
                QueueLog.FilterUnused(log, other.ServiceType.Name);
        }
    }
}
