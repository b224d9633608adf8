using Paxtor.Foundation.Time;

namespace Paxtor.Foundation.Tests.Time;

public sealed class PausingClockTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Beat = PausingClock.LongestGap / 2;

    private readonly ManualTime real = new();

    [Fact]
    public void PauseOfAnHour_IsLeftOut_AndATimerGetsItsRest()
    {
        using PausingClock clock = new(real, Hour * 2, Window);
        long begun = clock.GetTimestamp();
        int fired = 0;
        using ITimer timer = clock.CreateTimer(_ => fired++, null, Beat * 3, Beat * 2);
        Run(clock, 2);
        real.Jump(Hour);
        Assert.Equal((0, Beat * 2), (fired, clock.GetElapsedTime(begun)));
        Run(clock, 1);
        Assert.Equal(1, fired);
        Run(clock, 4);
        Assert.Equal(3, fired);
    }

    [Fact]
    public void Pause_WhileItIsSwitchedOff_Counts()
    {
        using PausingClock clock = new(real, Hour * 2, Window) { SkipsPauses = false };
        long begun = clock.GetTimestamp();
        real.Jump(Hour);
        Assert.Equal(Hour, clock.GetElapsedTime(begun));
    }

    /// <summary>The lease of a session is longer by the allowance, and the session must end first.</summary>
    [Fact]
    public void AnyPauses_WithinAWindow_LeaveOutNoMoreThanTheAllowance()
    {
        long most = 0;
        for (int seed = 0; seed < 50; seed++)
        {
            Random random = new(seed);
            using PausingClock clock = new(real, Hour, Window);
            List<(long Real, long Own)> readings = [];
            for (int i = 0; i < 600; i++)
            {
                real.Advance(random.Next(60) == 0 ? Hour * 1.2 * Math.Pow(random.NextDouble(), 3) : Beat);
                readings.Add((real.GetTimestamp(), clock.GetTimestamp()));
            }

            Assert.Equal(readings.OrderBy(static r => r.Own), readings);
            foreach ((long Real, long Own) from in readings)
            {
                (long Real, long Own) to = readings.FindLast(r => real.GetElapsedTime(from.Own, r.Own) < Window);
                most = Math.Max(most, to.Real - from.Real - (to.Own - from.Own));
            }
        }

        Assert.InRange(real.GetElapsedTime(0, most), Hour * 0.9, Hour);
    }

    [Fact]
    public void Allowance_ComesBackAfterTheWindow()
    {
        using PausingClock clock = new(real, Hour, Window);
        long begun = clock.GetTimestamp();
        for (int i = 0; i < 3; i++)
        {
            real.Jump(Hour);
            clock.GetTimestamp();
            Run(clock, (int)(Window / Beat));
        }

        Assert.Equal(Window * 3, clock.GetElapsedTime(begun));
    }

    private void Run(PausingClock clock, int beats)
    {
        for (int i = 0; i < beats; i++)
        {
            real.Advance(Beat);
            clock.GetTimestamp();
        }
    }
}
