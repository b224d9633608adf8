using System.Buffers.Binary;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd.Wire;

/// <summary>Frames messages as gRPC does: a zero for "not compressed", the length in four bytes, the message.</summary>
internal static class GrpcFrame
{
    public const int HeaderBytes = 5;

    /// <summary>Frames the message that a writer holds.</summary>
    public static byte[] Of(ProtoWriter message) => Of(message.Written);

    public static byte[] Of(ReadOnlySpan<byte> message)
    {
        byte[] frame = new byte[HeaderBytes + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        message.CopyTo(frame.AsSpan(HeaderBytes));
        return frame;
    }

    /// <summary>Checks the header of a frame, and returns an array for its message.</summary>
    /// <exception cref="GrpcTooLargeException">The message is longer than allowed.</exception>
    /// <exception cref="InvalidDataException">The message is compressed.</exception>
    public static byte[] Allocate(byte[] header, int maxBytes)
    {
        if (header[0] != 0)
            throw new InvalidDataException("a message is compressed, although the request does not allow it");
        uint length = BinaryPrimitives.ReadUInt32BigEndian(header.AsSpan(1));
        if (length > (uint)maxBytes)
            throw new GrpcTooLargeException(length, maxBytes);
        return new byte[length];
    }
}

/// <summary>Thrown when a message is longer than allowed.</summary>
internal sealed class GrpcTooLargeException(uint bytes, int maxBytes)
    : Exception($"The response has {bytes} bytes; the limit is {maxBytes}.");
