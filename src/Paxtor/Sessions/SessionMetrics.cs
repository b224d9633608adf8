using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Sessions;

/// <summary>The instruments of sessions, under the meter "Paxtor". Thread-safe.</summary>
internal static class SessionMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    private static readonly Metric RenewalDuration = Meter.Histogram(
        "paxtor.session.renewal.duration",
        "s",
        "Round-trip time of a session renewal.",
        advice: PaxtorTelemetry.Seconds
    );

    private static readonly Metric SessionsLost = Meter.Counter(
        "paxtor.session.lost",
        "{session}",
        "Sessions that this node lost unexpectedly."
    );

    private static readonly Metric SessionsRevoked = Meter.Counter(
        "paxtor.session.revoked",
        "{session}",
        "Sessions of crashed nodes that this node has revoked."
    );

    /// <summary>Starts the counters at 0.</summary>
    public static void Publish() => CounterBaselines.Register(AddZeros);

    public static void Renewed(double seconds) => RenewalDuration.Record(seconds);

    public static void Crashed() => SessionsRevoked.Add(1);

    public static void Lost(SessionLoss loss) => SessionsLost.Add(1, Tag(loss));

    private static void AddZeros()
    {
        SessionsRevoked.Add(0);
        SessionsLost.Add(0, Tag(SessionLoss.Expired));
        SessionsLost.Add(0, Tag(SessionLoss.LeaseGone));
    }

    private static KeyValuePair<string, object?> Tag(SessionLoss loss) =>
        new("paxtor.session.loss", loss == SessionLoss.Expired ? "expired" : "lease_gone");
}
