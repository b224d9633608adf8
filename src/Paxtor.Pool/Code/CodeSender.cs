using System.Buffers;
using System.Runtime.CompilerServices;
using Paxtor.Pool.Programs;

namespace Paxtor.Pool.Code;

/// <summary>
/// Sends files of the application as <see cref="PackedCode"/>. Hosts that fetch at the same time share the compressed
/// blocks, which are dropped when the last of them is done. Thread-safe.
/// </summary>
/// <param name="progress">Counts what is sent.</param>
/// <param name="time">The clock.</param>
internal sealed class CodeSender(CopyProgress progress, TimeProvider time)
{
    /// <summary>The most that is kept, counted before compression. Each host's stream compresses the rest.</summary>
    private const long KeptBytesMax = 128 << 20;

    private readonly Lock gate = new();
    private readonly Dictionary<(string Hash, long Offset), Task<byte[]>> kept = [];
    private long keptBytes;
    private int streams;

    /// <exception cref="JobCodeException">A file is shorter than the manifest says.</exception>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> SendAsync(
        string host,
        IReadOnlyList<(CodeFile File, string Path)> files,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using CopyProgress.Copy copy = progress.Begin(host, files.Sum(static f => f.File.Length));
        lock (gate)
            streams++;
        try
        {
            // A piece spans files, or small files would leave the stream's window empty.
            PieceSizes sizes = new(time);
            byte[] piece = new byte[sizes.Next()];
            int filled = 0;
            foreach (Block block in files.SelectMany(static f => Block.AllOf(f.File, f.Path)))
            {
                byte[] packed = await PackAsync(block).WaitAsync(cancellationToken).ConfigureAwait(false);
                for (int from = 0, to; from < packed.Length; from = to)
                {
                    to = Math.Min(packed.Length, from + piece.Length - filled);
                    Array.Copy(packed, from, piece, filled, to - from);
                    filled += to - from;
                    copy.Advance((long)block.Length * to / packed.Length - (long)block.Length * from / packed.Length);
                    if (filled < piece.Length)
                        continue;
                    yield return piece;
                    (piece, filled) = (new byte[sizes.Next()], 0);
                }
            }

            yield return piece.AsMemory(0, filled);
        }
        finally
        {
            lock (gate)
            {
                if (--streams == 0)
                {
                    kept.Clear();
                    keptBytes = 0;
                }
            }
        }
    }

    private Task<byte[]> PackAsync(Block block)
    {
        (string, long) key = (block.File.Hash, block.Offset);
        lock (gate)
        {
            if (kept.TryGetValue(key, out Task<byte[]>? packing) && !packing.IsFaulted)
                return packing;
            packing = Task.Run(block.Pack);
            if (keptBytes + block.Length <= KeptBytesMax)
            {
                kept[key] = packing;
                keptBytes += block.Length;
            }

            return packing;
        }
    }

    private sealed record Block(CodeFile File, string Path, long Offset)
    {
        public int Length => (int)Math.Min(PackedCode.BlockBytes, File.Length - Offset);

        public static IEnumerable<Block> AllOf(CodeFile file, string path)
        {
            for (long offset = 0; offset < file.Length; offset += PackedCode.BlockBytes)
                yield return new Block(file, path, offset);
        }

        public byte[] Pack()
        {
            using FileStream stream = new(Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            stream.Position = Offset;
            using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(Length);
            Span<byte> content = buffer.Memory.Span[..Length];
            return stream.ReadAtLeast(content, Length, throwOnEndOfStream: false) == Length
                ? PackedCode.Pack(content)
                : throw File.Changed();
        }
    }
}
