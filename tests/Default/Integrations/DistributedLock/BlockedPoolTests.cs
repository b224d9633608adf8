using System.Diagnostics;
using Medallion.Threading;

namespace Paxtor.DistributedLock.Tests;

/// <summary>Runs alone, because it limits the thread pool.</summary>
[Collection(nameof(BlockedPoolTests))]
[CollectionDefinition(nameof(BlockedPoolTests), DisableParallelization = true)]
public sealed class BlockedPoolTests(MemoryNode node)
{
    [Fact]
    public async Task AllThreadsOfThePoolWaitForLocks_AllGetTheirs_AndNoOtherLockIsLost()
    {
        const int Calls = 100;
        using ActivityListener traces = new()
        {
            ShouldListenTo = static s => s.Name == "Paxtor",
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
        };
        ActivitySource.AddActivityListener(traces);
        await using LockHandle other = await node.Locks.AcquireAsync("other");
        using CountdownEvent missing = new(Calls);
        ThreadPool.GetMinThreads(out int least, out _);
        ThreadPool.GetMaxThreads(out int most, out int completions);
        Assert.True(ThreadPool.SetMaxThreads(Math.Max(least, Environment.ProcessorCount), completions));
        try
        {
            for (int i = 0; i < Calls; i++)
                ThreadPool.QueueUserWorkItem(_ => Work());
            // It waits on a separate thread, since the pool has none left.
            Assert.True(
                await Task.Factory.StartNew(() => missing.Wait(MemoryNode.Limit), TaskCreationOptions.LongRunning)
            );
        }
        finally
        {
            ThreadPool.SetMaxThreads(most, completions);
        }

        Assert.True(other.IsHeld);

        void Work()
        {
            using (node.Provider.CreateLock("blocked").Acquire())
                missing.Signal();
        }
    }
}
