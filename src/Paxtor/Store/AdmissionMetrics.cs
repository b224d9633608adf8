using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Store;

/// <summary>The instruments of admission control, under the meter "Paxtor".</summary>
internal static class AdmissionMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    public static readonly Metric Queued = Meter.UpDownCounter<int>(
        "paxtor.client.requests.queued",
        "{request}",
        "Requests queued on this node because the store already has as many as it can answer in time."
    );
}
