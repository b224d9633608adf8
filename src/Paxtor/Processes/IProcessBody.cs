namespace Paxtor;

/// <summary>
/// Implemented by actors that run one long task instead of handling messages. Such an actor has no contract, but it can
/// be linked, monitored and asked to exit, and it can own locks.
/// </summary>
public interface IProcessBody
{
    /// <summary>
    /// Runs the task. The actor exits normally when this method returns, and with an error when it throws.
    /// </summary>
    /// <param name="cancellationToken">
    /// Cancelled when the actor must exit. The actor exits only when this method has returned.
    /// </param>
    Task RunAsync(CancellationToken cancellationToken);
}
