using Microsoft.Extensions.Logging;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>Counts each dropped message at once, and collects them for the log. Thread-safe.</summary>
internal sealed class DropLog
{
    private readonly Lock gate = new();
    private Dictionary<(string Recipient, DropReason Reason), (long Count, Exception? Error)> unlogged = [];

    /// <param name="recipient">
    /// An instance or the clients of a hub, but not one client, since each gets an entry.
    /// </param>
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
        }
    }

    /// <summary>Logs the drops since the last call. Returns whether there were any.</summary>
    public bool WriteTo(ILogger log)
    {
        Dictionary<(string Recipient, DropReason Reason), (long Count, Exception? Error)> taken;
        lock (gate)
        {
            if (unlogged.Count == 0)
                return false;
            taken = unlogged;
            unlogged = [];
        }

        foreach (((string recipient, DropReason reason), (long count, Exception? error)) in taken)
            BackplaneTelemetry.LogDropped(log, error, count, recipient, reason.Explanation);
        return true;
    }
}
