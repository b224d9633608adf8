using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Queues;

/// <summary>A figure of one system, with the value of each round.</summary>
internal sealed record QueueRow(string What, string System, double[] Rounds)
{
    public const string Drain = "drain a backlog, jobs/s";
    public const string Flow = "enqueue and run at once, jobs/s";
    public const string Start = "enqueue to start, idle, p50 ms";
    public const string StartFromWorker = "enqueue in a worker's process to start, idle, p50 ms";
    public const string IdleLock = "lock beside an idle queue, p99 ms";
    public const string BusyLock = "lock beside a busy queue, p99 ms";
    public const string TransactionLock = "lock beside a busy queue and an open transaction, p99 ms";

    public static Column<QueueRow>[] Columns { get; } =
    [
        new("what", static r => r.What),
        new("system", static r => r.System),
        new("median", static r => Number(r.Median)),
        new("range", static r => r.Rounds.Length > 1 ? $"{Number(r.Rounds.Min())} to {Number(r.Rounds.Max())}" : ""),
    ];

    public double Median => Statistics.Median(Rounds);

    public static string BacklogRate(int jobs) => $"backlog of {jobs:N0}, jobs/s";

    public static string BacklogMemory(int jobs) => $"backlog of {jobs:N0}, a worker's private memory, MB";

    public static string BacklogHeap(int jobs) => $"backlog of {jobs:N0}, a worker's live heap, MB";

    public override string ToString() => string.Join("  ", Columns.Select(c => c.Text(this)));

    private static string Number(double value) => value < 100 ? $"{value:N2}" : $"{value:N0}";
}
