using System.Runtime.Versioning;

namespace Paxtor.Cli.Files;

/// <summary>
/// Bytes that wait: the first ones in memory, the rest in a temporary file without a name. Not thread-safe.
/// </summary>
/// <param name="memoryBytes">How many stay in memory.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class Spool(int memoryBytes) : IDisposable
{
    private byte[] memory = [];
    private FileStream? file;

    public long Length { get; private set; }

    /// <exception cref="IOException">The temporary directory is full or cannot be used.</exception>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        int kept = (int)Math.Clamp(memoryBytes - Length, 0, bytes.Length);
        if (kept > 0)
        {
            if (Length + kept > memory.Length)
                Array.Resize(ref memory, (int)Math.Min(memoryBytes, Math.Max(2L * memory.Length, Length + kept)));
            bytes[..kept].CopyTo(memory.AsSpan((int)Length));
        }

        if (kept < bytes.Length)
            Store(bytes[kept..], Length + kept - memoryBytes);
        Length += bytes.Length;
    }

    /// <summary>Fills a buffer with the bytes from a position.</summary>
    public void Read(long at, Span<byte> buffer)
    {
        int kept = (int)Math.Clamp(memoryBytes - at, 0, buffer.Length);
        if (kept > 0)
            memory.AsSpan((int)at, kept).CopyTo(buffer);
        if (kept == buffer.Length)
            return;
        file!.Position = at + kept - memoryBytes;
        file.ReadExactly(buffer[kept..]);
    }

    /// <summary>Passes a range of the bytes on, in pieces.</summary>
    public void CopyTo(long at, long length, Action<ReadOnlySpan<byte>> write)
    {
        int kept = (int)Math.Clamp(memoryBytes - at, 0, length);
        if (kept > 0)
            write(memory.AsSpan((int)at, kept));
        byte[] buffer = kept < length ? new byte[Math.Min(length - kept, 1 << 16)] : [];
        for (long done = kept; done < length; done += buffer.Length)
        {
            Span<byte> piece = buffer.AsSpan(0, (int)Math.Min(buffer.Length, length - done));
            Read(at + done, piece);
            write(piece);
        }
    }

    public void Clear()
    {
        Dispose();
        (file, Length) = (null, 0);
    }

    public void Dispose() => file?.Dispose();

    private void Store(ReadOnlySpan<byte> bytes, long at)
    {
        try
        {
            file ??= Open();
            file.Position = at;
            file.Write(bytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            throw new IOException(
                $"the temporary directory {Path.GetTempPath()} cannot hold what must wait "
                    + $"({e.Message.Split(" : '")[0]}). "
                    + "Free space there, or set TMPDIR to another directory",
                e
            );
        }
    }

    private static FileStream Open()
    {
        string path = Path.Combine(Path.GetTempPath(), "paxtor-" + Path.GetRandomFileName());
        FileStream opened = new(
            path,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.ReadWrite,
                BufferSize = 0,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            }
        );
        File.Delete(path);
        return opened;
    }
}
