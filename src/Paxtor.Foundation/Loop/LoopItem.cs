using System.ComponentModel;

namespace Paxtor.Foundation.Loop;

/// <summary>
/// A work item of an <see cref="EventLoop"/>. The queue links the items themselves, so posting allocates nothing.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class LoopItem
{
    /// <summary>The next item in the queue. Only the loop uses it.</summary>
    internal LoopItem? Next;

    /// <summary>
    /// Whether it is a request of the application, of which any number may come at once. Such items keep their order
    /// among each other. But a real loop runs only so many in a turn, and lets all other items overtake the rest. So
    /// frames and timers, and with them the renewal of the session, never wait for a whole burst.
    /// </summary>
    internal virtual bool IsPaced => false;

    /// <summary>Does the work, on the loop. If it throws, the loop fails, and the node ends.</summary>
    public abstract void Run();
}
