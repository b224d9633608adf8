using System.Globalization;
using Paxtor.Foundation.Text;
using Paxtor.Foundation.Wire;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor;

/// <summary>
/// The due times of a reminder or a scheduled singleton. When several due times were missed, there is one run, for the
/// latest. Each due time is counted from the one before, and not from the end of a run.
/// </summary>
public sealed record Schedule
{
    private const int MaxDueTimes = 10_000;

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(36_525);

    private CronSchedule? cron;
    private TimeSpan? period;
    private DateTimeOffset? time;
    private TimeSpan? delay;

    private Schedule() { }

    /// <summary>
    /// The times of a cron expression with five fields: minute, hour, day of month, month, day of week. When both days
    /// are given, both must match, whereas <c>cron</c> takes either.
    /// </summary>
    /// <remarks>
    /// <para>When summer time begins, a time that the clocks skip is due right after the change. When it ends, a time
    /// that comes twice is due the first time only. But if the hours are those of <c>*</c> or <c>*/n</c>, however they
    /// are written, it is due both times.</para>
    /// <para>Macros such as <c>@daily</c> are understood. <c>@every 1h30m</c> is the same as <see cref="Every"/>.
    /// </para>
    /// <para><c>L</c> is the last day of the month, and <c>MON#1</c> its first Monday. <c>@weekly</c> is due at the
    /// start of Sunday. The units of <c>@every</c> are <c>d</c>, <c>h</c>, <c>m</c>, <c>s</c> and <c>ms</c>.</para>
    /// <para>Both kinds of time zone id work on every machine, even with invariant globalization or without
    /// <c>tzdata</c>. The machine's rules apply if it has the zone, and otherwise those embedded in Noda Time.</para>
    /// </remarks>
    /// <param name="expression">
    /// For example <c>0 7 * * MON</c>: each Monday at seven. It may begin with <c>CRON_TZ=Europe/Berlin</c> or
    /// <c>TZ=Europe/Berlin</c>, which replaces the time zone <c>UTC</c>.
    /// </param>
    /// <param name="timeZone">An IANA or Windows id, for example <c>Europe/Berlin</c>.</param>
    /// <exception cref="ArgumentException">
    /// The expression or the time zone is wrong, or the expression names another time zone.
    /// </exception>
    public static Schedule Cron(string expression, string timeZone = "UTC")
    {
        ArgumentNullException.ThrowIfNull(expression);
        ArgumentNullException.ThrowIfNull(timeZone);
        // Only clean texts are stored, which nodes of all releases read alike.
        timeZone = TypedText.Clean(timeZone);
        (string times, string? prefix) = CronText.Split(expression);
        CronZone zone = CronSchedule.FindZone(prefix ?? timeZone);
        if (prefix is not null && timeZone != "UTC" && !CronZone.AreSame(prefix, timeZone))
            throw new ArgumentException(
                $"The cron expression has the time zone '{prefix}', but the argument is '{CronText.Show(timeZone)}'. "
                    + "Specify only one of them."
            );
        return CronText.ReadEvery(times) is { } span ? Every(span) : new() { cron = new CronSchedule(times, zone) };
    }

    /// <summary>Again and again after a time span, counted from the first use of the schedule.</summary>
    /// <param name="span">The time span, from a second to 100 years. Less than a millisecond is cut off.</param>
    /// <exception cref="ArgumentOutOfRangeException">It is shorter or longer.</exception>
    public static Schedule Every(TimeSpan span) => new() { period = Check(span) };

