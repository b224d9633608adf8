using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>What a <see cref="Heartbeat"/> sends next.</summary>
internal enum HeartbeatCall
{
    None,
    Renewal,

    /// <summary>A copy of a late renewal, on the connection that is idle.</summary>
    HedgedRenewal,
    Poll,
}

/// <summary>
/// Shares a connection between renewals and polls. Neither takes the cluster's lock, so they wait for a batch only
/// while reads and writes occupy both connections.
/// </summary>
[OnLoop]
internal sealed class Heartbeat(StoreConnection connection, LeaseRenewer renewer, Poller poller)
{
    /// <summary>Chooses the next call. One is in flight at a time, which leaves a connection for the batches.</summary>
    public static HeartbeatCall Choose(bool isCallInFlight, bool hasRenewal, bool isRenewalLate, bool isPollDue)
    {
        // The call's connection may be silently dead. Its timeout would come too late to save the session.
        if (isCallInFlight)
            return hasRenewal && isRenewalLate ? HeartbeatCall.HedgedRenewal : HeartbeatCall.None;
        if (hasRenewal)
            return HeartbeatCall.Renewal;
        return isPollDue ? HeartbeatCall.Poll : HeartbeatCall.None;
    }

    /// <summary>Called at the end of each turn of the loop.</summary>
    public void SendIfReady()
    {
        renewer.FailIfDenied();
        StoreConnection? idle = connection.FindIdle();
        if (idle is null)
            return;

        bool isCallInFlight = poller.IsInFlight || renewer.IsInFlight;
        switch (Choose(isCallInFlight, renewer.HasRenewal, renewer.IsLate, poller.Schedule.IsDue))
        {
            case HeartbeatCall.Renewal:
                renewer.Send(idle);
                break;
            case HeartbeatCall.HedgedRenewal:
                renewer.SendHedge(idle);
                break;
            case HeartbeatCall.Poll:
                poller.Send(idle);
                break;
        }
    }
}
