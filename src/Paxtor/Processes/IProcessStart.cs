namespace Paxtor;

/// <summary>Implemented by actors that need asynchronous initialization.</summary>
public interface IProcessStart
{
    /// <summary>
    /// Called before the first message. The actor has started once this method returns, and fails to start if it
    /// throws.
    /// </summary>
    /// <param name="cancellationToken">Cancelled when the actor must exit.</param>
    ValueTask OnStartAsync(CancellationToken cancellationToken);
}
