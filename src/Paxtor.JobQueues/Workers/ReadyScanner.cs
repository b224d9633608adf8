using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.JobQueues;

/// <summary>Finds ready jobs for a node's workers, a little ahead of their need. On the loop.</summary>
/// <remarks>
/// <para>It reserves nothing, so a job never waits for a busy node while another is free, and correctness does not
/// depend on it. To avoid racing for the same jobs and keys, nodes divide the ready index by a hash. A pass through
/// the index offers this node's share, and then the others', unless new jobs have become ready meanwhile.</para>
/// <para>The division changes with each period, and the nodes then start again from the oldest job. Otherwise the share
/// of a slow node would fall behind.</para>
/// </remarks>
/// <param name="queue">The queue.</param>
/// <param name="workers">The number of this node's workers.</param>
/// <param name="onFound">Called when <see cref="TryTake"/> may succeed again.</param>
internal sealed class ReadyScanner(QueueStore queue, int workers, Action onFound)
{
    private const int PeriodMilliseconds = 500;
    private const int MaxPage = 512;

    /// <summary>How long a new job is left to the node whose share it is, so that idle nodes do not all race.</summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(50);

    /// <summary>The number of records to read at a time.</summary>
    private readonly int readAhead = Math.Min(workers, 64);
    private readonly LoopAutoResetEvent pause = new(queue.Loop);
    private Pass pass = new(period: 0);
    private bool isReading;

    /// <summary>
    /// The earliest time of a ready job that the current pass may miss. Passes start here, not at the start of the
    /// index, where PostgreSQL would step over the rows of all jobs since its last vacuum.
    /// </summary>
    private long? missedFrom;

    /// <summary>The earliest time of the jobs that are left to others for the <see cref="HeadStart"/>.</summary>
    private long? leftFrom;
    private LoopTimer? headStartTimer;

    /// <summary>This node's position among those with workers, and their number.</summary>
    public (int Rank, int Nodes) Share { get; set; } = (0, 1);

    /// <summary>Whether it knows of no job that this node should take.</summary>
    public bool IsIdle => IsPassOver && missedFrom is null;

    private long Period => queue.Now / PeriodMilliseconds;

    private int PageSize => Math.Min(4 * readAhead * Share.Nodes, MaxPage);

    /// <summary>Whether only jobs of the other nodes' shares are left in this pass, if any.</summary>
    private bool IsDry => pass.Jobs.Count == 0 && !pass.HasUnread && !isReading;

    private bool IsPassOver => IsDry && pass.OthersIds.Count == 0;

    /// <summary>Records that there may be ready jobs from a time on.</summary>
    public void Notice(long? from)
    {
        if (missedFrom is null || from < missedFrom)
            missedFrom = from;
    }

    /// <summary>Records that one job has become ready.</summary>
    public void Notice(StoredJob job, long revision)
    {
        if (!IsOwn(job.Key.Length > 0 ? job.Key : job.Id, Period))
        {
            headStartTimer ??= queue.Loop.CreateTimer(_ => EndHeadStart(), null);
            if (leftFrom is null)
                headStartTimer.Arm(HeadStart);
            leftFrom = Math.Min(job.At, leftFrom ?? job.At);
            return;
        }

        if (!IsIdle)
        {
            Notice(job.At);
            return;
        }

        pass = new Pass(Period) { From = job.At };
        pass.Jobs.Enqueue(new JobVersion(job, revision));
    }

    /// <summary>Returns a job that was ready a moment ago.</summary>
    public bool TryTake(bool mayTakeOthers, out JobVersion job)
    {
        // A pass that has offered nothing yet continues, or a store that is slower than a period would starve it.
        bool mayHaveNewShare = pass.Period != Period || (IsDry && missedFrom is not null);
        bool isOutdated = !IsPassOver && pass.HasOffered && mayHaveNewShare;
        if (isOutdated)
            Notice(pass.From);
        if (missedFrom is not null && (isOutdated || IsPassOver))
        {
            pass = new Pass(Period) { Cursor = queue.Keys.Index(JobStage.Ready, missedFrom.Value) };
            missedFrom = null;
        }

        if (IsDry && mayTakeOthers)
            pass.TakeFromOthers(readAhead);
        bool isFound = pass.Jobs.TryDequeue(out job);
        pass.HasOffered |= isFound;
        if (!isReading && pass.HasUnread && pass.Jobs.Count < readAhead)
        {
            isReading = true;
            queue.Loop.Post(static scanner => scanner.StartRead(), this);
        }

        return isFound;
    }

