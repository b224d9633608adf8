using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;

namespace Paxtor.Foundation.Wire;

/// <summary>Writes the protobuf wire format into a growable buffer, without allocating an object per message.</summary>
/// <remarks>
/// Write a nested message between <see cref="BeginMessage"/> and <see cref="EndMessage"/>. Five bytes are reserved for
/// its length, so it need not be measured first. A message under 128 bytes is then moved so that its length takes one
/// byte; a longer one keeps a padded varint, which protobuf allows.
/// </remarks>
internal sealed class ProtoWriter : IBufferWriter<byte>
{
    private const int LengthBytes = 5;

    /// <summary>What writes reserve for tags and lengths, and what <see cref="EndMessage"/> gives back.</summary>
    private const int SlackBytes = 1024;

    // A serializer asks for its worst case: up to 6 bytes for each character of a text, or a block of a fixed size.
    private const int HintFactor = 6;
    private const int HintBlockBytes = 1 << 20;

    private byte[] buffer;
    private int position;
    private long refusedBytes;

    /// <summary>Creates a writer.</summary>
    /// <param name="capacityBytes">The initial size of its buffer in bytes.</param>
    public ProtoWriter(int capacityBytes = 1024) => buffer = new byte[capacityBytes];

    /// <summary>The number of bytes written.</summary>
    public int Length => position;

    /// <summary>The written bytes. They are valid until the next write.</summary>
    public ReadOnlySpan<byte> Written => buffer.AsSpan(0, position);

    /// <summary>The written bytes. They are valid until the next write.</summary>
    public ReadOnlyMemory<byte> WrittenMemory => buffer.AsMemory(0, position);

    /// <summary>
    /// The size limit of the message. A write that would take the buffer far beyond it throws an
    /// <see cref="InvalidOperationException"/> instead. For the exact check, call <see cref="ThrowIfOverLimit"/> at
    /// the end.
    /// </summary>
    internal int LimitBytes { get; set; } = Array.MaxLength;

    /// <summary>The least size of the message, including a write that was refused.</summary>
    internal long NeededBytes => Math.Max(position, refusedBytes);

    /// <summary>
    /// Whether the message is too large. Use it as an exception filter, since a serializer may wrap the exception.
    /// </summary>
    internal bool IsOverLimit => NeededBytes > LimitBytes;

    /// <summary>The size of the buffer.</summary>
    internal int CapacityBytes => buffer.Length;

    /// <summary>Discards the written bytes and keeps the buffer for reuse.</summary>
    public void Clear()
    {
        position = 0;
        refusedBytes = 0;
    }

    /// <exception cref="InvalidOperationException">The message is larger than <see cref="LimitBytes"/>.</exception>
    internal void ThrowIfOverLimit()
    {
        if (IsOverLimit)
            Refuse(NeededBytes);
    }

