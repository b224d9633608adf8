using Paxtor.Coordination;
using Paxtor.Foundation.Boundary;
using Paxtor.Locks;
using Paxtor.Loop;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>
/// Reads the queues of the locks for which requests wait, whenever they have changed, and finds the deadlocks in them.
/// Thread-safe.
/// </summary>
internal sealed class WaitingLocks : IDisposable
{
    /// <summary>The number of locks among which deadlocks are searched.</summary>
    public const int MaxLocks = 1_000;

    /// <summary>The number of entries that are read of each queue.</summary>
    private const int MaxEntries = 100;

    private readonly ICoordinationStore store;
    private readonly LiveIndex locks;
    private readonly TimeProvider time;
    private readonly CancellationTokenSource end = new();
    private LockGraph graph = new([]);

    public WaitingLocks(ICoordinationStore store, LiveIndex locks, TimeProvider time)
    {
        this.store = store;
        this.locks = locks;
        this.time = time;
        CancellationToken stopping = end.Token;
        _ = Detached.RunAsync(() => RunAsync(stopping));
    }

    /// <summary>The locks for which requests wait, and what their callers hold.</summary>
    public LockGraph Graph => Volatile.Read(ref graph);

    public void Dispose()
    {
        end.Cancel();
        end.Dispose();
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        Pace pace = new();
        // A list that was read again counts from zero.
        (KeyList? List, long Version) seen = default;
        while (!stopping.IsCancellationRequested)
        {
            long begun = time.GetTimestamp();
            ((KeyList? List, long Version) now, Entry[] waiting) = locks.Read(l =>
                ((l, l.WaitingVersion), (l, l.WaitingVersion) == seen ? [] : l.Waiting.Read(0, MaxLocks))
            );
            if (now != seen)
            {
                try
                {
                    LockKey[] keys = Array.ConvertAll(waiting, static e => LockKey.Parse(e.Key));
                    List<(LockQueue Queue, int)> queues = await store
                        .Loop.RunOnLoopAsync(() => LockReader.ReadAsync(store, keys, MaxEntries))
                        .ConfigureAwait(false);
                    Volatile.Write(ref graph, new LockGraph(queues.Select(static q => q.Queue)));
                    seen = now;
                }
                catch (StoreException)
                {
                    // There is no quorum. The dashboard shows that elsewhere.
                }
            }

            await Task.Delay(pace.After(time.GetElapsedTime(begun)), time, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
