using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Paxtor.Cli.Files;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Sends what a command prints on a worker to the master, as the output of its job. That is text, and all jobs of a map
/// share it. So it is cut into frames of <c>place kind length:bytes</c>, each of which arrives in one piece. What is
/// left at the end travels with the result, which saves short commands a round trip. Not thread-safe.
/// </summary>
/// <param name="place">The command's <see cref="ShellCommand.Place"/>.</param>
/// <param name="isLive">Whether each frame is sent at once.</param>
internal sealed class RemoteOutput(int place, bool isLive) : ICommandOutput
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

/// <summary>Takes the frames of <see cref="RemoteOutput"/> on the master. Thread-safe.</summary>
/// <param name="onFailure">Called when output cannot be kept or printed.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class RemoteOutputs(Action<IOException> onFailure) : TextWriter
{
    private readonly Dictionary<int, Receiver> receivers = [];

    public override Encoding Encoding => Encoding.Latin1;

    public void Open(MapResults.RunningCommand command)
    {
        lock (receivers)
            receivers.Add(command.Output.Command.Place, new Receiver(command));
    }

    /// <summary>Returns the output of a command that has ended, and the number of bytes that arrived.</summary>
    public (MapResults.RunningCommand Command, long Length) Close(int place)
    {
        lock (receivers)
        {
            receivers.Remove(place, out Receiver? receiver);
            return (receiver!.Command, receiver.Length);
        }
    }

    public override void Write(char value) => Write([value]);

    public override void Write(ReadOnlySpan<char> buffer)
    {
        try
        {
            while (!buffer.IsEmpty)
                buffer = buffer[Take(buffer)..];
        }
        catch (IOException e)
        {
            onFailure(e);
        }
    }

    protected override void Dispose(bool disposing)
    {
        lock (receivers)
        {
            foreach (Receiver receiver in receivers.Values)
                receiver.Command.Dispose();
            receivers.Clear();
        }

        base.Dispose(disposing);
    }

    /// <summary>Takes one frame, and returns its length.</summary>
    private int Take(ReadOnlySpan<char> text)
    {
        int start = text[0] == '\0' ? text.IndexOf(':') + 1 : 0;
        if (
            start == 0
            || text[1..(start - 1)].ToString().Split(' ') is not [var first, [var kind], var last]
            || !int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out int place)
            || !int.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out int length)
            || length > text.Length - start
        )
        {
            // The worker itself has printed this during the job.
            int end = text[1..].IndexOf('\0') is >= 0 and var next ? next + 1 : text.Length;
            Descriptor.Errors.Write(Encoding.UTF8.GetBytes(text[..end].ToString()));
            return end;
        }

        ReadOnlySpan<char> content = text.Slice(start, length);
        lock (receivers)
        {
            if (!receivers.TryGetValue(place, out Receiver? receiver))
                return start + length;
            receiver.Length = kind == 'b' ? 0 : receiver.Length + length;
            if (kind == 'b')
                receiver.Command.Begin(int.Parse(content, CultureInfo.InvariantCulture));
            else
                receiver.Command.Write(isError: kind == 'e', ByteText.ToBytes(content.ToString()));
        }

        return start + length;
    }

    private sealed record Receiver(MapResults.RunningCommand Command)
    {
        public long Length { get; set; }
    }
}
