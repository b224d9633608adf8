using Paxtor.Foundation.Wire;
using Paxtor.State;

namespace Paxtor.Tests.State;

/// <summary>The spellings of cron expressions and of their time zones.</summary>
public sealed class CronTests
{
    private static readonly DateTimeOffset Summer = new(2026, 7, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Returns a schedule as any node may have stored it.</summary>
    internal static byte[] Stored(string expression, string timeZone)
    {
        ProtoWriter writer = new(64);
        writer.String(1, expression);
        writer.String(2, timeZone);
        return writer.Written.ToArray();
    }

    [Theory]
    [InlineData("0 7 * * *", "Mars/Olympus", false)]
    [InlineData("0 7 * * *", "../\u001b[2J", false)]
    [InlineData("0 7 * * *", "", false)]
    [InlineData("0 0 31 2 *", "UTC", false)]
    [InlineData("@fortnightly\u202e", "UTC", false)]
    [InlineData(" ", "UTC", false)]
    [InlineData("0  7 * * *", "utc", true)]
    [InlineData("0 7 * * *", "W. Europe Standard Time", true)]
    public void StoredSchedule_IsReadAndWrittenUnchanged(string expression, string timeZone, bool isUsable)
    {
        byte[] stored = Stored(expression, timeZone);
        Schedule schedule = Schedule.Decode(stored);
        Assert.Equal(stored, schedule.Encode());
        Assert.Equal(isUsable, schedule.Next(Summer) is not null);
        Assert.DoesNotContain(schedule.ToString(), static c => char.IsControl(c) || c == '\u202e');
        byte[] record = new StateRecord
        {
            Reminders = [new ReminderRecord("r", schedule, 1)],
            Run = new RunRecord(schedule, Summer).Encode(),
        }.Encode();
        StateRecord read = StateRecord.Decode(record);
        Assert.Equal(record, read.Encode());
        Assert.Equal(schedule, read.ReadRun(StateKeys.OfSingleton("k"))!.Schedule);
    }

    [Theory]
    [InlineData("Europe/Berlin", "Europe/Berlin", 5)]
    [InlineData("W. Europe Standard Time", "Europe/Berlin", 5)]
    [InlineData("america/new_york", "America/New_York", 11)]
    [InlineData("Tokyo Standard Time", "Asia/Tokyo", 22)]
    [NeedsLinux("its time zone files")]
    public void ZoneId_OfIanaOrWindows_IsFound(string id, string iana, int hourInUtc)
    {
        Schedule schedule = Schedule.Cron("0 7 * * *", id);
        Assert.Equal(Summer.AddHours(hourInUtc), schedule.Next(Summer));
        Assert.Equal(Stored("0 7 * * *", iana), schedule.Encode());
        Schedule stored = Schedule.Decode(Stored("0 7 * * *", id));
        Assert.Equal(schedule, stored);
        Assert.Equal(
            Summer.AddMonths(6).AddHours(hourInUtc + (iana == "Asia/Tokyo" ? 0 : 1)),
            stored.Next(Summer.AddMonths(6))
        );
    }

    /// <summary>As in a chiseled image. Like all programs here, the child has no ICU either.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task MachineWithoutTimeZones_FindsThemAll()
    {
        using TempFolder empty = new();
        await using ChildProcess child = ChildProcess.Start(
            Environment.ProcessPath!,
            ["-noColor", "-method", $"*.{nameof(ZoneId_OfIanaOrWindows_IsFound)}"],
            start => start.Environment["TZDIR"] = empty.Path
        );
        (int code, string output, _) = await child.EndAsync();
        Assert.True(code == 0 && output.Contains("Total: 4,", StringComparison.Ordinal), output);
    }

    [Theory]
    [InlineData("CRON_TZ=Europe/Berlin 0 7 * * *", "UTC", "0 7 * * *")]
    [InlineData(" TZ=Europe/Berlin\n0 7 * * *", "Europe/Berlin", "0 7 * * *")]
    [InlineData("CRON_TZ=Europe/Berlin @daily", "W. Europe Standard Time", "@daily")]
    [InlineData("CRON_TZ=\"W. Europe Standard Time\" 0 7 * * *", "UTC", "0 7 * * *")]
    [NeedsLinux("its time zone files")]
    public void ZonePrefix_IsStoredAsTheZone(string expression, string timeZone, string stored) =>
        Assert.Equal(Stored(stored, "Europe/Berlin"), Schedule.Cron(expression, timeZone).Encode());

    /// <summary>Older nodes compute five fields, and keep six without a due time.</summary>
    [Theory]
    [InlineData("0 0 2 * * *", "0 2 * * *")]
    [InlineData("00 30 9 * * 1-5", "30 9 * * 1-5")]
    [InlineData("0 30 9 * January Monday, Friday", "30 9 * Jan Mon,Fri")]
    [InlineData("0 0/5 22-2 ? * MON#2 *", "0/5 22-2 ? * MON#2")]
    [InlineData("0 7 * * Monday", "0 7 * * Mon")]
    [InlineData("0 0 2 ? * 0", "0 2 ? * 0")]
    [InlineData("0 0 2 ? * 1-7", "0 2 ? * 1-7")]
    [InlineData("*/60 0/60 */24 * * *", "0 0 * * *")]
    [InlineData("0 0 2 L-3 * *", "0 2 L-3 * *")]
    [InlineData("0 0 2 15W * ?", "0 2 15W * ?")]
    [InlineData("0 1, 15 * * *", "0 1,15 * * *")]
    [InlineData("0 22-2 ? * 1/2", "0 22-2 ? * 1/2")]
    [InlineData("* * * * * *", "* * * * * *")]
    [InlineData("*/10 * * * * *", "*/10 * * * * *")]
    [InlineData("30 0 22-2 * * ? *", "30 0 22-2 * * ?")]
    public void Seconds_AreStoredOnlyIfTheyMatter(string expression, string stored)
    {
        Assert.Equal(Stored(stored, "UTC"), Schedule.Cron(expression).Encode());
        Assert.Equal(Schedule.Cron(stored).Next(Summer), Schedule.Decode(Stored(stored, "UTC")).Next(Summer));
    }

    /// <summary>Berlin changes its clocks at 01:00 UTC.</summary>
    [Theory]
    [InlineData(3, 29, "15,45 30 2 * * *", new[] { 0 })]
    [InlineData(10, 25, "15,45 30 2 * * *", new[] { -1785, -1755 })]
    [InlineData(3, 29, "*/10 * * * * *", null)]
    [InlineData(10, 25, "*/10 * * * * *", null)]
    public void Seconds_FollowDaylightSaving(int month, int day, string expression, int[]? seconds)
    {
        DateTimeOffset change = new(2026, month, day, 1, 0, 0, TimeSpan.Zero);
        Schedule schedule = Schedule.Cron(expression, "Europe/Berlin");
        DateTimeOffset[] due = [.. Due(schedule.Next, change.AddSeconds(-4_000.5), change.AddSeconds(4_000))];
        IEnumerable<int> expected = seconds ?? Enumerable.Range(-400, 801).Select(static n => n * 10);
        Assert.Equal(expected.Select(s => change.AddSeconds(s)), due);
        Assert.Equal(due[^1], schedule.Latest(due[0], change.AddSeconds(4_000)));
    }

    [Theory]
    [InlineData("@every 5m", 300)]
    [InlineData("@every 1h30m", 5_400)]
    [InlineData("TZ=Asia/Tokyo @EVERY 1.5h 10s", 5_410)]
    [InlineData("@every 1d1500ms", 86_401.5)]
    public void Every_IsAPeriod(string expression, double seconds) =>
        Assert.Equal(Schedule.Every(TimeSpan.FromSeconds(seconds)), Schedule.Cron(expression));

    [Theory]
    [InlineData("CRON_TZ=Asia/Tokyo 0 7 * * *", "but the argument is 'Europe/Berlin'")]
    [InlineData("CRON_TZ=Mars 0 7 * * *", "'Mars' is not a time zone")]
    [InlineData("CRON_TZ=Europe/Berlin", "it has 0 fields")]
    [InlineData("@every", "\"@every 5m\"")]
    [InlineData("@every 5", "\"@every 5m\"")]
    [InlineData("@every -5m", "\"@every 5m\"")]
    [InlineData("@every 5ms", "between one second and 100 years")]
    [InlineData("@every 99999999999999999999999h", "between one second and 100 years")]
    [InlineData("@reboot", "AddClusterSingleton without a schedule")]
    [InlineData("0 30 7 ? * 2-6", "\"0 30 7 ? * MON-FRI\" for Quartz, or \"0 30 7 ? * TUE-SAT\"")]
    [InlineData("0 30 7 ? * 6#3", "\"0 30 7 ? * FRI#3\" for Quartz")]
    [InlineData("0 30 7 * * 7L *", "\"0 30 7 * * SATL\" for Quartz, or \"0 30 7 * * SUNL\"")]
    [InlineData("0 0 22-2 * * *", "\"0 0 0,1,2,22,23 * * *\" for Hangfire")]
    [InlineData("*/30 * 22-6 * * * *", "wraps around")]
    [InlineData("0 0 7 * * Sat-Sun", "\"0 0 7 * * 0,6\" for Hangfire")]
    [InlineData("0 0 7 * * 1/2", "List the days")]
    [InlineData("0 0 7 * * MOM", "Days of week")]
    [InlineData("0 0 25 * * ? *", "Hours")]
    [InlineData("0 0 25 * * ? 2030", "it has 7 fields. Specify")]
    [InlineData("60 0 7 * * *", "Seconds")]
    [InlineData("0 30 7 * * ? 2030", ": \"0 30 7 * * ?\"")]
    [InlineData("30 7 * * * 2030", ": \"30 7 * * *\"")]
    [InlineData("cron(0 12 ? * 2 *)", ": \"0 12 ? * MON\"")]
    [InlineData("30 7 * * * /bin/report", "crontab line: \"30 7 * * *\"")]
    [InlineData("0 12 * * ? *", ": \"0 12 * * ?\"")]
    [InlineData("30 7 * * MON root /bin/report", "crontab line: \"30 7 * * MON\"")]
    [InlineData("@daily /bin/report", "crontab line: \"@daily\"")]
    public void OtherDialect_IsRefusedWithWhatToWrite(string expression, string message) =>
        Assert.Contains(
            message,
            Assert.ThrowsAny<ArgumentException>(() => Schedule.Cron(expression, "Europe/Berlin")).Message,
            StringComparison.Ordinal
        );

    /// <summary>
    /// Compares random spellings with a look at the clocks in each minute. Lord Howe Island changes by half an hour,
    /// Havana and Santiago at midnight.
    /// </summary>
    [Theory]
    [InlineData("Europe/Berlin")]
    [InlineData("Europe/Dublin")]
    [InlineData("America/Havana")]
    [InlineData("America/Santiago")]
    [InlineData("Australia/Lord_Howe")]
    [NeedsLinux("its time zone files")]
    public void EqualSetsOfTimes_AreDueAsTheClocksShow_HoweverTheyAreSpelled(string id)
    {
        TimeZoneInfo zone = TimeZoneInfo.FindSystemTimeZoneById(id);
        DateTimeOffset[] days =
        [
            .. Enumerable
                .Range(0, 365)
                .Select(static d => Summer.AddYears(-2).AddDays(d))
                .Where(d => zone.GetUtcOffset(d) != zone.GetUtcOffset(d.AddDays(1))),
        ];
        Assert.Equal(2, days.Length);
        for (int seed = 1; seed <= TestOptions.Scale(30, 500); seed++)
        {
            Random random = new(seed);
            int[] minutes = Values(random, 60);
            int[] hours = Values(random, 24);
            string Spelled() => $"{Spell(random, minutes, 60)} {Spell(random, hours, 24)} {"*?"[random.Next(2)]} * *";
            (string first, string second) = (Spelled(), Spelled());
            Schedule schedule = Schedule.Cron(first, id);
            foreach (DateTimeOffset day in days)
            {
                (DateTimeOffset from, DateTimeOffset to) = (day.AddHours(-3), day.AddHours(27));
                List<DateTimeOffset> expected = Shown(zone, from, to, minutes, hours);
                Assert.True(expected.SequenceEqual(Due(schedule.Next, from, to)), $"Seed {seed}: {first}");
                Assert.True(expected.SequenceEqual(Due(Embedded(second, id), from, to)), $"Seed {seed}: {second}");
            }

            Assert.Single(new HashSet<Schedule> { schedule, Schedule.Cron(second, id) });
        }
    }

    private static Func<DateTimeOffset, DateTimeOffset?> Embedded(string expression, string id) =>
        new CronTimes(expression, CronZone.Embedded.Zone(id)).Next;

    private static IEnumerable<DateTimeOffset> Due(
        Func<DateTimeOffset, DateTimeOffset?> next,
        DateTimeOffset from,
        DateTimeOffset to
    )
    {
        for (DateTimeOffset? at = next(from); at <= to; at = next(at.Value))
            yield return at.Value;
    }

    private static int[] Steps(int step, int count) => [.. Enumerable.Range(0, count).Where(v => v % step == 0)];

    private static int[] Values(Random random, int count) =>
        random.Next(3) switch
        {
            0 => Steps(count == 24 ? 1 : 15, count),
            1 => Steps(random.Next(2, count), count),
            _ => [.. Enumerable.Range(0, count).Where(v => v == 2 || random.Next(3) == 0)],
        };

    private static int StepOf(int[] values, int count) =>
        Enumerable.Range(1, count - 1).FirstOrDefault(step => values.SequenceEqual(Steps(step, count)));

    private static string Spell(Random random, int[] values, int count)
    {
        int step = StepOf(values, count);
        string list = string.Join(',', values.OrderBy(_ => random.Next()));
        string[] all =
            step == 0 ? [list]
            : step == 1 ? [list, "*", "?", "*/1", "0/1", $"0-{count - 1}", "5-4"]
            : [list, $"*/{step}", $"0/{step}", $"0-{count - 1}/{step}"];
        return all[random.Next(all.Length)];
    }

    private static List<DateTimeOffset> Shown(
        TimeZoneInfo zone,
        DateTimeOffset from,
        DateTimeOffset to,
        int[] minutes,
        int[] hours
    )
    {
        bool repeats = StepOf(hours, 24) > 0;
        List<DateTimeOffset> due = [];
        DateTime latest = TimeZoneInfo.ConvertTime(from, zone).DateTime;
        for (DateTimeOffset at = from.AddMinutes(1); at <= to; at = at.AddMinutes(1))
        {
            DateTime now = TimeZoneInfo.ConvertTime(at, zone).DateTime;
            bool isDue = repeats && Matches(now);
            while (latest < now)
                isDue |= Matches(latest = latest.AddMinutes(1));
            if (isDue)
                due.Add(at);
        }

        return due;

        bool Matches(DateTime time) => minutes.Contains(time.Minute) && hours.Contains(time.Hour);
    }
}
