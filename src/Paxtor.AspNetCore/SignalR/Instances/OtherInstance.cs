using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Processes;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>Keeps the connection to one other instance, and reports when messages do not reach it.</summary>
[OnLoop]
internal sealed class OtherInstance(NodeLink link, BackplaneOutbox outbox, DropLog drops, ILogger log)
{
    /// <summary>
    /// How long it has been disconnected, or has confirmed nothing although frames wait. It is counted in ticks, so a
    /// pause of this process does not count.
    /// </summary>
    private TimeSpan silence;

    /// <summary>Why the last attempt to connect has failed.</summary>
    private string? failure;

    public NodeLink Link => link;

    public OutboundQueue Outbound { get; } = new(link, drops);

    /// <summary>Null while it has not joined on the present connection.</summary>
    public InboundStream? Inbound { get; private set; }

    /// <summary>The incarnation that has joined last.</summary>
    public long Incarnation { get; private set; }

    /// <summary>Whether it has said that it sends its messages here, or waiting for that is useless.</summary>
    public bool IsSettled { get; private set; }

    /// <summary>Why messages do not reach it, with its address; or null.</summary>
    public string? Problem { get; private set; }

    public void OnJoined()
    {
        Incarnation = link.Incarnation;
        Inbound = new InboundStream(link, link.Epoch);
        Inbound.Confirm();
        Outbound.OnJoined(link.Epoch);
        silence = TimeSpan.Zero;
        failure = null;
    }

    public void OnAck(in AckFrame ack)
    {
        Outbound.OnAck(ack);
        if (!IsSettled || Problem is not null)
            BackplaneTelemetry.LogReachable(log, Outbound.Recipient);
        IsSettled = true;
        Problem = null;
        silence = TimeSpan.Zero;
    }

    public void OnLost(bool hasStopped)
    {
        if (hasStopped)
        {
            Outbound.OnStopped();
            Problem = null;
        }

        Inbound = null;
        silence = TimeSpan.Zero;
        Outbound.OnLost();
        outbox.OnUnreached(Outbound);
    }

    /// <summary>Its frames are still held, since it may connect to this node instead.</summary>
    public void OnUnreachable(string reason)
    {
        failure = reason;
        IsSettled = true;
    }

    /// <summary>Dials, unless it is connected or being dialed.</summary>
    public void Connect()
    {
        if (!Outbound.HasStopped)
            link.Connect();
    }

    /// <param name="elapsed">The time between ticks.</param>
    /// <param name="patience">How long it may be silent before that is a problem.</param>
    public void OnTick(TimeSpan elapsed, TimeSpan patience)
    {
        if (Outbound.HasStopped)
            return;
        // An idle connection would be closed, but the next message should not have to wait for a new one.
        link.IsUsed = true;
        Inbound?.Confirm();
        Connect();

        silence = Inbound is not null && Outbound.IsEmpty ? TimeSpan.Zero : silence + elapsed;
        if (silence <= patience)
            return;
        if (Inbound is not null)
        {
            Report("It is connected, but does not handle them: it is paused, or its thread pool is starved.");
            return;
        }

        GiveUp();
        Report(link.Refusal ?? failure ?? "It has a session, but does not answer.");
    }

    /// <summary>Called when it has neither a connection nor a session.</summary>
    public void OnGone()
    {
        GiveUp();
        if (Incarnation != 0 && !Outbound.HasStopped)
            BackplaneTelemetry.LogGone(log, Outbound.Recipient);
    }

    /// <summary>Drops the frames and fails the requests that wait for a connection.</summary>
    private void GiveUp()
    {
        Outbound.GiveUp();
        outbox.OnUnreached(Outbound);
    }

    private void Report(string reason)
    {
        if (Problem is null)
            BackplaneTelemetry.LogUnreachable(log, Outbound.Recipient, reason);
        Problem = $"SignalR messages do not reach {Outbound.Recipient}. {reason}";
    }
}
