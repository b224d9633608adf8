using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.JobQueues;

/// <summary>Checks a host's queues when it starts, before any of their jobs runs.</summary>
internal sealed class QueueStartCheck(IServiceCollection registered, IServiceProvider services) : IHostedService
{
    /// <summary>With more, two instances exceed the 100 connections that PostgreSQL allows by default.</summary>
    private const int SafeWorkers = 50;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        QueueRegistration[] running =
        [
            .. services.GetServices<QueueRegistration>().Where(queue => queue.CountWorkers(services) > 0),
        ];
        HandlerServices.Check(running, registered, services);
        foreach (IGrouping<string, QueueRegistration> cluster in running.GroupBy(static queue => queue.Cluster))
            CheckWorkers([.. cluster]);
        if (running.Length > 0)
            await CheckServicesAsync(running).ConfigureAwait(false);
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

    /// <exception cref="PaxtorConfigurationException">A filter or decorator would be skipped.</exception>
    private async Task CheckServicesAsync(QueueRegistration[] running)
    {
        ILogger log = running[0].Resolve(services).Queues.Log;
        foreach (QueueRegistration queue in running)
        {
            HandlerResolver resolver = new(queue, registered, services);
            await InScopeAsync(scope => resolver.Check(scope, log)).ConfigureAwait(false);
        }

        await InScopeAsync(scope =>
            {
                UnusedServiceCheck unused = new(registered, scope, log);
                unused.CheckFilters();
                unused.CheckDecorators([
                    .. services.GetServices<QueueRegistration>().Where(static q => q.Handler is not null),
                ]);
            })
            .ConfigureAwait(false);
    }

    private async Task InScopeAsync(Action<IServiceProvider> check)
    {
        AsyncServiceScope scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
            check(scope.ServiceProvider);
    }
}
