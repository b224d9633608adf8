using System.Runtime.CompilerServices;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.ObjectPools;
using Paxtor.Loop;
using Paxtor.Testing;

namespace Paxtor.Tests.Loop;

public sealed class LoopMethodTests
{
    [Fact]
    public void CallsThatWaitAtOnce_KeepTheirOwnVariablesResultsAndErrors()
    {
        Simulation simulation = new(1);
        SimulatedLoop loop = simulation.CreateLoop("n");
        List<string> outcomes = [];
        for (int round = 0; round < 3; round++)
        {
            outcomes.Clear();
            loop.RunNow(() =>
            {
                for (int i = 0; i < 2_000; i++)
                    LoopTasks.Run(loop, RecordAsync(loop, i, outcomes));
            });
            simulation.RunFor(TimeSpan.FromSeconds(1));
            Assert.Equal(
                Enumerable.Range(0, 2_000).Select(static i => i % 7 == 0 ? $"{i}: failed {i}" : $"{i}: {i}").Order(),
                outcomes.Order()
            );
        }
    }

    [Fact]
    public void PooledObjects_UsedByManyThreads_AreNeverGivenOutTwice()
    {
        int reused = 0;
        Parallel.For(0, 400_000, _ =>
        {
            Thing? thing = ObjectPool<Thing>.RentShared();
            if (thing is not null)
                Interlocked.Increment(ref reused);
            thing ??= new Thing();
            Assert.Equal(1, Interlocked.Increment(ref thing.Users));
            Interlocked.Decrement(ref thing.Users);
            ObjectPool<Thing>.ReturnShared(thing);
        });
        Assert.NotEqual(0, reused);
    }

    [AsyncMethodBuilder(typeof(LoopMethodBuilder))]
    private static async ValueTask RecordAsync(EventLoop loop, int number, List<string> outcomes)
    {
        try
        {
            int result = await EchoAsync(loop, number).ConfigureAwait(false);
            outcomes.Add($"{number}: {result}");
        }
        catch (InvalidOperationException e)
        {
            outcomes.Add($"{number}: {e.Message}");
        }
    }

    [AsyncMethodBuilder(typeof(LoopMethodBuilder<>))]
    private static async ValueTask<int> EchoAsync(EventLoop loop, int number)
    {
        for (int waits = 0; waits < number % 3; waits++)
        {
            LoopCompletion<bool> turn = new(loop);
            loop.Post(static t => t.TrySetResult(true), turn);
            await turn.Task.ConfigureAwait(false);
        }

        return number % 7 == 0 ? throw new InvalidOperationException($"failed {number}") : number;
    }

    private sealed class Thing
    {
        internal int Users;
    }
}
