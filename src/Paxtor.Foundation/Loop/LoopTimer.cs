using System.ComponentModel;

namespace Paxtor.Foundation.Loop;

/// <summary>A timer of an <see cref="EventLoop"/> that fires once. On the loop.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class LoopTimer : IDisposable
{
    /// <summary>Arms the timer. If it was armed, only the new time counts.</summary>
    /// <param name="dueTime">
    /// The time from now. If it is not positive, the timer fires when all queued items have run.
    /// </param>
    public abstract void Arm(TimeSpan dueTime);

    /// <summary>Disarms the timer. Its callback does not run after that, even if it was due.</summary>
    public abstract void Cancel();

    /// <summary>Disarms the timer. Do not use it again.</summary>
    public void Dispose()
    {
        Cancel();
        GC.SuppressFinalize(this);
    }
}
