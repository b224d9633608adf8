using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Locks;

/// <summary>The instruments of locks, under the meter "Paxtor". Thread-safe.</summary>
internal static class LockMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    private static readonly string[] Outcomes =
    [
        "acquired",
        "held",
        "timeout",
        "no_quorum",
        "cancelled",
        "limit",
        "error",
    ];

    /// <summary>Locks are held for milliseconds and for days.</summary>
    private static readonly InstrumentAdvice<double> LongSeconds = new()
    {
        HistogramBucketBoundaries =
        [
            0.001,
            0.005,
            0.01,
            0.05,
            0.1,
            0.5,
            1,
            5,
            10,
            30,
            60,
            300,
            900,
            3600,
            21600,
            86400,
        ],
    };

    private static readonly Metric WaitDuration = Meter.Histogram(
        "paxtor.lock.wait.duration",
        "s",
        "Time from requesting a lock to acquiring it.",
        advice: PaxtorTelemetry.Seconds
    );

    private static readonly Metric HoldDuration = Meter.Histogram(
        "paxtor.lock.hold.duration",
        "s",
        "Time from acquiring a lock to releasing or losing it.",
        advice: LongSeconds
    );

    private static readonly Metric Requests = Meter.Counter(
        "paxtor.lock.requests",
        "{request}",
        "Completed lock requests, by outcome."
    );

    private static readonly Metric HeldLocks = Meter.UpDownCounter<int>(
        "paxtor.lock.held",
        "{lock}",
        "Locks held by owners on this node."
    );

    private static readonly Metric Waiters = Meter.UpDownCounter<int>(
        "paxtor.lock.waiters",
        "{request}",
        "Pending lock requests."
    );

    private static readonly Metric LocksLost = Meter.Counter(
        "paxtor.lock.lost",
        "{lock}",
        "Locks lost with a session."
    );

    /// <summary>Starts the counters at 0.</summary>
    public static void Publish() => CounterBaselines.Register(AddZeros);

    public static void Waited(double seconds) => WaitDuration.Record(seconds);

    public static void Held(double seconds)
    {
        HoldDuration.Record(seconds);
        Metric.CatchUp();
    }

    public static void WaitersChanged(int by) => Waiters.Add(by);

    public static void HeldChanged(int by) => HeldLocks.Add(by);

    public static void Answered(LockStatus status)
    {
        if (Requests.Enabled)
            Count(
                status switch
                {
                    LockStatus.Acquired => "acquired",
                    LockStatus.Held => "held",
                    _ => "no_quorum",
                }
            );
        Metric.CatchUp();
    }

    public static void Failed(Exception error)
    {
        if (!Requests.Enabled)
            return;
        Count(
            error switch
            {
                TimeoutException => "timeout",
                OperationCanceledException => "cancelled",
                QuorumUnavailableException => "no_quorum",
                LimitReachedException => "limit",
                _ => "error",
            }
        );
        Metric.CatchUp();
    }

    public static void Lost() => LocksLost.Add(1);

    private static void AddZeros()
    {
        LocksLost.Add(0);
        foreach (string outcome in Outcomes)
            Count(outcome, 0);
    }

    private static void Count(string outcome, int requests = 1) =>
        Requests.Add(requests, new KeyValuePair<string, object?>("paxtor.lock.outcome", outcome));
}
