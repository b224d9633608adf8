using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using Paxtor.Foundation.Loop;
using Paxtor.Transport;

namespace Paxtor.Testing.Hosts;

/// <summary>
/// The network of a node of a <see cref="TestCluster"/>. It copies frames from loop to loop, without sockets.
/// </summary>
[OnLoop]
internal sealed class MemoryNetwork(MemoryFabric fabric, EventLoop loop, string name, long incarnation) : INodeNetwork
{
    /// <summary>The setting that makes a node listen. Nothing opens this port.</summary>
    public const string Endpoint = "127.0.0.1:1";

    private readonly List<Peer> peers = [];
    private INetworkHandler? handler;
    private volatile bool closed;

    /// <summary>Called on any thread when the node has ended.</summary>
    public Action? OnClosed { get; set; }

    public string LocalName => name;

    public int MaxFrameBytes => 16 << 20;

    public IPEndPoint? LocalEndPoint { get; } = IPEndPoint.Parse(Endpoint);

    public void Start(INetworkHandler networkHandler)
    {
        handler = networkHandler;
        fabric.Add(this);
    }

    public PeerId Open(string peerName, string endpoint)
    {
        loop.AssertCurrent();
        PeerId id = IdOf(peerName);
        Dial(id);
        return id;
    }

    public void DialNow(string peerName) => Dial(IdOf(peerName));

    public void Close(PeerId peer)
    {
        loop.AssertCurrent();
        fabric.HangUp(this, NameOf(peer), peers[peer.Index].Link);
    }

    public string NameOf(PeerId peer) => peers[peer.Index].Name;

    public bool IsConnected(PeerId peer) => peers[peer.Index].Link is not null;

    public PeerInfo InfoOf(PeerId peer) =>
        peers[peer.Index].Link is { } link
            ? new PeerInfo(link.Other(this).Incarnation, MaxFrameBytes)
            : throw new InvalidOperationException($"{NameOf(peer)} is not connected.");

    public bool TrySend(PeerId peer, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default)
    {
        loop.AssertCurrent();
        if (head.Length + body.Length > MaxFrameBytes)
            throw new ArgumentException(
                $"A frame of {head.Length + body.Length} bytes is larger than {MaxFrameBytes}.",
                nameof(body)
            );
        if (peers[peer.Index] is not { Link: not null, Outbox: var outbox })
            return false;
        BinaryPrimitives.WriteInt32LittleEndian(outbox.GetSpan(sizeof(int)), head.Length + body.Length);
        outbox.Advance(sizeof(int));
        outbox.Write(head);
        outbox.Write(body);
        return true;
    }

    public bool TrySendFrames(PeerId peer, ReadOnlySpan<byte> framed, int count)
    {
        loop.AssertCurrent();
        if (peers[peer.Index] is not { Link: not null, Outbox: var outbox })
            return false;
        outbox.Write(framed);
        return true;
    }

    public void Flush()
    {
        loop.AssertCurrent();
        foreach (Peer peer in peers)
        {
            if (peer is not { Link: { } link, Outbox.WrittenCount: > 0 })
                continue;
            link.Other(this).PostFrames(link, peer.Outbox.WrittenSpan.ToArray());
            peer.Outbox.ResetWrittenCount();
        }
    }

    /// <summary>Closes all connections. The handler is not called after that. Thread-safe.</summary>
    public ValueTask DisposeAsync()
    {
        closed = true;
        OnClosed?.Invoke();
        return ValueTask.CompletedTask;
    }

    /// <summary>Thread-safe.</summary>
    public void PostConnected(MemoryLink link) =>
        fabric.Post(loop, static s => s.Network.OnConnected(s.Link), Item(link));

    /// <summary>Thread-safe.</summary>
    public void PostDisconnected(MemoryLink link) =>
        fabric.Post(loop, static s => s.Network.OnDisconnected(s.Link), Item(link));

    private ulong Incarnation => (ulong)incarnation;

    private void PostFrames(MemoryLink link, byte[] frames) =>
        fabric.Post(
            loop,
            static s => s.Item.Network.OnFrames(s.Item.Link, s.Frames),
            (Item: Item(link), Frames: frames)
        );

    private (MemoryNetwork Network, MemoryLink Link) Item(MemoryLink link) => (this, link);

    private void OnConnected(MemoryLink link)
    {
        PeerId id = IdOf(link.Other(this).LocalName);
        peers[id.Index].Link = link;
        if (!closed)
            handler!.OnConnected(id);
    }

    private void OnDisconnected(MemoryLink link)
    {
        PeerId id = IdOf(link.Other(this).LocalName);
        peers[id.Index].Link = null;
        peers[id.Index].Outbox.ResetWrittenCount();
        if (!closed)
            handler!.OnDisconnected(id);
    }

    private void OnFrames(MemoryLink link, ReadOnlySpan<byte> frames)
    {
        PeerId id = IdOf(link.Other(this).LocalName);
        while (!frames.IsEmpty && !closed && ReferenceEquals(peers[id.Index].Link, link))
        {
            int end = sizeof(int) + BinaryPrimitives.ReadInt32LittleEndian(frames);
            handler!.OnFrame(id, frames[sizeof(int)..end]);
            frames = frames[end..];
        }
    }

    private void Dial(PeerId peer)
    {
        if (fabric.Dial(this, NameOf(peer)) is { } problem)
            loop.Post(
                static s =>
                {
                    if (!s.Network.closed && !s.Network.IsConnected(s.Peer))
                        s.Network.handler!.OnDialFailed(s.Peer, s.Problem);
                },
                (Network: this, Peer: peer, Problem: problem)
            );
    }

    private PeerId IdOf(string peerName)
    {
        int index = peers.FindIndex(p => p.Name == peerName);
        if (index < 0)
        {
            index = peers.Count;
            peers.Add(new Peer(peerName));
        }

        return new PeerId(index);
    }

    private sealed class Peer(string name)
    {
        public string Name => name;

        public MemoryLink? Link { get; set; }

        /// <summary>The frames since the last flush, each after its length.</summary>
        public ArrayBufferWriter<byte> Outbox { get; } = new();
    }
}
