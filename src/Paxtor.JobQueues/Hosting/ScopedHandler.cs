using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.JobQueues;

/// <summary>Runs each attempt of a queue in a service scope: first its filters, and then its handler.</summary>
/// <param name="scopes">The application's services.</param>
/// <param name="resolver">Builds the handler.</param>
/// <param name="usesDedicatedThreads">See <see cref="JobQueueOptions.UseDedicatedThreads"/>.</param>
/// <param name="onDisposed">Called if the services have been disposed.</param>
internal sealed class ScopedHandler<TJob>(
    IServiceScopeFactory scopes,
    HandlerResolver resolver,
    bool usesDedicatedThreads,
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

        await using (scope.ConfigureAwait(false))
        {
            IServiceProvider services = scope.ServiceProvider;
            Func<Task> run = () => StartHandlerAsync(services, job, attempt);
            foreach (IQueuedJobFilter filter in services.GetServices<IQueuedJobFilter>().Reverse())
            {
                QueuedJobContext context = new(job!, attempt, services, run);
                run = () => filter.InvokeAsync(context).AsTask();
            }

            await run().ConfigureAwait(false);
        }
    }

    /// <summary>It changes threads only here, since a filter that awaits would return to the thread pool.</summary>
    private Task StartHandlerAsync(IServiceProvider services, TJob job, RunningAttempt attempt)
    {
        if (!usesDedicatedThreads)
            return CallAsync();
        const TaskCreationOptions OwnThread = TaskCreationOptions.LongRunning | TaskCreationOptions.DenyChildAttach;
        return Task.Factory.StartNew(CallAsync, CancellationToken.None, OwnThread, TaskScheduler.Default).Unwrap();

        Task CallAsync()
        {
            // A filter may have taken long, and the handler must not start beside its successor.
            if (attempt.IsCutShort)
                return Task.CompletedTask;
            IJobHandler<TJob> handler = (IJobHandler<TJob>)resolver.Resolve(services);
            return handler.RunAsync(job, attempt.Info, attempt.Token);
        }
    }
}
