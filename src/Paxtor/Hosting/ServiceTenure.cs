using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;
using Paxtor.Processes;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// Runs a service for one tenure, with its own scope and instance, in the way in which a host runs it.
/// </summary>
internal sealed class ServiceTenure(
    SingletonRegistration registration,
    SingletonTenure tenure,
    IServiceScopeFactory scopes,
    ILogger log
)
{
    /// <summary>
    /// Completes when the service must stop, or its ownership is lost. The continuations run inline. After a loss, the
    /// stop of the service and the report of its end must not wait for a busy thread pool. Otherwise the node would be
    /// ended because of a service that has stopped in time.
    /// </summary>
    private readonly TaskCompletionSource stopRequested = new();

    /// <summary>
    /// The token of the start. The stopping token of a <see cref="BackgroundService"/> is linked to it.
    /// </summary>
    private readonly CancellationTokenSource ownership = CancellationTokenSource.CreateLinkedTokenSource(tenure.Lost);

    private CancellationToken hurry;
    private volatile bool started;

    /// <summary>Whether the service returned before a stop was requested. Then the run is complete.</summary>
    private bool hasReturned;

    /// <summary>Stops the service. Thread-safe. Call it once.</summary>
    /// <param name="hurryToken">Cancelled when the stop must no longer wait.</param>
    public void Stop(CancellationToken hurryToken)
    {
        hurry = hurryToken;
        ThreadPool.UnsafeQueueUserWorkItem(static t => t.RequestStop(), this, preferLocal: false);
    }

    /// <summary>Runs the service. Does not throw. When it returns, no code of the service runs.</summary>
    public async Task<TenureEnd> RunAsync()
    {
        CancellationTokenRegistration lost = tenure.Lost.UnsafeRegister(
            static t => ((TaskCompletionSource)t!).TrySetResult(),
            stopRequested
        );
        tenure.Interrupted.UnsafeRegister(
            _ => ThreadPool.UnsafeQueueUserWorkItem(static t => t.Interrupt(), this, preferLocal: false),
            null
        );
        Exception? error = null;
        // All that a scheduled run does belongs to its trace.
        Activity? run = tenure.Due == default ? null : StartSpan("paxtor.singleton.run");
        try
        {
            AsyncServiceScope scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                ScopeOwner.SetCluster(registration.Cluster);
                scope.ServiceProvider.GetRequiredService<SingletonTenureAccessor>().Tenure = tenure;
                object service = ActivatorUtilities.CreateInstance(
                    scope.ServiceProvider,
                    registration.Service,
                    MakeState(scope.ServiceProvider)
                );
                try
                {
                    await RunAsync((BackgroundService)service).ConfigureAwait(false);
                }
                finally
                {
                    await DisposeAsync(service).ConfigureAwait(false);
                }
            }
        }
#pragma warning disable CA1031 // Any exception ends this tenure, not the node. It is logged and counted.
        catch (Exception e)
#pragma warning restore CA1031
        {
            error = e;
        }

        tenure.OnCodeEnded?.Invoke();
        if (error is not null)
            run?.SetStatus(ActivityStatusCode.Error, FaultInfo.MessageOf(error));
        bool isInterrupted = tenure.Interrupted.IsCancellationRequested && !hasReturned;
        if (isInterrupted)
            run?.SetStatus(ActivityStatusCode.Error, "The run timed out or was cancelled.");
        Spans.End(run);
        bool wasStopRequested = stopRequested.Task.IsCompleted && !hasReturned;
        lost.Unregister();
        if (!wasStopRequested)
            return error is null ? new TenureEnd(TenureEndKind.Completed) : new TenureEnd(TenureEndKind.Faulted, error);
        if (error is not null and not OperationCanceledException)
            SingletonLogMessages.EndedBadly(log, error, registration.Key, registration.Service.Name, tenure.Token);
        return new TenureEnd(TenureEndKind.Stopped, isInterrupted ? error : null);
    }

    /// <summary>Makes the <see cref="DurableState{T}"/> for the constructor, if it takes one.</summary>
    /// <exception cref="ContractException">The stored state cannot be read.</exception>
    private object[] MakeState(IServiceProvider services)
    {
        if (registration.State is not { } type || tenure.State is not { } owner)
            return [];
        owner.OnOver = () => ThreadPool.UnsafeQueueUserWorkItem(static t => t.RequestStop(), this, preferLocal: false);
        HostedNode node = services.GetNode(registration.Cluster);
        try
        {
            return [StateReader.For(type.GenericTypeArguments[0]).Open(owner, node.Node.ProcessRuntime.States)];
        }
#pragma warning disable CA1031 // The application's serializer may throw any exception.
        catch (Exception e)
#pragma warning restore CA1031
        {
            throw new ContractException(
                $"The stored state of the singleton {tenure.Key} (version {owner.Version}) cannot be read by "
                    + $"{registration.Service.Name}: {e.Message} The state is unchanged. Make the type compatible "
                    + "again. If the change is intentional, increase "
                    + $"{nameof(ClusterSingletonOptions)}.{nameof(ClusterSingletonOptions.StateVersion)}, which also "
                    + "allows dropping properties, or delete the state: paxtor state delete --singleton.",
                e
            );
        }
    }

    private async Task RunAsync(BackgroundService service)
    {
        await StartAsync(service, Activity.Current).ConfigureAwait(false);
        Task? execution = service.ExecuteTask;
        await Task.WhenAny(execution ?? stopRequested.Task, stopRequested.Task).ConfigureAwait(false);
        hasReturned = execution is { IsCompleted: true } && !stopRequested.Task.IsCompleted;
        Exception? fault = execution is { IsCompleted: true }
            ? await FaultOfAsync(execution).ConfigureAwait(false)
            : null;
        Activity? span = StartSpan("paxtor.singleton.stop");
        try
        {
            // After a loss, the service must stop at once.
            await service.StopAsync(tenure.Lost.IsCancellationRequested ? tenure.Lost : hurry).ConfigureAwait(false);

            // The stop waits only for its limited time. The ownership is kept until the service has really ended.
            if (execution is not null)
                fault ??= await FaultOfAsync(execution).ConfigureAwait(false);
        }
        finally
        {
            // Even if StopAsync has thrown, the next run must not overlap this one.
            if (execution is not null && tenure.Interrupted.IsCancellationRequested)
                await execution.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Spans.End(span);
        }

        if (fault is not null)
            System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(fault);
    }

    private async Task StartAsync(BackgroundService service, Activity? run)
    {
        Activity? span = StartSpan("paxtor.singleton.start");
        try
        {
            // Otherwise everything that the service does would belong to the trace of its start.
            Activity.Current = run;
            await service.StartAsync(ownership.Token).ConfigureAwait(false);
        }
        finally
        {
            Spans.End(span);
        }

        started = true;
        if (stopRequested.Task.IsCompleted)
            CancelStart();
    }

    private static async Task<Exception?> FaultOfAsync(Task execution)
    {
        try
        {
            // Only an await reveals the exception of a cancelled task, such as the timeout of an HttpClient.
            await execution.ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (execution.IsCompleted)
        {
            return execution.Exception is { InnerExceptions.Count: > 1 } all ? all : e;
        }
    }

    private static async ValueTask DisposeAsync(object service)
    {
        if (service is IAsyncDisposable asynchronous)
            await asynchronous.DisposeAsync().ConfigureAwait(false);
        else
            ((IDisposable)service).Dispose();
    }

    private void RequestStop()
    {
        stopRequested.TrySetResult();

        // A service that has started is stopped by its own StopAsync. It may need to run code before its token is
        // cancelled.
        if (!started)
            CancelStart();
    }

    /// <summary>Also cancels the token of a service whose own <c>StopAsync</c> does not.</summary>
    private void Interrupt()
    {
        hurry = tenure.Interrupted;
        stopRequested.TrySetResult();
        CancelStart();
    }

    private void CancelStart()
    {
        try
        {
            ownership.Cancel();
        }
        catch (AggregateException e)
        {
            SingletonLogMessages.EndedBadly(log, e, registration.Key, registration.Service.Name, tenure.Token);
        }
    }

    private Activity? StartSpan(string name)
    {
        Activity? activity = Spans.Start(Spans.Create(name));
        activity?.SetTag("paxtor.singleton.key", registration.Key.ToString());
        activity?.SetTag("paxtor.singleton.service", registration.Service.FullName);
        activity?.SetTag("paxtor.singleton.token", tenure.Token);
        if (tenure.Due == default)
            return activity;
        activity?.SetTag("paxtor.singleton.due", tenure.Due.ToString("u", CultureInfo.InvariantCulture));
        activity?.SetTag("paxtor.singleton.attempt", tenure.Attempt);
        return activity?.SetTag("paxtor.singleton.trigger", tenure.Trigger.ToString());
    }
}
