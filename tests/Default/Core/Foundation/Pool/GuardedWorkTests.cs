using Paxtor.Foundation.Pool;

namespace Paxtor.Foundation.Tests;

public sealed class GuardedWorkTests
{
    /// <summary>The thread here looks all the time, so that it and the pool meet at every step of the work.</summary>
    [Fact]
    public async Task Schedule_WhileThePoolAndAGuardBothTakeTheWork_RunsItOnceEachTime()
    {
        Chain chain = new();
        Thread guard = new(() =>
        {
            while (!chain.Ended.IsCompleted)
                chain.Look();
        })
        {
            IsBackground = true,
        };
        guard.Start();
        chain.ScheduleNext();
        Assert.Null(await chain.Ended.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task PoolSwitch_ManyAtOnce_RunsEachContinuationOnce()
    {
        const int Count = 20_000;
        int[] ran = new int[Count];
        await Task.WhenAll(
                Enumerable
                    .Range(0, ran.Length)
                    .Select(async i =>
                    {
                        await new PoolSwitch();
                        Interlocked.Increment(ref ran[i]);
                        await new PoolSwitch();
                        Interlocked.Increment(ref ran[i]);
                    })
            )
            .WaitAsync(Wait.Limit);
        Assert.All(ran, static times => Assert.Equal(2, times));
    }

    /// <summary>Work that schedules itself again as its last step, as a loop does.</summary>
    private sealed class Chain : GuardedWork
    {
        private const int Runs = 200_000;
        private readonly TaskCompletionSource<string?> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int scheduled;
        private int ran;

        /// <summary>What was wrong; null if nothing was.</summary>
        public Task<string?> Ended => ended.Task;

        public void ScheduleNext()
        {
            Interlocked.Increment(ref scheduled);
            Schedule();
        }

        protected override void Run()
        {
            int count = Interlocked.Increment(ref ran);
            if (count != Volatile.Read(ref scheduled))
                ended.TrySetResult($"run {count} came when {scheduled} were asked for");
            else if (count == Runs)
                ended.TrySetResult(null);
            else
                ScheduleNext();
        }
    }
}
