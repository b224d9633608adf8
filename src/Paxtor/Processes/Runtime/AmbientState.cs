using System.Globalization;

namespace Paxtor.Processes;

/// <summary>
/// The contexts of a thread at the start of a turn. They hold async-local values, the culture and the current activity.
/// An async method restores them when it returns, but any other method leaves its changes to the next message.
/// </summary>
internal readonly struct AmbientState()
{
    /// <summary>The execution context of a thread-pool thread that starts new work.</summary>
    private static readonly ExecutionContext? Nothing = CaptureNothing();

    private readonly ExecutionContext? flow = ExecutionContext.Capture();
    private readonly SynchronizationContext? place = SynchronizationContext.Current;

    /// <summary>Drops the caller's log scopes and async locals, but not its culture. Only in an async method.</summary>
    public static void Leave()
    {
        var cultures = (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture);
        ExecutionContext.Restore(Nothing!);
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = cultures;
    }

    public void Restore()
    {
        // Null if a test runs the simulator while the flow is suppressed.
        if (flow is not null)
            ExecutionContext.Restore(flow);
        RestorePlace();
    }

    /// <summary>Enough between two messages, since <see cref="CallOrigin.Enter"/> replaces the rest.</summary>
    public void RestorePlace()
    {
        if (SynchronizationContext.Current != place)
            SynchronizationContext.SetSynchronizationContext(place);
    }

    private static ExecutionContext? CaptureNothing()
    {
        ExecutionContext? nothing = null;
        Thread thread = new(() => nothing = ExecutionContext.Capture());
        thread.UnsafeStart();
        thread.Join();
        return nothing;
    }
}
