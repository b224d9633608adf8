using Paxtor.Foundation.Loop;

namespace Paxtor.Loop;

/// <summary>Gives one result to all that wait for it.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
[OnLoop]
internal sealed class LoopBroadcast<T>(EventLoop loop)
{
    private readonly List<LoopCompletion<T>> waiting = [];
    private (T? Value, PaxtorException? Error)? end;

    public ValueTask<T> WaitAsync()
    {
        if (end is { Error: null } result)
            return new ValueTask<T>(result.Value!);
        LoopCompletion<T> waiter = new(loop);
        if (end is { } failed)
            Complete(waiter, failed);
        else
            waiting.Add(waiter);
        return waiter.Task;
    }

    /// <summary>Sets the result, unless there is one already.</summary>
    public void Set(T value) => End((value, null));

    /// <summary>Sets an exception as the result, unless there is one already. Each waiter gets a copy.</summary>
    public void Fail(PaxtorException error) => End((default, error));

    private void End((T? Value, PaxtorException? Error) how)
    {
        loop.AssertCurrent();
        if (end is not null)
            return;
        end = how;
        foreach (LoopCompletion<T> waiter in waiting)
            Complete(waiter, how);
        waiting.Clear();
    }

    private static void Complete(LoopCompletion<T> waiter, (T? Value, PaxtorException? Error) how)
    {
        if (how.Error is { } error)
            waiter.TrySetException(error.Copy());
        else
            waiter.TrySetResult(how.Value!);
    }
}
