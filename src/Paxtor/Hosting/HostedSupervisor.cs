using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.Hosting;

/// <summary>
/// Runs a supervisor as long as the host. It starts with the host and ends before the node. If it ends with a failure,
/// such as too many restarts, the host stops, as it does when a background service fails.
/// </summary>
/// <param name="name">The local name of the supervisor.</param>
/// <param name="make">Makes the description of the supervisor.</param>
/// <param name="node">The node.</param>
/// <param name="log">The log.</param>
internal sealed partial class HostedSupervisor(string name, Func<ProcessSpec> make, HostedNode node, ILogger log)
    : IHostedService
{
    private readonly IProcesses processes = node.ProcessesFor(null);
    private Pid pid;
    private volatile bool stopping;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!node.TakesWork)
            return;
        // The host limits the time of the start.
        pid = await processes
            .StartAsync(make(), new StartOptions { Name = name, Timeout = Timeout.InfiniteTimeSpan }, cancellationToken)
            .ConfigureAwait(false);
        using (ExecutionContext.SuppressFlow())
            _ = WatchAsync();
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        stopping = true;
        // The start has failed.
        if (pid == default)
            return;
        Task<ExitReason> ended = processes.WaitForExitAsync(pid, cancellationToken);
        processes.Exit(pid, ExitReason.Shutdown);
        try
        {
            await ended.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            LogSlow(log, name);
        }
    }

    private async Task WatchAsync()
    {
        ExitReason reason = await processes.WaitForExitAsync(pid).ConfigureAwait(false);
        if (stopping || reason.Kind == ExitKind.Normal)
            return;
        LogGaveUp(log, name, reason);
        node.Fail(
            new InvalidOperationException($"The supervisor '{name}' exited ({reason}), so the host has stopped.")
        );
    }

    [LoggerMessage(
        EventId = 320,
        Level = LogLevel.Critical,
        Message = "The supervisor '{Name}' exited ({Reason}), so the host is shutting down."
    )]
    private static partial void LogGaveUp(ILogger log, string name, ExitReason reason);

    [LoggerMessage(
        EventId = 321,
        Level = LogLevel.Warning,
        Message = "The supervisor '{Name}' did not exit within the host's shutdown timeout. Its actors are terminated "
            + "with the node."
    )]
    private static partial void LogSlow(ILogger log, string name);
}
