using System.Collections.Concurrent;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.Tests;

/// <summary>An event loop with stores of any engine.</summary>
public class LoopHost : IAsyncDisposable
{
    private readonly TaskCompletionSource<Exception> failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentStack<ICoordinationStore> stores = [];

    private static int hosts;

    /// <summary>
    /// Makes the loop. Its seed differs from the others, since lease ids are drawn from it and tests share clusters.
    /// </summary>
    public LoopHost() =>
        Loop = new SerialLoop(TimeProvider.System, seed: Interlocked.Increment(ref hosts), e =>
            failure.TrySetResult(e)
        );

    internal SerialLoop Loop { get; }

    /// <summary>Completes when the loop fails.</summary>
    public Task<Exception> Failure => failure.Task;

    /// <summary>Lets a store be disposed with the loop.</summary>
    internal T Own<T>(T store)
        where T : ICoordinationStore
    {
        stores.Push(store);
        return store;
    }

    /// <summary>Runs code on the loop.</summary>
    public async Task OnLoop(Func<Task> body)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Loop.Post(static s => _ = RunAsync(s.Body, s.Done), (Body: body, Done: done));
        if (await Task.WhenAny(done.Task, failure.Task) == failure.Task)
            throw new InvalidOperationException("The loop broke down.", await failure.Task);
        await done.Task;

        static async Task RunAsync(Func<Task> body, TaskCompletionSource done)
        {
            try
            {
                await body();
                done.SetResult();
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        }
    }

    /// <summary>Waits until a store has a quorum, or has none. On the loop.</summary>
    internal async Task UntilQuorum(ICoordinationStore store, bool hasQuorum)
    {
        if (store.HasQuorum == hasQuorum)
            return;
        LoopCompletion<bool> changed = new(Loop);
        using IDisposable registration = store.ObserveQuorum(has =>
        {
            if (has == hasQuorum)
                changed.TrySetResult(true);
        });
        using LoopTimer timer = Loop.CreateTimer(
            _ =>
                changed.TrySetException(
                    new TimeoutException($"HasQuorum did not become {hasQuorum}: {(store as IStoreStatus)?.Problem}")
                ),
            null
        );
        timer.Arm(Wait.Limit);
        await changed.Task;
    }

    /// <summary>Waits. On the loop.</summary>
    public async Task Elapse(TimeSpan span)
    {
        LoopCompletion<bool> over = new(Loop);
        using LoopTimer timer = Loop.CreateTimer(s => ((LoopCompletion<bool>)s!).TrySetResult(true), over);
        timer.Arm(span);
        await over.Task;
    }

    /// <summary>Runs blocking code outside of the loop. The caller resumes on the loop.</summary>
    public ValueTask OffLoop(Action action)
    {
        LoopCompletion<bool> done = new(Loop);
        _ = Task.Run(() =>
        {
            try
            {
                action();
                Loop.Post(static d => d.TrySetResult(true), done);
            }
            catch (Exception e)
            {
                Loop.Post(static s => s.done.TrySetException(s.e), (done, e));
            }
        });
        return Discard(done.Task);

        static async ValueTask Discard(ValueTask<bool> task) => await task.ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        if (!failure.Task.IsCompleted)
        {
            await OnLoop(async () =>
            {
                foreach (ICoordinationStore store in stores)
                    await store.DisposeAsync();
            });
        }

        Loop.Dispose();
        GC.SuppressFinalize(this);
    }
}
