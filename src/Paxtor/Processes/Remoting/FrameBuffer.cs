using System.Buffers;
using System.Buffers.Binary;

namespace Paxtor.Processes;

/// <summary>
/// Collects frames, each with its length before it, as the network expects them. An empty buffer keeps at most 64 KiB
/// of memory.
/// </summary>
internal sealed class FrameBuffer
{
    private const int FirstBytes = 4096;
    private const int KeptBytes = 64 * 1024;

    private byte[] bytes = [];

    /// <summary>The number of bytes.</summary>
    public int Length { get; private set; }

    /// <summary>The number of frames.</summary>
    public int Frames { get; private set; }

    public ReadOnlySpan<byte> Written => bytes.AsSpan(0, Length);

    public void Add(ReadOnlySpan<byte> frame)
    {
        int needed = Length + sizeof(int) + frame.Length;
        if (needed > bytes.Length)
            Grow(needed);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(Length), frame.Length);
        frame.CopyTo(bytes.AsSpan(Length + sizeof(int)));
        Length = needed;
        Frames++;
    }

    /// <summary>Returns a copy of the one-way messages among the frames.</summary>
    public List<WaitingFrame> CopyOneWay()
    {
        List<WaitingFrame> found = [];
        for (ReadOnlySpan<byte> rest = Written; !rest.IsEmpty; )
        {
            ReadOnlySpan<byte> frame = rest.Slice(sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(rest));
            if (frame[0] == (byte)ProcessFrameKind.Send)
                found.Add(WaitingFrame.Copy(frame, 0, null));
            rest = rest[(sizeof(int) + frame.Length)..];
        }

        return found;
    }

    public void Clear()
    {
        Length = 0;
        Frames = 0;
        if (bytes.Length > KeptBytes)
            Release();
    }

    /// <summary>Returns the memory.</summary>
    public void Release()
    {
        Length = 0;
        Frames = 0;
        if (bytes.Length > 0)
            ArrayPool<byte>.Shared.Return(bytes);
        bytes = [];
    }

    private void Grow(int needed)
    {
        byte[] larger = ArrayPool<byte>.Shared.Rent(Math.Max(needed, Math.Max(FirstBytes, bytes.Length * 2)));
        bytes.AsSpan(0, Length).CopyTo(larger);
        if (bytes.Length > 0)
            ArrayPool<byte>.Shared.Return(bytes);
        bytes = larger;
    }
}

/// <summary>A frame that waits for a connection or for room.</summary>
/// <param name="Buffer">The bytes, in a rented array.</param>
/// <param name="Length">The number of bytes.</param>
/// <param name="Incarnation">The incarnation of the node that the frame is for. 0 for any.</param>
/// <param name="Sender">The sender to notify. Null for none.</param>
internal readonly record struct WaitingFrame(byte[] Buffer, int Length, long Incarnation, IFrameSender? Sender)
{
    public ReadOnlySpan<byte> Bytes => Buffer.AsSpan(0, Length);

    public static WaitingFrame Copy(ReadOnlySpan<byte> frame, long incarnation, IFrameSender? sender)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(frame.Length);
        frame.CopyTo(buffer);
        return new WaitingFrame(buffer, frame.Length, incarnation, sender);
    }

    public void Release() => ArrayPool<byte>.Shared.Return(Buffer);
}
