using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>
/// Sends all waiting requests as one batch. One batch is in flight at a time, so batches grow with the load. On the
/// loop.
/// </summary>
internal sealed class Committer : IDisposable
{
    // With these, a batch holds the lock of the cluster for about 50 ms at most.
    private const int MaxSteps = 4096;
    private const int MaxBytes = 1 << 20;

    /// <summary>Longer timers of the loop are coarse.</summary>
    private static readonly TimeSpan MaxPatience = TimeSpan.FromMilliseconds(4);

    /// <summary>The node repeats a failed release well within this time.</summary>
    private static readonly TimeSpan RetryTime = TimeSpan.FromSeconds(2);

    private readonly EventLoop loop;
    private readonly Lane lane;
    private readonly RequestQueue<BatchRequest> requests;
    private readonly Action<Failure?> ended;
    private readonly Action<ChangeHint, int> onCommitted;
    private readonly LoopTimer timer;
    private Batch batch = new();
    private long sentAt;
    private long endedAt;
    private TimeSpan patience;

    /// <summary>The callers that the last batch has answered, less the requests since.</summary>
    private int awaited;

    /// <summary>Whether they all came back within the patience, and whether those of the batch before did.</summary>
    private (bool Last, bool Before) cameBack;
    private (long First, long Last)? failedWrites;

    /// <param name="loop">The loop.</param>
    /// <param name="lane">The connection.</param>
    /// <param name="timeout">The request time-out.</param>
    /// <param name="onCommitted">Called after each batch, with the most revisions that it may have made.</param>
    public Committer(EventLoop loop, Lane lane, TimeSpan timeout, Action<ChangeHint, int> onCommitted)
    {
        this.loop = loop;
        this.lane = lane;
        this.onCommitted = onCommitted;
        requests = new RequestQueue<BatchRequest>(loop, lane, timeout);
        ended = Ended;
        timer = loop.CreateTimer(static _ => { }, null);
        loop.AtEndOfTurn(Flush);
    }

    public void Add(BatchRequest request)
    {
        requests.Add(request);
        cameBack.Last |= --awaited == 0 && loop.Time.GetElapsedTime(endedAt) < patience;
    }

    /// <summary>Whether all writes have failed for a time, and are still being repeated.</summary>
    public bool HasFailedFor(TimeSpan time) =>
        failedWrites is var (first, last)
        && loop.Time.GetElapsedTime(first, last) >= time
        && ((requests.Sent > 0 && batch.Writes) || loop.Time.GetElapsedTime(last) < RetryTime);

    public void Dispose()
    {
        timer.Dispose();
        requests.Dispose();
    }

    private void Flush()
    {
        if (requests.Count == 0 || requests.Sent > 0)
            return;
        requests.FailIfDenied();
        if (lane.Free is not { } free || AwaitsMore())
            return;
        timer.Cancel();
        Batch next = new();
        int count = 0;
        while (count < requests.Count && next.Count < MaxSteps && next.Bytes < MaxBytes)
            count += LockRun.TryAdd(next, requests, count) is > 0 and int run ? run : Add(next, requests[count]);
        sentAt = loop.Time.GetTimestamp();
        requests.Sent = count;
        batch = next;
        free.Send((link, known) => link.Commit(next, known), ended);
    }

    private static int Add(Batch batch, BatchRequest request)
    {
        request.First = batch.Count;
        request.AddTo(batch);
        batch.JumpHere(batch.Count - 1);
        return 1;
    }

    /// <summary>
    /// Waits for the callers that the last batch has answered, if callers have been coming back soon. Otherwise the
    /// first of them would get a commit of its own, and the others would wait for two.
    /// </summary>
    private bool AwaitsMore()
    {
        TimeSpan left = patience - loop.Time.GetElapsedTime(endedAt);
        if (awaited <= 0 || !cameBack.Before || left <= TimeSpan.Zero)
            return false;
        timer.Arm(left);
        return true;
    }

    private void Ended(Failure? failure)
    {
        endedAt = loop.Time.GetTimestamp();
        EngineMetrics.BatchDuration.Record(loop.Time.GetElapsedTime(sentAt, endedAt).TotalSeconds);
        // A full disk or a locked table rejects the writes of all nodes, so none could take over from this one.
        if (batch.Writes)
            failedWrites = failure is null or { Kind: FailureKind.Rejected }
                ? null
                : (failedWrites?.First ?? endedAt, endedAt);
        if (failure is not null)
        {
            requests.FailSent(failure);
            return;
        }

        long revision = 0;
        int count = 0;
        for (awaited = 0; count < requests.Sent && requests[count].First < batch.Reached; count++)
        {
            revision = Math.Max(revision, requests[count].Complete(batch));
            awaited += requests[count].IsQueued ? 0 : 1;
        }
        if (awaited > 0)
            cameBack = (false, cameBack.Last);
        EngineMetrics.Requests.Add(count);
        patience = TimeSpan.FromTicks(Math.Min(loop.Time.GetElapsedTime(sentAt, endedAt).Ticks / 2, MaxPatience.Ticks));
        requests.Answered(count);
        onCommitted(new ChangeHint(revision, batch.Topics, batch.ChangedKeys), batch.Writes ? count : 0);
    }
}
