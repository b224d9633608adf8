namespace Paxtor.Foundation.Loop;

/// <summary>A one-shot timer of an <see cref="EventLoop"/>. Use it only on that loop.</summary>
internal abstract class LoopTimer : IDisposable
{
    /// <summary>Arms the timer, replacing any previous due time.</summary>
    /// <param name="dueTime">
    /// The delay. If it is zero or negative, the timer fires after all queued items have run.
    /// </param>
    public abstract void Arm(TimeSpan dueTime);

    /// <summary>
    /// Arms the timer for a periodic check that may come early. Ticks whose periods are multiples of each other then
    /// coincide, and share one wake-up.
    /// </summary>
    internal virtual void ArmTick(TimeSpan period) => Arm(period);

    /// <summary>Disarms the timer. The callback will not run, even if it is already due.</summary>
    public abstract void Cancel();

    /// <summary>Disarms the timer. Do not use it again.</summary>
    public void Dispose()
    {
        Cancel();
        GC.SuppressFinalize(this);
    }
}
