using System.Buffers.Binary;
using Paxtor.Foundation.Loop;

namespace Paxtor.Quorum.Connections;

/// <summary>
/// Sends frames to the client in the same node. They gather in a buffer, and the client gets them in an item of the
/// loop. So neither side is called within its own call.
/// </summary>
internal sealed class LocalLink(EventLoop loop) : LoopItem
{
    private const int MaxBytes = 64 << 20;
    private const int MaxKeptBytes = 1 << 20;

    private byte[] filling = new byte[4096];
    private byte[] handing = new byte[4096];
    private int filled;
    private bool posted;

    /// <summary>The client; null if there is none.</summary>
    public ILocalClient? Client { get; set; }

    /// <summary>Queues a frame. Returns false if there is no room or no client.</summary>
    public bool TrySend(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        int length = head.Length + body.Length;
        if (Client is null || filled + 4L + length > MaxBytes)
            return false;
        if (filling.Length - filled < 4 + length)
            Array.Resize(ref filling, Math.Max(filled + 4 + length, filling.Length * 2));
        BinaryPrimitives.WriteInt32LittleEndian(filling.AsSpan(filled), length);
        head.CopyTo(filling.AsSpan(filled + 4));
        body.CopyTo(filling.AsSpan(filled + 4 + head.Length));
        filled += 4 + length;
        return true;
    }

    /// <summary>Posts the item that hands over the queued frames.</summary>
    public void Flush()
    {
        if (filled == 0 || posted)
            return;
        posted = true;
        loop.Post(this);
    }

    /// <inheritdoc/>
    public override void Run()
    {
        posted = false;
        (filling, handing) = (handing, filling);
        int end = filled;
        filled = 0;
        for (int at = 0; at < end; )
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(handing.AsSpan(at));
            Client?.OnVoterFrame(handing.AsSpan(at + 4, length));
            at += 4 + length;
        }

        if (handing.Length > MaxKeptBytes)
            handing = new byte[4096];
    }
}

/// <summary>
/// The client in the same node as a voter. It uses the same frames as clients on other nodes, but no network. See
/// <see cref="Voter.QuorumVoter.AttachClient"/>.
/// </summary>
internal interface ILocalClient
{
    /// <summary>
    /// Handles a frame of the voter. Called in an item of the loop, never within a call of the client.
    /// </summary>
    /// <param name="frame">The frame, including the byte of its kind. It is valid only during the call.</param>
    void OnVoterFrame(ReadOnlySpan<byte> frame);
}
