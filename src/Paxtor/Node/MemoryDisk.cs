using Paxtor.Quorum.Storage;

namespace Paxtor.Node;

/// <summary>
/// The directory of a voter that keeps its data in memory: <see cref="DurabilityMode.Memory"/>. After it was opened,
/// only the log thread uses it.
/// </summary>
internal sealed class MemoryDisk : IDisk
{
    private readonly SortedDictionary<string, MemoryFile> files = new(StringComparer.Ordinal);

    public string Directory => "memory";

    public long FreeBytes => long.MaxValue;

    public void Lock()
    {
        // No other program can see it.
    }

    public IReadOnlyList<string> List() => [.. files.Keys];

    public bool Exists(string name) => files.ContainsKey(name);

    public IDiskFile Create(string name)
    {
        MemoryFile file = new();
        return files.TryAdd(name, file) ? file : throw new IOException($"The file '{name}' already exists.");
    }

    public IDiskFile Open(string name) => files.TryGetValue(name, out MemoryFile? file) ? file : throw Missing(name);

    public void Delete(string name)
    {
        if (!files.Remove(name))
            throw Missing(name);
    }

    public void Rename(string from, string to) =>
        files[to] = files.Remove(from, out MemoryFile? file) ? file : throw Missing(from);

    public void SyncDirectory()
    {
        // Memory is never more durable than now.
    }

    public void Dispose() => files.Clear();

    private static FileNotFoundException Missing(string name) => new($"There is no file '{name}'.", name);

    /// <summary>
    /// A file that stores only the pages that were written. The others are read as zeros and use no memory, because
    /// logs are filled with zeros far ahead.
    /// </summary>
    private sealed class MemoryFile : IDiskFile
    {
        private const int PageBytes = 1 << 16;
        private readonly Dictionary<long, byte[]> pages = [];

        public long Length { get; private set; }

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            Length = Math.Max(Length, offset + bytes.Length);
            while (!bytes.IsEmpty)
            {
                int within = (int)(offset % PageBytes);
                ReadOnlySpan<byte> part = bytes[..Math.Min(bytes.Length, PageBytes - within)];
                if (pages.TryGetValue(offset / PageBytes, out byte[]? page) || part.ContainsAnyExcept((byte)0))
                {
                    page ??= pages[offset / PageBytes] = new byte[PageBytes];
                    part.CopyTo(page.AsSpan(within));
                }

                offset += part.Length;
                bytes = bytes[part.Length..];
            }
        }

        public int Read(long offset, Span<byte> bytes)
        {
            int count = (int)Math.Clamp(Length - offset, 0, bytes.Length);
            for (int done = 0; done < count; )
            {
                int within = (int)((offset + done) % PageBytes);
                Span<byte> part = bytes[done..Math.Min(count, done + PageBytes - within)];
                if (pages.TryGetValue((offset + done) / PageBytes, out byte[]? page))
                    page.AsSpan(within, part.Length).CopyTo(part);
                else
                    part.Clear();
                done += part.Length;
            }

            return count;
        }

        public void DataSync()
        {
            // See SyncDirectory.
        }

        public void Dispose()
        {
            // The content stays until the disk is dropped.
        }
    }
}
