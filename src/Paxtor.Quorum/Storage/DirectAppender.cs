using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Unix;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// Appends to a file of zeros with direct I/O, on Linux. The sync that follows then only flushes the disk's cache.
/// </summary>
/// <remarks>
/// It writes whole blocks, and repeats the start of the last one. So the disk gets the same writes as from the page
/// cache, whatever the size of its sectors.
/// </remarks>
internal sealed class DirectAppender
{
    private const int BlockBytes = 4096;
    private const int BufferBytes = 64 * BlockBytes;
    private const int GetFlags = 3;
    private const int SetFlags = 4;
    private const int InvalidArgument = 22;
    private const int NotSupported = 95;

    private readonly SafeFileHandle file;
    private readonly Memory<byte> buffer = NewBuffer();

    private DirectAppender(SafeFileHandle file, long end) => (this.file, End) = (file, end);

    /// <summary>The offset of the next append.</summary>
    public long End { get; private set; }

    /// <summary><c>O_DIRECT</c>; 0 where its number is not known.</summary>
    private static int Direct =>
        !OperatingSystem.IsLinux() ? 0
        : RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 0x4000
        : RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x10000
        : 0;

    /// <summary>
    /// Switches a file to direct I/O; after that it allows no other writes or reads. Returns null, and changes nothing,
    /// if its file system cannot do that in blocks of this size.
    /// </summary>
    public static DirectAppender? TryBegin(SafeFileHandle file, long end)
    {
        if (Direct == 0 || RandomAccess.GetLength(file) % BlockBytes != 0)
            return null;
        int flags = Libc.ControlFile(file, GetFlags, 0);
        if (flags < 0 || Libc.ControlFile(file, SetFlags, flags | Direct) != 0)
            return null;
        DirectAppender appender = new(file, end);
        try
        {
            // An odd block, so that a disk with larger sectors refuses it.
            Span<byte> block = appender.buffer.Span[..BlockBytes];
            long last = end - (end % BlockBytes);
            if (
                RandomAccess.Read(file, block, BlockBytes) == BlockBytes
                && RandomAccess.Read(file, block, last) == BlockBytes
            )
            {
                // A file system may accept direct reads, and still refuse such writes.
                RandomAccess.Write(file, block, last);
                return appender;
            }
        }
        catch (IOException e) when (e.HResult is InvalidArgument or NotSupported)
        {
            // The file system refuses direct I/O. Any other error is a fault of the disk.
        }

        _ = Libc.ControlFile(file, SetFlags, flags);
        return null;
    }

    /// <summary>Writes bytes at <see cref="End"/>. They must end within the file.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        Span<byte> blocks = buffer.Span;
        while (!bytes.IsEmpty)
        {
            int kept = (int)(End % BlockBytes);
            int count = Math.Min(bytes.Length, BufferBytes - kept);
            int used = kept + count;
            int whole = (used + BlockBytes - 1) / BlockBytes * BlockBytes;
            bytes[..count].CopyTo(blocks[kept..]);
            blocks[used..whole].Clear();
            RandomAccess.Write(file, blocks[..whole], End - kept);
            blocks[(used - (used % BlockBytes))..used].CopyTo(blocks);
            bytes = bytes[count..];
            End += count;
        }
    }

    private static Memory<byte> NewBuffer()
    {
        byte[] pinned = GC.AllocateUninitializedArray<byte>(BufferBytes + BlockBytes, pinned: true);
        int start = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0) & (BlockBytes - 1));
        return pinned.AsMemory(start, BufferBytes);
    }
}
