using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.ObjectPools;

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
            (ObjectPool<Observer>.RentShared() ?? new Observer()).Watch(loop, recipe);
    }

    /// <summary>
    /// Runs code on the loop, and returns its result to a caller on another thread. An exception goes to the caller,
    /// and does not harm the loop. Thread-safe.
    /// </summary>
    public static Task<T> RunOnLoopAsync<T>(this EventLoop loop, Func<ValueTask<T>> action)
    {
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.PostPaced(static s => _ = CompleteAsync(s.Action, s.Done), (Action: action, Done: done));
        return done.Task;
    }

    /// <inheritdoc cref="RunOnLoopAsync{T}"/>
    public static Task RunOnLoopAsync(this EventLoop loop, Func<ValueTask> action) =>
        loop.RunOnLoopAsync(async () =>
        {
            await action().ConfigureAwait(false);
            return true;
        });

    /// <inheritdoc cref="RunOnLoopAsync{T}"/>
    public static Task RunOnLoopAsync(this EventLoop loop, Action action) =>
        loop.RunOnLoopAsync(() =>
        {
            action();
            return ValueTask.FromResult(true);
        });

    private static async Task CompleteAsync<T>(Func<ValueTask<T>> action, TaskCompletionSource<T> done)
    {
        try
        {
            done.SetResult(await action().ConfigureAwait(false));
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            done.SetException(e);
        }
    }

    /// <summary>Takes the outcome of a task that no one awaits.</summary>
    private sealed class Observer
    {
        private readonly Action onEnded;
        private ConfiguredValueTaskAwaitable.ConfiguredValueTaskAwaiter awaiter;
        private EventLoop? loop;

        public Observer() => onEnded = OnEnded;

        public void Watch(EventLoop on, ValueTask recipe)
        {
            (loop, awaiter) = (on, recipe.ConfigureAwait(false).GetAwaiter());
            if (awaiter.IsCompleted)
                OnEnded();
            else
                awaiter.UnsafeOnCompleted(onEnded);
        }

        private void OnEnded()
        {
            try
            {
#pragma warning disable VSTHRD002 // The task is completed.
                awaiter.GetResult();
#pragma warning restore VSTHRD002
            }
#pragma warning disable CA1031 // The loop throws it again, and reports it to the node.
            catch (Exception e)
#pragma warning restore CA1031
            {
                loop!.Post(static error => ExceptionDispatchInfo.Throw(error), e);
            }

            (loop, awaiter) = (null, default);
            ObjectPool<Observer>.ReturnShared(this);
        }
    }
}
