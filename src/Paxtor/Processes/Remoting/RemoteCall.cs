using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// A call to a process of another node. One object serves many calls, one after the other, and keeps its slot in the
/// request table.
/// </summary>
/// <typeparam name="T">The type of the result.</typeparam>
internal sealed class RemoteCall<T>(Remoting remoting, RequestPools pool) : OutgoingRequest<T>(remoting)
{
    private const int KeptBytes = 1024;
    private static readonly bool IsPlain = LoopDecodableTypes.Is(typeof(T));

    private RemoteTarget target = null!;
    private ContractMethod method = null!;
    private byte[]? payload;
    private int payloadLength;
    private bool isRaw;

    /// <summary>Redirects the call when it fails. Null when nothing does.</summary>
    private RemoteCallRedirect<T>? redirect;

    /// <summary>The timestamp of the start, if a collector measures calls. Otherwise 0.</summary>
    private long begun;

    protected override Pid Target => target.PidOrNode;

    internal override bool AwaitsProcess => true;

    /// <summary>Null while the call waits for its connection, where a probe would overtake it.</summary>
    internal override WaitTarget? WaitTarget =>
        Epoch == 0
            ? null
            : new()
            {
                Method = method,
                Remote = target,
                Id = Id,
            };

    /// <summary>Sends the call.</summary>
    public short Start<TRequest>(
        RemoteTarget to,
        ContractMethod called,
        in TRequest request,
        CancellationToken cancellationToken,
        RemoteCallRedirect<T>? otherwise = null
    )
        where TRequest : struct, IProcessRequest<TRequest>
    {
        target = to;
        method = called;
        redirect = otherwise;
        begun = RemotingMetrics.CallDuration.Enabled ? Remoting.Sweeper.Scheduler.Time.GetTimestamp() : 0;
        ProtoWriter writer = new(128);
        try
        {
            RequestId id = NextId();
            to.Write(writer, ProcessFrameKind.Call, id, called, to.TimeoutMs, request);
        }
        catch
        {
            // The request was not sent, so no other code refers to it.
            Recycle();
            throw;
        }

        return Send(to.Link, writer.Written, to.Incarnation, to.TimeoutStamps, cancellationToken);
    }

    protected override void OnAnswered(ReplyStatus status)
    {
        // An early call that is refused is sent again, and measured then.
        if (begun != 0 && !(target.IsReserved && status == ReplyStatus.NotFound))
            RemotingMetrics.CallDuration.Record(Remoting.Sweeper.Scheduler.Time.GetElapsedTime(begun).TotalSeconds);
    }

    protected override void OnOk(in ReplyFrame reply)
    {
        isRaw = !IsPlain || reply.Payload.Length > LoopDecodableTypes.MostBytes;
        if (!isRaw)
        {
            try
            {
                TrySetResult(Remoting.ReadResult<T>(reply.Payload));
            }
            catch (Exception e) when (e is WireFormatException or ContractException)
            {
                TrySetException(ReplyErrors.Unreadable(method, typeof(T), Target, e));
            }

            return;
        }

        if (payload is null || payload.Length < reply.Payload.Length)
            payload = new byte[Math.Max(64, reply.Payload.Length)];
        reply.Payload.CopyTo(payload);
        payloadLength = reply.Payload.Length;
        TryEnd(PendingReplyStatus.Answered);
    }

    protected override Exception ErrorOf(in ReplyFrame reply) => ReplyErrors.Of(reply, Remoting, target, method);

    protected override Exception TimedOut() =>
        CallErrors.NoReply(method, target.Whom, target.Timeout, target.TimeoutSource);

    protected override T TakeResult()
    {
        if (!isRaw)
            return base.TakeResult();
        try
        {
            return Remoting.ReadResult<T>(payload.AsSpan(0, payloadLength));
        }
#pragma warning disable CA1031 // The application's serializer may throw anything. The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            throw ReplyErrors.Unreadable(method, typeof(T), Target, e);
        }
    }

    protected override bool TryRedirect(Exception error)
    {
        if (redirect is not { } next)
            return false;
        redirect = null;
        if (!next.TryTake(this, error))
            return false;
        WaitForEver();
        return true;
    }

    protected override void Recycle()
    {
        isRaw = false;
        redirect = null;
        if (payload is { Length: > KeptBytes })
            payload = null;
        if (!pool.TryReturn(this))
            ReleaseSlot();
    }
}

/// <summary>
/// Redirects a remote call that has failed. The caller goes on awaiting the same task. Used once.
/// <see cref="CallRedirect"/> does the same for calls within a node.
/// </summary>
/// <typeparam name="T">The type of the result.</typeparam>
internal abstract class RemoteCallRedirect<T>
{
    /// <summary>Takes over a call that fails, before its caller gets the error. Thread-safe. Returns at once.</summary>
    /// <param name="call">The call. If this method returns true, the redirect ends the call.</param>
    /// <param name="error">The error of the call.</param>
    public abstract bool TryTake(PendingReply<T> call, Exception error);
}
