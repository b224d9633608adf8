using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>
/// Sends all waiting requests as one <see cref="Batch"/>. One is in flight at a time, so batches grow with the load.
/// On the loop.
/// </summary>
/// <remarks>Requests complete after <see cref="StoreRoutines.Commit"/>, which explains why they are durable.</remarks>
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

    /// <summary>Called after each batch, with the most revisions that it may have made.</summary>
    private readonly Action<ChangeHint, int> onCommitted;

    /// <summary>Cached, to save an allocation per batch.</summary>
    private readonly Action<CallFailure?> onBatchEnded;

    /// <summary>Only causes a turn of the loop, at whose end <see cref="SendIfReady"/> runs.</summary>
    private readonly LoopTimer delayTimer;
    private Batch sent = new();
    private long sentAt;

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
        loop.AtEndOfTurn(SendIfReady);
    }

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

    private void SendIfReady()
    {
        if (requests.Count == 0 || requests.InFlight > 0)
            return;
        requests.FailIfDenied();
        StoreConnection? idle = connection.FindIdle();
        if (idle is null)
            return;

        TimeSpan wait = delay.Remaining();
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

    private void OnBatchEnded(CallFailure? failure)
    {
        long endedAt = loop.Time.GetTimestamp();
        EngineMetrics.BatchDuration.Record(loop.Time.GetElapsedTime(sentAt, endedAt).TotalSeconds);
        if (sent.Writes)
            writeFailures.Record(failure?.Kind);
        if (failure is null)
        {
            CompleteRequests(endedAt);
        }
        else
        {
            delay.OnBatchFailed(endedAt);
            requests.FailInFlight(failure);
        }
    }

    /// <summary>Completes the requests that ran. If the server stopped early, the rest go in the next batch.</summary>
    private void CompleteRequests(long endedAt)
    {
        long revision = 0;
        int answered = 0;
        int unblockedCallers = 0;
        while (answered < requests.InFlight && requests[answered].FirstStep < sent.StoppedAt)
        {
            BatchRequest request = requests[answered];
            long revisionAfter = request.Complete(sent);
            revision = Math.Max(revision, revisionAfter);
            if (!request.LeavesCallerWaiting)
                unblockedCallers++;
            answered++;
        }

        delay.OnBatchAnswered(sentAt, endedAt, unblockedCallers);
        EngineMetrics.Requests.Add(answered);
        requests.RemoveAnswered(answered);
        onCommitted(new ChangeHint(revision, sent.ChangedGroups, sent.ChangedKeys), sent.Writes ? answered : 0);
    }
}
