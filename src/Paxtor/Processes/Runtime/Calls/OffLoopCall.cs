using Paxtor.Foundation.Loop;

namespace Paxtor.Processes;

/// <summary>
/// Runs code off the loop, and gives the result to a caller on the loop. For code that must not run on the loop: code
/// of the application, or code that awaits calls to processes.
/// </summary>
/// <typeparam name="T">The type of the result.</typeparam>
internal static class OffLoopCall<T>
{
    /// <summary>Runs code on the scheduler of the processes.</summary>
    /// <param name="loop">The loop of the caller.</param>
    /// <param name="scheduler">The scheduler of the processes.</param>
    /// <param name="code">The code. Its awaits continue on its context.</param>
    /// <returns>The result. Await it on the loop.</returns>
    [OnLoop]
    public static ValueTask<T> RunAsync(EventLoop loop, ProcessScheduler scheduler, Func<ValueTask<T>> code)
    {
        LoopCompletion<T> done = new(loop);
        scheduler.Queue(static s => _ = FollowAsync(s.loop, s.code, s.done), (loop, code, done));
        return done.Task;
    }

    private static async Task FollowAsync(EventLoop loop, Func<ValueTask<T>> code, LoopCompletion<T> done)
    {
        try
        {
            T result = await code().ConfigureAwait(true);
            loop.Post(static s => s.done.TrySetResult(s.result), (done, result));
        }
#pragma warning disable CA1031 // The awaiter on the loop gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            loop.Post(static s => s.done.TrySetException(s.e), (done, e));
        }
    }
}
