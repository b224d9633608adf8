using System.Reflection;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// The reply to a request, or the end of a stream. After a read, <see cref="Payload"/> is a slice of the
/// frame. Code that keeps it must copy it.
/// </summary>
internal readonly ref struct ReplyFrame
{
    private const int PayloadField = 4;

    public RequestId Id { get; init; }

    public ReplyStatus Status { get; init; }

    /// <summary>The result in field 1. See <see cref="PayloadWriter"/>. Empty when there is none.</summary>
    public ReadOnlySpan<byte> Payload { get; init; }

    /// <summary>The exception of <see cref="ReplyStatus.Faulted"/>, or the cause of another error.</summary>
    public FaultInfo? Fault { get; init; }

    /// <summary>
    /// The exception of <see cref="Fault"/> or <see cref="Reason"/>, as <see cref="ExceptionChain"/> writes it.
    /// </summary>
    public ReadOnlySpan<byte> Thrown { get; init; }

    public string? Message { get; init; }

    /// <summary>
    /// The exit reason, for <see cref="ReplyStatus.Interrupted"/> and <see cref="ReplyStatus.NotStarted"/>.
    /// </summary>
    public ExitReason? Reason { get; init; }

    /// <summary>The number of the process that was started, found or called by name. 0 for none.</summary>
    public long Number { get; init; }

    /// <summary>
    /// Writes the beginning of a reply with a result. The result follows before <see cref="ProtoWriter.EndMessage"/>.
    /// </summary>
    /// <returns>The mark for <see cref="ProtoWriter.EndMessage"/>.</returns>
    public static int BeginOk(ProtoWriter writer, RequestId id)
    {
        writer.Raw([(byte)ProcessFrameKind.Reply]);
        id.Write(writer);
        return writer.BeginMessage(PayloadField);
    }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)ProcessFrameKind.Reply]);
        Id.Write(writer);
        writer.UInt64(3, (ulong)Status);
        writer.Bytes(PayloadField, Payload);
        if (Fault is { } fault)
            FaultCodec.Write(writer, 5, fault);
        writer.String(6, MessageLimits.Cut(Message) ?? "");
        if (Reason is { } reason)
            ExitReasonCodec.Write(writer, 7, reason.Fitted());
        writer.Int64(8, Number);
        writer.Bytes(9, Thrown);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ReplyFrame Read(ReadOnlySpan<byte> message)
    {
        uint index = 0,
            version = 0;
        ulong status = 0;
        ReadOnlySpan<byte> payload = default,
            thrown = default;
        FaultInfo? fault = null;
        string? text = null;
        ExitReason? reason = null;
        long number = 0;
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
                    status = reader.UInt64();
                    break;
                case PayloadField:
                    payload = reader.Bytes();
                    break;
                case 5:
                    fault = FaultCodec.Read(reader.Bytes());
                    break;
                case 6:
                    text = reader.String();
                    break;
                case 7:
                    reason = ExitReasonCodec.Read(reader.Bytes());
                    break;
                case 8:
                    number = reader.Int64();
                    break;
                case 9:
                    thrown = reader.Bytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (number < 0)
            throw new WireFormatException("a reply has a negative actor number");
        if (status == (ulong)ReplyStatus.Faulted && fault is null)
            throw new WireFormatException("the reply to a faulted call has no exception");
        return new ReplyFrame
        {
            // A status of a newer version can mean anything, also that a handler ran.
            Id = new RequestId(index, version),
            Status = status <= (ulong)ReplyStatus.Cycle ? (ReplyStatus)status : ReplyStatus.Interrupted,
            Payload = payload,
            Fault = fault,
            Thrown = thrown,
            Message = text,
            Reason = reason,
            Number = number,
        };
    }
}

/// <summary>The results of a request. The numbers are used on the wire.</summary>
internal enum ReplyStatus
{
    /// <summary>The request has succeeded.</summary>
    Ok = 0,

    /// <summary>The handler threw.</summary>
    Faulted = 1,

    /// <summary>The process does not exist. The handler did not run.</summary>
    NotFound = 2,

    /// <summary>The process ended while the handler may have run.</summary>
    Interrupted = 3,

    /// <summary>Caller and process have different versions of the contract.</summary>
    Contract = 4,

    /// <summary>The mailbox is full. The handler did not run.</summary>
    Limit = 5,

    /// <summary>A process did not start.</summary>
    NotStarted = 6,

    /// <summary>The caller's probe found the cycle that the message names. The handler did not run.</summary>
    Cycle = 7,
}

/// <summary>Converts a reply with an error to the exception for the caller.</summary>
internal static class ReplyErrors
{
    /// <summary>Makes the exception for a call or stream. Only the caller can name an unknown method.</summary>
    public static Exception Of(in ReplyFrame reply, Remoting remoting, RemoteTarget target, ContractMethod method) =>
        reply.Status == ReplyStatus.Contract ? CallErrors.Rejected(method, target.Whom, reply.Message ?? "")
        : reply.Status == ReplyStatus.Cycle ? CallErrors.Cycle(method, reply.Message ?? "")
        : Of(reply, remoting, target.Link, target.PidOrNode, method.GetType().GenericTypeArguments[0].Assembly);

    /// <param name="reply">The reply.</param>
    /// <param name="remoting">The node's remoting.</param>
    /// <param name="link">The link to the node that sent it.</param>
    /// <param name="target">The process as the caller knows it. Number 0 for the node.</param>
    /// <param name="near">The assembly of the contract, or null.</param>
    public static Exception Of(in ReplyFrame reply, Remoting remoting, NodeLink link, Pid target, Assembly? near)
    {
        Pid called = reply.Number != 0 ? new Pid(link.Name, link.Incarnation, reply.Number) : target;
        string? text = reply.Message is { Length: > 0 } message ? message : null;
        Exception? inner = (reply.Fault ?? reply.Reason?.Fault) is { } cause
            ? remoting.Runtime.Exceptions.Defer(cause, reply.Thrown, near)
            : null;
        return reply.Status switch
        {
            ReplyStatus.Faulted when reply.Fault is { } fault => new CallFaultedException(fault, called, inner),
            ReplyStatus.NotFound => new ProcessNotFoundException(
                text ?? $"The actor {target} does not exist or has exited."
            ),
            ReplyStatus.Interrupted => new CallInterruptedException(
                called,
                reply.Reason ?? (text is null ? ExitReason.NoProcess : ExitReason.Custom(text))
            ),
            ReplyStatus.Limit => new LimitReachedException(text ?? $"A limit of {link.Name} was reached."),
            ReplyStatus.NotStarted => new ProcessStartException(
                text ?? "The actor did not start.",
                reply.Reason ?? ExitReason.NoProcess,
                inner
            ),
            ReplyStatus.Contract => new ContractException(text ?? $"The request was rejected by {link.Name}.", inner),
            ReplyStatus.Cycle => CallErrors.Cycle(null, text ?? ""),
            _ => throw new InvalidOperationException($"A reply that is {reply.Status} is no failure."),
        };
    }

    /// <summary>Makes the exception for a result that cannot be read. The handler has run.</summary>
    public static CallFaultedException Unreadable(ContractMethod method, Type type, Pid pid, Exception inner)
    {
        ContractException cause = new(
            $"The call was handled, but its result cannot be deserialized: {method} as {type}: {inner.Message} Do both "
                + "nodes have the same version of the contract?",
            inner
        );
        return new CallFaultedException(FaultInfo.Of(cause), pid, cause);
    }
}
