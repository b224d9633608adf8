using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Quorum.Client;

/// <summary>The instruments of a client of the quorum, under the meter "Paxtor".</summary>
internal static class ClientMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    public static readonly Metric Active = Meter.UpDownCounter<int>(
        "paxtor.client.requests.active",
        "{request}",
        "Pending requests from this node to the voters, including those waiting to be sent."
    );

    public static readonly Metric Duration = Meter.Histogram(
        "paxtor.client.request.duration",
        "s",
        "Duration of a request from this node to the voters, until its response or timeout.",
        advice: PaxtorTelemetry.Seconds
    );
}
