using System.Security.Cryptography;
using Paxtor.Foundation.Wire;

namespace Paxtor.Pool.Values;

/// <summary>
/// An argument that is not sent with its jobs. A call contains a <see cref="ValueReference"/> instead, and the member
/// that runs the job fetches the value.
/// </summary>
/// <param name="bytes">The encoded value: a message with the one field that the call would contain.</param>
/// <param name="isReceiver">Whether it is the object on which the method is called.</param>
/// <param name="isShared">Whether many jobs have it.</param>
internal sealed class LargeValue(ReadOnlyMemory<byte> bytes, bool isReceiver, bool isShared)
{
    /// <summary>A longer value is fetched. A shorter one travels with its job, which saves a round trip.</summary>
    public const int InlineBytesMax = 256 * 1024;

    /// <summary>The same limit for a value that many jobs have.</summary>
    public const int SharedInlineBytesMax = 4 * 1024;

    /// <summary>
    /// The size of the pieces in which values travel. Arrays of this size are not on the large object heap.
    /// </summary>
    public const int PieceBytes = 64_000;

    public ReadOnlyMemory<byte> Bytes { get; } = bytes;

    public ValueReference Reference { get; } =
        new(new Guid(SHA256.HashData(bytes.Span).AsSpan(0, 16)), bytes.Length, isReceiver, isShared);
}

/// <summary>Names an argument that the member of the job fetches from the node that asked for the job.</summary>
/// <param name="Hash">The first 16 bytes of the value's SHA-256.</param>
/// <param name="Length">The length of the encoded value.</param>
/// <param name="IsReceiver">Whether it is the object on which the method is called.</param>
/// <param name="IsShared">Whether many jobs have it, so that members keep it.</param>
internal readonly record struct ValueReference(Guid Hash, int Length, bool IsReceiver, bool IsShared)
{
    public void Write(ProtoWriter writer, int field) =>
        new ValueReferenceProto(Hash.ToByteArray(), Length, IsReceiver, IsShared).Write(writer, field);

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ValueReference Read(ReadOnlySpan<byte> bytes) =>
        ValueReferenceProto.Read(bytes) is { Hash.Length: 16, Length: > 0 } read
            ? new ValueReference(new Guid(read.Hash), read.Length, read.IsReceiver, read.IsShared)
            : throw new WireFormatException("a reference to an argument is malformed");
}

/// <summary>A written call, or the part of a call that many jobs share.</summary>
/// <param name="Bytes">The call, as in <see cref="Jobs.JobRequest.Call"/>.</param>
/// <param name="Values">The arguments to which it refers. Null for none.</param>
/// <param name="OwnBytes">The length of the call and its values, without the large values that it shares.</param>
internal sealed record EncodedCall(byte[] Bytes, LargeValue[]? Values, long OwnBytes)
{
    public static EncodedCall Empty { get; } = new([], null, 0);
}
