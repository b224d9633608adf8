using Paxtor.Foundation.Loop;

namespace Paxtor.Loop;

/// <summary>
/// The loop's counterpart of <c>AutoResetEvent</c>, with one waiter. Each change that may matter sets it. The waiter
/// then checks the whole state again. If it is set several times before a wait, the wait ends once.
/// </summary>
[OnLoop]
internal sealed class LoopAutoResetEvent(EventLoop loop, bool startsSet = false)
{
    private LoopCompletion<bool>? waiter;
    private LoopTimer? timer;
    private bool isSet = startsSet;

    public void Set()
    {
        if (waiter is { } waiting)
        {
            waiter = null;
            waiting.TrySetResult(true);
        }
        else
        {
            isSet = true;
        }
    }

    /// <summary>Waits until it is set.</summary>
    public ValueTask<bool> WaitAsync()
    {
        if (isSet)
        {
            isSet = false;
            return new ValueTask<bool>(true);
        }

        if (waiter is not null)
            throw new InvalidOperationException("Another caller already waits for this event.");
        waiter = new LoopCompletion<bool>(loop);
        return waiter.Task;
    }

    /// <summary>Waits until it is set, or until a time has passed.</summary>
    public async ValueTask WaitAsync(TimeSpan limit)
    {
        timer ??= loop.CreateTimer(static s => ((LoopAutoResetEvent)s!).Set(), this);
        timer.Arm(limit);
        await WaitAsync();
        timer.Cancel();
    }
}
