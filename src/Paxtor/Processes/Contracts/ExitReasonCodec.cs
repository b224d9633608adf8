using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Writes and reads an exit reason: 1 kind, 2 info, 3 fault.</summary>
internal static class ExitReasonCodec
{
    public static void Write(ProtoWriter writer, int field, ExitReason value)
    {
        int mark = writer.BeginMessage(field);
        writer.UInt64(1, (ulong)value.Kind);
        if (value.Info is { } info)
            writer.StringAlways(2, info);
        if (value.Fault is { } fault)
            FaultCodec.Write(writer, 3, fault);
        writer.EndMessage(mark);
    }

    public static ExitReason Read(ReadOnlySpan<byte> bytes)
    {
        ulong kind = 0;
        string? info = null;
        FaultInfo? fault = null;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    kind = reader.UInt64();
                    break;
                case 2:
                    info = reader.String();
                    break;
                case 3:
                    fault = FaultCodec.Read(reader.Bytes());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return kind switch
        {
            (ulong)ExitKind.Normal => ExitReason.Normal,
            (ulong)ExitKind.Shutdown => info is null ? ExitReason.Shutdown : ExitReason.ShutdownWith(info),
            (ulong)ExitKind.Error when fault is not null => ExitReason.Error(fault),
            (ulong)ExitKind.Killed => ExitReason.Killed,
            (ulong)ExitKind.NoProcess => ExitReason.NoProcess,
            (ulong)ExitKind.NoConnection => ExitReason.NoConnection,
            (ulong)ExitKind.Custom when info is { Length: > 0 } => ExitReason.Custom(info),
            _ => throw new WireFormatException("an exit reason is malformed"),
        };
    }
}

/// <summary>Writes and reads an exception: 1 type, 2 message, 3 stack, 4 inner exception.</summary>
internal static class FaultCodec
{
    /// <summary>Deeper exceptions are left out, so that nested ones cannot overflow the reader's stack.</summary>
    public const int MaxDepth = 16;

    public static void Write(ProtoWriter writer, int field, FaultInfo value) => Write(writer, field, value, 0);

    public static FaultInfo Read(ReadOnlySpan<byte> bytes) => Read(bytes, 0);

    private static void Write(ProtoWriter writer, int field, FaultInfo value, int depth)
    {
        int mark = writer.BeginMessage(field);
        writer.String(1, value.Type);
        writer.String(2, value.Message);
        if (value.StackTrace is { } stack)
            writer.StringAlways(3, stack);
        if (value.Inner is { } inner && depth < MaxDepth)
            Write(writer, 4, inner, depth + 1);
        writer.EndMessage(mark);
    }

    private static FaultInfo Read(ReadOnlySpan<byte> bytes, int depth)
    {
        if (depth > MaxDepth)
            throw new WireFormatException("an exception has too many inner exceptions");
        string type = "";
        string message = "";
        string? stack = null;
        FaultInfo? inner = null;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    type = reader.String();
                    break;
                case 2:
                    message = reader.String();
                    break;
                case 3:
                    stack = reader.String();
                    break;
                case 4:
                    inner = Read(reader.Bytes(), depth + 1);
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new FaultInfo(type, message, stack, inner);
    }
}
