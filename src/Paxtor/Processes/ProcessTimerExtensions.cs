using Paxtor.Processes;

namespace Paxtor;

// As a member of ProcessContext, this overload would make "fun _ -> …" ambiguous in F#.

/// <summary>Starts timers whose callbacks take a cancellation token.</summary>
public static class ProcessTimerExtensions
{
    /// <inheritdoc cref="ProcessContext.StartTimer(Func{ValueTask}, TimeSpan, TimeSpan?)"
    ///     path="/summary|/remarks|/returns|/exception"/>
    /// <param name="context">The actor's context.</param>
    /// <param name="callback">
    /// The callback. Its token is cancelled when the actor must exit; in a graceful shutdown, it first has time to
    /// finish. If it throws, the actor exits.
    /// </param>
    /// <param name="delay">The time until the first run; <see cref="Timeout.InfiniteTimeSpan"/> for never.</param>
    /// <param name="period">
    /// The pause between runs, which may be zero. Null or <see cref="Timeout.InfiniteTimeSpan"/> runs it once.
    /// </param>
    /// <param name="keepAlive">Whether the timer keeps the actor from being moved or deactivated when idle.</param>
    public static IDisposable StartTimer(
        this ProcessContext context,
        Func<CancellationToken, ValueTask> callback,
        TimeSpan delay,
        TimeSpan? period = null,
        bool keepAlive = true
    )
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(callback);
        ProcessCell cell = (ProcessCell)context;
        return cell.StartTimer(() => callback(cell.MessageToken), delay, period, keepAlive);
    }
}
