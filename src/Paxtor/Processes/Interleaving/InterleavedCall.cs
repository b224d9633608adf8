namespace Paxtor.Processes;

/// <summary>A call that runs beside the mailbox of its process. On the <see cref="SerialContext"/>.</summary>
/// <param name="cell">The process.</param>
/// <param name="message">The call.</param>
/// <param name="isReentrant">Whether it is a call back into the current handler.</param>
internal sealed class InterleavedCall(ProcessCell cell, ProcessMessage message, bool isReentrant) : IThreadPoolWorkItem
{
    private static readonly AsyncLocal<bool> ReadOnly = new();

    private volatile bool hasBegun;

    /// <summary>Whether the calling code belongs to an <see cref="AlwaysInterleaveAttribute"/> method.</summary>
    public static bool IsReadOnly => ReadOnly.Value;

    public ProcessMessage Message => message;

    public bool IsReentrant => isReentrant;

    public bool HasBegun => hasBegun;

    /// <summary>A chain id for the calls that descend from this one. 0 for none.</summary>
    public ulong Mark { get; init; }

    /// <summary>The token of its handler, if that takes one. Under the cell's lock.</summary>
    public HandlerToken? Token { get; set; }

    /// <summary>Runs the call, or continues it when the task of its handler has completed. Thread-safe.</summary>
    public void Queue() => cell.Interleaver!.Context.Queue(this);

    public void Execute()
    {
        Interleaver interleaver = cell.Interleaver!;
        try
        {
            cell.ClusterName?.MarkUsed();
            interleaver.Running = this;
            bool isDone = hasBegun ? message.Resume(cell) : Begin();
            interleaver.Running = null;
            if (isDone)
                interleaver.Remove(this);
        }
#pragma warning disable CA1031 // Not the application's, which were caught before: the node reports it and ends.
        catch (Exception e)
#pragma warning restore CA1031
        {
            cell.Runtime.Broken(e);
        }
    }

    private bool Begin()
    {
        cell.Runtime.Budget.Remove(cell, message);
        bool isLost = cell.ClusterName is { IsHeld: false };
        if (isLost)
            cell.RequestExit(IProcessTenure.LostReason);
        // A process exits only when its handler has returned, and that may wait for its call back.
        if (isLost || cell.Runtime.IsAborted || (!isReentrant && cell.Phase >= ProcessPhase.Exiting))
        {
            message.Reject(cell.Pid);
            return true;
        }

        hasBegun = true;
        cell.Runtime.Metrics.Turn(1);
        if (((ICallMessage)message).Method.Interleaves)
            ReadOnly.Value = true;
        if (Mark != 0)
            CallContext.Current = CallContext.Empty.WithChain(Mark);
        return message.Run(cell);
    }
}
