namespace Paxtor;

/// <summary>Implemented by actors that monitor other actors with <see cref="ProcessContext.Monitor"/>.</summary>
public interface IDownHandler
{
    /// <summary>
    /// Called when a monitored actor has exited, does not exist, or cannot be reached. It is called exactly once for
    /// each monitor, unless the monitor is removed first.
    /// </summary>
    /// <param name="monitor">The monitor.</param>
    /// <param name="process">The actor that was monitored.</param>
    /// <param name="reason">
    /// The exit reason, <see cref="ExitReason.NoProcess"/> if the actor did not exist, or
    /// <see cref="ExitReason.NoConnection"/> if its node is unreachable.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancelled when this actor must exit. In a graceful shutdown, the handler first has time to finish.
    /// </param>
    ValueTask OnDownAsync(
        MonitorRef monitor,
        ProcessRef process,
        ExitReason reason,
        CancellationToken cancellationToken
    );
}
