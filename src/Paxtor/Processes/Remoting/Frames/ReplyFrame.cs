using System.Reflection;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// The reply to a request, or the end of a stream. After a read, <see cref="Payload"/> is a slice of the
/// frame. Code that keeps it must copy it.
/// </summary>
internal readonly ref struct ReplyFrame
{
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
        new ReplyProto(id.Index, id.Version).Write(writer);
        return writer.BeginMessage(ReplyProto.PayloadField);
    }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        new ReplyProto(Id.Index, Id.Version, Status, Payload).Write(writer);
        if (Fault is { } fault)
            FaultCodec.Write(writer, ReplyProto.FaultField, fault);
        writer.String(ReplyProto.MessageField, MessageLimits.Cut(Message) ?? "");
        if (Reason is { } reason)
            ExitReasonCodec.Write(writer, ReplyProto.ReasonField, reason.Fitted());
        new ReplyProto(number: Number, thrown: Thrown).WriteFields(writer);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ReplyFrame Read(ReadOnlySpan<byte> message)
    {
        ReplyProto read = ReplyProto.Read(message);
        if (read.Number < 0)
            throw new WireFormatException("a reply has a negative actor number");
        if (read.Status == ReplyStatus.Faulted && !read.HasFault)
            throw new WireFormatException("the reply to a faulted call has no exception");
        return new ReplyFrame
        {
            Id = new RequestId(read.Index, read.Version),
            // A status of a newer version can mean anything, also that a handler ran.
            Status = read.Status is >= ReplyStatus.Ok and <= ReplyStatus.Cycle ? read.Status : ReplyStatus.Interrupted,
            Payload = read.Payload,
            Fault = read.HasFault ? FaultCodec.Read(read.Fault) : null,
            Thrown = read.Thrown,
            Message = read.Message.Length > 0 ? read.Message : null,
            Reason = read.HasReason ? ExitReasonCodec.Read(read.Reason) : null,
            Number = read.Number,
        };
    }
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
