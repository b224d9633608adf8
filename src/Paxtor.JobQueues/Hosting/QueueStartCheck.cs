using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Processes;

namespace Paxtor.JobQueues;

/// <summary>Checks a host's queues when it starts, before any of their jobs runs.</summary>
internal sealed class QueueStartCheck(IServiceCollection registered, IServiceProvider services) : IHostedService
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        QueueRegistration[] running =
        [
            .. services.GetServices<QueueRegistration>().Where(queue => queue.CountWorkers(services) > 0),
        ];
        HandlerServices.Check(running, registered, services);
        if (running.Length > 0)
            await CheckServicesAsync(running).ConfigureAwait(false);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <exception cref="PaxtorConfigurationException">A filter or decorator would be skipped.</exception>
    private async Task CheckServicesAsync(QueueRegistration[] running)
    {
        ILogger log = running[0].Resolve(services).Queues.Log;
        foreach (QueueRegistration queue in running)
        {
            HandlerResolver resolver = new(queue, registered, services);
            await InScopeAsync(queue.Cluster, scope => resolver.Check(scope, log)).ConfigureAwait(false);
        }

        await InScopeAsync(running[0].Cluster, scope =>
            {
                UnusedServiceCheck unused = new(registered, scope, log);
                unused.CheckFilters();
                unused.CheckDecorators([
                    .. services.GetServices<QueueRegistration>().Where(static q => q.Handler is not null),
                ]);
            })
            .ConfigureAwait(false);
    }

    private async Task InScopeAsync(string cluster, Action<IServiceProvider> check)
    {
        AsyncServiceScope scope = services.CreateAsyncScope();
        ScopeOwner.SetCluster(cluster);
        await using (scope.ConfigureAwait(false))
            check(scope.ServiceProvider);
    }
}
