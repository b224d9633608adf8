using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Counts each dropped message. It logs the first at once, and sums up those that follow. Thread-safe.
/// </summary>
/// <param name="node">Returns the node, for its log and its clock. It need not be running.</param>
internal sealed class DropLog(Func<PaxtorNode> node)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly Dictionary<(string Recipient, DropReason Reason), (long Count, Exception? Error)> unlogged = [];

    /// <summary>Ends the pause after the last entries. Null while a drop is logged at once.</summary>
    private ITimer? pause;
    private bool isClosed;
    private bool hasLoggedSinceClose;

    /// <summary>Set it at the node's start, since no logger can be created once the container is disposed.</summary>
    public ILogger Log
    {
        get => field ??= BackplaneTelemetry.LogOf(node());
        set;
    }

    /// <param name="recipient">An instance or the clients of a hub. Each gets its own entries.</param>
    /// <param name="reason">Why.</param>
    /// <param name="count">The number of messages. It may be zero.</param>
    /// <param name="error">The cause, if it is an exception.</param>
    public void Add(string recipient, DropReason reason, long count = 1, Exception? error = null)
    {
        if (count == 0)
            return;
        BackplaneTelemetry.CountDropped(reason, count);
        lock (gate)
        {
            long earlier = unlogged.GetValueOrDefault((recipient, reason)).Count;
            unlogged[(recipient, reason)] = (earlier + count, error);
            if (pause is null && !hasLoggedSinceClose)
                WriteAndPause();
        }
    }

    /// <summary>
    /// Logs what is left. Of later drops it logs only the first, since no timer may outlive the node.
    /// </summary>
    public void Close()
    {
        lock (gate)
        {
            isClosed = true;
            Write();
        }
    }

    private void WriteAndPause()
    {
        lock (gate)
        {
            if (!Write())
                return;
            hasLoggedSinceClose = isClosed;
            if (!isClosed)
                pause = Detached.CreateTimer(node().Time, _ => WriteAndPause(), null, Interval);
        }
    }

    /// <summary>Ends the pause, and returns whether there was anything to log.</summary>
    private bool Write()
    {
        pause?.Dispose();
        pause = null;
        bool hasDrops = unlogged.Count > 0;
        foreach (((string recipient, DropReason reason), (long count, Exception? error)) in unlogged)
            BackplaneTelemetry.LogDropped(Log, error, count, recipient, reason.Explanation);
        unlogged.Clear();
        return hasDrops;
    }
}
