using System.Collections.Concurrent;

namespace Paxtor.JobQueues.Tests;

public sealed class HandlerThreadsTests
{
    [Fact]
    public async Task HandlersThatBlock_BeforeAndAfterAnAwait_AllRunAtOnce_OffThePool()
    {
        const int Workers = 20;
        HandlerThreads threads = new("blocking", Workers);
        using Barrier all = new(Workers);
        bool[] usedPool = await Task.WhenAll(Enumerable.Range(0, Workers).Select(_ => RunAsync()))
            .WaitAsync(Wait.Limit);
        threads.Close();
        Assert.DoesNotContain(true, usedPool);

        async Task<bool> RunAsync()
        {
            await threads;
            Assert.True(all.SignalAndWait(Wait.Limit));
            await Task.Run(static () => { });
            await Task.Yield();
            Assert.True(all.SignalAndWait(Wait.Limit));
            return Thread.CurrentThread.IsThreadPoolThread;
        }
    }

    /// <summary>Each level needs another thread, and there are more levels than threads.</summary>
    [Fact]
    public async Task HandlerThatWaitsForItsOwnTasks_DoesNotDeadlock()
    {
        HandlerThreads threads = new("nested", workers: 1);
        Assert.Equal(4, await StartAsync().WaitAsync(Wait.Limit));
        threads.Close();

        async Task<int> StartAsync()
        {
            await threads;
            return await NestAsync(4);
        }

        static async Task<int> NestAsync(int levels)
        {
            await Task.Yield();
            return levels == 0 ? 0 : NestAsync(levels - 1).GetAwaiter().GetResult() + 1;
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public async Task ItemsFromManyThreads_EachRunOnce_WithoutTheValuesOfAnother_AndTheThreadsExit(int workers)
    {
        HandlerThreads threads = new("many", workers);
        AsyncLocal<int> local = new();
        ConcurrentDictionary<Thread, bool> used = new();
        int done = 0;
        int leaked = 0;
        await Parallel.ForAsync(0, 20_000, (i, _) =>
        {
            local.Value = -1;
            threads.Start(Run, i);
            return default;
        });
        await Wait.UntilAsync(() => Volatile.Read(ref done) == 20_000);
        threads.Close();

        Assert.Equal(0, leaked);
        await Wait.UntilAsync(() => used.All(static thread => thread.Value || !thread.Key.IsAlive));

        void Run(object? state)
        {
            used[Thread.CurrentThread] = Thread.CurrentThread.IsThreadPoolThread;
            if (local.Value != 0)
                Interlocked.Increment(ref leaked);
            local.Value = (int)state! + 1;
            Interlocked.Increment(ref done);
        }
    }
}
