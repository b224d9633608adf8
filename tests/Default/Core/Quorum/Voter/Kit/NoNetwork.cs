using Paxtor.Transport;

namespace Paxtor.Quorum.Tests.Voter.Kit;

/// <summary>A network of a node that is alone.</summary>
internal sealed class NoNetwork : INetwork
{
    public string LocalName => "a";

    public int MaxFrameBytes => 1 << 20;

    public PeerId Open(string name, string endpoint) => throw new NotSupportedException();

    public void Close(PeerId peer) => throw new NotSupportedException();

    public string NameOf(PeerId peer) => throw new NotSupportedException();

    public bool IsConnected(PeerId peer) => throw new NotSupportedException();

    public PeerInfo InfoOf(PeerId peer) => throw new NotSupportedException();

    public bool TrySendFrames(PeerId peer, ReadOnlySpan<byte> framed, int count) => throw new NotSupportedException();

    public bool TrySend(PeerId peer, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default) =>
        throw new NotSupportedException();

    public void Flush()
    {
        // Nothing goes anywhere.
    }
}
