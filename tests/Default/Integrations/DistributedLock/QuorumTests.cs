using Medallion.Threading;

namespace Paxtor.DistributedLock.Tests;

public sealed class QuorumTests
{
    [Fact]
    public async Task NoQuorum_TryAcquireThrows_AndAcquireTimesOut()
    {
        await using MemoryNode node = await MemoryNode.StartAsync(static o =>
        {
            Deadlines.Hasty(o);
            o.Quorum.Clear();
            foreach (int port in OwnPorts.Take(3))
                o.Quorum.Add($"n{port}@127.0.0.1:{port}");
        });
        IDistributedLock a = node.Provider.CreateLock("a");
        // The first call may wait for up to 2 s. If all did, these would take 87 s.
        Task tries = Task.Run(() =>
        {
            for (int i = 0; i < 50; i++)
                Assert.Throws<QuorumUnavailableException>(() => a.TryAcquire());
        });
        await tries.WaitAsync(MemoryNode.Limit);
        await Assert.ThrowsAsync<QuorumUnavailableException>(async () => await a.TryAcquireAsync());
        await Assert.ThrowsAsync<QuorumUnavailableException>(async () =>
            await a.TryAcquireAsync(TimeSpan.FromMilliseconds(50))
        );
        TimeoutException late = await Assert.ThrowsAsync<TimeoutException>(async () =>
            await a.AcquireAsync(TimeSpan.FromMilliseconds(50))
        );
        Assert.IsType<QuorumUnavailableException>(late.InnerException);
    }
}
