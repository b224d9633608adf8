using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Quorum.Telemetry;

/// <summary>The instruments of a voter, under the meter "Paxtor".</summary>
internal static class QuorumMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    private static readonly InstrumentAdvice<int> Sizes = new()
    {
        HistogramBucketBoundaries = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 4096],
    };

    public static readonly Metric Elections = Meter.Counter(
        "paxtor.quorum.elections",
        "{election}",
        "Elections started by this voter."
    );

    public static readonly Metric LeaderChanges = Meter.Counter(
        "paxtor.quorum.leader_changes",
        "{change}",
        "Leader changes seen by this voter."
    );

    public static readonly Metric Proposals = Meter.Counter(
        "paxtor.quorum.proposals",
        "{command}",
        "Commands this voter proposed as leader."
    );

    public static readonly Metric BatchSize = Meter.Histogram(
        "paxtor.quorum.batch.size",
        "{command}",
        "Commands in one log entry.",
        advice: Sizes
    );

    public static readonly Metric CommitDuration = Meter.Histogram(
        "paxtor.quorum.commit.duration",
        "s",
        "Time from proposing an entry until the leader has applied it.",
        advice: PaxtorTelemetry.Seconds
    );

    public static readonly Metric PersistDuration = Meter.Histogram(
        "paxtor.quorum.persist.duration",
        "s",
        "Time from handing a batch to the log worker until it is durable, including the wait for the previous sync.",
        advice: PaxtorTelemetry.Seconds
    );

    public static readonly Metric Watches = Meter.UpDownCounter<long>(
        "paxtor.quorum.watches",
        "{watch}",
        "Watches open on this voter."
    );

    public static readonly Metric Leases = Meter.UpDownCounter<long>(
        "paxtor.quorum.leases",
        "{lease}",
        "Leases in this voter's store."
    );

    public static readonly Metric Refusals = Meter.Counter(
        "paxtor.quorum.refusals",
        "{request}",
        "Requests rejected because a limit was reached."
    );

    public static readonly Metric Snapshots = Meter.Counter(
        "paxtor.quorum.snapshots",
        "{snapshot}",
        "Snapshots taken of this voter's store."
    );

    public static readonly Metric SnapshotDuration = Meter.Histogram(
        "paxtor.quorum.snapshot.duration",
        "s",
        "Time from capturing the store's state until its snapshot is durable.",
        advice: PaxtorTelemetry.Seconds
    );

    public static readonly Metric SyncDuration = Meter.Histogram(
        "paxtor.quorum.sync.duration",
        "s",
        "Duration of one write of the log and its sync to disk (fdatasync).",
        advice: PaxtorTelemetry.Seconds
    );

    public static readonly Metric PendingRequests = Meter.UpDownCounter<int>(
        "paxtor.quorum.requests.pending",
        "{request}",
        "Requests that this voter has accepted and not yet responded to."
    );

    /// <summary>Starts the counters at 0.</summary>
    public static void Publish() => CounterBaselines.Register(AddZeros);

    private static void AddZeros()
    {
        Elections.Add(0);
        LeaderChanges.Add(0);
        Proposals.Add(0);
        Refusals.Add(0);
        Snapshots.Add(0);
    }
}
