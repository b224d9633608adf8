using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// A call, a one-way message or the start of a stream. After a read, its spans are slices of the frame. Code that keeps
/// them must copy them.
/// </summary>
internal readonly ref struct CallFrame
{
    /// <summary>
    /// The <see cref="TimeoutOrCredit"/> of a one-way message that was not sent to a name of the cluster. Older nodes
    /// do not say so, and all their messages follow the name of a process.
    /// </summary>
    public const ulong Pinned = 1;

    private const int PayloadField = 8;

    /// <summary>The id of a call or stream.</summary>
    public RequestId Id { get; init; }

    /// <summary>The number of the process. 0 when <see cref="Name"/> is set.</summary>
    public long Number { get; init; }

    /// <summary>The local name of the process, when <see cref="Number"/> is 0.</summary>
    public string? Name { get; init; }

    public ulong Method { get; init; }

    /// <summary>
    /// For a call: how long the caller waits, in milliseconds, 0 for no limit. For a stream: how many items may be sent
    /// at first. For a one-way message: 0, or <see cref="Pinned"/>.
    /// </summary>
    public ulong TimeoutOrCredit { get; init; }

    /// <summary>The caller's trace. Empty when no listener records it.</summary>
    public ReadOnlySpan<byte> Trace { get; init; }

    /// <summary>See <see cref="MessageTrace.WriteBaggage"/>.</summary>
    public ReadOnlySpan<byte> Baggage { get; init; }

    /// <summary>See <see cref="CallContext.Write"/>.</summary>
    public ReadOnlySpan<byte> Context { get; init; }

    /// <summary>The name of a one-way method, in some messages; see <see cref="SentMethodNames"/>.</summary>
    public string? MethodName { get; init; }

    /// <summary>The arguments.</summary>
    public ReadOnlySpan<byte> Payload { get; init; }

    /// <summary>
    /// Writes the fields before the arguments. The arguments follow before <see cref="ProtoWriter.EndMessage"/>.
    /// </summary>
    /// <returns>The mark for <see cref="ProtoWriter.EndMessage"/>.</returns>
    public int Begin(ProtoWriter writer, ProcessFrameKind kind)
    {
        writer.Raw([(byte)kind]);
        if (kind != ProcessFrameKind.Send)
            Id.Write(writer);
        writer.Int64(3, Number);
        if (Name is { } name)
            writer.String(4, name);
        writer.Fixed64(5, Method);
        writer.UInt64(6, TimeoutOrCredit);
        writer.Bytes(7, Trace);
        if (!Baggage.IsEmpty)
            writer.Bytes(9, Baggage);
        if (MethodName is { } method)
            writer.String(10, method);
        if (!Context.IsEmpty)
            writer.Bytes(11, Context);
        return writer.BeginMessage(PayloadField);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static CallFrame Read(ReadOnlySpan<byte> message)
    {
        uint index = 0,
            version = 0;
        long number = 0;
        string? name = null,
            methodName = null;
        ulong method = 0,
            timeout = 0;
        ReadOnlySpan<byte> trace = default,
            baggage = default,
            context = default,
            payload = default;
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
                    number = reader.Int64();
                    break;
                case 4:
                    name = reader.String();
                    break;
                case 5:
                    method = reader.Fixed64();
                    break;
                case 6:
                    timeout = reader.UInt64();
                    break;
                case 7:
                    trace = reader.Bytes();
                    break;
                case PayloadField:
                    payload = reader.Bytes();
                    break;
                case 9:
                    baggage = reader.Bytes();
                    break;
                case 10:
                    methodName = reader.String();
                    break;
                case 11:
                    context = reader.Bytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (number < 0 || (number == 0) == string.IsNullOrEmpty(name))
            throw new WireFormatException("a call must identify its actor exactly once");
        return new CallFrame
        {
            Id = new RequestId(index, version),
            Number = number,
            Name = name,
            Method = method,
            TimeoutOrCredit = timeout,
            Trace = trace,
            Baggage = baggage,
            Context = context,
            MethodName = methodName,
            Payload = payload,
        };
    }
}
