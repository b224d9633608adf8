using Paxtor.Hosting;
using Paxtor.State;

namespace Paxtor.Tests.Hosting;

public sealed class SingletonPlanTests
{
    private static readonly Schedule[] Schedules =
    [
        Schedule.Every(TimeSpan.FromSeconds(100)),
        Schedule.Every(TimeSpan.FromHours(5)),
        Schedule.Cron("*/7 * * * *"),
        Schedule.Cron("30 2 * * *", "Europe/Dublin"),
        Schedule.Cron("0 7 * * MON", "Europe/Berlin"),
        Schedule.At(new DateTimeOffset(2026, 3, 30, 0, 0, 0, TimeSpan.Zero)),
    ];

    /// <summary>
    /// Random runs that return or are interrupted, long pauses, and clocks that jump. The expected run is found by
    /// counting every due time.
    /// </summary>
    [Fact]
    public void RandomRuns_AreThoseThatCountingEachDueTimeFinds()
    {
        for (int seed = 1; seed <= TestOptions.Scale(100, 300); seed++)
        {
            Random random = new(seed);
            ClusterSingletonOptions options = new()
            {
                WhenMissed = (LateRun)random.Next(2),
                WhenInterrupted = (LateRun)random.Next(2),
            };
            Schedule schedule = Schedules[random.Next(Schedules.Length)];
            SingletonPlan plan = new(schedule, options);
            DateTimeOffset now = new(2026, 3, 28, 0, 0, 0, TimeSpan.Zero);
            RunRecord? record = null;
            // What the naive reference remembers.
            DateTimeOffset counted = now;
            bool isOpen = false;
            for (int step = 0; step < 40; step++)
            {
                if (counted > now + TimeSpan.FromHours(1))
                    counted = now;
                List<DateTimeOffset> passed = [];
                for (DateTimeOffset? due = schedule.Next(counted); due <= now; due = schedule.Next(due.Value))
                    passed.Add(due.Value);
                DateTimeOffset? expected =
                    passed.Count > 0 ? passed[^1]
                    : isOpen && options.WhenInterrupted == LateRun.Run ? counted
                    : null;
                if (passed.Count > 0 && options.WhenMissed == LateRun.Skip && now - passed[^1] > SingletonPlan.Grace)
                    (expected, counted, isOpen) = (null, passed[^1], false);

                (record, _) = plan.Count(record, now);
                (DateTimeOffset Due, TimeSpan Wait)? next = plan.Next(record, now);
                Assert.Equal(expected, next is { Wait.Ticks: <= 0 } ? next.Value.Due : null);
                if (expected is { } run)
                {
                    isOpen = random.Next(3) == 0;
                    counted = run;
                    record = new RunRecord(schedule, run) { Begun = now, Ended = isOpen ? null : now };
                    record = RunRecord.Decode(record.Encode());
                }
                else
                {
                    Assert.Equal(schedule.Next(counted), next?.Due);
                }

                now = random.Next(8) switch
                {
                    0 => now.AddMinutes(-random.Next(1, 59)),
                    1 => now.AddHours(-random.Next(2, 200)),
                    2 => now.AddHours(random.Next(200)),
                    3 when next is not null => next.Value.Due,
                    _ => now.AddSeconds(random.Next(7_200)),
                };
            }
        }
    }
}
