using Paxtor.Foundation.Time;

namespace Paxtor.Foundation.Loop;

/// <summary>
/// The single logical thread of a node, which runs work items one at a time in the order they were posted. Only these
/// items may access the node's state.
/// </summary>
/// <remarks>
/// <see cref="SerialLoop"/> implements it on the thread pool. In the simulator, all loops of a cluster share one thread
/// and a virtual clock. There is no synchronization context; async methods stay on the loop by awaiting a
/// <see cref="LoopCompletion{T}"/>.
/// </remarks>
internal abstract class EventLoop
{
    /// <summary>
    /// The node's clock. Where the platform supports it, timestamps keep advancing while the machine is suspended.
    /// </summary>
    public abstract TimeProvider Time { get; }

    /// <summary>The node's random number generator. Use it only on the loop.</summary>
    public abstract Random Random { get; }

    /// <summary>Whether the calling code runs on this loop.</summary>
    public abstract bool IsCurrent { get; }

    /// <summary>The timeouts of the node, on the clock <see cref="Time"/>. Set before the loop is used.</summary>
    internal NodeTimeouts Timeouts { get; set; } = NodeTimeouts.Default;

    /// <summary>Queues a work item. Thread-safe, except in the simulator.</summary>
    /// <param name="item">
    /// The item, which must not be queued already. It can be posted again once it starts running.
    /// </param>
    public abstract void Post(LoopItem item);

    /// <summary>
    /// Queues a work item like <see cref="Post(LoopItem)"/>, but may run an idle loop on the calling thread.
    /// </summary>
    /// <param name="item">The item, which must not be queued already.</param>
    /// <remarks>
    /// It is meant for Paxtor's own threads, such as the log thread. Under a synchronization context or a custom task
    /// scheduler, it only queues the item.
    /// </remarks>
    public virtual void PostInline(LoopItem item) => Post(item);

    /// <summary>Creates a disarmed timer. Must be called on the loop.</summary>
    /// <param name="callback">Called on the loop when the timer is due.</param>
    /// <param name="state">Passed to <paramref name="callback"/>.</param>
    public abstract LoopTimer CreateTimer(Action<object?> callback, object? state);

    /// <summary>
    /// Registers a hook that runs at the end of each turn, after the queued items, for example to complete a batch or
    /// flush frames. A hook may post new items.
    /// </summary>
    /// <param name="hook">Called in the order of registration.</param>
    public abstract void AtEndOfTurn(Action hook);

    /// <summary>Queues a delegate. This allocates, so hot paths should post their own <see cref="LoopItem"/>.</summary>
    /// <param name="action">Called on the event loop.</param>
    /// <param name="state">Passed to <paramref name="action"/>.</param>
    /// <typeparam name="TState">The type of the state.</typeparam>
    public void Post<TState>(Action<TState> action, TState state) => Post(new DelegateItem<TState>(action, state));

    /// <summary>Queues a delegate for a request of the application. See <see cref="LoopItem.IsPaced"/>.</summary>
    internal void PostPaced<TState>(Action<TState> action, TState state) => Post(new PacedItem<TState>(action, state));

    /// <summary>Throws if the calling code does not run on this loop.</summary>
    /// <exception cref="InvalidOperationException">The calling code does not run on this loop.</exception>
    public void AssertCurrent()
    {
        if (!IsCurrent)
            throw new InvalidOperationException("This state belongs to an event loop, and the caller is not on it.");
    }

    private class DelegateItem<TState>(Action<TState> action, TState state) : LoopItem
    {
        public sealed override void Run() => action(state);
    }

    private sealed class PacedItem<TState>(Action<TState> action, TState state) : DelegateItem<TState>(action, state)
    {
        internal override bool IsPaced => true;
    }
}
