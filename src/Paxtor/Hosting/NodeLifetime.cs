using Microsoft.Extensions.Hosting;

namespace Paxtor.Hosting;

/// <summary>
/// Starts a node before the application's hosted services and stops it after them, so that they can use locks and
/// actors from their start to their end. The node takes work only in between. If the <see cref="HostedNode"/> were
/// registered for this, the container would dispose it before the services that were registered earlier.
/// </summary>
internal sealed class NodeLifetime(HostedNode hosted) : IHostedLifecycleService
{
    /// <summary><c>WebHost</c> and some other hosts call only the methods of <see cref="IHostedService"/>.</summary>
    private bool hasLifecycle;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        hasLifecycle = true;
        return hosted.StartAsync(cancellationToken);
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await hosted.StartAsync(cancellationToken).ConfigureAwait(false);
        await hosted.AwaitApplicationCheckAsync(cancellationToken).ConfigureAwait(false);
        if (!hasLifecycle)
            hosted.OnHostStarted();
    }

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        hosted.OnHostStarted();
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        hosted.OnHostStopping(cancellationToken);
        return Task.CompletedTask;
    }

    /// <summary>The host stops its other services all the same, and throws when they have stopped.</summary>
    public Task StopAsync(CancellationToken cancellationToken) =>
        hosted.TakeFailure() is { } failure ? Task.FromException(failure) : Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => hosted.StopAsync(cancellationToken);
}
