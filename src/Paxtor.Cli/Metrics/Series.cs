namespace Paxtor.Cli.Metrics;

/// <summary>The measurements of an instrument that have the same tags. Thread-safe, without locks.</summary>
/// <param name="tags">The tags.</param>
/// <param name="bounds">The ascending, inclusive upper bounds of a histogram's buckets. Null for other kinds.</param>
internal sealed class Series(KeyValuePair<string, object?>[] tags, double[]? bounds)
{
    /// <summary>The number of measurements in each bucket. The last one has no upper bound.</summary>
    private readonly long[] counts = bounds is null ? [] : new long[bounds.Length + 1];
    private double sum;

    public ReadOnlySpan<KeyValuePair<string, object?>> Tags => tags;

    public double Sum => Volatile.Read(ref sum);

    public long CountIn(int bucket) => Volatile.Read(ref counts[bucket]);

    public void Set(double value) => Volatile.Write(ref sum, value);

    public void Add(double value)
    {
        if (bounds is not null)
        {
            int bucket = Array.BinarySearch(bounds, value);
            Interlocked.Increment(ref counts[bucket < 0 ? ~bucket : bucket]);
        }

        double before;
        do before = Sum;
        while (!Interlocked.CompareExchange(ref sum, before + value, before).Equals(before));
    }

    /// <summary>Whether these are its tags. Each instrument passes its tags in one order.</summary>
    public bool Has(ReadOnlySpan<KeyValuePair<string, object?>> others)
    {
        if (others.Length != tags.Length)
            return false;
        for (int i = 0; i < tags.Length; i++)
        {
            if (others[i].Key != tags[i].Key || !Equals(others[i].Value, tags[i].Value))
                return false;
        }

        return true;
    }
}
