using System.Diagnostics.Metrics;
using Paxtor.Foundation;

namespace Paxtor.Quorum.Voter;

/// <summary>The instruments of a voter, under the meter "Paxtor".</summary>
internal static class QuorumMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    private static readonly InstrumentAdvice<int> Sizes = new()
    {
        HistogramBucketBoundaries = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 4096],
    };

    public static readonly Counter<long> Elections = Meter.CreateCounter<long>(
        "paxtor.quorum.elections",
        "{election}",
        "Elections started by this voter."
    );

    public static readonly Counter<long> LeaderChanges = Meter.CreateCounter<long>(
        "paxtor.quorum.leader_changes",
        "{change}",
        "Leader changes seen by this voter."
    );

    public static readonly Counter<long> Proposals = Meter.CreateCounter<long>(
        "paxtor.quorum.proposals",
        "{command}",
        "Commands this voter proposed as leader."
    );

    public static readonly Histogram<int> BatchSize = Meter.CreateHistogram(
        "paxtor.quorum.batch.size",
        "{command}",
        "Commands in one log entry.",
        advice: Sizes
    );

    public static readonly Histogram<double> CommitDuration = Meter.CreateHistogram(
        "paxtor.quorum.commit.duration",
        "s",
        "Time from proposing an entry until the leader has applied it.",
        advice: PaxtorTelemetry.Seconds
    );

    public static readonly Histogram<double> PersistDuration = Meter.CreateHistogram(
        "paxtor.quorum.persist.duration",
        "s",
        "Time from handing a batch to the log worker until it is durable, including the wait for the previous sync.",
        advice: PaxtorTelemetry.Seconds
    );

    public static readonly UpDownCounter<long> Watches = Meter.CreateUpDownCounter<long>(
        "paxtor.quorum.watches",
        "{watch}",
        "Watches open on this voter."
    );

    public static readonly UpDownCounter<long> Leases = Meter.CreateUpDownCounter<long>(
        "paxtor.quorum.leases",
        "{lease}",
        "Leases in this voter's store."
    );

    public static readonly Counter<long> Refusals = Meter.CreateCounter<long>(
        "paxtor.quorum.refusals",
        "{request}",
        "Requests rejected because a limit was reached."
    );

    public static readonly Counter<long> Snapshots = Meter.CreateCounter<long>(
        "paxtor.quorum.snapshots",
        "{snapshot}",
        "Snapshots taken of this voter's store."
    );

    public static readonly Histogram<double> SnapshotDuration = Meter.CreateHistogram(
        "paxtor.quorum.snapshot.duration",
        "s",
        "Time from capturing the store's state until its snapshot is durable.",
        advice: PaxtorTelemetry.Seconds
    );

    public static readonly Histogram<double> SyncDuration = Meter.CreateHistogram(
        "paxtor.quorum.sync.duration",
        "s",
        "Duration of one sync of the log to disk (fdatasync).",
        advice: PaxtorTelemetry.Seconds
    );

    public static readonly UpDownCounter<int> PendingRequests = Meter.CreateUpDownCounter<int>(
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
