using Microsoft.Extensions.Hosting;
using Paxtor.Foundation.Loop;
using Paxtor.Hosting;

namespace Paxtor.JobQueues;

/// <summary>Runs a queue's <see cref="DeclarationKeeper"/> once the host has started, until it stops.</summary>
/// <param name="hosted">The node.</param>
/// <param name="queue">The queue.</param>
/// <param name="hasWorkers">Whether this node runs the queue's jobs.</param>
internal sealed class DeclarationHost(HostedNode hosted, JobQueue queue, bool hasWorkers) : IHostedService
{
    private volatile DeclarationKeeper? keeper;

    private EventLoop Loop => hosted.Node.Started.Loop;

    /// <summary>Needs no quorum.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, DeclaredJob> declared = queue.ReadDeclarations();

        // A node that only enqueues and declares nothing may not know the declarations, so it must remove none.
        if (!hosted.TakesWork || (declared.Count == 0 && !hasWorkers))
            return;
        DeclarationKeeper created = await queue
            .Queues.ChangeAsync(
                queue.Name,
                client => ValueTask.FromResult(new DeclarationKeeper(client, hosted.Application, declared)),
                cancellationToken
            )
            .ConfigureAwait(false);
        keeper = created;
        hosted.WorkBegins.UnsafeRegister(_ => Loop.Post(static k => k.Start(), created), null);
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        if (keeper is not null)
            Loop.Post(static k => k.Stop(), keeper);
        return Task.CompletedTask;
    }
}
