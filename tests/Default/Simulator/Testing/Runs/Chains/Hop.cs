namespace Paxtor.Testing.Tests.Runs.Chains;

[ProcessContract("hop")]
internal interface IHop
{
    /// <summary>Works a little, calls the actors of a route one through the other, and saves.</summary>
    /// <param name="call">The number of this call.</param>
    /// <param name="root">The number of the call that began the chain.</param>
    /// <param name="route">The next actors. A negative one is called without waiting for the reply.</param>
    ValueTask PassAsync(long call, long root, int[] route);

    [AlwaysInterleave]
    ValueTask<int> PeekAsync();
}

/// <summary>An actor of a <see cref="ChainRun"/>. It checks which handlers run together.</summary>
internal abstract class Hop(ChainWorld world, int self, ProcessContext context, INames names, DurableState<int> state)
    : IHop
{
    private readonly List<long> running = [];

    public async ValueTask PassAsync(long call, long root, int[] route)
    {
        world.OnHandled(call);
        world.Check(PaxtorRequestContext.Get("root") == $"{root}", $"Call {call} has another chain's request context.");
        world.Check(
            running.TrueForAll(r => r == root && this is OpenHop),
            $"Call {call} entered actor {self} during another."
        );
        world.Counts.Add(running.Count == 0 ? "calls handled" : "calls back handled");
        running.Add(root);
        try
        {
            await SleepAsync();
            if (route is [< 0 and int detached, .. var rest])
                _ = world.DetachAsync(context.Processes, names, -detached, root, rest);
            else if (route is [int next, .. var further])
                await world.CallAsync(context.Processes, names, self, next, root, further);
            await SleepAsync();
            // A call back that was not awaited may be saving.
            if (running.Count == 1 && world.Random.Next(4) == 0)
            {
                await state.SaveAsync(state.Value + 1);
                world.OnSaved(self, state.Value);
            }

            if (world.Random.Next(50) == 0 && !world.IsCalm)
                context.Exit();
        }
        finally
        {
            running.Remove(root);
        }
    }

    public async ValueTask<int> PeekAsync()
    {
        world.Counts.Add(running.Count == 0 ? "reads" : "reads during a call");
        await SleepAsync();
        return state.Value;
    }

    /// <summary>Sometimes for so long that calls are checked for cycles meanwhile.</summary>
    private async Task SleepAsync()
    {
        TaskCompletionSource passed = new();
        TimeSpan span = TimeSpan.FromMilliseconds(world.Random.Next(10) == 0 ? world.Random.Next(300) : 1);
        await using ITimer timer = context.Time.CreateTimer(
            _ => passed.SetResult(),
            null,
            span,
            Timeout.InfiniteTimeSpan
        );
        await passed.Task;
    }
}

[Process("closed hop")]
internal sealed class ClosedHop(
    [StartArgument] int seed,
    [StartArgument] int self,
    ProcessContext context,
    INames names,
    DurableState<int> state
) : Hop(ChainWorld.Of(seed), self, context, names, state);

[Process("open hop")]
[Reentrant]
internal sealed class OpenHop(
    [StartArgument] int seed,
    [StartArgument] int self,
    ProcessContext context,
    INames names,
    DurableState<int> state
) : Hop(ChainWorld.Of(seed), self, context, names, state);
