using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.Processes;

/// <summary>Runs the code of the application that belongs to the end of a process.</summary>
internal static class EndCode
{
    // The awaits continue where they began: on the scheduler, which is the context of the simulator.
    public static async Task RunAsync(ProcessCell cell, ExitReason reason, IServiceScope? scope)
    {
        if (!cell.HasFailedStart && cell.Target is IProcessStop stop)
        {
            CancellationToken abrupt;
            lock (cell)
                abrupt = cell.Ending.Cleanup.Token;
            await GuardAsync(cell, () => stop.OnStopAsync(reason, abrupt)).ConfigureAwait(true);
        }

        if (cell.Target is IAsyncDisposable or IDisposable)
            await GuardAsync(cell, () => DisposeAsync(cell.Target)).ConfigureAwait(true);
        if (scope is not null)
            await GuardAsync(cell, new AsyncServiceScope(scope).DisposeAsync).ConfigureAwait(true);
    }

    private static ValueTask DisposeAsync(object target)
    {
        if (target is IAsyncDisposable disposable)
            return disposable.DisposeAsync();
        ((IDisposable)target).Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task GuardAsync(ProcessCell cell, Func<ValueTask> code)
    {
        try
        {
            await code().ConfigureAwait(true);
        }
#pragma warning disable CA1031 // It is logged: the process ends all the same.
        catch (Exception e)
#pragma warning restore CA1031
        {
            ProcessLogMessages.EndThrew(cell.Runtime.Log, e, cell.Pid, cell.Kind.Name);
        }
    }
}
