using Cronos;

namespace Paxtor.State;

/// <summary>The due times of a cron expression in a time zone.</summary>
/// <remarks>
/// Cronos only computes with the time that clocks show, and the zone is applied here. For Europe/Dublin and
/// Africa/Casablanca, whose base offset is that of the summer, <c>GetNextOccurrence</c> of Cronos 0.13 returns the time
/// that it was given when summer time has just begun. A loop over due times would never end.
/// </remarks>
internal sealed class CronTimes
{
    /// <summary>The hours of <c>*</c> and of each <c>*/n</c>, as Cronos writes them.</summary>
    private static readonly HashSet<string> Intervals =
    [
        .. Enumerable.Range(1, 23).Select(static n => HoursOf(CronExpression.Parse($"0 */{n} * * *").ToString())),
    ];

    private readonly CronExpression expression;
    private readonly CronZone zone;

    /// <summary>Whether it is due in each hour, or in each n-th. Then an hour that comes twice counts twice.</summary>
    private readonly bool repeats;

    /// <exception cref="ArgumentException">The expression is wrong.</exception>
    public CronTimes(string expression, CronZone zone)
    {
        this.expression = CronText.Parse(expression);
        this.zone = zone;
        Fields = this.expression.ToString();
        repeats = Intervals.Contains(HoursOf(Fields));
        if (Next(DateTimeOffset.UnixEpoch) is null)
            throw new ArgumentException($"The cron expression '{expression}' is never due: no such day exists.");
    }

    /// <summary>The values of each field, in one spelling for all ways to write them.</summary>
    public string Fields { get; }

    /// <summary>Returns the first due time after a moment.</summary>
    public DateTimeOffset? Next(DateTimeOffset after)
    {
        // Cronos ends in the year 2499, and a stored time may be any.
        if (after.Year > 2400)
            return null;
        DateTime from = (after < DateTimeOffset.UnixEpoch ? DateTimeOffset.UnixEpoch : after).UtcDateTime;
        DateTime? next = Next(from, isSecond: false);
        if (repeats && Next(from, isSecond: true) is { } second && second < next)
            next = second;
        return next;
    }

    /// <summary>Returns the first due time after a moment.</summary>
    /// <param name="after">The moment.</param>
    /// <param name="isSecond">Which counts of two moments at which the clocks show the same time.</param>
    private DateTime? Next(DateTime after, bool isSecond)
    {
        // If clocks are set back within a day, begins with what they would show then. So no second moment is left out.
        TimeSpan offset = zone.GetUtcOffset(after);
        TimeSpan tomorrow = zone.GetUtcOffset(after.AddDays(1));
        DateTime shown = after + (tomorrow < offset ? tomorrow : offset);
        while (expression.GetNextOccurrence(shown) is { } next)
        {
            DateTime due = MomentOf(next, isSecond);
            if (due > after)
                return due;
            // Stepping through each second of a repeated hour would hold up the loop.
            shown = due.AddMinutes(1) < after ? NextMinute(next).AddSeconds(-1) : next;
        }

        return null;
    }

    /// <summary>Returns the moment at which clocks show a time, or the next time that they do show.</summary>
    private DateTime MomentOf(DateTime shown, bool isSecond)
    {
        // Clocks do not change twice within two days.
        TimeSpan before = zone.GetUtcOffset(shown.AddDays(-1));
        TimeSpan after = zone.GetUtcOffset(shown.AddDays(1));
        for (; ; shown = NextMinute(shown))
        {
            bool isBefore = zone.GetUtcOffset(shown - before) == before;
            bool isAfter = zone.GetUtcOffset(shown - after) == after;
            if (isAfter && (isSecond || !isBefore))
                return shown - after;
            if (isBefore)
                return shown - before;
        }
    }

    private static DateTime NextMinute(DateTime time) => time.AddSeconds(60 - time.Second);

    // From the end, since the field for the seconds is optional.
    private static string HoursOf(string fields) => fields.Split(' ')[^4];
}
