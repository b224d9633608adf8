using Paxtor.Transport;

namespace Paxtor.Processes;

/// <summary>
/// The frames of one connection that the network has not taken yet. Threads add to one half, under the lock of the
/// <see cref="NodeLink"/>, while the loop sends the other half without it.
/// </summary>
internal sealed class SendBuffer
{
    private FrameBuffer gathering = new();
    private FrameBuffer leaving = new();

    /// <summary>The bytes added on this connection: <see cref="Sent"/>, plus those in both halves.</summary>
    private long added;

    /// <summary>The bytes that the network has taken on this connection. On the loop.</summary>
    public long Sent { get; private set; }

    public int GatheredBytes => gathering.Length;

    /// <summary>Whether frames wait for <see cref="TrySend"/>. On the loop.</summary>
    public bool HasBatch => leaving.Length > 0;

    /// <summary>Adds a frame, and returns the position of its end in the connection.</summary>
    public long Add(ReadOnlySpan<byte> frame)
    {
        gathering.Add(frame);
        return added += sizeof(int) + frame.Length;
    }

    /// <summary>Makes the gathered frames the next batch. On the loop, under the lock.</summary>
    public void Swap()
    {
        Invariants.Assert(!HasBatch && added == Sent + gathering.Length);
        (leaving, gathering) = (gathering, leaving);
    }

    public bool TrySend(INetwork network, PeerId to)
    {
        if (!network.TrySendFrames(to, leaving.Written, leaving.Frames))
            return false;
        Sent += leaving.Length;
        leaving.Clear();
        return true;
    }

    /// <summary>Empties it for the next connection, and returns the one-way messages that were not sent.</summary>
    public WaitingFrame[] Reset()
    {
        WaitingFrame[] unsent = [.. leaving.CopyOneWay(), .. gathering.CopyOneWay()];
        leaving.Release();
        gathering.Release();
        added = Sent = 0;
        return unsent;
    }
}
