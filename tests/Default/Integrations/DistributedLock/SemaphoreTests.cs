using Medallion.Threading;

namespace Paxtor.DistributedLock.Tests;

public sealed class SemaphoreTests(MemoryNode node)
{
    [Fact]
    public void HasAsManyOwnersAsAllowed()
    {
        IDistributedSemaphore three = node.Provider.CreateSemaphore("three", 3);
        Assert.Equal(("three", 3), (three.Name, three.MaxCount));
        IDistributedSynchronizationHandle[] held = [three.Acquire(), three.Acquire(), three.Acquire()];
        Assert.Null(three.TryAcquire());
        Assert.Null(node.Provider.CreateSemaphore("three", 3).TryAcquire());
        held[1].Dispose();
        held[1] = three.Acquire();
        Assert.Null(three.TryAcquire());
        Assert.All(held, static h => h.Dispose());
    }

    [Fact]
    public async Task ManyCallers_NeverMoreThanAllowed_AndAllAllowed()
    {
        const int Most = 5;
        int inside = 0;
        TaskCompletionSource full = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => EnterAsync())).WaitAsync(MemoryNode.Limit);

        async Task EnterAsync()
        {
            await using (await node.Provider.CreateSemaphore("five", Most).AcquireAsync())
            {
                int now = Interlocked.Increment(ref inside);
                Assert.InRange(now, 1, Most);
                if (now == Most)
                    full.TrySetResult();
                await full.Task;
                Interlocked.Decrement(ref inside);
            }
        }
    }

    [Fact]
    public void AnyNameAndCount_IsAllowed()
    {
        IDistributedSemaphore many = node.Provider.CreateSemaphore(new string('o', 2000), int.MaxValue);
        List<IDistributedSynchronizationHandle> held = [.. Enumerable.Range(0, 100).Select(_ => many.Acquire())];
        held.ForEach(static h => h.Dispose());
        node.Provider.CreateSemaphore("", 1).Acquire().Dispose();
        Assert.Throws<ArgumentNullException>("name", () => node.Provider.CreateSemaphore(null!, 1));
        Assert.Throws<ArgumentOutOfRangeException>("maxCount", () => node.Provider.CreateSemaphore("a", 0));
    }
}
