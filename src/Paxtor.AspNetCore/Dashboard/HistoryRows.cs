using Paxtor.JobQueues;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>The sum of the <see cref="QueueHistory"/> of one or all queues.</summary>
/// <param name="Minutes">The last hour.</param>
/// <param name="Hours">The last week.</param>
/// <param name="Queues">The share of each queue.</param>
internal sealed record HistoryRows(SeriesRow Minutes, SeriesRow Hours, QueueDayRow[] Queues)
{
    /// <summary>Reads the history of a queue, or of all if the name is empty.</summary>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static async Task<HistoryRows> ReadAsync(PaxtorNode node, string queue, CancellationToken cancellationToken)
    {
        string[] names = await QueueRow.NamesAsync(node, queue, cancellationToken).ConfigureAwait(false);
        QueueHistory[] histories = await QueueHistory.ReadAsync(node, names, cancellationToken).ConfigureAwait(false);
        long now = node.Started.Loop.Time.GetUtcNow().ToUnixTimeMilliseconds();
        QueueHistory sum = new();
        foreach (QueueHistory history in histories)
            sum.Add(history, now);
        return new HistoryRows(
            SeriesRow.Of(sum.Minutes, now),
            SeriesRow.Of(sum.Hours, now),
            [.. names.Zip(histories, (name, history) => QueueDayRow.Of(name, history, now))]
        );
    }
}

/// <summary>The <see cref="AttemptCounts"/> of consecutive periods, the current one last.</summary>
internal sealed record SeriesRow(
    DateTimeOffset Start,
    int StepSeconds,
    long[] Completed,
    long[] Retried,
    long[] GivenUp
)
{
    public static SeriesRow Of(AttemptSeries series, long now)
    {
        (DateTimeOffset start, AttemptCounts[] counts) = series.Until(now);
        return new SeriesRow(
            start,
            (int)series.Period.TotalSeconds,
            [.. counts.Select(static period => period.Completed)],
            [.. counts.Select(static period => period.Retried)],
            [.. counts.Select(static period => period.GivenUp)]
        );
    }
}

/// <summary>The jobs that a queue has completed in the current hour and the 23 before it.</summary>
internal sealed record QueueDayRow(string Name, long Completed)
{
    public static QueueDayRow Of(string name, QueueHistory history, long now) =>
        new(name, history.Hours.Until(now).Counts.TakeLast(24).Sum(static hour => hour.Completed));
}
