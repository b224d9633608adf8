using System.Diagnostics.Metrics;
using System.Numerics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using Paxtor.Cli.Metrics;

namespace Paxtor.Cli.Tests.Metrics;

/// <summary>The exporter of <c>paxtor node</c>. Each test has a meter of its own, which no node disturbs.</summary>
public sealed class MetricCollectorTests : IDisposable
{
    private static readonly KeyValuePair<string, object?>[][] TagSets =
    [
        [],
        [new("paxtor.cluster.name", "a \"b\" \\ c\nd é"), new("paxtor.node.name", "n1@host")],
    ];

    private readonly Meter meter = new($"Test{Guid.NewGuid():N}");
    private readonly MetricCollector collector;

    public MetricCollectorTests() => collector = new MetricCollector(meter.Name);

    public void Dispose()
    {
        collector.Dispose();
        meter.Dispose();
    }

    [Fact]
    public async Task EachInstrument_HasTheNamesLabelsAndValues_OfOpenTelemetrysExporter()
    {
        int port = OwnPorts.Take();
        using MeterProvider reference = Sdk.CreateMeterProviderBuilder()
            .AddMeter(meter.Name)
            .AddPrometheusHttpListener(o => (o.Host, o.Port) = ("127.0.0.1", port))
            .Build();
        Instrument[] instruments = Instruments.All();
        foreach (Instrument instrument in instruments)
        {
            bool copied = Copy<int>(instrument) || Copy<long>(instrument) || Copy<double>(instrument);
            Assert.True(copied, instrument.Name);
        }

        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Wait.Limit };
        string[] expected = Lines(await http.GetStringAsync($"http://127.0.0.1:{port}/metrics"));
        Assert.Equal(instruments.Length, expected.Count(static l => l.StartsWith("# TYPE", StringComparison.Ordinal)));
        Assert.Equal(expected, Lines(collector.Scrape()));

        static string[] Lines(string text) =>
            [
                .. text.Split('\n')
                    .Where(static l => l.Contains("paxtor_", StringComparison.Ordinal))
                    .Where(static l => !l.StartsWith("# UNIT", StringComparison.Ordinal))
                    .Order(StringComparer.Ordinal),
            ];
    }

    [Fact]
    public void Series_ThatIsNoLongerObserved_Vanishes()
    {
        List<Measurement<int>> observed = [new(0)];
        meter.CreateObservableGauge("paxtor.spare", () => observed);
        Assert.Equal(0, Assert.Single(MetricSample.Parse(collector.Scrape())).Value);
        observed.Clear();
        Assert.Empty(collector.Scrape());
    }

    [Fact]
    public void Measurements_OfManyThreads_AreAllCounted()
    {
        Histogram<double> histogram = meter.CreateHistogram<double>("paxtor.wait");
        Parallel.For(0, 100_000, i => histogram.Record(2, new KeyValuePair<string, object?>("half", i % 2)));
        ILookup<string, double> values = MetricSample
            .Parse(collector.Scrape())
            .ToLookup(static s => s.Name, static s => s.Value);
        Assert.Equal([50_000, 50_000], values["paxtor_wait_count"]);
        Assert.Equal([100_000, 100_000], values["paxtor_wait_sum"]);
    }

    [Fact]
    public void Measurement_OfAKnownSeries_AllocatesNothing()
    {
        Counter<long> counter = meter.CreateCounter<long>("paxtor.requests");
        Histogram<double> histogram = meter.CreateHistogram<double>("paxtor.wait");
        // The least of several rounds, since the first ones also create the series and compile code.
        Assert.Equal(0, Enumerable.Range(0, 5).Min(_ => Allocated()));

        long Allocated()
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            counter.Add(1, new KeyValuePair<string, object?>("outcome", "held"));
            histogram.Record(0.5);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    /// <summary>Creates the same instrument in this test's meter, and measures with it.</summary>
    /// <returns>False if its values have another type.</returns>
    private bool Copy<T>(Instrument original)
        where T : struct, INumberBase<T>
    {
        (string name, string? unit, string? help) = (original.Name, original.Unit, original.Description);
        Measurement<T>[] observed = [.. TagSets.Select(static tags => new Measurement<T>(T.CreateChecked(2.5), tags))];
        Instrument? copy = original switch
        {
            Counter<T> => meter.CreateCounter<T>(name, unit, help),
            UpDownCounter<T> => meter.CreateUpDownCounter<T>(name, unit, help),
            Histogram<T> histogram => meter.CreateHistogram(name, unit, help, advice: histogram.Advice),
            ObservableCounter<T> => meter.CreateObservableCounter(name, () => observed, unit, help),
            ObservableUpDownCounter<T> => meter.CreateObservableUpDownCounter(name, () => observed, unit, help),
            ObservableGauge<T> => meter.CreateObservableGauge(name, () => observed, unit, help),
            _ => null,
        };
        // Below all bounds, on one, between two, and above all.
        foreach (double number in (double[])[0, 1, 3, 5_000_000])
        {
            foreach (KeyValuePair<string, object?>[] tags in TagSets)
            {
                (copy as Counter<T>)?.Add(T.CreateChecked(number), tags);
                (copy as UpDownCounter<T>)?.Add(T.CreateChecked(-number), tags);
                (copy as Histogram<T>)?.Record(T.CreateChecked(number), tags);
            }
        }

        return copy is not null;
    }
}
