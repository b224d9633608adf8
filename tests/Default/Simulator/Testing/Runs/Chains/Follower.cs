namespace Paxtor.Testing.Tests.Runs.Chains;

[ProcessContract("follower")]
internal interface IFollower
{
    /// <summary>Counts a visit, and calls the actors of a route one through the other.</summary>
    ValueTask VisitAsync(int[] route);

    ValueTask<int> CountAsync();

    [CallTimeout("infinite")]
    ValueTask ExitAndHangAsync(CancellationToken cancellationToken = default);

    ValueTask<Pid> TickAsync(int periodMs, int workMs, bool keepAlive);

    /// <summary>Starts an actor that calls this one from its start.</summary>
    ValueTask SpawnAsync();
}

internal abstract class Follower(ProcessContext context, INames names, DurableState<int> state) : IFollower
{
    /// <summary>Positive numbers are fully interleaved, and others handle one call at a time.</summary>
    public static IFollower Of(IProcesses processes, INames names, int number) =>
        processes.Get<IFollower>(
            names.Name(number, number > 0 ? ProcessSpec.For<OpenFollower>() : ProcessSpec.For<ClosedFollower>())
        );

    public async ValueTask VisitAsync(int[] route)
    {
        await state.UpdateAsync(static n => n + 1);
        await context.WorkAsync(20);
        // WhenAny hides that the call is awaited, as runtime async does.
        if (route is [int next, .. var rest])
            await await Task.WhenAny(
                Of(context.Processes, names, next).VisitAsync(rest).AsTask(),
                new TaskCompletionSource().Task
            );
    }

    public ValueTask<int> CountAsync() => new(state.Value);

    public async ValueTask ExitAndHangAsync(CancellationToken cancellationToken)
    {
        context.Exit();
        await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
    }

    public ValueTask<Pid> TickAsync(int periodMs, int workMs, bool keepAlive)
    {
        context.StartTimer(
            async () =>
            {
                await state.UpdateAsync(static n => n + 1);
                await context.WorkAsync(workMs);
            },
            TimeSpan.Zero,
            TimeSpan.FromMilliseconds(periodMs),
            keepAlive
        );
        return new(context.Self);
    }

    public async ValueTask SpawnAsync() =>
        await context.Processes.StartAsync(
            ProcessSpec.For<Fan>(context.Self),
            new() { Node = context.Self.Node == "c1@sim" ? "c2@sim" : "c1@sim" }
        );
}

[Process("open", FullyInterleaved = true)]
internal sealed class OpenFollower(ProcessContext context, INames names, DurableState<int> state)
    : Follower(context, names, state);

[Process("closed")]
internal sealed class ClosedFollower(ProcessContext context, INames names, DurableState<int> state)
    : Follower(context, names, state);

[Process("fan")]
internal sealed class Fan([StartArgument] Pid idol, IProcesses processes) : IProcessStart
{
    public async ValueTask OnStartAsync(CancellationToken cancellationToken) =>
        await processes.Get<IFollower>(idol).CountAsync();
}