    /// <summary>Once, at a time.</summary>
    /// <param name="time">The time. If it has passed, it is due at once. Less than a millisecond is cut off.</param>
    public static Schedule At(DateTimeOffset time) =>
        new() { time = DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds()) };

    /// <summary>Once, after a time span, counted from the moment at which the schedule is used.</summary>
    /// <param name="span">
    /// The time span, up to 100 years. Zero or less is due at once. Less than a millisecond is cut off.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">It is longer.</exception>
    public static Schedule In(TimeSpan span) =>
        new() { delay = span < Shortest ? Cut(span < TimeSpan.Zero ? TimeSpan.Zero : span) : Check(span) };

    /// <summary>
    /// Returns the next due times after a moment, in UTC. They are fewer if the schedule has no more.
    /// </summary>
    /// <param name="after">
    /// The moment, which is not included. <see cref="Every"/> and <see cref="In"/> count from it, so for a running job
    /// pass its <see cref="ScheduledJobInfo.NextDue"/>.
    /// </param>
    /// <param name="count">How many, from 0 to 10,000.</param>
    /// <exception cref="ArgumentOutOfRangeException">The count is less or greater.</exception>
    public IReadOnlyList<DateTimeOffset> GetNextDueTimes(DateTimeOffset after, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, MaxDueTimes);
        after = after.ToUniversalTime();
        if (delay is { } span)
            return count > 0 && after <= DateTimeOffset.MaxValue - span ? [after + span] : [];
        List<DateTimeOffset> times = [];
        while (times.Count < count && Next(after) is { } next)
            times.Add(after = next.ToUniversalTime());
        return times;
    }

    /// <summary>The time of a schedule that <see cref="At"/> has made; null for others.</summary>
    internal DateTimeOffset? Once => time;

    /// <summary>What the schedule is made of, unless that is <see cref="Once"/>.</summary>
    internal (CronSchedule? Cron, TimeSpan? Period, TimeSpan? Delay) Parts => (cron, period, delay);

    /// <summary>
    /// Why this node cannot compute the due times of a stored schedule, so that <see cref="Next"/> finds none. Null if
    /// it can.
    /// </summary>
    internal string? Problem => cron?.Problem;

    /// <summary>Returns the schedule as text, for example <c>0 7 * * MON (Europe/Berlin)</c>.</summary>
    public override string ToString() =>
        cron is not null ? cron.ToString()
        : period is { } every ? $"every {Text(every)}"
        : time is { } once ? $"at {once.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture)} UTC"
        : $"in {Text(delay!.Value)}";

    /// <summary>
    /// Returns the schedule to record at a time: one that begins "after" a time span gets a fixed time.
    /// </summary>
    internal Schedule From(DateTimeOffset now) => delay is { } span ? At(now + span) : this;

    /// <summary>Returns the first due time after a moment, which is the last due time or the first use.</summary>
    internal DateTimeOffset? Next(DateTimeOffset after) =>
        cron is not null ? cron.Times?.Next(after)
        : period is { } every ? (after < DateTimeOffset.MaxValue - every ? after + every : null)
        : time is { } once && once > after ? once
        : null;

    /// <summary>Returns the latest due time that has passed.</summary>
    /// <param name="due">A due time that has passed.</param>
    /// <param name="now">The present time.</param>
    internal DateTimeOffset Latest(DateTimeOffset due, DateTimeOffset now)
    {
        if (now <= due)
            return due;
        if (period is { } every)
            return due + ((now - due).Ticks / every.Ticks * every);
        if (cron?.Times is not { } times)
            return due;
        // Steps of half the time before. So it is quick, although the first missed time may be years ago.
        for (TimeSpan step = now - due; step >= Shortest / 2; step /= 2)
        {
            if (times.Next(due + step) is { } later && later <= now)
                due = later;
        }

        return due;
    }

    internal byte[] Encode()
    {
        long everyMs = (long)(period?.TotalMilliseconds ?? 0);
        return new ScheduleProto(cron?.Expression, cron?.TimeZone, everyMs, time?.ToUnixTimeMilliseconds()).ToArray();
    }

    /// <summary>Reads a stored schedule, in the same way on every machine. See <see cref="Problem"/>.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    internal static Schedule Decode(ReadOnlySpan<byte> bytes)
    {
        ScheduleProto read = ScheduleProto.Read(bytes);
        try
        {
            return read.Cron.Length > 0 ? new Schedule { cron = new CronSchedule(read.Cron, read.TimeZone) }
                : read.At is { } once ? At(StoredTime.Read(once))
                : Every(TimeSpan.FromMilliseconds(read.EveryMs));
        }
        catch (Exception e) when (e is ArgumentException or OverflowException)
        {
            throw new WireFormatException($"a schedule cannot be read: {e.Message}", e);
        }
    }

    private static TimeSpan Check(TimeSpan span) =>
        span >= Shortest && span <= Longest
            ? Cut(span)
            : throw new ArgumentOutOfRangeException(
                nameof(span),
                $"The time span {span} of a schedule must be between one second and 100 years."
            );

    private static TimeSpan Cut(TimeSpan span) => TimeSpan.FromMilliseconds(span.Ticks / TimeSpan.TicksPerMillisecond);

    /// <summary>Returns a time span in the largest unit that gives a whole number, for example <c>90 min</c>.</summary>
    private static string Text(TimeSpan span)
    {
        (double count, string unit) =
            span == TimeSpan.Zero ? (0, "s")
            : span.Ticks % TimeSpan.TicksPerDay == 0 ? (span.TotalDays, "d")
            : span.Ticks % TimeSpan.TicksPerHour == 0 ? (span.TotalHours, "h")
            : span.Ticks % TimeSpan.TicksPerMinute == 0 ? (span.TotalMinutes, "min")
            : (span.TotalSeconds, "s");
        return string.Create(CultureInfo.InvariantCulture, $"{count} {unit}");
    }
}
