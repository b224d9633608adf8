using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

/// <summary>Writes the head of a frame whose body is copied directly into the connection's buffer.</summary>
internal static class FrameHead
{
    /// <summary>
    /// Writes the tag and the length of a field of bytes. The bytes follow in the body. Writes nothing if the length is
    /// 0.
    /// </summary>
    public static void BytesLength(ProtoWriter writer, int field, int length)
    {
        if (length == 0)
            return;
        Span<byte> varints = stackalloc byte[10];
        int at = Varint(varints, 0, ((ulong)field << 3) | 2);
        at = Varint(varints, at, (ulong)length);
        writer.Raw(varints[..at]);
    }

    private static int Varint(Span<byte> target, int at, ulong value)
    {
        while (value >= 0x80)
        {
            target[at++] = (byte)(value | 0x80);
            value >>= 7;
        }

        target[at++] = (byte)value;
        return at;
    }
}

internal readonly ref partial struct RequestFrame
{
    /// <summary>
    /// Set in the ids of requests that a voter forwards. So their answers differ from those to a client in the same
    /// node.
    /// </summary>
    public const ulong VoterRequestBit = 1UL << 63;

    /// <summary>Writes the frame without the bytes of the payload. They must follow as the body.</summary>
    public void WriteHead(ProtoWriter writer, int payloadLength)
    {
        Write(writer);
        FrameHead.BytesLength(writer, PayloadField, payloadLength);
    }

    partial void Validate()
    {
        if (Hops < 0)
            throw new WireFormatException("a request has a negative number of hops");
    }
}

internal readonly ref partial struct ResponseFrame
{
    /// <summary>Writes the frame without the bytes of the payload. They must follow as the body.</summary>
    public void WriteHead(ProtoWriter writer, int payloadLength)
    {
        Write(writer);
        FrameHead.BytesLength(writer, PayloadField, payloadLength);
    }
}

internal readonly ref partial struct WatchEventsFrame
{
    /// <summary>Writes the frame without the bytes of the payload. They must follow as the body.</summary>
    public void WriteHead(ProtoWriter writer, int payloadLength)
    {
        Write(writer);
        FrameHead.BytesLength(writer, PayloadField, payloadLength);
    }
}
