using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Confirms and answers the frames for hubs that arrive on one connection. The sender limits what is unconfirmed, and
/// with it the memory that they take here. Thread-safe.
/// </summary>
internal sealed class InboundStream(NodeLink link, long epoch)
{
    /// <summary>Otherwise it confirms once a second: an ack for each frame would double the writes.</summary>
    private const int ConfirmedAfterBytes = 1 << 20;

    private readonly Lock gate = new();
    private long receivedBytes;
    private long handledMessages;
    private long handledBytes;

    /// <summary>Null until the ack that answers the sender's join.</summary>
    private long? confirmedBytes;

    public string Sender => link.Name;

    /// <exception cref="WireFormatException">The sender ignores its limit.</exception>
    public void OnReceived(int bytes)
    {
        lock (gate)
        {
            receivedBytes += bytes;
            if (receivedBytes - handledBytes > BackplaneLimits.InstanceBytes)
                throw new WireFormatException("it sends more SignalR messages than may be unconfirmed");
        }
    }

    public void OnHandled(int bytes)
    {
        bool isDue;
        lock (gate)
        {
            handledMessages++;
            handledBytes += bytes;
            isDue = handledBytes - confirmedBytes >= ConfirmedAfterBytes;
        }

        if (isDue)
            Confirm();
    }

    /// <summary>Sends an ack, unless the last one says the same.</summary>
    public void Confirm()
    {
        lock (gate)
        {
            if (confirmedBytes == handledBytes)
                return;
            confirmedBytes = handledBytes;
            Send(FrameWriter.Write(new AckFrame(handledMessages, handledBytes), static (w, ack) => ack.Write(w)));
        }
    }

    /// <summary>Sends a frame back. If the connection is lost, the sender has given up its requests.</summary>
    public void Send(byte[] frame) => link.SendOnConnection(frame, epoch);
}
