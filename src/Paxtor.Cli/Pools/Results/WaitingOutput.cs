using System.Runtime.Versioning;
using Paxtor.Cli.Files;

namespace Paxtor.Cli.Pools;

/// <summary>
/// The output of commands that have ended before their turn. It is kept in segments, each of which is freed when all of
/// it was printed: in a busy map, something always waits. Not thread-safe.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class WaitingOutput : IDisposable
{
    private const int MemoryBytes = 2 << 20;

    private readonly List<Segment> segments = [new()];

    /// <summary>Takes the output of a command, and its line for the job log.</summary>
    /// <exception cref="IOException">The temporary directory is full.</exception>
    public Entry Keep(CommandOutput output, string line)
    {
        // Segments grow with their number, so that few files are open.
        if (segments[^1].Bytes.Length >= (long)MemoryBytes << Math.Min(2 * (segments.Count - 1), 16))
            segments.Add(new Segment());
        Segment segment = segments[^1];
        long start = segment.Bytes.Length;
        output.Flush(isError: false, segment.Bytes.Append);
        long errors = segment.Bytes.Length;
        output.Flush(isError: true, segment.Bytes.Append);
        long end = segment.Bytes.Length;
        segment.Bytes.Append(ByteText.ToBytes(line));
        segment.Waiting++;
        return new Entry(segment, start, errors, end, line.Length);
    }

    /// <summary>Prints the output of a command, and returns its line for the job log.</summary>
    /// <exception cref="IOException">It cannot be printed.</exception>
    public string Print(Entry entry)
    {
        Segment segment = entry.Segment;
        segment.Bytes.CopyTo(entry.Start, entry.Errors - entry.Start, Descriptor.Output.Write);
        segment.Bytes.CopyTo(entry.Errors, entry.End - entry.Errors, Descriptor.Errors.Write);
        byte[] line = new byte[entry.LineBytes];
        segment.Bytes.Read(entry.End, line);
        if (--segment.Waiting == 0)
        {
            segment.Bytes.Clear();
            if (segments.Count > 1)
                segments.Remove(segment);
        }

        return ByteText.Of(line);
    }

    public void Dispose() => segments.ForEach(static segment => segment.Bytes.Dispose());

    /// <summary>
    /// Where a command's standard output begins, where its errors begin and end, and the length of its line.
    /// </summary>
    internal sealed record Entry(Segment Segment, long Start, long Errors, long End, int LineBytes);

    internal sealed class Segment
    {
        public Spool Bytes { get; } = new(MemoryBytes);

        /// <summary>The number of its entries that were not printed.</summary>
        public int Waiting { get; set; }
    }
}
