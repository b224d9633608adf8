using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Writes and reads an exit reason.</summary>
internal static class ExitReasonCodec
{
    public static void Write(ProtoWriter writer, int field, ExitReason value)
    {
        int mark = writer.BeginMessage(field);
        new ExitReasonProto((uint)value.Kind, value.Info).Write(writer);
        if (value.Fault is { } fault)
            FaultCodec.Write(writer, ExitReasonProto.FaultField, fault);
        writer.EndMessage(mark);
    }

    public static ExitReason Read(ReadOnlySpan<byte> bytes)
    {
        ExitReasonProto read = ExitReasonProto.Read(bytes);
        string? info = read.Info;
        FaultInfo? fault = read.HasFault ? FaultCodec.Read(read.Fault) : null;
        return (ulong)read.Kind switch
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

/// <summary>Writes and reads an exception.</summary>
internal static class FaultCodec
{
    /// <summary>Deeper exceptions are left out, so that nested ones cannot overflow the reader's stack.</summary>
    public const int MaxDepth = 16;

    public static void Write(ProtoWriter writer, int field, FaultInfo value) => Write(writer, field, value, 0);

    public static FaultInfo Read(ReadOnlySpan<byte> bytes) => Read(bytes, 0);

    private static void Write(ProtoWriter writer, int field, FaultInfo value, int depth)
    {
        int mark = writer.BeginMessage(field);
        new FaultProto(value.Type, value.Message, value.StackTrace).Write(writer);
        if (value.Inner is { } inner && depth < MaxDepth)
            Write(writer, FaultProto.InnerField, inner, depth + 1);
        writer.EndMessage(mark);
    }

    private static FaultInfo Read(ReadOnlySpan<byte> bytes, int depth)
    {
        if (depth > MaxDepth)
            throw new WireFormatException("an exception has too many inner exceptions");
        FaultProto read = FaultProto.Read(bytes);
        return new FaultInfo(read.Type, read.Message, read.Stack, read.HasInner ? Read(read.Inner, depth + 1) : null);
    }
}
