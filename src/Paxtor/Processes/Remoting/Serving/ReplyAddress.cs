using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// The address of the reply to a request of another node: the connection on which the request came, and no other.
/// </summary>
/// <param name="Remoting">Sends the frames.</param>
/// <param name="Link">The link to the other node.</param>
/// <param name="Epoch">The number of the connection.</param>
/// <param name="Id">The id of the request.</param>
internal readonly record struct ReplyAddress(Remoting Remoting, NodeLink Link, long Epoch, RequestId Id)
{
    /// <summary>
    /// Sends a result. The handler has run, so a result that cannot be sent is reported as a fault of the call, never
    /// as a call that was not handled.
    /// </summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="value">The result.</param>
    /// <param name="method">The method that was called.</param>
    /// <param name="pid">The process.</param>
    public void Ok<T>(T value, ContractMethod method, Pid pid)
    {
        ProtoWriter writer = new(128) { LimitBytes = Link.MaxFrameBytes };
        try
        {
            int mark = ReplyFrame.BeginOk(writer, Id);
            new PayloadWriter(writer, Remoting.Serializer).Write(1, value);
            writer.EndMessage(mark);
            writer.ThrowIfOverLimit();
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            Faulted(MessageLimits.TooLarge($"The call to {method} was handled, but its result", writer), pid);
            return;
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Faulted(
                new ContractException(
                    $"The call was handled, but its result cannot be serialized: {method}: {FaultInfo.MessageOf(e)}",
                    e
                ),
                pid
            );
            return;
        }

        Link.SendOnConnection(writer.Written, Epoch);
    }

    public void Number(long number) => Send(new ReplyFrame { Id = Id, Number = number });

    /// <summary>
    /// Invites a call to the process that is reserved for the request, before the reply. On the loop.
    /// </summary>
    public EarlyCall Invite(ProcessCell cell)
    {
        ProtoWriter writer = new(128);
        int mark = ItemFrame.Begin(writer, Id);
        new ReservedProto(cell.Number).Write(writer);
        writer.EndMessage(mark);
        Link.SendOnConnection(writer.Written, Epoch);
        return Remoting.EarlyCalls.Expect(cell);
    }

    /// <summary>Sends the result of a request that is not a call.</summary>
    public void Payload(ReadOnlySpan<byte> payload) => Send(new ReplyFrame { Id = Id, Payload = payload });

    /// <summary>Sends the exception of a handler.</summary>
    /// <param name="error">The exception.</param>
    /// <param name="pid">The process.</param>
    /// <param name="withStacks">See <see cref="ProcessCell.DescribesStacks"/>.</param>
    public void Faulted(Exception error, Pid pid, bool withStacks = true) =>
        Send(
            error is CallInterruptedException interrupted && interrupted.Pid == pid
                ? ReplyOf(interrupted)
                : ReplyOf(Remoting.Runtime.FaultOf(error, withStacks), error, pid, withStacks)
        );

    public void NotFound(string message) => Send(ReplyOf(ReplyStatus.NotFound, message));

    public void Cycle(string path) => Send(ReplyOf(ReplyStatus.Cycle, path));

    public void Contract(string message) => Send(ReplyOf(ReplyStatus.Contract, message));

    public void Limit(string message) => Send(ReplyOf(ReplyStatus.Limit, message));

    /// <summary>Sends the error of a start with its cause. Runs code of the application, so not on the loop.</summary>
    public void NotStarted(PaxtorException error)
    {
        ExitReason? reason = (error as ProcessStartException)?.Reason;
        Exception? cause = error.InnerException;
        Send(
            new ReplyFrame
            {
                Id = Id,
                Status = reason is null ? ReplyStatus.Contract : ReplyStatus.NotStarted,
                Message = error.Message,
                Reason = reason,
                Fault = cause is null || reason?.Fault is not null ? null : Remoting.Runtime.FaultOf(cause),
                Thrown = Remoting.Runtime.Exceptions.Write(cause),
            }
        );
    }

    public void Refused(PostResult result, string whom)
    {
        switch (result)
        {
            case PostResult.NotFound:
                NotFound($"The actor {whom} does not exist or has exited.");
                break;
            case PostResult.Full:
                Limit($"The mailbox of {whom} is full.");
                break;
            case PostResult.Unsupported:
                Contract($"{whom} is an IProcessBody, which handles no messages.");
                break;
            default:
                throw new InvalidOperationException("A message that was taken is not refused.");
        }
    }

    /// <summary>Ends a stream.</summary>
    public void Ended(Exception? error) =>
        Send(
            error switch
            {
                null => new ReplyFrame { Id = Id },
                CallFaultedException e => ReplyOf(e.Fault, e.InnerException, e.Pid),
                CallInterruptedException e => ReplyOf(e),
                ProcessNotFoundException => ReplyOf(ReplyStatus.NotFound, error.Message),
                LimitReachedException => ReplyOf(ReplyStatus.Limit, error.Message),
                _ => ReplyOf(ReplyStatus.Contract, error.Message),
            }
        );

    private void Send(in ReplyFrame reply)
    {
        ProtoWriter writer = new(128);
        reply.Write(writer);
        if (writer.Length > Link.MaxFrameBytes && !reply.Thrown.IsEmpty)
        {
            Send(reply with { Thrown = default });
            return;
        }

        if (writer.Length > Link.MaxFrameBytes)
        {
            // Only text can be so long: that of an exception or its stack.
            writer.Clear();
            new ReplyFrame
            {
                Id = reply.Id,
                Status = reply.Status,
                Fault = reply.Fault is { } fault ? Short(fault) : null,
                Message = "The message was too long to be sent.",
                Reason = null,
                Number = reply.Number,
            }.Write(writer);
        }

        Link.SendOnConnection(writer.Written, Epoch);
    }

    private static FaultInfo Short(FaultInfo fault) =>
        new(
            fault.Type.Length > 200 ? fault.Type[..200] : fault.Type,
            fault.Message.Length > 200 ? fault.Message[..200] : fault.Message
        );

    private ReplyFrame ReplyOf(ReplyStatus status, string message) =>
        new()
        {
            Id = Id,
            Status = status,
            Message = message,
        };

    private ReplyFrame ReplyOf(CallInterruptedException error) =>
        new()
        {
            Id = Id,
            Status = ReplyStatus.Interrupted,
            Reason = error.Reason,
            Number = error.Pid.Number,
        };

    private ReplyFrame ReplyOf(FaultInfo fault, Exception? thrown, Pid pid, bool withStacks = true) =>
        new()
        {
            Id = Id,
            Status = ReplyStatus.Faulted,
            Fault = fault,
            Thrown = Remoting.Runtime.Exceptions.Write(thrown, withStacks),
            Number = pid.Number,
        };
}
