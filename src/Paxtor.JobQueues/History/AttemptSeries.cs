using Paxtor.Foundation.Wire;

namespace Paxtor.JobQueues;

/// <summary>The attempts that have ended in each period of one length.</summary>
/// <param name="period">The length of a period.</param>
/// <param name="kept">The most periods that it holds.</param>
internal sealed class AttemptSeries(TimeSpan period, int kept)
{
    /// <summary>By the number of the period since 1970. Periods without attempts are missing.</summary>
    private readonly Dictionary<long, AttemptCounts> periods = [];

    public TimeSpan Period => period;

    public bool IsEmpty => periods.Count == 0;

    /// <summary>Adds counts to the period of a time, in milliseconds since 1970.</summary>
    public void Add(AttemptCounts counts, long now) => AddAt(NumberOf(now), counts, now);

    public void Add(AttemptSeries other, long now)
    {
        foreach ((long number, AttemptCounts counts) in other.periods)
            AddAt(number, counts, now);
    }

    /// <summary>Returns as many consecutive periods as it can hold, the current one last.</summary>
    public (DateTimeOffset Start, AttemptCounts[] Counts) Until(long now)
    {
        long first = NumberOf(now) - kept + 1;
        AttemptCounts[] counts = [.. Enumerable.Range(0, kept).Select(i => periods.GetValueOrDefault(first + i))];
        return (DateTimeOffset.UnixEpoch.AddTicks(first * period.Ticks), counts);
    }

    public void Write(ProtoWriter writer, int field)
    {
        foreach ((long number, AttemptCounts counts) in periods)
            new HistoryPeriodProto(number, counts.Completed, counts.Retried, counts.GivenUp).Write(writer, field);
    }

    /// <summary>Takes a stored period, unless it is full.</summary>
    public void Read(ReadOnlySpan<byte> bytes)
    {
        HistoryPeriodProto read = HistoryPeriodProto.Read(bytes);
        if (periods.Count < kept)
            periods[read.Number] = new AttemptCounts(read.Completed, read.Retried, read.GivenUp);
    }

    private long NumberOf(long time) => time / (long)period.TotalMilliseconds;

    private void AddAt(long number, AttemptCounts counts, long now)
    {
        periods[number] = periods.GetValueOrDefault(number) + counts;
        if (periods.Count <= kept)
            return;

        // By distance, not by age: a node whose clock is wrong must neither erase all periods nor crowd them out.
        double current = NumberOf(now);
        periods.Remove(periods.Keys.MaxBy(other => Math.Abs(other - current)));
    }
}
