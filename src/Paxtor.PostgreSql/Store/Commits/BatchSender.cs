using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>
/// Sends all waiting requests as one <see cref="Batch"/>. One is in flight at a time, so batches grow with the load.
/// </summary>
/// <remarks>Requests complete after <see cref="StoreRoutines.Commit"/>, which explains why they are durable.</remarks>
[OnLoop]
internal sealed class BatchSender : IDisposable
{
    // With these, a batch holds the lock of the cluster for about 50 ms at most.
    private const int MaxSteps = 4096;
    private const int MaxBytes = 1 << 20;

    private readonly EventLoop loop;
    private readonly StoreConnection connection;
    private readonly RequestQueue<BatchRequest> requests;
    private readonly BatchDelay delay;
    private readonly WriteFailures writeFailures;
    private readonly LockQueueFloors floors = new();

    /// <summary>Called after each batch, with the most revisions that it may have made.</summary>
    private readonly Action<ChangeHint, int> onCommitted;

    /// <summary>Cached, to save an allocation per batch.</summary>
    private readonly Action<CallFailure?> onBatchEnded;

    /// <summary>Only causes a turn of the loop, at whose end <see cref="SendIfReady"/> runs.</summary>
    private readonly LoopTimer delayTimer;
    private Batch sent = new();
    private long sentAt;
    private long endedAt;

    public BatchSender(EventLoop loop, StoreConnection connection, Action<ChangeHint, int> onCommitted)
    {
        this.loop = loop;
        this.connection = connection;
        this.onCommitted = onCommitted;
        requests = connection.CreateQueue<BatchRequest>();
        delay = new BatchDelay(loop.Time);
        writeFailures = new WriteFailures(loop.Time);
        onBatchEnded = OnBatchEnded;
        delayTimer = loop.CreateTimer(static _ => { }, null);
    }

    /// <summary>The deadline of its oldest request.</summary>
    public long NextDeadline => requests.Count > 0 ? requests[0].Deadline : long.MaxValue;

    public void Add(BatchRequest request)
    {
        requests.Add(request);
        delay.OnRequest();
    }

    /// <inheritdoc cref="WriteFailures.HaveLasted"/>
    public bool WritesHaveFailedFor(TimeSpan duration) =>
        writeFailures.HaveLasted(duration, isWriteInFlight: requests.InFlight > 0 && sent.Writes);

    public void Dispose()
    {
        delayTimer.Dispose();
        requests.Dispose();
    }

    /// <summary>Called at the end of each turn of the loop.</summary>
    public void SendIfReady()
    {
        if (requests.Count == 0 || requests.InFlight > 0)
            return;
        requests.FailIfDenied();
        StoreConnection? idle = connection.FindIdle();
        if (idle is null)
            return;

        bool isOnlyFlush = requests.Count == 1 && requests[0] is DeferredFlush;
        TimeSpan wait = isOnlyFlush ? DeferredFlush.MaxDelay - loop.Time.GetElapsedTime(endedAt) : delay.Remaining();
        if (wait > TimeSpan.Zero)
            delayTimer.Arm(wait);
        else
            Send(idle);
    }

    private void Send(StoreConnection idle)
    {
        delayTimer.Cancel();
        Batch batch = new();
        requests.InFlight = Fill(batch);
        batch.MayDeferFlush = AreAllReleases(requests.InFlight);
        batch.UseFloors(floors);
        StepSets.Mark(batch);
        sent = batch;
        sentAt = loop.Time.GetTimestamp();
        idle.Send((routines, known) => routines.Commit(batch, known), onBatchEnded);
    }

    /// <summary>Adds as many requests as fit, and returns their number.</summary>
    private int Fill(Batch batch)
    {
        int count = 0;
        while (count < requests.Count && batch.Count < MaxSteps && batch.Bytes < MaxBytes)
        {
            LockRun? run = LockRun.Find(requests, count);
            if (run is null)
            {
                requests[count].AddTo(batch);
                count++;
            }
            else
            {
                run.AddTo(batch);
                count += run.Length;
            }
        }

        return count;
    }

    private bool AreAllReleases(int count)
    {
        for (int i = 0; i < count; i++)
        {
            if (requests[i].Ordered is null)
                return false;
        }

        return true;
    }

    private void OnBatchEnded(CallFailure? failure)
    {
        endedAt = loop.Time.GetTimestamp();
        EngineMetrics.BatchDuration.Record(loop.Time.GetElapsedTime(sentAt, endedAt).TotalSeconds);
        if (sent.Writes)
            writeFailures.Record(failure?.Kind);
        if (failure is not null)
        {
            delay.OnBatchFailed(endedAt);
            requests.FailInFlight(failure);
            return;
        }

        BatchRequest[] answered = TakeAnswered();
        if (sent.DeferredRevision is null)
            Complete(sent, answered);
        else
            DeferFlush(answered);
        delay.OnBatchAnswered(sentAt, endedAt, answered.Count(static r => !r.ExpectsNoRequest));
        EngineMetrics.Requests.Add(answered.Count(static r => r is not DeferredFlush));
    }

    /// <summary>Removes the requests that ran. If the server stopped early, the rest go in the next batch.</summary>
    private BatchRequest[] TakeAnswered()
    {
        int count = 0;
        while (count < requests.InFlight && requests[count].FirstStep < sent.StoppedAt)
            count++;
        BatchRequest[] answered = new BatchRequest[count];
        for (int i = 0; i < count; i++)
            answered[i] = requests[i];
        requests.RemoveAnswered(count);
        return answered;
    }

    /// <summary>Lets the callers of releases continue, and leaves their results until the next batch.</summary>
    private void DeferFlush(BatchRequest[] releases)
    {
        foreach (BatchRequest release in releases)
            release.Ordered!.TrySetResult(true);
        requests.AddFirst(new DeferredFlush(sent, releases, Complete) { Deadline = releases[0].Deadline });
    }

    /// <summary>Completes the requests of a batch that is durable.</summary>
    private void Complete(Batch batch, BatchRequest[] answered)
    {
        floors.Learn(batch);
        long revision = 0;
        foreach (BatchRequest request in answered)
            revision = Math.Max(revision, request.Complete(batch));
        onCommitted(
            new ChangeHint(revision, batch.ChangedGroups, batch.ChangedKeys),
            batch.Writes ? answered.Length : 0
        );
    }
}
