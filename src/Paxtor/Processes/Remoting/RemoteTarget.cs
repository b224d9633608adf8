using System.Diagnostics;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Processes;

/// <summary>A process of another node, by its pid or its local name there, and the options of calls to it.</summary>
internal sealed class RemoteTarget
{
    private readonly Remoting remoting;

    public RemoteTarget(Remoting remoting, NodeLink link, Pid pid, string? name, CallOptions options)
    {
        this.remoting = remoting;
        Link = link;
        Pid = pid;
        Name = name;
        Timeout = options.Timeout;
        TimeoutStamps = remoting.Sweeper.ToStamps(options.Timeout);
        TimeoutMs = options.Timeout < TimeSpan.Zero ? 0 : (ulong)Math.Max(1, options.Timeout.TotalMilliseconds);
    }

    public NodeLink Link { get; }

    /// <summary>The pid. The default value when <see cref="Name"/> is set.</summary>
    public Pid Pid { get; }

    public string? Name { get; }

    public TimeSpan Timeout { get; }

    /// <summary>The value of <see cref="Timeout"/> in timestamps of the clock.</summary>
    public long TimeoutStamps { get; }

    /// <summary>The value of <see cref="Timeout"/> in milliseconds, for the wire. 0 for no limit.</summary>
    public ulong TimeoutMs { get; }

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
        Span<byte> trace = stackalloc byte[TraceBytes.Length];
        CallFrame frame = new()
        {
            Id = id,
            Number = Pid.Number,
            Name = Name,
            Method = method.Id,
            TimeoutOrCredit = timeoutOrCredit,
            Trace = Activity.Current is { IdFormat: ActivityIdFormat.W3C } traced
                ? TraceBytes.Write(traced.Context, trace)
                : default,
        };
        writer.LimitBytes = Link.MaxFrameBytes;
        try
        {
            int mark = frame.Begin(writer, kind);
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

    public override string ToString() => Name is null ? Pid.ToString() : $"{Name} on {Link.Name}";
}
