namespace Paxtor.Sessions;

/// <summary>
/// Notifies many resources that they are lost, so that the code of one owner delays no other. First all tokens are
/// cancelled, then their callbacks run, which includes code that awaits a cancelled delay. They run on separate
/// threads, because the thread pool itself may be stuck.
/// </summary>
internal sealed class LostNotifier
{
    /// <summary>The limit for threads. Beyond it, callbacks wait until another one returns.</summary>
    private const int MaxThreads = 1_024;

    private readonly ManualResetEventSlim returned = new();
    private readonly SessionResource[] called;
    private int taken;
    private int left;

    /// <summary>Cancels the tokens of all resources. Runs no code of the application.</summary>
    public LostNotifier(SessionResource[] resources)
    {
        // Owners with FailFast have little time to stop, so their callbacks come first.
        called = [.. Array.FindAll(resources, static r => r.MarkLost()).OrderByDescending(static r => r.MustEndNode)];
        left = called.Length;
        // Actors mark a handler and then check for the loss without a barrier of their own, to keep calls fast.
        Interlocked.MemoryBarrierProcessWide();
    }

    /// <summary>Runs the callbacks. Returns when all have returned, or after a time.</summary>
    public void RunCallbacks(TimeSpan timeout)
    {
        if (called.Length == 0)
            return;
        // Quick callbacks are done before many threads have started.
        for (int threads = 0; threads < MaxThreads && Volatile.Read(ref taken) < called.Length; threads++)
        {
            try
            {
                new Thread(Run) { IsBackground = true, Name = "Paxtor lost signals" }.UnsafeStart();
            }
            catch (OutOfMemoryException)
            {
                // The system allows no more threads.
                Run();
            }
        }

        returned.Wait(timeout);
    }

    private void Run()
    {
        while (Interlocked.Increment(ref taken) is var number && number <= called.Length)
        {
            called[number - 1].RunLostCallbacks();
            if (Interlocked.Decrement(ref left) == 0)
                returned.Set();
        }
    }
}
