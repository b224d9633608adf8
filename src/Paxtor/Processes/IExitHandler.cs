namespace Paxtor;

/// <summary>
/// Implemented by actors that set <see cref="ProcessContext.TrapExits"/> to receive exit signals as messages.
/// </summary>
public interface IExitHandler
{
    /// <summary>
    /// Called when a linked actor exits, or this actor is asked to exit. This actor keeps running unless it exits
    /// explicitly.
    /// </summary>
    /// <param name="from">The actor that exited or sent the signal.</param>
    /// <param name="reason">The exit reason.</param>
    /// <param name="cancellationToken">
    /// Cancelled when this actor must exit. In a graceful shutdown, the handler first has time to finish.
    /// </param>
    ValueTask OnExitAsync(Pid from, ExitReason reason, CancellationToken cancellationToken);
}
