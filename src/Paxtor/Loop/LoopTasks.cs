using System.Runtime.ExceptionServices;
using Paxtor.Foundation.Loop;

namespace Paxtor.Loop;

/// <summary>Starts async code on the loop.</summary>
internal static class LoopTasks
{
    /// <summary>
    /// Lets code that runs on the loop go on by itself. An exception that leaves it ends the loop, like one of a posted
    /// item.
    /// </summary>
    public static void Run(EventLoop loop, ValueTask recipe)
    {
        if (!recipe.IsCompletedSuccessfully)
            _ = ObserveAsync(loop, recipe);
    }

    /// <summary>
    /// Runs code on the loop, and returns its result to a caller on another thread. An exception goes to the caller,
    /// and does not harm the loop. Thread-safe.
    /// </summary>
    public static Task<T> RunOnLoopAsync<T>(this EventLoop loop, [OnLoop] Func<ValueTask<T>> action)
    {
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.PostPaced(static s => _ = CompleteAsync(s.Action, s.Done), (Action: action, Done: done));
        return done.Task;
    }

    /// <inheritdoc cref="RunOnLoopAsync{T}"/>
    public static Task RunOnLoopAsync(this EventLoop loop, [OnLoop] Func<ValueTask> action) =>
        loop.RunOnLoopAsync(async () =>
        {
            await action();
            return true;
        });

    /// <inheritdoc cref="RunOnLoopAsync{T}"/>
    public static Task RunOnLoopAsync(this EventLoop loop, Action action) =>
        loop.RunOnLoopAsync(() =>
        {
            action();
            return ValueTask.FromResult(true);
        });

    [OnLoop]
    private static async Task CompleteAsync<T>(Func<ValueTask<T>> action, TaskCompletionSource<T> done)
    {
        try
        {
            done.SetResult(await action());
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            done.SetException(e);
        }
    }

    /// <summary>Takes the outcome of a task that no one awaits.</summary>
    [OnLoop]
    private static async Task ObserveAsync(EventLoop loop, ValueTask recipe)
    {
        try
        {
            await recipe;
        }
#pragma warning disable CA1031 // The loop throws it again, and reports it to the node.
        catch (Exception e)
#pragma warning restore CA1031
        {
            loop.Post(static error => ExceptionDispatchInfo.Throw(error), e);
        }
    }
}
