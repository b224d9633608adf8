using System.Runtime.Versioning;

namespace Paxtor.Cli.Pools;

/// <summary>A range of a file that a command reads from its standard input, after the header.</summary>
/// <param name="Path">The file, as <see cref="Foundation.Unix.OsText"/>.</param>
/// <param name="Start">Its first byte.</param>
/// <param name="Length">Its length.</param>
internal sealed record FilePart(string Path, long Start, long Length);

/// <summary>Cuts data into blocks of whole records, for <c>--pipe</c> and <c>--pipe-part</c>.</summary>
/// <param name="RecordEnd">The bytes at the end of a record.</param>
/// <param name="RecordStart">The bytes at its start.</param>
/// <param name="HeaderLines">The number of first lines that each block begins with.</param>
[UnsupportedOSPlatform("windows")]
internal sealed record Blocks(byte[] RecordEnd, byte[] RecordStart, int HeaderLines)
{
    /// <summary>The maximum length of a block in memory.</summary>
    public const int MaxBytes = 1 << 30;

    private const int Piece = 1 << 16;

    private readonly byte[] border = [.. RecordEnd, .. RecordStart];

    /// <summary>Cuts a stream into blocks of at most a size, unless a record is longer.</summary>
    /// <param name="stream">The data.</param>
    /// <param name="size">The size.</param>
    /// <param name="together">The number of records in a block is a multiple of this.</param>
    /// <param name="isCounted">Whether a block has exactly that many, whatever their size.</param>
    public IEnumerable<CommandInput> Of(Stream stream, int size, long together, bool isCounted)
    {
        using Stream source = stream;
        Window data = new(source);
        byte[] header = data.Take(HeaderLength(data));
        while (true)
        {
            int cut = isCounted ? CutAfter(data, together) : CutWithin(data, ref size, together);
            if (cut == 0)
                yield break;
            yield return new CommandInput([]) { Data = data.Take(cut, header) };
        }
    }

    /// <summary>Cuts a file at the first border after each multiple of a size, without reading all of it.</summary>
    /// <param name="path">The file.</param>
    /// <param name="sizeFor">Returns the size for the length of the file.</param>
    /// <exception cref="PaxtorConfigurationException">It is no regular file.</exception>
    public IEnumerable<CommandInput> PartsOf(string path, Func<long, long> sizeFor)
    {
        Stream file = InputSources.Open(path);
        return file.CanSeek
            ? Parts()
            : throw new PaxtorConfigurationException(
                $"--pipe-part needs a regular file, which {path} is not. Use --pipe."
            );

        IEnumerable<CommandInput> Parts()
        {
            using (file)
            {
                Window first = new(file);
                byte[] header = first.Take(HeaderLength(first));
                long length = file.Length;
                long size = sizeFor(length);
                for (long start = header.Length, end; start < length; start = end)
                {
                    end = file.Position = Math.Min(length, start + size);
                    end += border.Length == 0 ? 0 : BorderAfter(new Window(file));
                    yield return new CommandInput([]) { Data = header, Part = new FilePart(path, start, end - start) };
                }
            }
        }
    }

    private long BorderAfter(Window data)
    {
        for (long passed = 0; ; passed += data.Take(Math.Max(0, data.Bytes.Length - border.Length)).Length)
        {
            if (!data.ReadMore(Piece))
                return passed + data.Bytes.Length;
            if (data.Bytes.IndexOf(border) is >= 0 and var at)
                return passed + at + RecordEnd.Length;
        }
    }

    private int HeaderLength(Window data) => new Blocks("\n"u8.ToArray(), [], 0).CutAfter(data, HeaderLines);

    /// <summary>Returns the length of so many records, as soon as they have arrived.</summary>
    private int CutAfter(Window data, long records)
    {
        int cut = 0;
        for (int searched = 0; records > 0; )
        {
            if (data.Bytes[searched..].IndexOf(border) is >= 0 and var at)
            {
                cut = searched + at + RecordEnd.Length;
                searched += at + border.Length;
                records -= cut > 0 ? 1 : 0;
                continue;
            }

            searched = Math.Max(searched, data.Bytes.Length - border.Length + 1);
            if (!data.ReadMore(Piece))
                return data.Bytes.Length;
        }

        return cut;
    }

    /// <summary>Returns the length of the records within a size, which grows until there is one.</summary>
    private int CutWithin(Window data, ref int size, long together)
    {
        for (; ; size = (int)Math.Min(Math.Ceiling((size * 1.3) + 1), MaxBytes + 1.0))
        {
            while (data.Bytes.Length < size)
            {
                if (!data.ReadMore(size - data.Bytes.Length))
                    return data.Bytes.Length;
            }

            if (LastCut(data.Bytes[..size], together) is > 0 and var cut)
                return cut;
        }
    }

    private int LastCut(ReadOnlySpan<byte> bytes, long together)
    {
        if (border.Length == 0)
            return bytes.Length;
        if (together == 1)
            return bytes.LastIndexOf(border) is >= 0 and var last ? last + RecordEnd.Length : 0;
        (int cut, long records) = (0, 0);
        for (int searched = 0; bytes[searched..].IndexOf(border) is >= 0 and var at; searched += at + border.Length)
        {
            if (searched + at + RecordEnd.Length is > 0 and var end && ++records % together == 0)
                cut = end;
        }

        return cut;
    }

    /// <summary>The bytes that were read from a stream, and not taken yet.</summary>
    private sealed class Window(Stream stream)
    {
        private byte[] buffer = [];
        private int start;
        private int end;
        private bool isOver;

        public ReadOnlySpan<byte> Bytes => buffer.AsSpan(start..end);

        /// <summary>Reads up to so many more bytes. False at the end.</summary>
        public bool ReadMore(int most)
        {
            if (end - start > MaxBytes)
                throw new InvalidDataException(
                    $"a block or a record is longer than {MaxBytes >> 30} GiB. Check --recend, or use --pipe-part."
                );
            if (end == buffer.Length)
            {
                int kept = end - start;
                byte[] next =
                    2L * kept < buffer.Length ? buffer : new byte[Math.Min((2L * kept) + Piece, MaxBytes + Piece)];
                Bytes.CopyTo(next);
                (buffer, start, end) = (next, 0, kept);
            }

            int count = isOver ? 0 : stream.Read(buffer, end, Math.Min(most, buffer.Length - end));
            end += count;
            isOver = count == 0;
            return !isOver;
        }

        public byte[] Take(int count, ReadOnlySpan<byte> before = default)
        {
            start += count;
            return [.. before, .. buffer.AsSpan(start - count, count)];
        }
    }
}
