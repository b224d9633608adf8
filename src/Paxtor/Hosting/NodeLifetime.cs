using Microsoft.Extensions.Hosting;

namespace Paxtor.Hosting;

/// <summary>
/// Starts a node before the application's hosted services and stops it after them, so that they can use locks from
/// their start to their end. If the <see cref="HostedNode"/> were registered for this, the container would dispose it
/// before the services that were registered earlier.
/// </summary>
internal sealed class NodeLifetime(HostedNode hosted) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => hosted.StartAsync(cancellationToken);

    /// <summary>For hosts that do not call <see cref="StartingAsync"/>.</summary>
    public Task StartAsync(CancellationToken cancellationToken) => hosted.Node.StartAsync(cancellationToken);

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        hosted.OnHostStarted();
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => hosted.DisposeAsync().AsTask();
}
