using System.Diagnostics;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Queues;

/// <summary>The measurements of one system. Each leaves the queue empty, and checks that every job ran once.</summary>
internal sealed class QueueMeasures(QueueSystem system, QueueStore store, QueueProcesses queue, BenchOptions options)
{
    public const int SmallBacklog = 10_000;
    private const int Enqueuers = 60;
    private const int SteadyRate = 200;

    /// <summary>Paxtor batches concurrent calls, so more callers build a backlog sooner. That is not timed.</summary>
    private const int BatchedEnqueuers = 1_000;
    private const int FewestJobs = 5 * QueueProcesses.Workers;

    /// <summary>A round stays within the backlog that every engine accepts.</summary>
    private const int MostJobs = 50_000;

    private readonly List<QueueRow> rows = [];

    /// <summary>The rate of the last drain. It sizes the next, so that slow and fast systems take as long.</summary>
    private double lastRate;

    public IReadOnlyList<QueueRow> Rows => rows;

    /// <summary>For the measurements that need all their samples in one piece.</summary>
    private TimeSpan AllRounds => options.Duration * options.Rounds;

    public async Task WarmUpAsync(bool withLocks)
    {
        await DrainForAsync(TimeSpan.Zero, withKeys: false);
        // Hangfire's polling would look like a compiler that never finishes.
        if (system == QueueSystem.Hangfire)
            await FlowForAsync(options.Warm * 1.5);
        else
            await WarmUp.RunAsync(options.Warm, time => withLocks ? LocksBesideFlowAsync(time) : FlowForAsync(time));
    }

    public async Task DrainAsync()
    {
        Drained[] rounds = await DrainRoundsAsync(withKeys: false);
        Add(QueueRow.Drain, rounds.Select(static r => r.PerSecond));
        Add("drain a backlog, CPU of all processes, µs/job", rounds.Select(static r => r.ProcessorMicroseconds));
    }

    public async Task KeysAsync()
    {
        // The rate without keys could make the first round far too long.
        await DrainForAsync(TimeSpan.Zero, withKeys: true);
        Drained[] rounds = await DrainRoundsAsync(withKeys: true);
        Add(
            $"drain {PaxtorQueue.Keys} keys with a limit of {PaxtorQueue.LimitPerKey}, jobs/s",
            rounds.Select(static r => r.PerSecond)
        );
        Add("enqueue and run at once with keys, jobs/s", await FlowForAsync(AllRounds, withKeys: true));
    }

    public async Task FlowAsync() => Add(QueueRow.Flow, await FlowForAsync(AllRounds));

    public async Task LatencyAsync()
    {
        Add(QueueRow.Start, await MedianStartAsync(fromWorker: false));
        // The warm-up has enqueued only in the producer.
        QueueRequest warmUp = new(QueueCommand.Enqueue) { Time = options.Warm, Callers = 1 };
        await queue.EnqueueAsync(warmUp with { Rate = SteadyRate }, fromWorker: true);
        await queue.FinishAsync();
        Add(QueueRow.StartFromWorker, await MedianStartAsync(fromWorker: true));
    }

    public async Task LocksAsync()
    {
        AddP99(QueueRow.IdleLock, await queue.MeasureLocksAsync(AllRounds));
        AddP99($"lock beside {SteadyRate} jobs/s, p99 ms", await LocksBesideFlowAsync(AllRounds, SteadyRate));
        Latencies busy = await LocksBesideFlowAsync(AllRounds);
        Add("lock beside a busy queue, p50 ms", busy.At(0.5) / 1e3);
        AddP99(QueueRow.BusyLock, busy);
    }

    public async Task TransactionAsync(bool withKeys)
    {
        await store.VacuumAsync();
        await using IAsyncDisposable transaction = await store.OpenTransactionAsync();
        Stopwatch open = Stopwatch.StartNew();
        while (open.Elapsed < options.Hold)
            await FlowForAsync(AllRounds, withKeys);

        string what = $"enqueue and run{(withKeys ? " with keys" : "")} beside an open transaction";
        (long jobs, long pages) = (queue.Enqueued, await store.CountPagesReadAsync());
        Add($"{what}, jobs/s", await FlowForAsync(AllRounds, withKeys));
        Add($"{what}, pages read/job", (double)(await store.CountPagesReadAsync() - pages) / (queue.Enqueued - jobs));
        if (!withKeys)
            AddP99(QueueRow.TransactionLock, await LocksBesideFlowAsync(AllRounds));
    }

    public async Task BacklogAsync()
    {
        await BacklogAsync(SmallBacklog);
        await BacklogAsync(options.Backlog);
        // Only a long drain shows the cost of the dead rows that gather between two runs of autovacuum.
        Drained whole = await RunHeldAsync(options.Backlog);
        await queue.FinishAsync();
        Add($"backlog of {options.Backlog:N0}, drained to the end, jobs/s", whole.PerSecond);
    }

