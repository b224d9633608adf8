namespace Paxtor.Processes;

/// <summary>A message without a reply. If its handler throws, the process ends.</summary>
internal abstract class HandlerMessage : ProcessMessage
{
    private ValueTask pending;

    public sealed override bool Run(ProcessCell cell)
    {
        try
        {
            ValueTask task = Handle(cell);
            if (!task.IsCompleted)
            {
                pending = task;
                return cell.Park(this, task.GetAwaiter());
            }

            task.GetAwaiter().GetResult();
            Handled(cell);
        }
#pragma warning disable CA1031 // The process ends with it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fault(cell, e);
        }

        return true;
    }

    public sealed override bool Resume(ProcessCell cell)
    {
        ValueTask task = pending;
        pending = default;
        try
        {
            task.GetAwaiter().GetResult();
            Handled(cell);
        }
#pragma warning disable CA1031 // The process ends with it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fault(cell, e);
        }

        return true;
    }

    /// <summary>Does nothing, because no caller waits for a reply.</summary>
    public override void Reject(Pid pid) { }

    /// <summary>Calls the handler.</summary>
    protected abstract ValueTask Handle(ProcessCell cell);

    /// <summary>The handler has returned.</summary>
    protected virtual void Handled(ProcessCell cell) { }

    /// <summary>The handler has thrown, and that is about to end the process.</summary>
    protected virtual void Failed(Exception error) { }

    private void Fault(ProcessCell cell, Exception error)
    {
        cell.EndHandler();
        Failed(error);
        cell.Fault(error);
    }
}
