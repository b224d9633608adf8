using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Paxtor.Cli.Files;

namespace Paxtor.Cli.Pools;

/// <summary>Takes the frames of <see cref="OutputFrameSender"/> on the master. Thread-safe.</summary>
/// <param name="onFailure">Called when output cannot be kept or printed.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class OutputFrameReceiver(Action<IOException> onFailure) : TextWriter
{
    private readonly Dictionary<int, Receiver> receivers = [];

    public override Encoding Encoding => Encoding.Latin1;

    public void Open(ResultPrinter.RunningCommand command)
    {
        lock (receivers)
            receivers.Add(command.Output.Command.Place, new Receiver(command));
    }

    /// <summary>Returns the output of a command that has ended, and the number of bytes that arrived.</summary>
    public (ResultPrinter.RunningCommand Command, long Length) Close(int place)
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

    private sealed record Receiver(ResultPrinter.RunningCommand Command)
    {
        public long Length { get; set; }
    }
}
