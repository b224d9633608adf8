using Paxtor.Sessions;
using Paxtor.Testing;

namespace Paxtor.Tests.Sessions;

public class CrashPaceTests
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(10);

    private readonly Simulation simulation = new(1);
    private readonly CrashPace pace;
    private long crashes;

    public CrashPaceTests() => pace = new CrashPace(simulation.CreateLoop("n1"), Longest);

    [Fact]
    public void Crashes_ThatFollowEachOther_WaitLongerAndLonger()
    {
        // Each next owner crashes as soon as it has the lock.
        double[] waits = [.. Enumerable.Range(0, 8).Select(_ => NextOwner())];
        Assert.Equal([0, 1, 2, 4, 8, 10, 10, 10], waits);
    }

    [Fact]
    public void Crash_AfterACalmTime_IsHandledAtOnce()
    {
        for (int i = 0; i < 8; i++)
            NextOwner();
        simulation.RunFor(Longest * 2);
        Assert.Equal(0, Wait());
        Assert.Equal(1, Wait());
        simulation.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(0, Wait());
    }

    [Fact]
    public void ManyCrashesAtOneMoment_DoNotDelayLaterOnesForLong()
    {
        double[] waits = [.. Enumerable.Range(0, 100).Select(_ => Wait())];
        Assert.Equal([0, 1, 3, 7, 10, 10], waits.Take(6));
        Assert.Equal(10, waits[^1]);
        simulation.RunFor(Longest * 3);
        Assert.Equal(0, Wait());
    }

    [Fact]
    public void Notices_OfOneProcess_AreOneCrash()
    {
        Assert.Equal(0, pace.Next("a@h", 1).TotalSeconds);
        Assert.Equal(0, pace.Next("a@h", 1).TotalSeconds);
        Assert.Equal(1, pace.Next("a@h", 2).TotalSeconds);
        Assert.Equal(1, pace.Next("a@h", 2).TotalSeconds);
        Assert.Equal(3, pace.Next("b@h", 2).TotalSeconds);
    }

    private double Wait() => pace.Next("n@h", ++crashes).TotalSeconds;

    private double NextOwner()
    {
        double wait = Wait();
        simulation.RunFor(TimeSpan.FromSeconds(wait));
        return wait;
    }
}
