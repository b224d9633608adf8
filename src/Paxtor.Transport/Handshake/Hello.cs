using System.Buffers.Binary;
using Paxtor.Foundation.Wire;

namespace Paxtor.Transport;

/// <summary>The first message of a node in the handshake; see Protos/handshake.proto.</summary>
internal sealed record Hello
{
    public static readonly ulong ExpectedMagic = BinaryPrimitives.ReadUInt64LittleEndian("PAXTOR\r\n"u8);

    public ulong Magic { get; init; } = ExpectedMagic;

    /// <summary>The sender's <see cref="NodeProtocol"/>.</summary>
    public int Protocol { get; init; } = NodeProtocol.Current;

    public string Cluster { get; init; } = string.Empty;

    public string Node { get; init; } = string.Empty;

    public string Target { get; init; } = string.Empty;

    public ulong Incarnation { get; init; }

    public ulong LostDecision { get; init; }

    public ulong LostIncarnation { get; init; }

    public int MaxFrameBytes { get; init; }

    /// <summary>The number by which a connection is moved to another socket; see Protos/handshake.proto.</summary>
    public ulong Renewal { get; init; }

    /// <summary>Whether the connection carries nothing but a notice; see Protos/handshake.proto.</summary>
    public bool IsForNotice { get; init; }

    /// <summary>
    /// The properties of the peer from its certificates and its socket. They are not part of the message.
    /// </summary>
    public PeerInfo Peer { get; init; } = new(0, 0);

    public static Hello Decode(ReadOnlySpan<byte> data)
    {
        HelloProto hello = HelloProto.Read(data);
        return new Hello
        {
            Magic = hello.Magic,
            Protocol = hello.Protocol,
            Cluster = hello.Cluster,
            Node = hello.Node,
            Target = hello.Target,
            Incarnation = hello.Incarnation,
            LostDecision = hello.LostDecision,
            LostIncarnation = hello.LostIncarnation,
            MaxFrameBytes = hello.MaxFrameBytes,
            Renewal = hello.Renewal,
            IsForNotice = hello.ForNotice,
        };
    }

    public void Write(ProtoWriter writer) =>
        new HelloProto
        {
            Magic = Magic,
            OldestProtocol = Protocol - 1,
            Protocol = Protocol,
            Cluster = Cluster,
            Node = Node,
            Target = Target,
            Incarnation = Incarnation,
            LostDecision = LostDecision,
            LostIncarnation = LostIncarnation,
            MaxFrameBytes = MaxFrameBytes,
            Renewal = Renewal,
            ForNotice = IsForNotice,
        }.Write(writer, HandshakeProto.HelloField);
}
