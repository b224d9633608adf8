using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <summary>
/// The cancellation token of the running handler. The next handler uses the same one, unless it was cancelled.
/// <see cref="Cancel"/> names one use, so it cannot cancel the token of the next handler.
/// </summary>
/// <param name="runtime">
/// The node's runtime. The token's callbacks run on its scheduler, and not in the code that cancels.
/// </param>
internal sealed class HandlerToken(ProcessRuntime runtime) : IThreadPoolWorkItem
{
    private const long Active = 1;
    private const long Cancelled = 2;

    private readonly TwoStepCancellation source = new();

    /// <summary>The number of the use times four, plus the state.</summary>
    private long word;

    public CancellationToken Token => source.Token;

    /// <summary>The current use, for <see cref="Cancel"/>.</summary>
    public long Use => Volatile.Read(ref word);

    /// <summary>Begins a use. This is a full memory barrier.</summary>
    public long Begin()
    {
        long use = (((word >> 2) + 1) << 2) | Active;
        Interlocked.Exchange(ref word, use);
        return use;
    }

    /// <summary>Ends a use.</summary>
    /// <returns>Whether the token can be used again.</returns>
    public bool End(long use) => Interlocked.CompareExchange(ref word, use - Active, use) == use && source.TryReset();

    /// <summary>Cancels a use, unless it has ended.</summary>
    public void Cancel(long use)
    {
        if ((use & 3) != Active || Interlocked.CompareExchange(ref word, use - Active + Cancelled, use) != use)
            return;
        source.Mark();
        runtime.Scheduler.Queue(this);
    }

    /// <summary>Cancels the token for good, and runs its callbacks on this thread.</summary>
    public void CancelNow() => runtime.Cancel(source);

    /// <summary>Runs the callbacks of the token.</summary>
    public void Execute() => runtime.Cancel(source);
}
