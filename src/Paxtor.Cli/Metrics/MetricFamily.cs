using System.Diagnostics.Metrics;
using System.Numerics;

namespace Paxtor.Cli.Metrics;

#pragma warning disable RS0030 // It listens to instruments, and records on none.

/// <summary>The series of one instrument. Thread-safe. A measurement of a known series allocates nothing.</summary>
/// <remarks>The series are searched one by one: the tags of <c>paxtor node</c> have at most seven values.</remarks>
internal sealed class MetricFamily
{
    /// <summary>What OpenTelemetry uses for a histogram without advice.</summary>
    private static readonly double[] DefaultBounds =
    [
        0,
        5,
        10,
        25,
        50,
        75,
        100,
        250,
        500,
        750,
        1000,
        2500,
        5000,
        7500,
        10000,
    ];

    private readonly Lock adding = new();

    /// <summary>Whether a measurement is the whole value, and not a change.</summary>
    private readonly bool isAbsolute;

    /// <summary>Replaced as a whole, so that readers need no lock.</summary>
    private Series[] series = [];

    public MetricFamily(Instrument instrument)
    {
        Instrument = instrument;
        Type kind = instrument.GetType().GetGenericTypeDefinition();
        isAbsolute = instrument.IsObservable || kind == typeof(Gauge<>);
        IsCounter = kind == typeof(Counter<>) || kind == typeof(ObservableCounter<>);
        if (kind == typeof(Histogram<>))
            Bounds = AdviceOf<double>(instrument)
                ?? AdviceOf<int>(instrument)
                ?? AdviceOf<long>(instrument)
                ?? DefaultBounds;
    }

    public Instrument Instrument { get; }

    /// <summary>Whether its values only grow.</summary>
    public bool IsCounter { get; }

    /// <summary>The upper bounds of a histogram's buckets. Null for other kinds.</summary>
    public double[]? Bounds { get; }

    public Series[] Series => Volatile.Read(ref series);

    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        Series found = Find(tags) ?? Add(tags);
        if (isAbsolute)
            found.Set(value);
        else
            found.Add(value);
    }

    /// <summary>Forgets all series.</summary>
    public void Clear() => Volatile.Write(ref series, []);

    private static double[]? AdviceOf<T>(Instrument instrument)
        where T : struct, INumberBase<T> =>
        (instrument as Histogram<T>)?.Advice?.HistogramBucketBoundaries?.Select(double.CreateChecked).ToArray();

    private Series? Find(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        foreach (Series known in Series)
        {
            if (known.Has(tags))
                return known;
        }

        return null;
    }

    private Series Add(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        lock (adding)
        {
            if (Find(tags) is { } raced)
                return raced;
            Series added = new([.. tags], Bounds);
            Volatile.Write(ref series, [.. series, added]);
            return added;
        }
    }
}
