using Paxtor.Foundation.Boundary;

namespace Paxtor.Processes;

/// <summary>Waits until all processes of a node have ended, and their one-way messages are passed on.</summary>
/// <param name="runtime">The node's runtime.</param>
/// <param name="timeout">The longest time for the stop. Processes that trap exits get half of it.</param>
internal sealed class ProcessDrain(ProcessRuntime runtime, TimeSpan timeout) : PendingResult<bool>
{
    private ITimer? stopTimer;
    private ITimer? killer;
    private bool isEmpty;

    /// <param name="waited">The time that handlers have already had to finish.</param>
    public ValueTask Begin(TimeSpan waited)
    {
        TimeSpan quarter = timeout / 4;
        TimeSpan stopIn = waited < quarter ? quarter - waited : TimeSpan.Zero;
        ValueTask ended = BeginUntimed(runtime);
        TimeProvider time = runtime.Scheduler.Time;
        stopTimer = Detached.CreateTimer(time, static s => ((ProcessRuntime)s!).StopRest(), runtime, stopIn);
        killer = Detached.CreateTimer(time, static s => ((ProcessRuntime)s!).KillRest(), runtime, stopIn + quarter);
        return ended;
    }

    /// <summary>Ends the wait if all processes have ended. Called each time that a process ends.</summary>
    public void Check()
    {
        if (runtime.Table.Count > 0 || Interlocked.Exchange(ref isEmpty, true))
            return;
        stopTimer?.Dispose();
        killer?.Dispose();
        _ = DrainMessagesAsync();
    }

    private async Task DrainMessagesAsync()
    {
        try
        {
            if (runtime.ClusterNames is { } names && !runtime.IsAborted)
                await names.DrainAsync(timeout / 4).ConfigureAwait(false);
        }
        finally
        {
            TrySetResult(true);
        }
    }
}
