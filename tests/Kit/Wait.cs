using System.Runtime.CompilerServices;

namespace Paxtor.Tests;

/// <summary>Polls for what raises no event. A wait that times out says what it waited for.</summary>
public static class Wait
{
    /// <summary>The limit of every wait in a test. Only a failing test reaches it, even on a busy machine.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>Waits until a condition holds.</summary>
    public static Task UntilAsync(Func<bool> holds, [CallerArgumentExpression(nameof(holds))] string what = "") =>
        UntilAsync(() => Task.FromResult(holds()), what);

    /// <summary>Waits until a condition holds.</summary>
    public static Task UntilAsync(Func<Task<bool>> holds, [CallerArgumentExpression(nameof(holds))] string what = "") =>
        PollAsync(holds, () => what);

    /// <summary>Waits until a condition holds.</summary>
    /// <param name="holds">The condition.</param>
    /// <param name="describe">Called after a time-out, for its message.</param>
    public static Task UntilAsync(Func<bool> holds, Func<string> describe) =>
        PollAsync(() => Task.FromResult(holds()), describe);

    /// <summary>Reads a value until it is the wanted one. A time-out shows the last value.</summary>
    public static async Task<T> ForAsync<T>(
        Func<Task<T>> read,
        Func<T, bool> isWanted,
        [CallerArgumentExpression(nameof(isWanted))] string what = ""
    )
    {
        T last = default!;
        await PollAsync(async () => isWanted(last = await read()), () => $"{what}\nThe last value: {last}");
        return last;
    }

    /// <summary>Repeats an idempotent call of a node with the default timeouts until a quorum answers it.</summary>
    public static Task<T> ForQuorumAsync<T>(
        Func<Task<T>> call,
        [CallerArgumentExpression(nameof(call))] string what = ""
    ) => RetryAsync(call, static e => e is QuorumUnavailableException, what);

    /// <summary>Repeats a call while it fails with an expected error. A time-out shows the last error.</summary>
    public static async Task<T> RetryAsync<T>(
        Func<Task<T>> call,
        Func<Exception, bool> isExpected,
        [CallerArgumentExpression(nameof(call))] string what = ""
    )
    {
        T result = default!;
        Exception? last = null;
        await PollAsync(TryAsync, () => $"{what}\nThe last error: {last}");
        return result;

        async Task<bool> TryAsync()
        {
            try
            {
                result = await call();
                return true;
            }
            catch (Exception e) when (isExpected(e))
            {
                last = e;
                return false;
            }
        }
    }

    /// <summary>Repeats a call while it fails with an expected error. A time-out shows the last error.</summary>
    public static Task RetryAsync(
        Func<Task> call,
        Func<Exception, bool> isExpected,
        [CallerArgumentExpression(nameof(call))] string what = ""
    ) =>
        RetryAsync(
            async () =>
            {
                await call();
                return true;
            },
            isExpected,
            what
        );

    private static async Task PollAsync(Func<Task<bool>> holds, Func<string> describe)
    {
        using CancellationTokenSource end = new(Limit);
        using PeriodicTimer timer = new(Interval);
        try
        {
            // The limit also covers a single attempt that hangs.
            while (!await holds().WaitAsync(end.Token))
                await timer.WaitForNextTickAsync(end.Token);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            throw new TimeoutException($"Waited {Limit.TotalSeconds} s in vain for: {describe()}");
        }
    }
}
