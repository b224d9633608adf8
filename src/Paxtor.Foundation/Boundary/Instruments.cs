using System.Diagnostics.Metrics;

namespace Paxtor.Foundation.Boundary;

/// <summary>
/// Creates instruments. That calls the application's listeners, and their exception in a static constructor would be
/// thrown again at every use of the class.
/// </summary>
#pragma warning disable RS0030 // Each is wrapped in a Metric.
internal static class Instruments
{
    extension(Meter meter)
    {
        public Metric Counter(string name, string unit, string text) =>
            Create(() => meter.CreateCounter<long>(name, unit, text));

        public Metric UpDownCounter<T>(string name, string unit, string text)
            where T : struct => Create(() => meter.CreateUpDownCounter<T>(name, unit, text));

        public Metric Histogram<T>(string name, string unit, string text, InstrumentAdvice<T> advice)
            where T : struct => Create(() => meter.CreateHistogram(name, unit, text, advice: advice));

        public void Gauge<T>(string name, Func<IEnumerable<Measurement<T>>> read, string unit, string text)
            where T : struct => Create(() => meter.CreateObservableGauge(name, read, unit, text));

        public void Counter<T>(string name, Func<IEnumerable<Measurement<T>>> read, string unit, string text)
            where T : struct => Create(() => meter.CreateObservableCounter(name, read, unit, text));

        public void UpDownCounter<T>(string name, Func<IEnumerable<Measurement<T>>> read, string unit, string text)
            where T : struct => Create(() => meter.CreateObservableUpDownCounter(name, read, unit, text));
    }

    private static Metric Create(Func<Instrument> create) =>
        new(ApplicationCode.Get(ApplicationCode.Measurement, static c => c(), create));
}
