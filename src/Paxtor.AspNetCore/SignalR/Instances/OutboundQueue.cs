using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Sends the frames for hubs to one other instance, in order and at most once, and never waits. It keeps them while
/// there is no connection, and counts those that it loses. Thread-safe.
/// </summary>
internal sealed class OutboundQueue(NodeLink link, DropLog drops)
{
    private static readonly byte[] AckRequest = FrameWriter.Write(new AckRequestFrame(), static (w, f) => f.Write(w));

    private readonly Lock gate = new();

    /// <summary>The frames that wait for a connection.</summary>
    private Queue<byte[]> held = new();
    private long heldBytes;

    /// <summary>The connection on which the other instance has joined. 0 for none.</summary>
    private long epoch;

    /// <summary>Totals of that connection.</summary>
    private (long Messages, long Bytes) sent;
    private (long Messages, long Bytes) confirmed;

    /// <summary>Whether frames are refused instead of held, until the next connection.</summary>
    private bool hasGivenUp;
    private volatile bool hasStopped;

    /// <summary>The instance with its address, for messages.</summary>
    public string Recipient { get; set; } = link.Name;

    /// <summary>Whether the instance has shut down. It then has no clients, so nothing is lost.</summary>
    public bool HasStopped => hasStopped;

    /// <summary>Whether the instance has confirmed all frames that were not dropped.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (gate)
                return held.Count == 0 && sent == confirmed;
        }
    }

    /// <summary>Returns false if the frame was dropped.</summary>
    public bool TrySend(byte[] frame)
    {
        DropReason reason;
        lock (gate)
        {
            if (hasStopped)
                return false;
            long unconfirmedBytes = heldBytes + sent.Bytes - confirmed.Bytes;
            if (!hasGivenUp && unconfirmedBytes + frame.Length <= BackplaneLimits.InstanceBytes)
            {
                SendOrHold(frame);
                return true;
            }

            reason = hasGivenUp ? DropReason.Unreachable : DropReason.SlowInstance;
        }

        drops.Add(Recipient, reason);
        return false;
    }

    public void OnJoined(long connection)
    {
        lock (gate)
        {
            epoch = connection;
            hasGivenUp = false;
            foreach (byte[] frame in TakeHeld())
                SendOrHold(frame);
        }
    }

    /// <exception cref="WireFormatException">The ack confirms what was not sent.</exception>
    public void OnAck(in AckFrame ack)
    {
        lock (gate)
        {
            if (ack.Bytes < confirmed.Bytes || ack.Bytes > sent.Bytes || ack.Messages > sent.Messages)
                throw new WireFormatException("it confirms SignalR messages that were not sent");
            confirmed = (ack.Messages, ack.Bytes);
        }
    }

    public void RequestAck()
    {
        lock (gate)
        {
            if (sent != confirmed)
                link.SendOnConnection(AckRequest, epoch);
        }
    }

    /// <summary>Counts what was on its way as lost. It is not sent again, since it may have arrived.</summary>
    public void OnLost()
    {
        long unconfirmed;
        lock (gate)
        {
            unconfirmed = sent.Messages - confirmed.Messages;
            epoch = 0;
            sent = default;
            confirmed = default;
        }

        if (!hasStopped)
            drops.Add(Recipient, DropReason.Unconfirmed, unconfirmed);
    }

    public void OnStopped()
    {
        lock (gate)
        {
            hasStopped = true;
            TakeHeld();
        }
    }

    /// <summary>Drops the frames that wait for a connection, and all further ones until there is one.</summary>
    public void GiveUp()
    {
        int count;
        lock (gate)
        {
            hasGivenUp = true;
            count = TakeHeld().Count;
        }

        drops.Add(Recipient, DropReason.Unreachable, count);
    }

    private void SendOrHold(byte[] frame)
    {
        if (link.SendOnConnection(frame, epoch))
        {
            // The receiver counts without the link's own first byte.
            sent = (sent.Messages + 1, sent.Bytes + frame.Length - 1);
            return;
        }

        held.Enqueue(frame);
        heldBytes += frame.Length;
    }

    private Queue<byte[]> TakeHeld()
    {
        Queue<byte[]> taken = held;
        held = new();
        heldBytes = 0;
        return taken;
    }
}
