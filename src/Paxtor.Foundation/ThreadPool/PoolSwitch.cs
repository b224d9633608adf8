using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Paxtor.Foundation.Pool;

/// <summary>
/// Await it to continue on a thread of the pool. While the pool is blocked, the code continues on the thread of
/// <see cref="PoolGuard"/>. For code that must leave its current thread.
/// </summary>
internal readonly struct PoolSwitch : ICriticalNotifyCompletion
{
    private static readonly Continuations Queue = new();

    /// <summary>Always false, because the thread always changes.</summary>
    public bool IsCompleted => false;

    /// <inheritdoc cref="GuardedWork.Look"/>
    public static void Look() => Queue.Look();

    /// <summary>Returns the awaiter.</summary>
    public PoolSwitch GetAwaiter() => this;

    /// <summary>Does nothing.</summary>
    public void GetResult()
    {
        // There is no result.
    }

    /// <inheritdoc/>
    public void OnCompleted(Action continuation) => Queue.Add(continuation);

    /// <inheritdoc/>
    public void UnsafeOnCompleted(Action continuation) => Queue.Add(continuation);

    /// <summary>
    /// The continuations that wait for a thread. An item of the pool runs one of them. If there are more, it first
    /// schedules another item.
    /// </summary>
    private sealed class Continuations : GuardedWork
    {
        private readonly ConcurrentQueue<Action> queue = new();

        public void Add(Action continuation)
        {
            queue.Enqueue(continuation);
            Schedule();
        }

        protected override void Run()
        {
            // One at a time, because many handshakes must not delay the loops on the guard's thread.
            if (!queue.TryDequeue(out Action? next))
                return;
            if (!queue.IsEmpty)
                Schedule();
            next();
        }
    }
}
