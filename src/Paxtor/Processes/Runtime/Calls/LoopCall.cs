using System.Runtime.CompilerServices;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Processes;

/// <summary>
/// Runs code on the loop for a caller elsewhere. The caller's code goes on where processes run, in the simulator too.
/// Used once.
/// </summary>
/// <typeparam name="TState">The type of the code's argument.</typeparam>
/// <typeparam name="T">The type of the result.</typeparam>
internal sealed class LoopCall<TState, T>(EventLoop loop, [OnLoop] Func<TState, ValueTask<T>> code, TState state)
    : PendingResult<T>
{
    private readonly EventLoop loop = loop;

    /// <summary>Runs the code. The caller gets its result, or what it throws.</summary>
    public ValueTask<T> RunAsync(ProcessRuntime runtime, CancellationToken cancellationToken)
    {
        Start(runtime, cancellationToken);
        return new ValueTask<T>(this, Token);
    }

    /// <summary>Runs code whose result says nothing. The caller gets what it throws.</summary>
    public ValueTask RunAsync(ProcessRuntime runtime)
    {
        Start(runtime, CancellationToken.None);
        return new ValueTask(this, Token);
    }

    private void Start(ProcessRuntime runtime, CancellationToken cancellationToken)
    {
        Begin(runtime.Sweeper, long.MaxValue, cancellationToken);
        loop.PostPaced(static c => LoopTasks.Run(c.loop, c.FollowAsync()), this);
    }

    [OnLoop]
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask FollowAsync()
    {
        try
        {
            TrySetResult(await code(state));
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            TrySetException(e);
        }
    }
}
