using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Paxtor.Foundation.Boundary;

/// <summary>A counter or histogram whose listeners run behind an <see cref="Outlet{T}"/>. Thread-safe.</summary>
/// <param name="instrument">Null if a listener has prevented its creation.</param>
internal sealed class Metric(Instrument? instrument)
{
    private static readonly Outlet<Item> Queue = new("Paxtor metrics", 65_536, Deliver, TimeProvider.System);

    /// <summary>What the full queue refused of each counter. Otherwise its total would stay wrong.</summary>
    private static readonly ConcurrentDictionary<(Instrument Of, Tag First, Tag Second), double> Owed = new();
    private static bool owes;

    public bool Enabled => instrument is { Enabled: true };

    /// <inheritdoc cref="Outlet{T}.CatchUp"/>
    public static void CatchUp() => Queue.CatchUp();

    /// <summary>Briefly waits for the queued measurements. Not on a thread of a node.</summary>
    public static void Flush() => Flush(Queue.Patience);

    /// <inheritdoc cref="Outlet{T}.Flush"/>
    public static void Flush(TimeSpan limit) => Queue.Flush(limit);

    public void Add(long change, Tag first = default, Tag second = default)
    {
        if (!Enabled || Queue.TryAdd(new Item(instrument!, change, first, second)))
            return;
        Owed.AddOrUpdate((instrument!, first, second), static (_, c) => c, static (_, sum, c) => sum + c, change);
        Volatile.Write(ref owes, true);
    }

    public void Record(double value, Tag first = default, Tag second = default)
    {
        if (Enabled && !Queue.TryAdd(new Item(instrument!, value, first, second)))
            ApplicationCode.Drop(ApplicationCode.Measurement);
    }

    private static void Deliver(Item item)
    {
        ApplicationCode.Run(ApplicationCode.Measurement, static i => i.Publish(), item);
        if (!Volatile.Read(ref owes) || !Interlocked.Exchange(ref owes, false))
            return;
        foreach (var series in Owed.Keys)
        {
            Owed.TryRemove(series, out double sum);
            item = new Item(series.Of, sum, series.First, series.Second);
            ApplicationCode.Run(ApplicationCode.Measurement, static i => i.Publish(), item);
        }
    }

    private readonly record struct Item(Instrument Of, double Value, Tag First, Tag Second)
    {
        public void Publish()
        {
            if (Of is Instrument<int>)
                Publish((int)Value);
            else if (Of is Instrument<long>)
                Publish((long)Value);
            else
                Publish(Value);
        }

        private void Publish<T>(T value)
            where T : struct
        {
            ReadOnlySpan<Tag> tags = [First, Second];
            tags = tags[..((First.Key is null ? 0 : 1) + (Second.Key is null ? 0 : 1))];
#pragma warning disable RS0030 // This is the boundary.
            (Of as Counter<T>)?.Add(value, tags);
            (Of as UpDownCounter<T>)?.Add(value, tags);
            (Of as Histogram<T>)?.Record(value, tags);
#pragma warning restore RS0030
        }
    }
}
