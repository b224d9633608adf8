using System.Globalization;
using System.Text.Json.Serialization;
using Paxtor.Foundation.Text;
using Paxtor.Foundation.Wire;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor;

/// <summary>Defines when a reminder, scheduled job or queued job is due.</summary>
/// <remarks>
/// Several missed due times result in one run, for the latest. Each due time is computed from the previous one, not
/// from the completion of a run. A schedule is serializable, so it can be part of a message or a state.
/// </remarks>
/// <example>
/// <code>
/// Schedule nightly = Schedule.Cron("0 2 * * *", "Europe/Berlin");
///
/// foreach (DateTimeOffset due in nightly.GetNextDueTimes(DateTimeOffset.UtcNow, count: 3))
///     Console.WriteLine(due);
/// </code>
/// </example>
[JsonConverter(typeof(ScheduleJsonConverter))]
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
    /// Creates a schedule from a cron expression: an optional second, then minute, hour, day of month, month and day of
    /// week, where Sunday is 0 or 7. Unlike in <c>cron</c>, if both day fields are given, both must match.
    /// </summary>
    /// <remarks>
    /// <para><c>L</c> is the last day of the month, and <c>MON#1</c> its first Monday. The macros <c>@hourly</c>,
    /// <c>@daily</c>, <c>@weekly</c> (the start of Sunday), <c>@monthly</c> and <c>@yearly</c> are supported.
    /// <c>@every 1h30m</c> is equivalent to <see cref="Every"/>, with the units <c>d</c>, <c>h</c>, <c>m</c>, <c>s</c>
    /// and <c>ms</c>. Years other than a seventh field of <c>*</c>, and <c>@reboot</c>, are rejected, as are
    /// characters outside ASCII. Stray spaces are ignored.</para>
    /// <para>With more than five fields, what other schedulers read differently is rejected, and the error says what
    /// to write: numbered weekdays in an expression that may be Quartz's (<c>0 0 7 ? * 2</c>), a descending range in
    /// one that may be Azure's (<c>0 0 22-2 * * *</c>), a weekday step without an end (<c>MON/2</c>), and the format of
    /// Amazon EventBridge. A second of 0 is dropped, so <c>0 0 2 * * *</c> is stored as <c>0 2 * * *</c>.</para>
    /// <para>At a daylight saving change, a skipped time is due immediately after the change. A repeated time is due
    /// only the first time, unless the hour field is equivalent to <c>*</c> or <c>*/n</c>.</para>
    /// <para>IANA and Windows time zone ids work on every machine, even with invariant globalization or without
    /// <c>tzdata</c>. The machine's rules apply if it has the zone, and otherwise those embedded in Noda Time.</para>
    /// </remarks>
    /// <param name="expression">
    /// Up to 200 characters, such as <c>0 7 * * MON</c> for Mondays at 07:00. A prefix such as
    /// <c>CRON_TZ=Europe/Berlin</c> or <c>TZ=Europe/Berlin</c> overrides the default time zone, UTC.
    /// </param>
    /// <param name="timeZone">An IANA or Windows id, for example <c>Europe/Berlin</c>.</param>
    /// <exception cref="ArgumentException">
    /// The expression or time zone is invalid, or the two specify different time zones.
    /// </exception>
    public static Schedule Cron(string expression, string timeZone = "UTC")
    {
        ArgumentNullException.ThrowIfNull(expression);
        ArgumentNullException.ThrowIfNull(timeZone);
        timeZone = TypedText.Unpad(timeZone) ?? "";
        (string times, string? prefix) = CronText.Split(expression);
        CronZone zone = CronSchedule.FindZone(prefix ?? timeZone);
        if (prefix is not null && timeZone != "UTC" && !CronZone.AreSame(prefix, timeZone))
            throw new ArgumentException(
                $"The cron expression has the time zone '{prefix}', but the argument is '{CronText.Show(timeZone)}'. "
                    + "Specify only one of them."
            );
        return CronText.ReadEvery(times) is { } span
            ? Every(span)
            : new() { cron = new CronSchedule(CronDialects.Translate(times), zone) };
    }

    /// <summary>Creates a schedule that repeats at a fixed rate, counted from its first use.</summary>
    /// <param name="span">The interval, from 1 s to 100 years, truncated to milliseconds.</param>
    /// <exception cref="ArgumentOutOfRangeException">The interval is out of range.</exception>
    public static Schedule Every(TimeSpan span) =>
        span == Timeout.InfiniteTimeSpan
            ? throw new ArgumentOutOfRangeException(
                nameof(span),
                "The interval of a schedule cannot be infinite. To run once, use Schedule.In or Schedule.At."
            )
            : new() { period = Check(span) };

    /// <summary>Creates a schedule that is due once, at the given time.</summary>
    /// <param name="time">The due time, truncated to milliseconds. A past time is due immediately.</param>
    public static Schedule At(DateTimeOffset time) =>
        new() { time = DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds()) };

    /// <summary>Creates a schedule that is due once, after a delay that starts when the schedule is used.</summary>
    /// <param name="span">
    /// The delay, up to 100 years, truncated to milliseconds. Zero or less is due immediately, which includes
    /// <see cref="Timeout.InfiniteTimeSpan"/>.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">The delay exceeds 100 years.</exception>
    public static Schedule In(TimeSpan span) =>
        new() { delay = span < Shortest ? Cut(span < TimeSpan.Zero ? TimeSpan.Zero : span) : Check(span) };

    /// <summary>Returns the next due times after the given time, in UTC.</summary>
    /// <param name="after">
    /// The exclusive start time. <see cref="Every"/> and <see cref="In"/> count from it, so for a running job pass its
    /// <see cref="ScheduledJobInfo.NextDue"/>.
    /// </param>
    /// <param name="count">The maximum number of due times to return, from 0 to 10,000.</param>
    /// <exception cref="ArgumentOutOfRangeException">The count is out of range.</exception>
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
