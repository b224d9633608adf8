using Paxtor.Foundation.Loop;

namespace Paxtor.Processes;

/// <summary>
/// Runs code off the loop, and gives the result to a caller on the loop. For code that must not run on the loop: code
/// of the application, or code that awaits calls to processes.
/// </summary>
/// <typeparam name="T">The type of the result.</typeparam>
internal sealed class OffLoopCall<T> : IThreadPoolWorkItem
{
    private readonly EventLoop loop;
    private readonly LoopCompletion<T> done;
    private readonly Func<ValueTask<T>> code;

    private OffLoopCall(EventLoop loop, Func<ValueTask<T>> code)
    {
        this.loop = loop;
        this.code = code;
        done = new LoopCompletion<T>(loop);
    }

    /// <summary>Runs code on the scheduler of the processes.</summary>
    /// <param name="loop">The loop of the caller.</param>
    /// <param name="scheduler">The scheduler of the processes.</param>
    /// <param name="code">The code. Its awaits continue on its context.</param>
    /// <returns>The result. Await it on the loop.</returns>
    public static ValueTask<T> RunAsync(EventLoop loop, ProcessScheduler scheduler, Func<ValueTask<T>> code)
    {
        OffLoopCall<T> call = new(loop, code);
        scheduler.Queue(call);
        return call.done.Task;
    }

    public void Execute() => _ = FollowAsync();

    private async Task FollowAsync()
    {
        T result = default!;
        Exception? error = null;
        try
        {
            result = await code().ConfigureAwait(true);
        }
#pragma warning disable CA1031 // The awaiter on the loop gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            error = e;
        }

        loop.Post(
            static s =>
            {
                if (s.Error is { } thrown)
                    s.Done.TrySetException(thrown);
                else
                    s.Done.TrySetResult(s.Result);
            },
            (Done: done, Result: result, Error: error)
        );
    }
}
