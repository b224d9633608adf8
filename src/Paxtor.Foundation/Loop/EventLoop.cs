using System.ComponentModel;
using System.Globalization;

namespace Paxtor.Foundation.Loop;

/// <summary>
/// The single logical thread of a node. It runs work items one at a time, in the order in which they were posted. Only
/// they use the state of the node.
/// </summary>
/// <remarks>
/// <see cref="SerialLoop"/> implements it on the thread pool. In the simulator, the loops of a whole cluster share one
/// thread and virtual time. There is no synchronization context. So async methods that await a
/// <see cref="LoopCompletion{T}"/> continue on the loop.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class EventLoop
{
    internal const string StallVariable = "PAXTOR_TEST_STALL_ALLOWANCE";

    /// <summary>
    /// The clock of the node. If the platform allows it, its timestamps include time in which the machine sleeps.
    /// </summary>
    public abstract TimeProvider Time { get; }

    /// <summary>The random numbers of the node. On the loop.</summary>
    public abstract Random Random { get; }

    /// <summary>Whether the calling code runs on this loop.</summary>
    public abstract bool IsCurrent { get; }

    /// <summary>
    /// Added to the node's short deadlines, so that a stall of its machine or of a peer changes no answer. Zero except
    /// in tests, and set before the loop is used. Nothing that safety depends on, such as a lease, may add it.
    /// </summary>
    internal TimeSpan StallAllowance { get; set; }

    /// <summary>
    /// Returns the default of <see cref="StallAllowance"/>. It comes from the environment, so that it also reaches the
    /// nodes that a test does not configure: those of pools, commands, samples and other programs.
    /// </summary>
    internal static TimeSpan ReadStallAllowance() =>
        byte.TryParse(Environment.GetEnvironmentVariable(StallVariable), CultureInfo.InvariantCulture, out byte seconds)
            ? TimeSpan.FromSeconds(seconds)
            : TimeSpan.Zero;

    /// <summary>Queues an item. Thread-safe. In the simulator, other threads must not call it.</summary>
    /// <param name="item">The item. It must not be in the queue. It may be posted again when it runs.</param>
    public abstract void Post(LoopItem item);

    /// <summary>
    /// Queues an item like <see cref="Post(LoopItem)"/>. If the loop is idle, it may run on the calling thread. So call
    /// it only from Paxtor's own threads, such as the log thread, never from a thread of the application.
    /// </summary>
    /// <param name="item">The item. It must not be in the queue.</param>
    public virtual void PostInline(LoopItem item) => Post(item);

    /// <summary>Makes a timer, which is not armed. On the loop.</summary>
    /// <param name="callback">Called on the loop when the timer is due.</param>
    /// <param name="state">Passed to <paramref name="callback"/>.</param>
    public abstract LoopTimer CreateTimer(Action<object?> callback, object? state);

    /// <summary>
    /// Adds a hook that runs at the end of each turn, when all queued items have run. There, code completes a batch or
    /// sends the gathered frames. A hook may post new items.
    /// </summary>
    /// <param name="hook">Called in the order of registration.</param>
    public abstract void AtEndOfTurn(Action hook);

    /// <summary>Queues a delegate. It allocates an item; fast code uses its own <see cref="LoopItem"/>.</summary>
    /// <param name="action">Called on the loop.</param>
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
