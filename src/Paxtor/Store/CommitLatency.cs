using Paxtor.Coordination;

namespace Paxtor.Store;

/// <summary>
/// Estimates how long this node's writes take, from a sample of them, so that a busy node does not read the clock for
/// each. On the loop.
/// </summary>
internal sealed class CommitLatency
{
    /// <summary>The number of writes after <see cref="Reset"/> that are all measured.</summary>
    private const int FirstWrites = 16;

    /// <summary>A prime, so that the sample does not keep step with a caller's pattern of requests.</summary>
    private const int BusyStride = 61;

    private long skipped;
    private int measured;
    private int stride = 1;

    /// <summary>The number of writes that the measurements since <see cref="Reset"/> stand for.</summary>
    public long Count { get; private set; }

    /// <summary>The estimated sum of their latencies.</summary>
    public TimeSpan Sum { get; private set; }

    /// <summary>Returns for how many writes a transaction stands; 0 if it is not to be measured.</summary>
    public int Weigh(Transaction transaction)
    {
        // Nobody waits for the commit of a release, which may therefore be delayed on purpose.
        if (++skipped < stride || transaction.Ordered is not null || transaction.IsReadOnly)
            return 0;
        int weight = stride;
        skipped = 0;
        if (stride == 1 && ++measured == FirstWrites)
            stride = BusyStride;
        return weight;
    }

    public void Add(TimeSpan latency, int weight)
    {
        Count += weight;
        Sum += latency * weight;
    }

    public void Reset() => (Count, Sum, measured, stride) = (0, TimeSpan.Zero, 0, 1);
}
