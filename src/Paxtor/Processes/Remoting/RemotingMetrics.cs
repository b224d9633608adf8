using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Processes;

/// <summary>Metrics of calls between nodes.</summary>
internal static class RemotingMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    /// <summary>
    /// Without tags. A call takes about a microsecond, and a tag with the method's name would cost more than that.
    /// </summary>
    public static readonly Metric CallDuration = Meter.Histogram<double>(
        "paxtor.process.call.duration",
        "s",
        "Time from calling an actor on another node to its reply. Only answered calls are recorded.",
        advice: PaxtorTelemetry.Seconds
    );
}