    /// <summary>Discards the bytes beyond the given length.</summary>
    /// <param name="length">The new length, at most <see cref="Length"/>.</param>
    public void Truncate(int length)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)length, (uint)position, nameof(length));
        position = length;
    }

    /// <summary>Writes a varint field, unless it is zero, as in proto3.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The value.</param>
    public void UInt64(int field, ulong value)
    {
        if (value != 0)
            UInt64Always(field, value);
    }

    /// <summary>Writes a varint field, even if it is zero. Use it for oneof members and repeated fields.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The value.</param>
    public void UInt64Always(int field, ulong value)
    {
        Reserve(20);
        Varint((ulong)field << 3);
        Varint(value);
    }

    /// <summary>Writes an int64 field, unless it is zero.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The value.</param>
    public void Int64(int field, long value) => UInt64(field, (ulong)value);

    /// <summary>Writes a bool field, unless it is false.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The value.</param>
    public void Bool(int field, bool value) => UInt64(field, value ? 1UL : 0UL);

    /// <summary>Writes a fixed64 field, unless it is zero.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The value.</param>
    public void Fixed64(int field, ulong value)
    {
        if (value != 0)
            Fixed64Always(field, value);
    }

    /// <summary>Writes a fixed64 field, even if it is zero.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The value.</param>
    public void Fixed64Always(int field, ulong value)
    {
        Reserve(18);
        Varint(((ulong)field << 3) | 1);
        BinaryPrimitives.WriteUInt64LittleEndian(buffer.AsSpan(position), value);
        position += 8;
    }

    /// <summary>Writes a bytes field, unless it is empty.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The bytes.</param>
    public void Bytes(int field, ReadOnlySpan<byte> value)
    {
        if (!value.IsEmpty)
            BytesAlways(field, value);
    }

    /// <summary>Writes a bytes field, even if it is empty.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The bytes.</param>
    public void BytesAlways(int field, ReadOnlySpan<byte> value)
    {
        Reserve(20 + value.Length);
        Varint(((ulong)field << 3) | 2);
        Varint((ulong)value.Length);
        value.CopyTo(buffer.AsSpan(position));
        position += value.Length;
    }

    /// <summary>Writes a string field, unless it is empty.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The text.</param>
    public void String(int field, string value)
    {
        if (value.Length != 0)
            StringAlways(field, value);
    }

    /// <summary>Writes a string field, even if it is empty.</summary>
    /// <param name="field">The field number.</param>
    /// <param name="value">The text.</param>
    public void StringAlways(int field, string value)
    {
        // The bytes of the longest strings cannot be counted in an int.
        if (value.Length > LimitBytes)
            Refuse((long)position + value.Length);
        int length = Encoding.UTF8.GetByteCount(value);
        Reserve(20 + length);
        Varint(((ulong)field << 3) | 2);
        Varint((ulong)length);
        position += Encoding.UTF8.GetBytes(value, buffer.AsSpan(position));
    }

    /// <summary>Begins a nested message, which must be completed with <see cref="EndMessage"/>.</summary>
    /// <param name="field">The field number.</param>
    /// <returns>A mark for <see cref="EndMessage"/>.</returns>
    public int BeginMessage(int field)
    {
        Reserve(10 + LengthBytes);
        Varint(((ulong)field << 3) | 2);
        position += LengthBytes;
        return position;
    }

    /// <summary>Completes a nested message by writing its length.</summary>
    /// <param name="mark">The result of <see cref="BeginMessage"/>.</param>
    public void EndMessage(int mark)
    {
        uint length = (uint)(position - mark);
        if (length < 0x80)
        {
            buffer[mark - LengthBytes] = (byte)length;
            buffer.AsSpan(mark, (int)length).CopyTo(buffer.AsSpan(mark - LengthBytes + 1));
            position -= LengthBytes - 1;
            return;
        }

        Span<byte> target = buffer.AsSpan(mark - LengthBytes, LengthBytes);
        for (int i = 0; i < LengthBytes - 1; i++)
        {
            target[i] = (byte)(length | 0x80);
            length >>= 7;
        }

        target[LengthBytes - 1] = (byte)length;
    }

    /// <summary>Appends bytes that are already encoded.</summary>
    /// <param name="value">The bytes.</param>
    public void Raw(ReadOnlySpan<byte> value)
    {
        Reserve(value.Length);
        value.CopyTo(buffer.AsSpan(position));
        position += value.Length;
    }

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(buffer.Length - position), nameof(count));
        position += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        ReserveHint(Math.Max(sizeHint, 1));
        return buffer.AsMemory(position);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        ReserveHint(Math.Max(sizeHint, 1));
        return buffer.AsSpan(position);
    }

    /// <summary>Returns the size of a varint in bytes.</summary>
    /// <param name="value">The value.</param>
    public static int VarintSize(ulong value) => (BitOperations.Log2(value | 1) / 7) + 1;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Varint(ulong value)
    {
        while (value >= 0x80)
        {
            buffer[position++] = (byte)(value | 0x80);
            value >>= 7;
        }

        buffer[position++] = (byte)value;
    }

    private void Reserve(int count)
    {
        if (buffer.Length - position < count)
            Grow(count, count);
    }

    private void ReserveHint(int count)
    {
        if (buffer.Length - position < count)
            Grow(count, Math.Max(0, count - HintBlockBytes) / HintFactor);
    }

    /// <param name="count">The room that is needed.</param>
    /// <param name="least">The least part of it that will be written.</param>
    private void Grow(int count, int least)
    {
        long wanted = (long)position + count;
        if (wanted > Array.MaxLength)
            Refuse(wanted);
        long most = Math.Min((long)LimitBytes + SlackBytes, Array.MaxLength);
        if ((long)position + least > most)
            Refuse((long)position + least);
        // The last doubling leaves room for a block, so that the writes near the limit do not each copy the buffer.
        long doubled = Math.Min(buffer.Length * 2L, Math.Min(most + HintBlockBytes, Array.MaxLength));
        Array.Resize(ref buffer, (int)Math.Max(wanted, doubled));
    }

    [DoesNotReturn]
    private void Refuse(long bytes)
    {
        refusedBytes = bytes;
        throw new InvalidOperationException($"A message would be larger than {LimitBytes} bytes, which is the limit.");
    }
}
