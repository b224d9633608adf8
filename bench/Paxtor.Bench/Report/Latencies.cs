namespace Paxtor.Bench.Reporting;

/// <summary>
/// Counts times in classes, each 1/32 as wide as its times. So the counts of many processes can be sent and added. A
/// quantile is exact to 3 %. Concurrent callers may add single times, which allocates nothing.
/// </summary>
internal sealed class Latencies
{
    private const int Steps = 32;

    /// <summary>The approximate size of an object.</summary>
    public const int Bytes = (64 * Steps * sizeof(long)) + 64;

    private readonly long[] counts = new long[64 * Steps];

    public long Count => counts.Sum();

    /// <summary>Adds a time.</summary>
    /// <param name="ticks">The time, in ticks of <see cref="TimeProvider.System"/>'s timestamps.</param>
    public void Add(long ticks) => Interlocked.Increment(ref counts[ClassOf(Math.Max(1, ticks))]);

    public void Add(Latencies other) => Add(other.Sparse());

    /// <summary>Adds the counts that <see cref="Sparse"/> returned.</summary>
    public void Add(long[] sparse)
    {
        for (int i = 0; i < sparse.Length; i += 2)
            counts[sparse[i]] += sparse[i + 1];
    }

    /// <summary>Returns the classes that are not empty: class, count, class, count …</summary>
    public long[] Sparse() =>
        [.. Enumerable.Range(0, counts.Length).Where(i => counts[i] > 0).SelectMany(i => new[] { i, counts[i] })];

    /// <summary>Returns the time that a share of all times does not exceed, in microseconds.</summary>
    public double At(double share)
    {
        if (Count == 0)
            return double.NaN;
        long rank = IndexOf(share, Count);
        int at = 0;
        for (long seen = counts[0]; seen <= rank; seen += counts[at])
            at++;
        int power = at / Steps;
        double ticks = Math.ScaleB(1 + ((at % Steps + 0.5) / Steps), power);
        return ticks * 1e6 / TimeProvider.System.TimestampFrequency;
    }

    /// <summary>Returns the index of a quantile in sorted values, by the nearest-rank method.</summary>
    public static long IndexOf(double share, long count) =>
        Math.Max(0, (long)Math.Ceiling(Math.Round((decimal)share, 15) * count) - 1);

    private static int ClassOf(long ticks)
    {
        int power = 63 - (int)long.LeadingZeroCount(ticks);
        return (power * Steps) + (int)((ticks - (1L << power)) * (double)Steps / (1L << power));
    }
}
