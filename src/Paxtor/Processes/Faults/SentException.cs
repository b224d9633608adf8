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
        new ThrownProto(Assembly, Type, Message, OwnMessage, Stack, HResult, Source, HelpLink).Write(writer);
        Fields.ForEach(value => value.Write(writer, ThrownProto.FieldsField));
        Data.ForEach(value => value.Write(writer, ThrownProto.DataField));
        foreach (SentException inner in Inner)
        {
            int mark = writer.BeginMessage(ThrownProto.InnerField);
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
        ThrownProto read = ThrownProto.Read(bytes);
        SentException sent = new()
        {
            Assembly = read.Assembly,
            Type = read.Type,
            Message = read.Message,
            OwnMessage = read.OwnMessage,
            Stack = read.Stack.Length > 0 ? read.Stack : null,
            HResult = read.Hresult,
            Source = read.Source.Length > 0 ? read.Source : null,
            HelpLink = read.HelpLink.Length > 0 ? read.HelpLink : null,
        };
        sent.Fields.AddRange(read.Fields.Take(ExceptionChain.MaxValues).Select(ExceptionValue.Read));
        sent.Data.AddRange(read.Data.Take(ExceptionChain.MaxValues).Select(ExceptionValue.Read));
        foreach (ReadOnlySpan<byte> inner in read.Inner)
            sent.Inner.Add(Read(inner, depth + 1, ref count));
        return sent;
    }
}
