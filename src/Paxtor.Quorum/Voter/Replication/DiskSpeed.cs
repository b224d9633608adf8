using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Telemetry;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>Times the log writes of a voter, and decides whether its disk hangs, is slow, or holds others up.</summary>
/// <remarks>
/// A leader compares its write of an entry with the time in which the other voters commit it alone. So it is behind
/// only if a faster majority exists, and disks that are all slow cause no elections.
/// </remarks>
internal sealed class DiskSpeed(QuorumVoterOptions options, TimeProvider clock, RaftNode raft, ILogger logger)
{
    /// <summary>Equal disks differ this much: a write may wait for another, and for a background step.</summary>
    private const int EqualFactor = 3;

    private static readonly TimeSpan HarmlessLag = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SlowWrite = TimeSpan.FromMilliseconds(100);

    /// <summary>A longer write is logged. It counts only this much, since one stall is not a slow disk.</summary>
    private static readonly TimeSpan LongWrite = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(1_200);
    private static readonly TimeSpan ReportedFor = TimeSpan.FromSeconds(15);

    private readonly Queue<(ulong Sequence, long At)> persisting = new();

    /// <summary>One batch is judged at a time, so that the many batches of one sync count once.</summary>
    private (ulong Sequence, ulong Index, long At, TimeSpan? Committed)? sample;
    private TimeSpan behindTime;
    private TimeSpan slowTime;
    private long slowUntil = long.MinValue;
    private long awakeSince;

    /// <summary>Whether a write has been pending for two election time-outs. Nothing is applied meanwhile.</summary>
    public bool Stalls { get; private set; }

    /// <summary>Whether others could serve this voter's clients sooner. The caller resets it when it acts.</summary>
    public bool IsBehind { get; set; }

    /// <summary>A sentence for the status; null if the disk is fast enough. Thread-safe.</summary>
    public string? Problem { get; private set; }

    /// <summary>Records that the log worker gets a batch.</summary>
    public void Begin(in RaftPersistBatch batch)
    {
        long now = clock.GetTimestamp();
        persisting.Enqueue((batch.Sequence, now));
        if (!batch.Entries.IsEmpty)
            sample ??= (batch.Sequence, batch.Entries.Span[^1].Index, now, null);
    }

    /// <summary>Notes the commit index, after a message of another voter.</summary>
    public void SeeCommit()
    {
        if (sample is { Committed: null } open && raft.Commit >= open.Index)
            sample = open with { Committed = clock.GetElapsedTime(open.At) };
    }

    /// <summary>Records that all batches up to a sequence are durable.</summary>
    public void End(ulong sequence)
    {
        long now = clock.GetTimestamp();
        for (int i = 0; persisting.TryPeek(out var batch) && batch.Sequence <= sequence; i++)
        {
            persisting.Dequeue();
            TimeSpan took = clock.GetElapsedTime(batch.At, now);
            QuorumMetrics.PersistDuration.Record(took.TotalSeconds);
            if (i == 0 && took > LongWrite && now >= slowUntil)
                VoterLogMessages.SlowPersist(logger, (long)took.TotalMilliseconds);
            if (sample is { } judged && judged.Sequence == batch.Sequence)
                Judge(took, judged.Committed, now);
        }
    }

    /// <summary>Begins to compare anew, because this voter has become the leader.</summary>
    public void BeginLeading() => (sample, behindTime, IsBehind) = (null, TimeSpan.Zero, false);

    /// <summary>Ends a heartbeat interval. After the loop stood still, reports of the disk may be waiting.</summary>
    public void Tick(long now, bool stoodStill)
    {
        if (stoodStill)
            awakeSince = now;
        Stalls =
            persisting.TryPeek(out var oldest)
            && now - Math.Max(oldest.At, awakeSince) > clock.ToTimestamp(2 * options.ElectionTimeout);
        string? problem =
            Stalls ? "The voter's disk is not responding: a write to its log is pending."
            : now < slowUntil ? "The voter's disk is slow. Move other writers off it, or use a faster one."
            : null;
        if (problem is not null && problem != Problem)
            VoterLogMessages.DiskSlow(logger, problem);
        Problem = problem;
    }

    /// <summary>Sums the time of bad writes; good ones decay it. At a limit, restarts and returns true.</summary>
    private static bool AddsUp(ref TimeSpan sum, bool isBad, TimeSpan took, TimeSpan limit)
    {
        sum = isBad ? sum + (took < LongWrite ? took : LongWrite) : sum * 0.8;
        if (sum < limit)
            return false;
        sum = TimeSpan.Zero;
        return true;
    }

    private void Judge(TimeSpan took, TimeSpan? committed, long now)
    {
        sample = null;
        bool leads = raft.Role == RaftRole.Leader;

        // A follower may learn of a commit only after its own write, so it has nothing to compare with.
        bool lags = took > HarmlessLag && (!leads || took > (EqualFactor * committed) + HarmlessLag);
        IsBehind = AddsUp(ref behindTime, lags, took, Patience) || (IsBehind && lags);
        if (AddsUp(ref slowTime, took > SlowWrite, took, Patience) || (leads && IsBehind))
            slowUntil = now + clock.ToTimestamp(ReportedFor);
    }
}
