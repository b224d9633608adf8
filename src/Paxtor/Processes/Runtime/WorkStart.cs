namespace Paxtor.Processes;

/// <summary>
/// Starts a process that is one piece of work. The process ends when the work ends, with its result as the reason.
/// </summary>
internal abstract class WorkStart : ProcessMessage
{
    private Task? work;

    public sealed override bool Resume(ProcessCell cell)
    {
        try
        {
            if (work is null)
            {
                cell.BeginHandler();
                // The process was asked to exit before it began.
                if (!cell.TrySetRunning())
                {
                    OnNeverBegun(cell);
                    return true;
                }

                work = Begin(cell);
                if (!work.IsCompleted)
                    return cell.Park(this, new ValueTask(work).GetAwaiter());
            }

#pragma warning disable VSTHRD002 // It has completed.
            work.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            cell.Finish(ExitReason.Normal);
        }
#pragma warning disable CA1031 // The process ends with it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            cell.Fault(e);
        }

        return true;
    }

    /// <summary>Starts the work, in the process's turn.</summary>
    protected abstract Task Begin(ProcessCell cell);

    /// <summary>Called when the process was asked to exit before it began. Must not throw.</summary>
    protected virtual void OnNeverBegun(ProcessCell cell) { }
}

/// <summary>Starts a process that is a delegate.</summary>
/// <param name="body">The work.</param>
internal sealed class DelegateStart(Func<ProcessContext, CancellationToken, Task> body) : WorkStart
{
    protected override Task Begin(ProcessCell cell) => body(cell, cell.Stopping);
}
