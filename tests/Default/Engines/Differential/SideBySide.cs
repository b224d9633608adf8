using System.Globalization;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Testing.Stores;

namespace Paxtor.Tests.Differential;

/// <summary>
/// Runs the same steps on the embedded engine's store in memory and on another engine, up to the first difference.
/// </summary>
public abstract class SideBySide(LoopHost host)
{
    /// <summary>The number of steps between two comparisons of the watches.</summary>
    private const int StepsBetweenDrains = 40;

    private const int StepsOfARun = 400;

    /// <summary>The time in which a watch catches up, if the engine does not report the end of that.</summary>
    protected abstract TimeSpan CatchUp { get; }

    /// <summary>Runs random steps, and fails with the smallest run that shows the first difference.</summary>
    /// <param name="variables">The prefix of the variables that set OPERATIONS and SEED.</param>
    /// <param name="usual">The number of steps without that variable.</param>
    /// <param name="stepsOf">Makes the steps of a run.</param>
    internal async Task CheckAsync(string variables, int usual, Func<Random, RandomSteps> stepsOf)
    {
        int operations = FromEnvironment($"{variables}_OPERATIONS", usual);
        int seed = FromEnvironment($"{variables}_SEED", 1);
        long begun = TimeProvider.System.GetTimestamp();
        await host.OnLoop(async () =>
        {
            for (int done = 0; done < operations; done += StepsOfARun, seed++)
            {
                RandomSteps source = stepsOf(new Random(seed));
                Step[] steps = source.Make(Math.Min(StepsOfARun, operations - done));
                if (await RunAsync(steps) is not { } difference)
                    continue;
                Console.WriteLine(source.Shorten($"seed {seed}, {difference}"));
                Assert.Fail(source.Shorten($"Seed {seed}: {await SmallestAsync(steps)}\nFirst seen {difference}"));
            }
        });
        Console.WriteLine(
            $"figure: {operations} random operations on both engines without a difference, in {TimeProvider.System.GetElapsedTime(begun).TotalSeconds:0} s"
        );
    }

    /// <summary>Runs the steps. Returns the first difference, or null. On the loop.</summary>
    internal async Task<string?> RunAsync(Step[] steps)
    {
        long leases = host.Loop.Random.NextInt64(1, long.MaxValue - 100);
        MemoryStore memory = new(host.Loop);
        (ICoordinationStore store, Func<long, ValueTask>? compact) = Open(host.Loop);
        await host.UntilQuorum(store, true);
        if (compact is null)
            steps = Array.FindAll(steps, static s => s is not CompactStep);
        World expected = new(memory, leases, _ =>
        {
            memory.CompactHistory();
            return ValueTask.CompletedTask;
        });
        World actual = new(store, leases, compact!);
        try
        {
            await expected.BeginAsync();
            await actual.BeginAsync();
            string? difference = await CompareAsync(BatchStep.Join(steps), expected, actual);
            await CleanAsync(actual);
            return difference;
        }
        finally
        {
            await store.DisposeAsync();
            await memory.DisposeAsync();
        }
    }

    /// <summary>Makes a store without keys, and returns it with the call that compacts it, if any. On the loop.</summary>
    private protected abstract (ICoordinationStore Store, Func<long, ValueTask>? Compact) Open(EventLoop loop);

    private static int FromEnvironment(string variable, int usual) =>
        int.TryParse(
            Environment.GetEnvironmentVariable(variable),
            NumberStyles.None,
            CultureInfo.InvariantCulture,
            out int value
        )
            ? value
            : usual;

    private async Task<string> SmallestAsync(Step[] steps)
    {
        // Otherwise the shrinker would use up all its runs, at their full length.
        if (await RunAsync(steps) is null)
            return "a second run shows no difference.";
        Step[] smallest = await Shrinker.ShrinkAsync(steps, async s => await RunAsync(s) is not null);
        return $"{string.Join('\n', smallest.Select(static s => s.ToString()))}\n{await RunAsync(smallest)}";
    }

    private async Task<string?> CompareAsync(Step[] steps, World expected, World actual)
    {
        for (int i = 0; i < steps.Length; i++)
        {
            if (
                steps[i] is CompactStep
                && steps[..i].LastOrDefault(static s => s is WatchStep { Ahead: <= 0 } or CompactStep) is WatchStep
            )
                await host.Elapse(CatchUp);

            // Compared before a compaction or the end of a watch, so that the events do not depend on time.
            if (
                (i % StepsBetweenDrains == 0 || steps[i] is CompactStep or EndWatchStep)
                && await DrainAsync(expected, actual) is { } early
            )
                return $"before step {i}: {early}";
            string here = await expected.DoAsync(steps[i]);
            string there = await actual.DoAsync(steps[i]);
            if (here != there)
                return $"step {i}, {steps[i]}:\n  in memory {here}\n  engine    {there}";
        }

        return await DrainAsync(expected, actual);
    }

    /// <summary>Waits until the engine's watches have as many events as those in memory, and compares them.</summary>
    private async Task<string?> DrainAsync(World expected, World actual)
    {
        for (int i = 0; i < expected.Watches.Count; i++)
        {
            WorldWatch here = expected.Watches[i];
            WorldWatch there = actual.Watches[i];
            if (here.IsDisposed)
                continue;
            await Until(here, there);
            if (here.Story != there.Story)
                return $"watch {i}:\n  in memory {here.Story}\n  engine    {there.Story}";
        }

        return null;
    }

    private async Task Until(WorldWatch here, WorldWatch there)
    {
        // The store in memory posts its events to the loop.
        await host.Elapse(TimeSpan.Zero);
        if (there.Told.Count >= here.Told.Count && there.Ended == here.Ended)
            return;
        LoopCompletion<bool> over = new(host.Loop);
        there.OnTold = () =>
        {
            if (there.Told.Count >= here.Told.Count && there.Ended == here.Ended)
                over.TrySetResult(true);
        };
        using LoopTimer timer = host.Loop.CreateTimer(_ => over.TrySetResult(false), null);
        timer.Arm(Wait.Limit);
        await over.Task;
        there.OnTold = null;
    }

    private static async Task CleanAsync(World world)
    {
        foreach (WorldWatch watch in world.Watches)
            watch.Dispose();
        for (int i = 1; i <= RandomSteps.Leases; i++)
            await world.DoAsync(new RevokeStep(i));
        await world.Store.CommitAsync(Transaction.Of(Operation.Delete(KeyRange.Prefix(default))));
    }
}
