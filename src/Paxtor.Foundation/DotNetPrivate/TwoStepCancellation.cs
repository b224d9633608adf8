using System.Runtime.CompilerServices;

namespace Paxtor.Sessions;

/// <summary>
/// A token source that is cancelled in two steps: <see cref="Mark"/> makes the token read as cancelled and runs no code
/// of the application, and <see cref="RunCallbacks"/> runs the callbacks on the caller's thread. So many tokens can be
/// cancelled before the first callback gets the chance to block. Thread-safe.
/// </summary>
/// <remarks>
/// .NET has both steps, but publishes them only together. <c>CancelAsync</c> separates them,
/// but leaves the callbacks to the thread pool, which may be starved when a lock is lost. On a runtime without the two
/// private methods, the second step does both.
/// </remarks>
internal sealed class TwoStepCancellation : CancellationTokenSource
{
    public static readonly bool HasSteps = FindSteps();

    private bool areCallbacksDue;

    /// <summary>Cancels the token. The caller must see to it that <see cref="RunCallbacks"/> follows.</summary>
    public void Mark()
    {
        if (!HasSteps || TransitionToCancellationRequested(this))
            Volatile.Write(ref areCallbacksDue, true);
    }

    /// <summary>Runs the callbacks of a token that is marked, unless another call has begun with them.</summary>
    /// <exception cref="AggregateException">Callbacks threw. The others have run too.</exception>
    public void RunCallbacks()
    {
        if (!Interlocked.Exchange(ref areCallbacksDue, false))
            return;
        if (HasSteps)
            ExecuteCallbackHandlers(this, throwOnFirstException: false);
        else
            Cancel();
    }

    private static bool FindSteps()
    {
        using CancellationTokenSource probe = new();
        bool hasRun = false;
        probe.Token.Register(() => hasRun = true);
        try
        {
            if (!TransitionToCancellationRequested(probe) || hasRun)
                return false;
            ExecuteCallbackHandlers(probe, throwOnFirstException: false);
            return hasRun;
        }
        catch (MissingMethodException)
        {
            return false;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool TransitionToCancellationRequested(CancellationTokenSource source);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void ExecuteCallbackHandlers(CancellationTokenSource source, bool throwOnFirstException);
}