    private async Task<double> MedianStartAsync(bool fromWorker)
    {
        await queue.TakeWaitsAsync();
        await queue.EnqueueAsync(new QueueRequest(QueueCommand.Trickle) { Time = AllRounds }, fromWorker);
        await queue.FinishAsync();
        Latencies waits = await queue.TakeWaitsAsync();
        return waits.At(0.5) / 1e3;
    }

    /// <summary>Runs equally many jobs from the head of either backlog, and refills it after each round.</summary>
    private async Task BacklogAsync(int backlog)
    {
        await FillAsync(backlog, withKeys: false);
        // These rounds can be shorter than a second, so there are more of them.
        double[] rates = new double[3 * options.Rounds];
        for (int i = 0; i < rates.Length; i++)
        {
            rates[i] = (await RunHeldAsync(SmallBacklog)).PerSecond;
            await FillAsync(backlog, withKeys: false);
        }

        WorkerMemory[] memory = await queue.MeasureMemoryAsync();
        Add(QueueRow.BacklogRate(backlog), rates);
        Add(QueueRow.BacklogMemory(backlog), memory.Max(static m => m.PrivateBytes) / 1e6);
        Add(QueueRow.BacklogHeap(backlog), memory.Max(static m => m.ManagedBytes) / 1e6);
    }

    private async Task<Drained[]> DrainRoundsAsync(bool withKeys)
    {
        // This one only finds the rate.
        await DrainForAsync(options.Duration / 2, withKeys);
        Drained[] rounds = new Drained[options.Rounds];
        for (int i = 0; i < rounds.Length; i++)
            rounds[i] = await DrainForAsync(options.Duration, withKeys);
        return rounds;
    }

    private async Task<Drained> DrainForAsync(TimeSpan time, bool withKeys)
    {
        int jobs = (int)Math.Clamp(lastRate * time.TotalSeconds, FewestJobs, MostJobs);
        await FillAsync(jobs, withKeys);
        Drained drained = await RunHeldAsync(jobs);
        await queue.FinishAsync();
        lastRate = drained.PerSecond;
        return drained;
    }

    /// <summary>Holds the handlers, and enqueues until the backlog has a size.</summary>
    private async Task FillAsync(int backlog, bool withKeys)
    {
        JobProgress progress = await queue.HoldAsync();
        int waiting = (int)(queue.Enqueued - progress.Ran);
        await queue.EnqueueAsync(
            new QueueRequest(QueueCommand.Enqueue)
            {
                Jobs = backlog - waiting,
                Callers = system.IsPeer ? Enqueuers : BatchedEnqueuers,
                WithKeys = withKeys,
            }
        );
        await store.VacuumAsync();
        // This also proves that every system has equally many workers.
        await queue.WaitUntilAsync(static p => p.Held == QueueProcesses.Workers);
    }

    /// <summary>Releases the handlers, and measures until at least a number of jobs have run.</summary>
    private async Task<Drained> RunHeldAsync(int jobs)
    {
        TimeSpan processorBefore = store.ProcessorTime;
        long begun = Stopwatch.GetTimestamp();
        JobProgress before = await queue.ReleaseAsync();
        JobProgress after = await queue.WaitUntilAsync(p => p.Ran >= before.Ran + jobs);
        TimeSpan processor = store.ProcessorTime - processorBefore;
        // The held jobs were claimed before the clock started.
        long counted = after.Ran - before.Ran - before.Held;
        TimeSpan time = Stopwatch.GetElapsedTime(begun, after.LastRunAt);
        return new Drained(counted / time.TotalSeconds, processor.TotalMicroseconds / counted);
    }

    /// <summary>Enqueues while the workers run. Returns jobs/s from the first enqueue to the last job.</summary>
    private async Task<double> FlowForAsync(TimeSpan time, bool withKeys = false)
    {
        long before = queue.Enqueued;
        long begun = Stopwatch.GetTimestamp();
        await EnqueueForAsync(time, withKeys: withKeys);
        JobProgress after = await queue.FinishAsync();
        return (after.Ran - before) / Stopwatch.GetElapsedTime(begun, after.LastRunAt).TotalSeconds;
    }

    private async Task<Latencies> LocksBesideFlowAsync(TimeSpan time, int? rate = null)
    {
        Task<Latencies> locks = queue.MeasureLocksAsync(time);
        await Task.WhenAll(locks, EnqueueForAsync(time, rate));
        await queue.FinishAsync();
        return await locks;
    }

    private Task EnqueueForAsync(TimeSpan time, int? rate = null, bool withKeys = false) =>
        queue.EnqueueAsync(
            new QueueRequest(QueueCommand.Enqueue)
            {
                Time = time,
                Callers = Enqueuers,
                Rate = rate,
                WithKeys = withKeys,
            }
        );

    private void AddP99(string what, Latencies times) => Add(what, times.At(0.99) / 1e3);

    private void Add(string what, params IEnumerable<double> rounds)
    {
        rows.Add(new QueueRow(what, system.Name, [.. rounds]));
        Console.Error.WriteLine($"  {rows[^1]}");
    }

    private sealed record Drained(double PerSecond, double ProcessorMicroseconds);
}
