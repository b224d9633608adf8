using System.Globalization;

namespace Paxtor.Cli.Tests.Processes;

/// <summary>The guard in a process of its own, since the nodes of other tests would wake it.</summary>
public sealed class PoolGuardTests
{
    [Fact]
    public async Task NothingIsDue_ItSleepsUntilTheNextTimer()
    {
        Linux.Require("/proc");
        await using ChildProcess worker = ChildProcess.Start("TestWorker", "guard", "idle");
        // It also waits for the runtime's locks. A check every 50 ms would make it 20.
        Assert.InRange(int.Parse(await worker.LineAsync(), CultureInfo.InvariantCulture), 0, 12);
    }

    [Theory]
    [InlineData("race")]
    [InlineData("blocked")]
    public async Task WorkOrTimerForASleepingGuard_IsNeverLost(string story)
    {
        await using ChildProcess worker = ChildProcess.Start("TestWorker", "guard", story);
        Assert.Equal("FIRED", await worker.LineAsync());
    }
}
