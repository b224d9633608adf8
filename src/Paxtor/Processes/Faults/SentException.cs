using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>An exception with its inner exceptions as it is sent: the message Thrown of processes.proto.</summary>
internal sealed class SentException
{
    /// <summary>The most levels of inner exceptions.</summary>
    public const int MaxDepth = 16;

    /// <summary>The most exceptions of one chain, including all of each <see cref="AggregateException"/>.</summary>
    public const int MaxCount = 100;

    public string Assembly { get; set; } = "";

    public string Type { get; set; } = "";

    /// <summary>The value of <see cref="Exception.Message"/>.</summary>
    public string Message { get; set; } = "";

    /// <summary>The text that the constructor got, if it is another one.</summary>
    public string? OwnMessage { get; set; }

    public string? Stack { get; set; }

    public int HResult { get; set; }

    public string? Source { get; set; }

    public string? HelpLink { get; set; }

    public List<ExceptionValue> Fields { get; } = [];

    public List<ExceptionValue> Data { get; } = [];

    public List<SentException> Inner { get; } = [];

    public void Write(ProtoWriter writer)
    {
        writer.String(1, Assembly);
        writer.String(2, Type);
        writer.String(3, Message);
        if (OwnMessage is not null)
            writer.StringAlways(4, OwnMessage);
        writer.String(5, Stack ?? "");
        writer.Int64(6, HResult);
        writer.String(7, Source ?? "");
        writer.String(8, HelpLink ?? "");
        Fields.ForEach(value => value.Write(writer, 9));
        Data.ForEach(value => value.Write(writer, 10));
        foreach (SentException inner in Inner)
        {
            int mark = writer.BeginMessage(11);
            inner.Write(writer);
            writer.EndMessage(mark);
        }
    }

    /// <exception cref="WireFormatException">The bytes are malformed, or beyond the limits.</exception>
    public static SentException Read(ReadOnlySpan<byte> bytes)
    {
        int count = 0;
        return Read(bytes, 0, ref count);
    }

    private static SentException Read(ReadOnlySpan<byte> bytes, int depth, ref int count)
    {
        if (depth > MaxDepth || ++count > MaxCount)
            throw new WireFormatException("an exception has too many inner exceptions");
        SentException read = new();
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    read.Assembly = reader.String();
                    break;
                case 2:
                    read.Type = reader.String();
                    break;
                case 3:
                    read.Message = reader.String();
                    break;
                case 4:
                    read.OwnMessage = reader.String();
                    break;
                case 5:
                    read.Stack = reader.String();
                    break;
                case 6:
                    read.HResult = reader.Int32();
                    break;
                case 7:
                    read.Source = reader.String();
                    break;
                case 8:
                    read.HelpLink = reader.String();
                    break;
                case 9 when read.Fields.Count < ExceptionChain.MaxValues:
                    read.Fields.Add(ExceptionValue.Read(reader.Bytes()));
                    break;
                case 10 when read.Data.Count < ExceptionChain.MaxValues:
                    read.Data.Add(ExceptionValue.Read(reader.Bytes()));
                    break;
                case 11:
                    read.Inner.Add(Read(reader.Bytes(), depth + 1, ref count));
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return read;
    }
}
