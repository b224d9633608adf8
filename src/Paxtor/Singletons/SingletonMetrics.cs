using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Hosting;

/// <summary>Metrics of singletons, by their keys.</summary>
internal static class SingletonMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    private static readonly Metric Running = Meter.UpDownCounter<int>(
        "paxtor.singleton.running",
        "{singleton}",
        "Cluster singletons running on this node."
    );

    private static readonly Metric Starts = Meter.Counter(
        "paxtor.singleton.starts",
        "{start}",
        "Times that a cluster singleton started on this node."
    );

    private static readonly Metric Faults = Meter.Counter(
        "paxtor.singleton.faults",
        "{fault}",
        "Cluster singletons that threw an exception on this node."
    );

    private static readonly Metric GivenUp = Meter.Counter(
        "paxtor.singleton.retries.exhausted",
        "{run}",
        "Runs of scheduled jobs that were given up at MaxRetries."
    );

    /// <summary>Boundaries from a second to a day.</summary>
    private static readonly InstrumentAdvice<double> Runs = new()
    {
        HistogramBucketBoundaries = [1, 5, 15, 60, 300, 900, 3_600, 14_400, 86_400],
    };

    private static readonly Metric Delay = Meter.Histogram(
        "paxtor.singleton.run.delay",
        "s",
        "Delay between the due time of a scheduled run and its start.",
        advice: Runs
    );

    private static readonly Metric Duration = Meter.Histogram(
        "paxtor.singleton.run.duration",
        "s",
        "Duration of a scheduled run.",
        advice: Runs
    );

    private static readonly ConcurrentDictionary<SingletonRegistration, DateTimeOffset> NextDue = new();

    /// <summary>Of all singletons that this program has had. Exporters do not forget a series either.</summary>
    private static readonly ConcurrentDictionary<string, KeyValuePair<string, object?>> Tags = new(
        StringComparer.Ordinal
    );

    static SingletonMetrics() =>
        Meter.Gauge(
            "paxtor.singleton.due",
            static () => NextDue.Select(static d => new Measurement<long>(d.Value.ToUnixTimeSeconds(), Tag(d.Key))),
            "s",
            "The earliest due time without a completed run, as Unix time in seconds. Reported only by the node that "
                + "owns the singleton."
        );

    /// <summary>Starts the counters of a singleton at 0, also on a node where it is only a standby.</summary>
    public static void Publish(SingletonRegistration registration)
    {
        Tags.TryAdd(registration.Key.ToString(), Tag(registration));
        CounterBaselines.Register(AddZeros);
    }

    /// <summary>Sets the due time of the present or next run; null when this node does not own the singleton.</summary>
    public static void DueAt(SingletonRegistration registration, DateTimeOffset? due)
    {
        if (due is { } time)
            NextDue[registration] = time;
        else
            NextDue.TryRemove(registration, out _);
    }

    public static void Delayed(SingletonRegistration registration, TimeSpan delay) =>
        Delay.Record(Math.Max(0, delay.TotalSeconds), Tag(registration));

    /// <param name="registration">The singleton.</param>
    /// <param name="took">How long it ran.</param>
    /// <param name="end">How it ended.</param>
    public static void Ran(SingletonRegistration registration, TimeSpan took, TenureEndKind end) =>
        Duration.Record(
            took.TotalSeconds,
            Tag(registration),
            new KeyValuePair<string, object?>(
                "paxtor.singleton.outcome",
                end switch
                {
                    TenureEndKind.Completed => "returned",
                    TenureEndKind.Faulted => "failed",
                    TenureEndKind.Cancelled => "cancelled",
                    _ => "interrupted",
                }
            )
        );

    public static void Started(SingletonRegistration registration)
    {
        Running.Add(1, Tag(registration));
        Count(Starts, 1, registration);
    }

    public static void Ended(SingletonRegistration registration) => Count(Running, -1, registration);

    public static void Faulted(SingletonRegistration registration) => Count(Faults, 1, registration);

    public static void Exhausted(SingletonRegistration registration) => Count(GivenUp, 1, registration);

    private static void Count(Metric counter, int change, SingletonRegistration registration)
    {
        counter.Add(change, Tag(registration));
        Metric.CatchUp();
    }

    private static void AddZeros()
    {
        foreach (KeyValuePair<string, object?> tag in Tags.Values)
        {
            Starts.Add(0, tag);
            Faults.Add(0, tag);
            GivenUp.Add(0, tag);
        }
    }

    private static KeyValuePair<string, object?> Tag(SingletonRegistration registration) =>
        new("paxtor.singleton.key", registration.Key.ToString());
}
