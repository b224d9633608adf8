using System.Runtime.CompilerServices;
using Paxtor.Processes;

namespace Paxtor.JobQueues;

/// <summary>
/// The threads of a queue's handlers, to which their awaits return. So a handler that blocks takes no thread from the
/// application's web requests. Thread-safe.
/// </summary>
/// <remarks>
/// Only one thread at a time is called to work, and it calls the next if it leaves items behind. So no item waits for
/// one that blocks, while a batch of short ones wakes few threads.
/// </remarks>
/// <param name="queue">The name of the queue.</param>
/// <param name="workers">The number of handlers that run at a time.</param>
internal sealed class HandlerThreads(string queue, int workers) : SynchronizationContext
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    private readonly Queue<(SendOrPostCallback Code, object? State, ExecutionContext? Flow)> items = [];

    /// <summary>A handler that waits for a task of its own needs a second thread, for the rest of that task.</summary>
    private readonly int maxThreads = 2 * workers;
    private int threads;
    private int idle;

    /// <summary>Whether a thread is on its way to the items.</summary>
    private bool isCalled;
    private bool isClosed;

    public override void Post(SendOrPostCallback d, object? state) => Add(d, state, ExecutionContext.Capture());

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>Runs code without the caller's async-local values.</summary>
    public void Start(SendOrPostCallback code, object? state) => Add(code, state, flow: null);

    /// <summary>Awaiting this object continues on one of the threads.</summary>
    public Awaiter GetAwaiter() => new(this);

    /// <summary>Lets the threads exit as soon as they are idle. Later items still run.</summary>
    public void Close()
    {
        lock (items)
        {
            isClosed = true;
            Monitor.PulseAll(items);
        }
    }

    private void Add(SendOrPostCallback code, object? state, ExecutionContext? flow)
    {
        lock (items)
        {
            items.Enqueue((code, state, flow));
            Call();
        }
    }

    /// <summary>Under the lock.</summary>
    private void Call()
    {
        if (isCalled)
            return;
        isCalled = true;
        if (idle > 0)
        {
            Monitor.Pulse(items);
        }
        else if (threads < maxThreads)
        {
            threads++;
            new Thread(() => Work(isOwnThread: true)) { IsBackground = true, Name = $"Paxtor {queue}" }.UnsafeStart();
        }
        else
        {
            // The item may be what all threads wait for.
            ThreadPool.UnsafeQueueUserWorkItem(static t => t.Work(isOwnThread: false), this, preferLocal: false);
        }
    }

    private void Work(bool isOwnThread)
    {
        SetSynchronizationContext(this);
        AmbientState ambient = new();
        for (bool wasCalled = true; TryRunNext(wasCalled, isOwnThread); wasCalled = false)
            ambient.Restore();
        SetSynchronizationContext(null);
    }

    /// <summary>A method of its own, so that an idle thread does not keep its last item alive.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool TryRunNext(bool wasCalled, bool isOwnThread)
    {
        (SendOrPostCallback Code, object? State, ExecutionContext? Flow) item;
        lock (items)
        {
            isCalled &= !wasCalled;
            bool mayWait = isOwnThread;
            while (!items.TryDequeue(out item))
            {
                if (!mayWait || isClosed)
                {
                    threads -= isOwnThread ? 1 : 0;
                    return false;
                }

                idle++;
                mayWait = Monitor.Wait(items, IdleTime);
                idle--;
                isCalled = false;
            }

            if (items.Count > 0)
                Call();
        }

        if (item.Flow is not null)
            ExecutionContext.Restore(item.Flow);
        item.Code(item.State);
        return true;
    }

    internal readonly struct Awaiter(HandlerThreads threads) : INotifyCompletion
    {
        public bool IsCompleted => Current == threads;

        public void OnCompleted(Action continuation) => threads.Post(static c => ((Action)c!)(), continuation);

        public void GetResult() { }
    }
}
