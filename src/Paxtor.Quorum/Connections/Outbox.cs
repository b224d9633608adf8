using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Quorum.Connections;

/// <summary>
/// Sends all frames of a voter. An answer that finds no room in the queue of a connection waits. If too many answers
/// wait, the connection is closed. So each request gets an answer, or loses its connection.
/// </summary>
internal sealed class Outbox(INetwork network, LocalLink local)
{
    /// <summary>The maximum bytes of answers that wait for a connection.</summary>
    private const long MaxBacklogBytes = 16 << 20;

    private readonly ProtoWriter head = new(256);
    private readonly List<PeerConnection> backlogged = [];

    /// <summary>The maximum size of a frame, head and body together.</summary>
    public int MaxFrameBytes => network.MaxFrameBytes;

    /// <summary>An empty writer for the head of the next frame. Send that frame before any other.</summary>
    public ProtoWriter Head
    {
        get
        {
            head.Clear();
            return head;
        }
    }

    /// <summary>Queues the frame whose head is in <see cref="Head"/>. Returns false if it was refused.</summary>
    public bool TrySend(PeerConnection to, ReadOnlySpan<byte> body = default)
    {
        if (!to.IsConnected)
            return false;
        return to.IsLocal ? local.TrySend(head.Written, body) : network.TrySend(to.Peer, head.Written, body);
    }

    /// <summary>Answers a request. The caller must do so exactly once.</summary>
    public void Answer(PeerConnection to, ulong id, ResponseStatus status, string? message, ReadOnlySpan<byte> payload)
    {
        if (payload.Length > MaxFrameBytes - 256)
        {
            message =
                $"The response has {payload.Length} bytes, but the frame limit is {MaxFrameBytes}. The request was "
                + "executed. Read less data per request.";
            status = ResponseStatus.Unknown;
            payload = default;
        }

        new ResponseFrame
        {
            Id = id,
            Status = status,
            Message = message is "" ? null : message,
        }.WriteHead(Head, payload.Length);
        if (to.Backlog is null && TrySend(to, payload))
            return;
        if (to.IsConnected)
            Defer(to, payload);
    }

    /// <summary>Sends waiting answers. Called at each tick.</summary>
    public void Retry()
    {
        for (int i = backlogged.Count - 1; i >= 0; i--)
        {
            PeerConnection to = backlogged[i];
            while (to.Backlog is { Count: > 0 } queue)
            {
                byte[] frame = queue.Peek();
                if (!to.IsConnected || !(to.IsLocal ? local.TrySend(frame, default) : network.TrySend(to.Peer, frame)))
                    break;
                to.BacklogBytes -= queue.Dequeue().Length;
            }

            if (to.Backlog is { Count: > 0 })
                continue;
            to.Backlog = null;
            backlogged.RemoveAt(i);
        }
    }

    /// <summary>Drops the waiting answers of a lost connection.</summary>
    public void Forget(PeerConnection to)
    {
        to.Backlog = null;
        to.BacklogBytes = 0;
        backlogged.Remove(to);
    }

    /// <summary>Sends the queued frames.</summary>
    public void Flush()
    {
        network.Flush();
        local.Flush();
    }

    private void Defer(PeerConnection to, ReadOnlySpan<byte> payload)
    {
        if (to.Backlog is null)
        {
            to.Backlog = new Queue<byte[]>();
            backlogged.Add(to);
        }

        byte[] frame = [.. head.Written, .. payload];
        to.Backlog.Enqueue(frame);
        to.BacklogBytes += frame.Length;
        if (to.BacklogBytes > MaxBacklogBytes && !to.IsLocal)
            network.Close(to.Peer);
    }
}
