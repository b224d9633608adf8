using System.Diagnostics;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Processes;

/// <summary>A process of another node, by its pid or its local name there, and the options of calls to it.</summary>
internal sealed class RemoteTarget(Remoting remoting, NodeLink link, Pid pid, string? name, CallOptions options)
{
    public NodeLink Link { get; } = link;

    /// <summary>The pid. The default value when <see cref="Name"/> is set.</summary>
    public Pid Pid { get; } = pid;

    public string? Name { get; } = name;

    /// <summary>The name in the cluster by which the process was found, for error messages. Null for none.</summary>
    public NamedProcessSpec? Spec { get; set; }

    /// <summary>Whether the process is only reserved, so that a call to it is an <see cref="EarlyCall"/>.</summary>
    public bool IsReserved { get; set; }

    /// <summary>Names the process in error messages.</summary>
    public string Whom => Name is null ? CallErrors.Whom(Pid, Spec?.Key) : ToString();

    public TimeSpan Timeout { get; } = options.Timeout;

    public TimeoutSource TimeoutSource { get; } = options.Source;

    /// <summary>The value of <see cref="Timeout"/> in timestamps of the clock.</summary>
    public long TimeoutStamps { get; } = remoting.Sweeper.ToStamps(options.Timeout);

    /// <summary>The value of <see cref="Timeout"/> in milliseconds, for the wire. 0 for no limit.</summary>
    public ulong TimeoutMs { get; } = WireTimeout.Write(options.Timeout);

    /// <summary>Identifies the mailbox in flow control, as the messages do.</summary>
    public FlowControlFrame Mailbox => new(Pid.Number, Name);

    /// <summary>The incarnation of the node that messages are for. 0 for any.</summary>
    public long Incarnation => Pid.Incarnation;

    /// <summary>The pid. For a process with a name, the pid of its node with number 0.</summary>
    public Pid PidOrNode => Name is null ? Pid : new Pid(Link.Name, Math.Max(0, Link.Incarnation), 0);

    /// <summary>Writes a frame with its arguments.</summary>
    public void Write<TRequest>(
        ProtoWriter writer,
        ProcessFrameKind kind,
        RequestId id,
        ContractMethod method,
        ulong timeoutOrCredit,
        in TRequest request
    )
        where TRequest : struct, IProcessRequest<TRequest>
    {
        MessageTrace? trace = MessageTrace.Capture();
        writer.LimitBytes = Link.MaxFrameBytes;
        try
        {
            int mark = Begin(
                writer,
                kind,
                id,
                method,
                timeoutOrCredit,
                trace,
                trace is { IsTraced: true } ? null : Activity.Current
            );
            PayloadWriter payload = new(writer, remoting.Serializer);
            TRequest copy = request;
            copy.Write(ref payload);
            writer.EndMessage(mark);
            writer.ThrowIfOverLimit();
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            throw MessageLimits.TooLarge($"The call to {method}", writer);
        }
    }

    /// <summary>Writes a frame up to its arguments.</summary>
    /// <param name="writer">The writer.</param>
    /// <param name="kind">The kind of the frame.</param>
    /// <param name="id">The id of a call or stream.</param>
    /// <param name="method">The method.</param>
    /// <param name="timeoutOrCredit">See <see cref="CallFrame.TimeoutOrCredit"/>.</param>
    /// <param name="trace">The sender's trace, or null.</param>
    /// <param name="activity">The sender's activity if nothing listens on this node. The other node may listen.</param>
    /// <returns>The mark for <see cref="ProtoWriter.EndMessage"/>.</returns>
    public int Begin(
        ProtoWriter writer,
        ProcessFrameKind kind,
        RequestId id,
        ContractMethod method,
        ulong timeoutOrCredit,
        MessageTrace? trace,
        Activity? activity
    )
    {
        Span<byte> context = stackalloc byte[TraceBytes.Length];
        CallFrame frame = new()
        {
            Id = id,
            Number = Pid.Number,
            Name = Name,
            Method = method.Id,
            MethodName = kind == ProcessFrameKind.Send ? Link.MethodNames.NameIfNew(method, Link.Epoch) : null,
            TimeoutOrCredit = timeoutOrCredit,
            Trace =
                trace is { IsTraced: true } ? TraceBytes.Write(trace.Parent, context)
                : activity is { IdFormat: ActivityIdFormat.W3C } ? TraceBytes.Write(activity.Context, context)
                : default,
            Baggage = trace is null ? default : trace.WriteBaggage(),
            Early = IsReserved,
            Context = trace?.Context is { } flowing ? flowing.Write() : default,
        };
        return frame.Begin(writer, kind);
    }

    public override string ToString() => Name is null ? Pid.ToString() : $"{Name} on {Link.Name}";
}
