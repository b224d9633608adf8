using System.Runtime.CompilerServices;
using Paxtor.Foundation.Pool;

namespace Paxtor.Foundation;

/// <summary>
/// A thread that all nodes of the OS process share. It starts on demand, and exits once it is idle and no node is left,
/// since it would keep a plug-in loaded. It stays while a node runs, which may not get another thread. Thread-safe.
/// </summary>
/// <param name="name">The name of the thread.</param>
/// <param name="work">Returns the milliseconds until its next call, or <see cref="Timeout.Infinite"/> if idle.</param>
/// <param name="priority">The priority of the thread.</param>
internal sealed class SharedThread(string name, Func<int> work, ThreadPriority priority = ThreadPriority.Normal)
{
    private readonly object gate = new();
    private bool isWoken;

    public bool Runs { get; private set; }

    /// <summary>Has the work called again, after any call that is in progress.</summary>
    /// <exception cref="OutOfMemoryException">The system allows no more threads. The next call tries again.</exception>
    public void Wake()
    {
        lock (gate)
        {
            if (!Runs)
            {
                Thread thread = new(Run) { IsBackground = true, Name = name };
                thread.Priority = priority;
                thread.UnsafeStart();
            }

            Runs = isWoken = true;
            Monitor.Pulse(gate);
        }
    }

    private void Run()
    {
        PoolGuard.LastLoopEnded += Wake;
        while (Sleep(CallWork())) { }
        PoolGuard.LastLoopEnded -= Wake;
    }

    /// <summary>Not inlined, since its variables would keep a disposed node alive while the thread sleeps.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private int CallWork() => work();

    private bool Sleep(int milliseconds)
    {
        lock (gate)
        {
            Runs = isWoken || milliseconds != Timeout.Infinite || PoolGuard.HasLoops;
            if (Runs && !isWoken)
                Monitor.Wait(gate, milliseconds);
            isWoken = false;
            return Runs;
        }
    }
}
