using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Paxtor.Cli.Metrics;

/// <summary>Adds up the measurements of a meter, from its own creation on. Thread-safe.</summary>
/// <remarks>
/// OpenTelemetry's Prometheus exporters are prereleases, and cannot share the port of the probes: one needs ASP.NET
/// Core, the other an <see cref="System.Net.HttpListener"/>, and their serializer is internal.
/// </remarks>
internal sealed class MetricCollector : IDisposable
{
    private readonly MeterListener listener = new();
    private readonly ConcurrentDictionary<Instrument, MetricFamily> families = new();
    private readonly Lock scraping = new();

    public MetricCollector(string meter)
    {
        listener.InstrumentPublished = (instrument, l) =>
        {
            if (instrument.Meter.Name == meter)
                l.EnableMeasurementEvents(instrument, families.GetOrAdd(instrument, static i => new MetricFamily(i)));
        };
        listener.SetMeasurementEventCallback<int>(static (_, v, tags, f) => ((MetricFamily)f!).Record(v, tags));
        listener.SetMeasurementEventCallback<long>(static (_, v, tags, f) => ((MetricFamily)f!).Record(v, tags));
        listener.SetMeasurementEventCallback<double>(static (_, v, tags, f) => ((MetricFamily)f!).Record(v, tags));
        listener.Start();
    }

    /// <summary>Returns the present values in Prometheus' text format.</summary>
    public string Scrape()
    {
        lock (scraping)
        {
            // A series that is no longer observed must vanish, such as a former leader's number of spare voters.
            foreach (MetricFamily family in families.Values.Where(static f => f.Instrument.IsObservable))
                family.Clear();
            listener.RecordObservableInstruments();
            return PrometheusText.Write(families.Values);
        }
    }

    public void Dispose() => listener.Dispose();
}
