using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Reflection;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Foundation;

/// <summary>Makes the series of counters exist, at 0, before their first event. Thread-safe.</summary>
/// <remarks>
/// An exporter creates a series at its first measurement, and Prometheus' <c>increase</c> ignores the value with which
/// a series appears. Adding 0 once would miss an exporter that subscribes later, and nothing announces a subscriber.
/// But every exporter reads the observable instruments before it exports, so one of those adds the zeros each time.
/// </remarks>
internal static class CounterBaselines
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;
    private static readonly ConcurrentDictionary<Action, bool> Sources = new();

    static CounterBaselines()
    {
        Meter.Gauge("paxtor.build.info", Observe, "{build}", "Always 1, with the version of Paxtor.");
        Meter.Counter(
            "paxtor.callback.dropped",
            static () =>
                ApplicationCode.Dropped.Select(static d => new Measurement<long>(
                    d.Value,
                    new KeyValuePair<string, object?>("paxtor.callback.kind", d.Key)
                )),
            "{item}",
            "Log messages, measurements, spans and continuations dropped because the application blocked or threw."
        );
    }

    /// <summary>Calls a method now, and whenever metrics are collected.</summary>
    /// <param name="addZeros">A static method that adds 0 to counters. Passing it again only calls it.</param>
    public static void Register(Action addZeros)
    {
        Sources.TryAdd(addZeros, true);
        addZeros();
    }

    private static Measurement<int>[] Observe()
    {
        foreach (Action addZeros in Sources.Keys)
            addZeros();
        Metric.Flush();
        string? version = typeof(CounterBaselines)
            .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion;
        return [new(1, new KeyValuePair<string, object?>("paxtor.build.version", version))];
    }
}
