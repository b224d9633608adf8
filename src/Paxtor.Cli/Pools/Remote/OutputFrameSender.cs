using System.Globalization;
using System.Text;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Sends what a command prints on a worker to the master, as the output of its job. That is text, and all jobs of a map
/// share it. So it is cut into frames of <c>place kind length:bytes</c>, each of which arrives in one piece. What is
/// left at the end travels with the result, which saves short commands a round trip. Not thread-safe.
/// </summary>
/// <param name="place">The command's <see cref="ShellCommand.Place"/>.</param>
/// <param name="isLive">Whether each frame is sent at once.</param>
internal sealed class OutputFrameSender(int place, bool isLive) : ICommandOutput
{
    /// <summary>Less than a piece of a job's output.</summary>
    private const int FrameBytes = 15_000;

    private readonly StringBuilder frames = new();

    /// <summary>The number of bytes in this attempt, by which the master sees that none was lost.</summary>
    public long Length { get; private set; }

    /// <summary>The frames that were not sent.</summary>
    public byte[] Rest => ByteText.ToBytes(frames.ToString());

    public void Begin(int slot)
    {
        frames.Clear();
        Length = 0;
        Add('b', slot.ToString(CultureInfo.InvariantCulture));
    }

    public void Write(bool isError, ReadOnlySpan<byte> bytes)
    {
        Length += bytes.Length;
        for (int at = 0; at < bytes.Length; at += FrameBytes)
        {
            Add(isError ? 'e' : 'o', ByteText.Of(bytes.Slice(at, Math.Min(FrameBytes, bytes.Length - at))));
            if (!isLive && frames.Length < FrameBytes)
                continue;
            Console.Out.Write(frames.ToString());
            frames.Clear();
        }
    }

    private void Add(char kind, string bytes) =>
        frames.Append(CultureInfo.InvariantCulture, $"\0{place} {kind} {bytes.Length}:{bytes}");
}
