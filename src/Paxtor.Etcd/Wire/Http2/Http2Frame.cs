using System.Buffers;
using System.Buffers.Binary;

namespace Paxtor.Etcd.Wire;

/// <summary>The types of frames that this client knows.</summary>
internal enum Http2FrameType
{
    Data = 0,
    Headers = 1,
    Reset = 3,
    Settings = 4,
    Ping = 6,
    GoAway = 7,
    WindowUpdate = 8,
    Continuation = 9,
}

/// <summary>A frame of HTTP/2 (RFC 9113).</summary>
/// <param name="Type">The type.</param>
/// <param name="Flags">The flags.</param>
/// <param name="Stream">The id of the stream; 0 for the connection.</param>
/// <param name="Payload">The payload. Valid until the next frame is read.</param>
internal readonly record struct Http2Frame(Http2FrameType Type, int Flags, int Stream, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The default limit of a payload, which every peer accepts and this client never raises.</summary>
    public const int MaxPayloadBytes = 1 << 14;

    public const int EndStream = 0x1;
    public const int Acknowledge = 0x1;
    public const int EndHeaders = 0x4;

    private const int Padded = 0x8;
    private const int Priority = 0x20;
    private const int HeaderBytes = 9;

    /// <summary>The payload of data or headers, without padding and priority.</summary>
    public ReadOnlySpan<byte> Content
    {
        get
        {
            ReadOnlySpan<byte> payload = Payload.Span;
            int start = (Has(Padded) ? 1 : 0) + (Type == Http2FrameType.Headers && Has(Priority) ? 5 : 0);
            int end = payload.Length - (Has(Padded) && !payload.IsEmpty ? payload[0] : 0);
            return start <= end ? payload[start..end] : throw Malformed();
        }
    }

    /// <summary>Reads a frame into a buffer of <see cref="MaxPayloadBytes"/>. Blocks.</summary>
    public static Http2Frame Read(Stream stream, byte[] buffer)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        stream.ReadExactly(header);
        int length = (header[0] << 16) | (header[1] << 8) | header[2];
        if (length > MaxPayloadBytes)
            throw Malformed();
        stream.ReadExactly(buffer, 0, length);
        int id = BinaryPrimitives.ReadInt32BigEndian(header[5..]) & int.MaxValue;
        return new Http2Frame((Http2FrameType)header[3], header[4], id, buffer.AsMemory(0, length));
    }

    /// <summary>Writes a frame.</summary>
    public static void Write(
        ArrayBufferWriter<byte> to,
        Http2FrameType type,
        int flags,
        int stream,
        ReadOnlySpan<byte> payload
    )
    {
        Span<byte> header = to.GetSpan(HeaderBytes);
        BinaryPrimitives.WriteInt32BigEndian(header, (payload.Length << 8) | (int)type);
        header[4] = (byte)flags;
        BinaryPrimitives.WriteInt32BigEndian(header[5..], stream);
        to.Advance(HeaderBytes);
        to.Write(payload);
    }

    /// <summary>Writes a frame whose payload is one number.</summary>
    public static void Write(ArrayBufferWriter<byte> to, Http2FrameType type, int stream, int number)
    {
        Span<byte> payload = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(payload, number);
        Write(to, type, 0, stream, payload);
    }

    public static InvalidDataException Malformed() => new("its response is not valid HTTP/2");

    public bool Has(int flag) => (Flags & flag) != 0;

    /// <summary>Reads four bytes of the payload as a number of 31 bits.</summary>
    public int NumberAt(int offset) =>
        offset + sizeof(int) <= Payload.Length
            ? BinaryPrimitives.ReadInt32BigEndian(Payload.Span[offset..]) & int.MaxValue
            : throw Malformed();
}
