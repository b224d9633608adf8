using Paxtor.Foundation.Time;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>The graceful shutdown of a voter: who waits for it, until when, and its goodbye to other nodes.</summary>
internal sealed class Departure(TimeProvider clock, PeerConnections connections, Outbox outbox, Responder responder)
{
    public const string Reason = "This voter is shutting down.";

    private Action? waiters;
    private long deadline;

    /// <summary>Adds a waiter, and restarts the time limit.</summary>
    public void Add(Action done, TimeSpan limit)
    {
        waiters += done;
        deadline = clock.GetTimestamp() + clock.ToTimestamp(limit);
    }

    /// <summary>Whether another voter leads and all requests are answered, or the time is up.</summary>
    public bool IsDue(bool leadsOthers)
    {
        bool isBusy = leadsOthers || responder.InFlight > 0;
        return !isBusy || clock.GetTimestamp() >= deadline;
    }

    public void SayGoodbye()
    {
        for (int i = 0; i < connections.Count; i++)
        {
            PeerConnection? connection = connections.At(i);
            if (connection is null || !connection.IsConnected)
                continue;
            connection.Watches?.EndAll(WatchEndReason.NoQuorum, Reason);
            new GoodbyeFrame { Reason = Reason }.Write(outbox.Head);
            outbox.TrySend(connection);
        }

        outbox.Flush();
    }

    public void NotifyWaiters() => waiters?.Invoke();
}
