using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Queues;

/// <summary>Compares Paxtor's figures with their targets, wherever both sides were measured.</summary>
internal sealed class QueueTargets(IReadOnlyList<QueueRow> rows)
{
    public static Column<TargetRow>[] Columns { get; } =
    [
        new("what", static r => r.What),
        new("system", static r => r.System),
        new("over", static r => r.Over),
        new("ratio", static r => Ratios.Text(r.Ratio)),
        new("target", static r => r.IsMinimum ? $"at least {r.Target:0.##}" : $"at most {r.Target:0.##}"),
        new("met", static r => r.IsMet ? "yes" : "NO"),
    ];

    public TargetRow[] Compare(int backlog) =>
        [.. Throughput().Concat(Latency()).Concat(Backlog(backlog)).OfType<TargetRow>()];

    private IEnumerable<TargetRow?> Throughput()
    {
        QueueSystem[] libraries = [QueueSystem.Hangfire, QueueSystem.Quartz];
        foreach (string what in new[] { QueueRow.Drain, QueueRow.Flow })
        {
            QueueRow? best = libraries.Select(s => Find(what, s)).MaxBy(static r => r?.Median);
            QueueRow? table = Find(what, QueueSystem.Table);
            yield return AtLeast(3, Find(what, QueueSystem.Postgres), best);
            yield return AtLeast(1, Find(what, QueueSystem.Postgres), table);
            yield return AtLeast(2, Find(what, QueueSystem.Embedded), table);
        }
    }

    private IEnumerable<TargetRow?> Latency()
    {
        foreach (QueueSystem ours in QueueSystem.All.Where(static s => !s.IsPeer))
        {
            yield return AtMost(1, Find(QueueRow.Start, ours), Fastest(QueueRow.Start));
            yield return AtMost(1, Find(QueueRow.StartFromWorker, ours), Fastest(QueueRow.StartFromWorker));
            yield return AtMost(3, Find(QueueRow.BusyLock, ours), Find(QueueRow.IdleLock, ours));
            yield return AtMost(3, Find(QueueRow.TransactionLock, ours), Find(QueueRow.IdleLock, ours));
        }

        QueueRow? Fastest(string what) =>
            QueueSystem.All.Where(static s => s.IsPeer).Select(s => Find(what, s)).MinBy(static r => r?.Median);
    }

    private IEnumerable<TargetRow?> Backlog(int large)
    {
        const double Factor = 1.3;
        const int Small = QueueMeasures.SmallBacklog;
        yield return AtLeast(1 / Factor, Ours(QueueRow.BacklogRate(large)), Ours(QueueRow.BacklogRate(Small)));
        yield return AtMost(Factor, Ours(QueueRow.BacklogMemory(large)), Ours(QueueRow.BacklogMemory(Small)));
        yield return AtMost(Factor, Ours(QueueRow.BacklogHeap(large)), Ours(QueueRow.BacklogHeap(Small)));
        yield return AtLeast(1 / 1.5, OnEtcd(QueueRow.BacklogRate(large)), OnEtcd(QueueRow.BacklogRate(Small)));

        QueueRow? OnEtcd(string what) => Find(what, QueueSystem.Etcd);

        QueueRow? Ours(string what) => Find(what, QueueSystem.Postgres);
    }

    private QueueRow? Find(string what, QueueSystem system) =>
        rows.FirstOrDefault(r => r.What == what && r.System == system.Name);

    private static TargetRow? AtLeast(double target, QueueRow? ours, QueueRow? other) =>
        Divide(ours, other, target, isMinimum: true);

    private static TargetRow? AtMost(double target, QueueRow? ours, QueueRow? other) =>
        Divide(ours, other, target, isMinimum: false);

    private static TargetRow? Divide(QueueRow? ours, QueueRow? other, double target, bool isMinimum)
    {
        if (ours is null || other is null)
            return null;
        string over = ours.System == other.System ? other.What : other.System;
        return new TargetRow(ours.What, ours.System, over, ours.Median / other.Median, target, isMinimum);
    }
}

internal sealed record TargetRow(string What, string System, string Over, double Ratio, double Target, bool IsMinimum)
{
    public bool IsMet => IsMinimum ? Ratio >= Target : Ratio <= Target;
}
