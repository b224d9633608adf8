namespace Paxtor.Processes;

/// <summary>A trapped exit, as a message in the process's mailbox.</summary>
/// <param name="from">The process that ended or asked.</param>
/// <param name="reason">Why.</param>
/// <param name="older">The previous exit through a link with the same process, if it is still in the mailbox.</param>
internal sealed class ExitMessage(Pid from, ExitReason reason, ExitMessage? older) : HandlerMessage
{
    public override bool IsLimited => false;

    public ExitMessage? Older => older;

    /// <summary>Whether the process has removed the link since. Under the cell's lock.</summary>
    public bool IsTakenBack { get; set; }

    /// <summary>Whether the exit came through a link, which can be removed.</summary>
    public bool IsOfLink { get; init; }

    protected override ValueTask Handle(ProcessCell cell) =>
        !IsOfLink || cell.LinkTable.TakePendingExit(from, this)
            ? ((IExitHandler)cell.Target!).OnExitAsync(from, reason, cell.MessageToken)
            : ValueTask.CompletedTask;
}

/// <summary>The message of a monitor.</summary>
/// <param name="reference">The number of the monitor.</param>
/// <param name="reason">Why the process ended.</param>
internal sealed class DownMessage(long reference, ExitReason reason) : HandlerMessage
{
    public override bool IsLimited => false;

    protected override ValueTask Handle(ProcessCell cell) =>
        cell.Monitors.TakeOutgoing(reference) is { } monitor
            ? ((IDownHandler)cell.Target!).OnDownAsync(
                new MonitorRef(reference),
                monitor.Target,
                reason,
                cell.MessageToken
            )
            : ValueTask.CompletedTask;
}
