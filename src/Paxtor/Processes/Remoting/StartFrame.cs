using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// Asks a node to start a process. After a read, its spans are slices of the frame. Code that keeps them must copy
/// them.
/// </summary>
internal readonly ref struct StartFrame
{
    private const int ArgumentsField = 4;

    public RequestId Id { get; init; }

    /// <summary>The name of the class between nodes.</summary>
    public string Class { get; init; }

    public ReadOnlySpan<byte> Arguments { get; init; }

    /// <summary>The local name for the process. Null for none.</summary>
    public string? Name { get; init; }

    /// <summary>How long the caller waits, in milliseconds. 0 for no limit.</summary>
    public ulong Timeout { get; init; }

    /// <summary>The number of the caller's process that is linked to the new one. 0 for none.</summary>
    public long Link { get; init; }

    /// <summary>
    /// Writes the fields before the arguments. The arguments follow before <see cref="ProtoWriter.EndMessage"/>.
    /// </summary>
    /// <returns>The mark for <see cref="ProtoWriter.EndMessage"/>.</returns>
    public int Begin(ProtoWriter writer)
    {
        writer.Raw([(byte)ProcessFrameKind.Start]);
        Id.Write(writer);
        writer.String(3, Class);
        writer.String(5, Name ?? "");
        writer.UInt64(6, Timeout);
        writer.Int64(7, Link);
        return writer.BeginMessage(ArgumentsField);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static StartFrame Read(ReadOnlySpan<byte> message)
    {
        uint index = 0,
            version = 0;
        string type = "",
            name = "";
        ReadOnlySpan<byte> arguments = default;
        ulong timeout = 0;
        long link = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    index = RequestId.Read(ref reader);
                    break;
                case 2:
                    version = RequestId.Read(ref reader);
                    break;
                case 3:
                    type = reader.String();
                    break;
                case ArgumentsField:
                    arguments = reader.Bytes();
                    break;
                case 5:
                    name = reader.String();
                    break;
                case 6:
                    timeout = reader.UInt64();
                    break;
                case 7:
                    link = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (link < 0)
            throw new WireFormatException("a start request links to a negative actor number");
        return new StartFrame
        {
            Id = new RequestId(index, version),
            Class = type,
            Arguments = arguments,
            Name = name.Length > 0 ? name : null,
            Timeout = timeout,
            Link = link,
        };
    }
}
