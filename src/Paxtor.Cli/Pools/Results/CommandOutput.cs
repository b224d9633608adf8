using System.Runtime.Versioning;
using Paxtor.Cli.Files;

namespace Paxtor.Cli.Pools;

/// <summary>When the output of a command is printed.</summary>
internal enum Grouping
{
    /// <summary>All at once, when the command has ended.</summary>
    Commands,

    /// <summary>Each line when it is complete.</summary>
    Lines,

    /// <summary>As it comes.</summary>
    None,
}

/// <summary>What a command has printed, until it is passed on. Not thread-safe.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class CommandOutput(ShellCommand command) : IDisposable
{
    private const int MemoryBytes = 256 << 10;

    private readonly Channel[] channels = [new(), new()];
    private byte[]? tag;

    public ShellCommand Command => command;

    /// <summary>The length of its standard output in this attempt.</summary>
    public long Printed { get; private set; }

    public bool IsEmpty => channels[0].Waiting.Length + channels[1].Waiting.Length == 0;

    /// <inheritdoc cref="ICommandOutput.Begin"/>
    public void Begin(int slot)
    {
        tag = command.Tag is null ? null : ByteText.ToBytes(ShellCommand.InSlot(command.Tag, slot) + "\t");
        Printed = 0;
        foreach (Channel channel in channels)
            channel.Clear();
    }

    /// <inheritdoc cref="ICommandOutput.Write"/>
    public void Write(bool isError, ReadOnlySpan<byte> bytes)
    {
        Channel channel = channels[isError ? 1 : 0];
        if (bytes.LastIndexOfAny((byte)'\n', (byte)'\r') is >= 0 and var end)
            channel.WholeLines = channel.Waiting.Length + end + 1;
        channel.Waiting.Append(bytes);
        Printed += isError ? 0 : bytes.Length;
    }

    /// <summary>Passes on what waits of one stream, with the tag before each line.</summary>
    /// <param name="isError">Whether that is standard error.</param>
    /// <param name="write">Takes it.</param>
    /// <param name="keepsOpenLine">Whether a line that is not complete goes on waiting.</param>
    public void Flush(bool isError, Action<ReadOnlySpan<byte>> write, bool keepsOpenLine = false)
    {
        Channel channel = channels[isError ? 1 : 0];
        long length = keepsOpenLine ? channel.WholeLines : channel.Waiting.Length;
        if (length == 0)
            return;
        channel.Waiting.CopyTo(0, length, tag is null ? write : bytes => write(Tagged(bytes, channel, write)));
        // It came with the last line break, so it is shorter than one read.
        byte[] rest = new byte[channel.Waiting.Length - length];
        channel.Waiting.Read(length, rest);
        channel.Clear();
        channel.Waiting.Append(rest);
    }

    public void Dispose()
    {
        foreach (Channel channel in channels)
            channel.Waiting.Dispose();
    }

    /// <summary>A carriage return begins a line too, as for a progress bar, unless a line feed follows.</summary>
    private byte[] Tagged(ReadOnlySpan<byte> bytes, Channel channel, Action<ReadOnlySpan<byte>> write)
    {
        using MemoryStream tagged = new();
        while (!bytes.IsEmpty)
        {
            if (tagged.Length > MemoryBytes)
            {
                write(tagged.ToArray());
                tagged.SetLength(0);
            }

            if (channel.Last == '\n' || channel.Last == '\r' && bytes[0] != '\n')
                tagged.Write(tag);
            int length = bytes.IndexOfAny((byte)'\n', (byte)'\r') is >= 0 and var end ? end + 1 : bytes.Length;
            tagged.Write(bytes[..length]);
            channel.Last = bytes[length - 1];
            bytes = bytes[length..];
        }

        return tagged.ToArray();
    }

    private sealed class Channel
    {
        public Spool Waiting { get; } = new(MemoryBytes);

        /// <summary>The length of what waits, up to the end of its last complete line.</summary>
        public long WholeLines { get; set; }

        /// <summary>The last byte that was passed on.</summary>
        public byte Last { get; set; } = (byte)'\n';

        public void Clear()
        {
            Waiting.Clear();
            WholeLines = 0;
        }
    }
}
