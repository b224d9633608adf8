namespace Paxtor.Processes;

/// <summary>
/// Runs the turns of a process and the continuations of its handlers one at a time, so that handlers that interleave
/// never run on two threads at once. Thread-safe.
/// </summary>
internal sealed class SerialContext(ProcessCell cell) : OwnContext, IThreadPoolWorkItem
{
    /// <summary>The most items in a row. Then the thread runs other processes.</summary>
    private const int ItemsPerTurn = 64;

    private readonly Queue<(SendOrPostCallback Code, object? State)> items = new();
    private bool runs;

    public void Queue(IThreadPoolWorkItem item) => Post(static s => ((IThreadPoolWorkItem)s!).Execute(), item);

    public override void Post(SendOrPostCallback d, object? state)
    {
        lock (items)
        {
            items.Enqueue((d, state));
            if (runs)
                return;
            runs = true;
        }

        cell.Runtime.Scheduler.Queue(this);
    }

    public override void Send(SendOrPostCallback d, object? state) =>
        throw new NotSupportedException("An actor cannot be waited for synchronously: post to it, or call it.");

    public override SynchronizationContext CreateCopy() => this;

    public void Execute()
    {
        AmbientState ambient = new();
        for (int i = 0; i < ItemsPerTurn; i++)
        {
            (SendOrPostCallback Code, object? State) item;
            lock (items)
            {
                runs = items.TryDequeue(out item);
                if (!runs)
                    return;
            }

            SetSynchronizationContext(this);
            try
            {
                item.Code(item.State);
            }
#pragma warning disable CA1031 // An async void method has no caller, so its exception ends the process.
            catch (Exception e)
#pragma warning restore CA1031
            {
                cell.Fault(e);
            }

            ambient.Restore();
        }

        cell.Runtime.Scheduler.Queue(this);
    }
}
