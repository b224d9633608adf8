using Microsoft.Extensions.Hosting;
using Paxtor.Foundation.Loop;
using Paxtor.Hosting;
using Paxtor.Loop;

namespace Paxtor.JobQueues;

/// <summary>Runs a queue's workers from the moment at which the host has started until it begins to stop.</summary>
/// <param name="hosted">The node.</param>
/// <param name="queue">The queue.</param>
/// <param name="createBinder">Takes what to call if the services are disposed. Returns null without workers.</param>
/// <param name="findLimit">Returns the limit that the node's queues share, if any.</param>
internal sealed class QueueHost(
    HostedNode hosted,
    JobQueue queue,
    Func<Action, JobBinder?> createBinder,
    Func<NodeWorkerLimit?> findLimit
) : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    /// <summary>How long to wait for the attempts of a host that is disposed without a stop.</summary>
    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private volatile QueueWorkers? workers;
    private Task? drained;
    private Task? stopping;

    private EventLoop Loop => hosted.Node.Started.Loop;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Needs no quorum.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        JobBinder? binder = createBinder(CancelAttempts);
        if (binder is null)
            return;
        NodeWorkerLimit? limit = findLimit();
        HandlerThreads threads = new(queue.Name, queue.Options.Workers);
        QueueWorkers created = await queue
            .Queues.ChangeAsync(
                queue.Name,
                client =>
                    ValueTask.FromResult(
                        new QueueWorkers(client.Queue, queue.Options, binder, limit) { Threads = threads }
                    ),
                cancellationToken
            )
            .ConfigureAwait(false);
        workers = created;
        hosted.WorkBegins.UnsafeRegister(_ => Loop.Post(static w => w.Start(), created), null);
        hosted.FinishTimeOver.UnsafeRegister(_ => CancelAttempts(), null);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Stops claiming at once, not after the services that stop before this one.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        BeginDrain();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        lock (gate)
        {
            // A host that does not call StoppingAsync never signals the end of the time to finish either.
            if (drained is null)
                CancelAttempts();
            BeginDrain();
            return stopping ??= WaitForDrainAsync(drained!, cancellationToken);
        }
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        using CancellationTokenSource limit = new(DisposeTimeout);
        CancelAttempts();
        await StopAsync(limit.Token).ConfigureAwait(false);
    }

#pragma warning disable VSTHRD002 // A container's Dispose throws for a service without this method.
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

    private void BeginDrain()
    {
        lock (gate)
        {
            // The loop of a node that has failed never answers.
            drained ??= workers is null
                ? Task.CompletedTask
                : Loop.RunOnLoopAsync(workers.StopAsync).WaitAsync(hosted.Node.Started.Shutdown.Stopped);
        }
    }

    private void CancelAttempts()
    {
        if (workers is not null)
            Loop.Post(static w => w.CancelAll(), workers);
    }

    private async Task WaitForDrainAsync(Task drain, CancellationToken cancellationToken)
    {
        await drain.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!drain.IsCompleted)
            QueueLog.OutlastsHost(queue.Queues.Log, queue.Name);
    }
}
