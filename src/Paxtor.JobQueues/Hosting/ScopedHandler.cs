using Microsoft.Extensions.DependencyInjection;
using Paxtor.Processes;

namespace Paxtor.JobQueues;

/// <summary>Runs each attempt of a queue in a service scope: first its filters, and then its handler.</summary>
/// <param name="scopes">The application's services.</param>
/// <param name="resolver">Builds the handler.</param>
/// <param name="cluster">The name that was given to <c>AddPaxtor</c>.</param>
/// <param name="onDisposed">Called if the services have been disposed.</param>
internal sealed class ScopedHandler<TJob>(
    IServiceScopeFactory scopes,
    HandlerResolver resolver,
    string cluster,
    Action onDisposed
)
{
    public async Task RunAsync(TJob job, RunningAttempt attempt)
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
            await Task.Delay(Timeout.Infinite, attempt.Token).ConfigureAwait(false);
            throw;
        }

        await using (scope.ConfigureAwait(true))
        {
            IServiceProvider services = scope.ServiceProvider;
            ScopeOwner.SetCluster(cluster);
            Func<Task> run = () => StartHandlerAsync(services, job, attempt);
            foreach (IQueuedJobFilter filter in services.GetServices<IQueuedJobFilter>().Reverse())
            {
                QueuedJobContext context = new(job!, attempt, services, run);
                run = () => filter.InvokeAsync(context).AsTask();
            }

            await run().ConfigureAwait(true);
        }
    }

    private async Task StartHandlerAsync(IServiceProvider services, TJob job, RunningAttempt attempt)
    {
        // A filter that awaits with ConfigureAwait(false) continues on the thread pool.
        if (attempt.Threads is { } threads)
            await threads;
        // A filter may have taken long, and the handler must not start beside its successor.
        if (attempt.IsCutShort)
            return;
        IJobHandler<TJob> handler = (IJobHandler<TJob>)resolver.Resolve(services);
        await handler.RunAsync(job, attempt.Info, attempt.Token).ConfigureAwait(true);
    }
}
