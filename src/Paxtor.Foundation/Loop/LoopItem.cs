namespace Paxtor.Foundation.Loop;

/// <summary>
/// A work item for an <see cref="EventLoop"/>. The queue is an intrusive list, so posting does not allocate.
/// </summary>
internal abstract class LoopItem
{
    /// <summary>The next item in the queue. Only the loop uses it.</summary>
    internal LoopItem? Next;

    /// <summary>
    /// Whether it is a request of the application, of which any number may come at once. Such items keep their order
    /// among each other. But a real loop runs only so many in a turn, and lets all other items overtake the rest. So
    /// frames and timers, and with them the renewal of the session, never wait for a whole burst.
    /// </summary>
    internal virtual bool IsPaced => false;

    /// <summary>Runs the item on the loop. An exception is fatal to the loop and stops the node.</summary>
    public abstract void Run();
}
