namespace Paxtor;

/// <summary>Implemented by actors that need to clean up when they exit.</summary>
public interface IProcessStop
{
    /// <summary>
    /// Called after the last message, for any exit reason, unless the node crashes or the actor failed to start.
    /// </summary>
    /// <remarks>
    /// It runs before the actor's locks are released and before links and monitors are notified. An exception is
    /// logged. An actor that implements <see cref="IAsyncDisposable"/> or <see cref="IDisposable"/> is disposed
    /// afterwards.
    /// </remarks>
    /// <param name="reason">The exit reason.</param>
    /// <param name="cancellationToken">
    /// Cancelled, possibly before the call, if the cleanup must not wait: the actor is killed, its node has run out of
    /// time to stop, or a virtual actor is lost with its node's session.
    /// </param>
    ValueTask OnStopAsync(ExitReason reason, CancellationToken cancellationToken);
}
