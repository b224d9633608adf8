namespace Paxtor.Processes;

/// <summary>
/// The contexts of a thread at the start of a turn. They hold async-local values, the culture and the current activity.
/// An async method restores them when it returns, but any other method leaves its changes to the next message.
/// </summary>
internal readonly struct AmbientState()
{
    private readonly ExecutionContext? flow = ExecutionContext.Capture();
    private readonly SynchronizationContext? place = SynchronizationContext.Current;

    public void Restore()
    {
        // Null if a test runs the simulator while the flow is suppressed.
        if (flow is not null)
            ExecutionContext.Restore(flow);
        if (SynchronizationContext.Current != place)
            SynchronizationContext.SetSynchronizationContext(place);
    }
}
