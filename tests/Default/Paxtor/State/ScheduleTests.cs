using System.Globalization;
using Paxtor.Foundation.Wire;

namespace Paxtor.Tests.State;

public sealed class ScheduleTests
{
    private static readonly DateTimeOffset Begin = Utc("2026-03-02 06:00");

    [Fact]
    public void Cron_IsDueInItsTimeZone()
    {
        Schedule mondays = Schedule.Cron("0 7 * * MON", "Europe/Berlin");
        Assert.Equal("0 7 * * MON (Europe/Berlin)", mondays.ToString());
        // In winter at 6 UTC, in summer at 5.
        Assert.Equal(Utc("2026-03-09 06:00"), mondays.Next(Begin));
        Assert.Equal(Utc("2026-03-30 05:00"), mondays.Next(Utc("2026-03-23 06:00")));
    }

    [Fact]
    public void NextDueTimes_AreInUtc_AndEndWithTheSchedule()
    {
        DateTimeOffset local = Begin.ToOffset(TimeSpan.FromHours(9));
        TimeSpan hour = TimeSpan.FromHours(1);
        Assert.Equal(
            [Utc("2026-03-23 06:00"), Utc("2026-03-30 05:00")],
            Schedule.Cron("0 7 * * MON", "Europe/Berlin").GetNextDueTimes(local.AddDays(14), 2)
        );
        Assert.Equal([Begin + hour, Begin + (2 * hour)], Schedule.Every(hour).GetNextDueTimes(local, 2));
        Assert.Equal(TimeSpan.Zero, Schedule.Every(hour).GetNextDueTimes(local, 1)[0].Offset);
        Assert.Equal([Begin + hour], Schedule.In(hour).GetNextDueTimes(local, 5));
        Assert.Equal([Begin + hour], Schedule.At(Begin + hour).GetNextDueTimes(local, 5));
        Assert.All([Schedule.Cron("@daily"), Schedule.Every(hour), Schedule.In(hour), Schedule.At(Begin)], s =>
        {
            Assert.Empty(s.GetNextDueTimes(DateTimeOffset.MaxValue, 5));
            Assert.Empty(s.GetNextDueTimes(DateTimeOffset.MinValue, 0));
            Assert.Throws<ArgumentOutOfRangeException>(() => s.GetNextDueTimes(Begin, -1));
            Assert.Throws<ArgumentOutOfRangeException>(() => s.GetNextDueTimes(Begin, 10_001));
        });
    }

    [Theory]
    // Summer time begins in Berlin on 29 March 2026 at 2:00, which is then 3:00.
    [InlineData("30 2 * * *", "2026-03-28 12:00", "2026-03-29 01:00", "2026-03-30 00:30")]
    // It ends on 25 October at 3:00, which is then 2:00 again.
    [InlineData("30 2 * * *", "2026-10-24 12:00", "2026-10-25 00:30", "2026-10-26 01:30")]
    [InlineData("*/30 * * * *", "2026-10-25 00:30", "2026-10-25 01:00", "2026-10-25 01:30")]
    public void Cron_BothChangesOfSummerTime(string expression, string after, string first, string second)
    {
        Schedule schedule = Schedule.Cron(expression, "Europe/Berlin");
        Assert.Equal(Utc(first), schedule.Next(Utc(after)));
        Assert.Equal(Utc(second), schedule.Next(Utc(first)));
    }

    /// <summary>
    /// Compares with all minutes around the changes of a year. In Dublin and Casablanca summer time is the base time.
    /// Lord Howe Island changes by half an hour.
    /// </summary>
    [Theory]
    [InlineData("Europe/Berlin")]
    [InlineData("Europe/Dublin")]
    [InlineData("America/New_York")]
    [InlineData("Africa/Casablanca")]
    [InlineData("Australia/Lord_Howe")]
    [NeedsLinux("its time zone files")]
    public void Cron_AllMinutesAroundTheChanges_AsTheClocksShow(string name)
    {
        TimeZoneInfo zone = TimeZoneInfo.FindSystemTimeZoneById(name);
        DateTime begin = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        DateTime[] changes =
        [
            .. Enumerable
                .Range(1, 365)
                .Select(d => begin.AddDays(d))
                .Where(d => zone.GetUtcOffset(d) != zone.GetUtcOffset(d.AddDays(-1))),
        ];
        Assert.Equal(2, changes.Length);
        foreach (DateTime change in changes)
        {
            foreach (string hours in (string[])["2", "1", "3", "0-4", "*"])
            {
                foreach (int step in (int[])[59, 30, 20, 7])
                {
                    Schedule schedule = Schedule.Cron($"*/{step} {hours} * * *", name);
                    DateTimeOffset from = change.AddDays(-2);
                    List<DateTimeOffset> due = [];
                    for (DateTimeOffset at = from; at < change.AddDays(1); due.Add(at))
                        at = schedule.Next(at)!.Value;
                    Assert.Equal(Shown(zone, from, due[^1], step, hours), due);
                }
            }
        }
    }

