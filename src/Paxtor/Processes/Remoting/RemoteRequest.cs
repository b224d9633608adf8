using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Reads the result from a reply.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
/// <param name="reply">The reply.</param>
/// <param name="link">The link to the node that sent it.</param>
internal delegate T ReplyReader<out T>(in ReplyFrame reply, NodeLink link);

/// <summary>Writes the frame of a request, with its payload.</summary>
internal delegate void RequestPayloadWriter(ProtoWriter writer, RequestId id);

/// <summary>
/// A request to another node that is not a call of a contract. It starts a process or looks one up. Used once.
/// </summary>
/// <typeparam name="T">The type of the result.</typeparam>
/// <param name="remoting">Sends the frames.</param>
/// <param name="what">What is requested, for error messages. Its text is needed only for them.</param>
/// <param name="target">The process or node that is asked. Incarnation 0 means any.</param>
/// <param name="read">Reads the result from the reply.</param>
internal sealed class RemoteRequest<T>(Remoting remoting, object what, Pid target, ReplyReader<T> read)
    : OutgoingRequest<T>(remoting)
{
    protected override Pid Target => target;

    private string What => $"{what} on {target.Node}";

    /// <summary>The loop on which the reply is awaited. Null if it is awaited elsewhere.</summary>
    public EventLoop? Loop { get; init; }

    protected override EventLoop? AwaiterLoop => Loop;

    internal override bool IsUsedOnce => true;

    /// <summary>The node, if the request starts a process and so can be part of a cycle.</summary>
    public RemoteTarget? StartsOn { get; init; }

    /// <summary>Gets the process to which the other node invites an <see cref="EarlyCall"/>. On the loop.</summary>
    public Action<Pid>? OnReserved { get; init; }

    internal override bool AwaitsProcess => StartsOn is not null;

    internal override WaitTarget? WaitTarget =>
        Epoch == 0
            ? null
            : new()
            {
                Remote = StartsOn,
                Id = Id,
                CanFail = false,
            };

    /// <summary>Sends the request.</summary>
    /// <param name="write">Writes the request. May throw.</param>
    /// <param name="timeout">The longest time until the reply.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public ValueTask<T> SendAsync(RequestPayloadWriter write, TimeSpan timeout, CancellationToken cancellationToken)
    {
        NodeLink link = Remoting.LinkTo(target.Node);
        ProtoWriter writer = new(128) { LimitBytes = link.MaxFrameBytes };
        try
        {
            write(writer, NextId());
            writer.ThrowIfOverLimit();
        }
        catch
        {
            ReleaseSlot();
            if (writer.IsOverLimit)
                throw MessageLimits.TooLarge(What, writer);
            throw;
        }

        long stamps = Remoting.Sweeper.ToStamps(timeout);
        return new ValueTask<T>(this, Send(link, writer.Written, target.Incarnation, stamps, cancellationToken));
    }

    public override void OnItem(in ItemFrame item)
    {
        if (OnReserved is not null && IsWaiting)
            OnReserved(new Pid(Link.Name, Link.Incarnation, ReservedProto.Read(item.Payload).Number));
    }

    protected override void OnOk(in ReplyFrame reply) => TrySetResult(read(reply, Link));

    protected override Exception ErrorOf(in ReplyFrame reply) =>
        ReplyErrors.Of(reply, Remoting, Link, target, near: null);

    protected override Exception TimedOut() =>
        new TimeoutException(
            $"{What} received no reply within {Timeout.TotalSeconds:0.###} s. The work may or may not have been done."
        );

    protected override void Recycle() => ReleaseSlot();
}
