namespace Paxtor.Processes;

/// <summary>
/// A signal between processes, outside of their mailboxes. It takes effect when it arrives, in order for each pair of
/// processes.
/// </summary>
/// <param name="Kind">The kind.</param>
/// <param name="From">The sender. Number 0 is the node itself, for code that is not a process.</param>
/// <param name="To">The receiver. The default value when <paramref name="Name"/> is set.</param>
/// <param name="Reference">The number of a monitor, on the node that monitors, or of an unlink.</param>
/// <param name="Reason">The reason of an exit or a down.</param>
/// <param name="Name">The name of the monitored process, for a monitor of a name.</param>
internal sealed record ProcessSignal(
    SignalKind Kind,
    Pid From,
    Pid To,
    long Reference = 0,
    ExitReason? Reason = null,
    string? Name = null
);

/// <summary>
/// One side of a link. Between nodes, a side that has removed the link waits until the other has received that. Signals
/// that arrive from there before belong to the old link.
/// </summary>
/// <param name="IsActive">Whether the link exists.</param>
/// <param name="Unlinking">The reference of an unlink that is not acknowledged yet. 0 for none.</param>
/// <param name="CrossClusterEnd">The other end when its process belongs to another cluster. Otherwise null.</param>
internal readonly record struct LinkState(bool IsActive, long Unlinking, CrossClusterLinkEnd? CrossClusterEnd = null);