    /// <summary>Drops the lowest bits of the hash, which are its weakest.</summary>
    private bool IsOwn(string keyOrId, long period) =>
        (long)(Fnv1a.Hash(QueueKeys.Number(period), keyOrId) >> 8) % Share.Nodes == Share.Rank;

    private void EndHeadStart()
    {
        Notice(leftFrom);
        leftFrom = null;
        onFound();
    }

    private void StartRead() => LoopTasks.Run(queue.Loop, ReadAsync(pass));

    private async ValueTask ReadAsync(Pass current)
    {
        try
        {
            // Both requests are sent before either is awaited.
            string[] ids = [.. current.Ids.Take(readAhead)];
            ValueTask<TransactionResult>? page = null;
            int pageSize = PageSize;
            if (current.Cursor is not null && current.Ids.Count < 2 * readAhead)
            {
                StoreKey end = KeyRange.Prefix(queue.Keys.Index(JobStage.Ready)).End;
                page = queue.ReadAsync(QueueStore.First(KeyRange.Between(current.Cursor.Value, end), pageSize));
            }

            foreach (JobVersion version in await queue.ReadJobsAsync(ids).ConfigureAwait(false))
            {
                current.Ids.Dequeue();
                if (version.Job?.Stage == JobStage.Ready)
                    current.Jobs.Enqueue(version);
            }

            if (page is not null)
                AddPage(current, (await page.Value.ConfigureAwait(false)).Results[0].Items, pageSize);
        }
#pragma warning disable CA1031 // It is reported. If it left this method, it would end the node.
        catch (Exception e)
#pragma warning restore CA1031
        {
            queue.Report(e);
            await pause.WaitAsync(TimeSpan.FromMilliseconds(PeriodMilliseconds)).ConfigureAwait(false);
        }

        isReading = false;
        onFound();
    }

    private void AddPage(Pass current, KeyValue[] entries, int pageSize)
    {
        foreach (KeyValue entry in entries)
        {
            string id = QueueKeys.IdOf(entry);
            long time = queue.Keys.NumberOf(entry, JobStage.Ready);
            current.From ??= time;
            if (IsOwn(QueueKeys.KeyOrIdOf(entry), current.Period))
                current.Ids.Enqueue(id);
            else if (current.OthersIds.Count < pageSize)
                current.OthersIds.Enqueue(id);
            else
                Notice(time);
        }

        // If a whole page belongs to others, so may the whole backlog: a few keys can have very high limits.
        if (current.Ids.Count == 0 && current.Jobs.Count == 0 && !current.HasOffered)
            current.TakeFromOthers(readAhead);
        current.Cursor = entries.Length < pageSize ? null : entries[^1].Key.Append([0]);
    }

    private sealed class Pass(long period)
    {
        public long Period => period;

        /// <summary>The time of its first job.</summary>
        public long? From { get; set; }

        /// <summary>The start of the next page; null after the last.</summary>
        public StoreKey? Cursor { get; set; }

        /// <summary>The jobs whose records are to be read.</summary>
        public Queue<string> Ids { get; } = [];

        /// <summary>The oldest jobs of the other nodes' shares.</summary>
        public Queue<string> OthersIds { get; } = [];

        public Queue<JobVersion> Jobs { get; } = [];

        public bool HasOffered { get; set; }

        public bool HasUnread => Cursor is not null || Ids.Count > 0;

        public void TakeFromOthers(int count)
        {
            while (Ids.Count < count && OthersIds.Count > 0)
                Ids.Enqueue(OthersIds.Dequeue());
        }
    }
}
