using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.JobQueues;

/// <summary>Finds ready jobs for a node's workers, a little ahead of their need.</summary>
/// <remarks>
/// <para>It reserves nothing, so a job never waits for a busy node while another is free, and correctness does not
/// depend on it.</para>
/// <para>A scan of the ready index delivers the jobs that are <see cref="JobAssignment">assigned</see> to this node,
/// and then those of other nodes. It starts again from its oldest job when this node may have new jobs of its own.
/// </para>
/// </remarks>
/// <param name="queue">The queue.</param>
/// <param name="workers">The number of this node's workers.</param>
/// <param name="onFound">Called when <see cref="TryTake"/> may succeed again.</param>
[OnLoop]
internal sealed class ReadyScanner(QueueStore queue, int workers, Action onFound)
{
    private const int MaxPage = 512;

    /// <summary>How long this node ignores a new job of another node, so that idle nodes do not all race.</summary>
    private static readonly TimeSpan IgnoreTime = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan PauseAfterError = TimeSpan.FromMilliseconds(500);

    /// <summary>The number of records to read at a time.</summary>
    private readonly int readAhead = Math.Min(workers, 64);
    private readonly LoopAutoResetEvent pause = new(queue.Loop);
    private ReadyScan scan = new(period: 0);
    private bool isReading;
    private bool hasReadFailed;

    /// <summary>
    /// The earliest time of a ready job that the current scan may miss; null if no further scan is needed. Scans start
    /// here, not at the start of the index, where PostgreSQL would step over the rows of all jobs since its last
    /// vacuum.
    /// </summary>
    private long? nextScanFrom;

    /// <summary>The earliest time of the jobs that are being ignored for the <see cref="IgnoreTime"/>.</summary>
    private long? ignoredFrom;
    private LoopTimer? ignoreTimer;

    public JobAssignment Assignment { get; set; } = new(Rank: 0, Nodes: 1);

    /// <summary>Whether it knows of no job that this node should take.</summary>
    public bool IsIdle => IsScanFinished && nextScanFrom is null;

    /// <summary>Whether a read is under way, other than the repetition of one that has failed.</summary>
    public bool IsReading => isReading && !hasReadFailed;

    private long Period => queue.Now / JobAssignment.PeriodMilliseconds;

    private int PageSize => Math.Min(4 * readAhead * Assignment.Nodes, MaxPage);

    private bool MayHaveOwnJobs => scan.Jobs.Count > 0 || scan.HasMoreToRead || isReading;

    private bool IsScanFinished => !MayHaveOwnJobs && scan.OtherNodesIds.Count == 0;

    /// <summary>Records that there may be ready jobs from a time on.</summary>
    public void Notice(long? from)
    {
        if (nextScanFrom is null || from < nextScanFrom)
            nextScanFrom = from;
    }

    /// <summary>Records that one job has become ready.</summary>
    public void Notice(StoredJob job, long revision)
    {
        if (!Assignment.IsOwn(job.Key.Length > 0 ? job.Key : job.Id, Period))
        {
            IgnoreBriefly(job);
            return;
        }

        if (!IsIdle)
        {
            Notice(job.At);
            return;
        }

        scan = new ReadyScan(Period) { From = job.At };
        scan.Jobs.Enqueue(new JobVersion(job, revision));
    }

    /// <summary>Returns a job that was ready a moment ago.</summary>
    public bool TryTake(bool mayTakeFromOtherNodes, out JobVersion job)
    {
        StartScanIfNeeded();
        if (!MayHaveOwnJobs && mayTakeFromOtherNodes)
            scan.TakeFromOtherNodes(readAhead);
        bool isFound = scan.Jobs.TryDequeue(out job);
        scan.HasDelivered |= isFound;
        if (!isReading && scan.HasMoreToRead && scan.Jobs.Count < readAhead)
        {
            isReading = true;
            queue.Loop.Post(static scanner => scanner.StartRead(), this);
        }

        return isFound;
    }

    private void StartScanIfNeeded()
    {
        if (!IsScanFinished)
        {
            bool isReassigned = scan.Period != Period;
            bool mayMissOwnJobs = !MayHaveOwnJobs && nextScanFrom is not null;

            // A scan that has delivered nothing yet continues, or a store that is slower than a period would starve it.
            bool restarts = scan.HasDelivered && (isReassigned || mayMissOwnJobs);
            if (!restarts)
                return;
            Notice(scan.From);
        }

        if (nextScanFrom is null)
            return;
        scan = new ReadyScan(Period) { NextPage = queue.Keys.Index(JobStage.Ready, nextScanFrom.Value) };
        nextScanFrom = null;
    }

    private void IgnoreBriefly(StoredJob job)
    {
        ignoreTimer ??= queue.Loop.CreateTimer(_ => StopIgnoring(), null);
        if (ignoredFrom is null)
            ignoreTimer.Arm(IgnoreTime);
        ignoredFrom = Math.Min(job.At, ignoredFrom ?? job.At);
    }

    private void StopIgnoring()
    {
        Notice(ignoredFrom);
        ignoredFrom = null;
        onFound();
    }

    private void StartRead() => LoopTasks.Run(queue.Loop, ReadAsync(scan));

    private async ValueTask ReadAsync(ReadyScan current)
    {
        try
        {
            // Both requests are sent before either is awaited.
            string[] ids = [.. current.IdsToRead.Take(readAhead)];
            ValueTask<TransactionResult>? page = null;
            int pageSize = PageSize;
            if (current.NextPage is not null && current.IdsToRead.Count < 2 * readAhead)
            {
                StoreKey end = KeyRange.Prefix(queue.Keys.Index(JobStage.Ready)).End;
                page = queue.ReadAsync(QueueStore.First(KeyRange.Between(current.NextPage.Value, end), pageSize));
            }

            foreach (JobVersion version in await queue.ReadJobsAsync(ids))
            {
                current.IdsToRead.Dequeue();
                if (version.Job?.Stage == JobStage.Ready)
                    current.Jobs.Enqueue(version);
            }

            if (page is not null)
                AddPage(current, (await page.Value).Results[0].Items, pageSize);
            hasReadFailed = false;
        }
#pragma warning disable CA1031 // It is reported. If it left this method, it would end the node.
        catch (Exception e)
#pragma warning restore CA1031
        {
            queue.Report(e);
            hasReadFailed = true;
            await pause.WaitAsync(PauseAfterError);
        }

        isReading = false;
        onFound();
    }

    private void AddPage(ReadyScan current, KeyValue[] entries, int pageSize)
    {
        foreach (KeyValue entry in entries)
        {
            string id = QueueKeys.IdOf(entry);
            long time = queue.Keys.NumberOf(entry, JobStage.Ready);
            current.From ??= time;
            if (Assignment.IsOwn(QueueKeys.KeyOrIdOf(entry), current.Period))
                current.IdsToRead.Enqueue(id);
            else if (current.OtherNodesIds.Count < pageSize)
                current.OtherNodesIds.Enqueue(id);
            else
                Notice(time);
        }

        // If a whole page belongs to others, so may the whole backlog: a few keys can have very high limits.
        if (current.IdsToRead.Count == 0 && current.Jobs.Count == 0 && !current.HasDelivered)
            current.TakeFromOtherNodes(readAhead);
        current.NextPage = entries.Length < pageSize ? null : entries[^1].Key.Append([0]);
    }
}
