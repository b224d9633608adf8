using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// Decides when a singleton with a schedule runs next, from the record of its last run and the time.
/// </summary>
/// <remarks>
/// At any time there is at most one run to do: that for the latest due time, unless it has returned.
/// </remarks>
internal sealed class SingletonPlan(Schedule schedule, ClusterSingletonOptions options)
{
    /// <summary>A due time counts as missed when no run could begin within this time.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    /// <summary>
    /// A clock that is set back by up to this time repeats no run. If it is further behind the record, one of two
    /// clocks is wrong, and waiting for the recorded time could take years.
    /// </summary>
    public static readonly TimeSpan MaxSetBack = TimeSpan.FromHours(1);

    /// <summary>When this node found an interrupted run of another schedule, which it has to repeat first.</summary>
    private DateTimeOffset? changedAt;

    /// <summary>The start of the requested runs that hold up the schedule. What they delay is not missed.</summary>
    public DateTimeOffset? DelayedSince { get; set; }

    /// <summary>Returns the record from which due times are counted, and why it is another one than the last.</summary>
    public (RunRecord Record, CountedFrom Reason) Count(RunRecord? last, DateTimeOffset now)
    {
        // Records have milliseconds, and a due time must be the same on each node.
        DateTimeOffset second = now.AddTicks(-(now.Ticks % TimeSpan.TicksPerSecond));
        if (last is null)
            return (First(second), CountedFrom.FirstSeen);
        if (last.Due > now + MaxSetBack)
            return (last with { Schedule = schedule, Due = second }, CountedFrom.ClockSetBack);
        if (last.Schedule != schedule)
        {
            // The record keeps the old schedule while its run is repeated. Counted from the due time of that run, the
            // new one would have times that passed before the change.
            DateTimeOffset from = changedAt ?? second;
            bool repeats = Repeats(last) && !IsMissed(Passed(last, now), now) && Passed(First(from), now) is null;
            changedAt = repeats ? from : null;
            return repeats ? (last, CountedFrom.Record) : (Change(last, from), CountedFrom.FirstSeen);
        }

        changedAt = null;
        return Passed(last, now) is { } missed && IsMissed(missed, now)
            ? (new RunRecord(schedule, missed), CountedFrom.Missed)
            // An equal schedule may be spelled differently, which the next run records.
            : (last with { Schedule = schedule }, CountedFrom.Record);
    }

    /// <summary>Returns the due time of the next run, and the time until it begins. Null when there is none.</summary>
    /// <param name="last">The record that <see cref="Count"/> has returned.</param>
    /// <param name="now">The present time.</param>
    public (DateTimeOffset Due, TimeSpan Wait)? Next(RunRecord last, DateTimeOffset now)
    {
        if (last.Schedule == schedule && Passed(last, now) is { } latest)
            return (latest, TimeSpan.Zero);
        if (Repeats(last))
            return (last.Due, TimeSpan.Zero);
        return last.Following is { } next ? (next, next - now) : null;
    }

    /// <summary>Returns the record of a schedule that is first seen at a time.</summary>
    private RunRecord First(DateTimeOffset seen) =>
        // A record whose time is that of Schedule.At says that this time is done with.
        new(schedule, seen == schedule.Once ? seen.AddSeconds(-1) : seen);

    /// <summary>Returns the record of the new schedule, with the last run if that is still of use.</summary>
    private RunRecord Change(RunRecord last, DateTimeOffset seen) =>
        schedule.Once is { } once && last.MayHaveRunFor(once) ? last with { Schedule = schedule }
        : last.IsOpen || schedule.Once <= seen ? First(seen)
        : last with { Schedule = schedule, Due = seen };

    private bool Repeats(RunRecord last) => last.IsOpen && options.WhenInterrupted == LateRun.Run;

    private bool IsMissed(DateTimeOffset? due, DateTimeOffset now) =>
        options.WhenMissed == LateRun.Skip && due < (DelayedSince ?? now) - Grace;

    /// <summary>Returns the latest due time after that of the last run, if one has passed.</summary>
    private static DateTimeOffset? Passed(RunRecord last, DateTimeOffset now) =>
        last.Following is { } next && next <= now ? last.Schedule.Latest(next, now) : null;
}

/// <summary>Where the due times of a singleton are counted from.</summary>
internal enum CountedFrom
{
    /// <summary>The due time of the last run.</summary>
    Record,

    /// <summary>Now, because this schedule is new.</summary>
    FirstSeen,

    /// <summary>Now, because the clock is far behind the last run.</summary>
    ClockSetBack,

    /// <summary>A due time that was missed and is left out.</summary>
    Missed,
}