    /// <summary>Looks at the clocks in each minute.</summary>
    private static List<DateTimeOffset> Shown(
        TimeZoneInfo zone,
        DateTimeOffset from,
        DateTimeOffset to,
        int step,
        string hours
    )
    {
        List<DateTimeOffset> due = [];
        HashSet<DateTime> seen = [];
        DateTime last = TimeZoneInfo.ConvertTime(from, zone).DateTime;
        for (DateTimeOffset at = from.AddMinutes(1); at <= to; at = at.AddMinutes(1))
        {
            DateTime now = TimeZoneInfo.ConvertTime(at, zone).DateTime;
            bool isDue = false;
            // The times that the clocks have skipped, if any, and the one that they show.
            for (DateTime time = now > last ? last.AddMinutes(1) : now; time <= now; time = time.AddMinutes(1))
                isDue |= IsDue(time) && (seen.Add(time) || hours == "*");
            if (isDue)
                due.Add(at);
            last = now;
        }

        return due;

        bool IsDue(DateTime time) =>
            time.Minute % step == 0
            && (
                hours == "*"
                || (hours == "0-4" ? time.Hour <= 4 : time.Hour == int.Parse(hours, CultureInfo.InvariantCulture))
            );
    }

    [Fact]
    public void Every_IsCountedFromTheDueTimeBefore()
    {
        Schedule schedule = Schedule.Every(TimeSpan.FromMinutes(90));
        Assert.Equal(Begin.AddMinutes(90), schedule.Next(Begin));
        Assert.Equal(Begin.AddMinutes(900), schedule.Latest(Begin, Begin.AddMinutes(901)));
        Assert.Equal("every 90 min", schedule.ToString());
    }

    [Fact]
    public void AtAndIn_AreDueOnce()
    {
        Schedule once = Schedule.In(TimeSpan.FromHours(1)).From(Begin);
        Assert.Equal(Schedule.At(Begin.AddHours(1)), once);
        Assert.Equal(Begin.AddHours(1), once.Next(Begin));
        Assert.Null(once.Next(Begin.AddHours(1)));
        Assert.Equal(Begin.AddHours(1), once.Latest(Begin.AddHours(1), Begin.AddYears(3)));
    }

    [Theory]
    [InlineData("* * * * *")]
    [InlineData("*/7 3 1 1 *")]
    [InlineData("0 7 * * MON")]
    [InlineData("30 2 29 2 *")]
    public void Latest_IsTheLastDueTimeThatHasPassed_AlsoAfterYears(string expression)
    {
        Schedule schedule = Schedule.Cron(expression, "America/New_York");
        DateTimeOffset first = schedule.Next(Begin)!.Value;
        foreach (int days in (int[])[0, 1, 40, 800, 4000])
        {
            DateTimeOffset now = first.AddDays(days);
            DateTimeOffset latest = schedule.Latest(first, now);
            Assert.InRange(latest, first, now);
            Assert.True(schedule.Next(latest) > now);
        }
    }

    [Fact]
    public void EncodedAndRead_IsTheSame()
    {
        foreach (
            Schedule schedule in (Schedule[])
                [
                    Schedule.Cron("0 7 * * MON", "Europe/Berlin"),
                    Schedule.Every(TimeSpan.FromMinutes(5)),
                    Schedule.At(Begin),
                    Schedule.At(DateTimeOffset.UnixEpoch),
                ]
        )
            Assert.Equal(schedule, Schedule.Decode(schedule.Encode()));
        Assert.Throws<WireFormatException>(() => Schedule.Decode([]));
    }

    [Theory]
    [InlineData("7 o'clock", "UTC", "'7 o'clock' is not a cron expression: it has 2 fields")]
    [InlineData("0 0 7 * * MON 2030", "UTC", "it has 7 fields")]
    [InlineData("0 25 * * *", "UTC", "Hours")]
    [InlineData("H 7 * * *", "UTC", "'H 7 * * *' is not a cron expression")]
    [InlineData("@noon", "UTC", "'@noon' is not a cron expression")]
    [InlineData("0 0 31 2 *", "UTC", "'0 0 31 2 *' is never due")]
    [InlineData("* * * * *", "Mars", "'Mars' is not a time zone")]
    [InlineData("* * * * *", "/dev/zero", "'/dev/zero' is not a time zone")]
    [InlineData("* * * * *", "Europe/../../../../dev/zero", "is not a time zone")]
    public void BadExpression_IsNamed(string expression, string timeZone, string message) =>
        Assert.Contains(
            message,
            Assert.ThrowsAny<ArgumentException>(() => Schedule.Cron(expression, timeZone)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void TimeSpansOutOfRange_AreRefused()
    {
        foreach (TimeSpan span in (TimeSpan[])[TimeSpan.Zero, TimeSpan.FromMilliseconds(999), TimeSpan.MaxValue])
            Assert.Throws<ArgumentOutOfRangeException>(() => Schedule.Every(span));
        Assert.Throws<ArgumentOutOfRangeException>(() => Schedule.In(TimeSpan.MaxValue));
    }

    /// <summary>A stored due time can be any.</summary>
    [Fact]
    public void AnyMoment_HasANextDueTimeOrNone()
    {
        foreach (DateTimeOffset moment in (DateTimeOffset[])[DateTimeOffset.MinValue, DateTimeOffset.MaxValue])
        {
            Schedule.Cron("0 7 * * *", "Asia/Tokyo").Next(moment);
            Schedule.Every(TimeSpan.FromDays(1)).Next(moment);
            Schedule.Cron("0 7 * * *", "Asia/Tokyo").Latest(DateTimeOffset.MinValue, moment);
        }
    }

    private static DateTimeOffset Utc(string text) =>
        DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
}
