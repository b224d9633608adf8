namespace Paxtor.Processes;

/// <summary>A handler that runs beside the mailbox of its process. On the <see cref="SerialContext"/>.</summary>
/// <param name="cell">The process.</param>
/// <param name="message">A call, or any message of a fully interleaved process.</param>
/// <param name="isReentrant">Whether it is a call back into the current handler.</param>
internal sealed class InterleavedCall(ProcessCell cell, ProcessMessage message, bool isReentrant) : IThreadPoolWorkItem
{
    private volatile bool hasBegun;

    public CallOrigin Origin { get; } =
        new()
        {
            ServiceKey = cell.Runtime.ServiceKey,
            IsInterleaved = true,
            IsReadOnly = message is ICallMessage { Method.Interleaves: true },
        };

    /// <summary>Whether it runs although its process exits. Under the cell's lock.</summary>
    public bool IsAdmitted { get; set; }

    /// <summary>What it counts against the limit of a fully interleaved process.</summary>
    public int Bytes { get; init; }

    public ProcessMessage Message => message;

    public bool IsReentrant => isReentrant;

    public bool HasBegun => hasBegun;

    /// <summary>Whether its handler runs or is awaited; see <see cref="ProcessCell.MayRunCode"/>.</summary>
    public volatile bool RunsHandler;

    /// <summary>A chain id for the calls that descend from this one. 0 for none.</summary>
    public ulong Mark { get; set; }

    /// <summary>The token of its handler, if that takes one. Under the cell's lock.</summary>
    public HandlerToken? Token { get; set; }

    /// <summary>Runs the call, or continues it when the task of its handler has completed. Thread-safe.</summary>
    public void Queue()
    {
        RunsHandler = false;
        cell.Interleaver!.Context.Queue(this);
    }

    public void Execute()
    {
        Interleaver interleaver = cell.Interleaver!;
        try
        {
            cell.MarkUsed(message);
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
        RunsHandler = true;
        bool isLost = cell.ClusterName is { IsHeld: false };
        if (isLost)
            cell.RequestExit(IProcessTenure.LostReason);
        bool isRejected = isLost || cell.Runtime.IsAborted;
        // The mailbox has checked and counted what comes from it.
        if (Bytes == 0)
        {
            if (!isRejected && cell.Phase >= ProcessPhase.Exiting && cell.Interleaver!.Defers(this))
                return false;
            cell.Runtime.Budget.Remove(cell, message);
            if (isRejected)
            {
                RunsHandler = false;
                message.Reject(cell.Pid);
                return true;
            }

            cell.Runtime.Metrics.Turn(1);
        }

        hasBegun = true;
        CallOrigin.Current = Origin;
        if (Mark != 0)
            CallContext.Current = CallContext.Empty.WithChain(Mark);
        return message.Run(cell);
    }
}
