using System.Text;
using Paxtor.Foundation.Wire;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>Where a job is in its life. The numbers are stored, and are those of <c>QueuedJobState</c>.</summary>
internal enum JobStage
{
    Scheduled = 1,
    Blocked,
    Ready,
    Running,
    Failed,
    Completed,
}

/// <summary>What was requested for a job while it ran. It takes effect when the attempt has ended.</summary>
internal enum JobStop
{
    None,
    Cancel,
    Delete,
}

/// <summary>The record of a queued job. All indexes and counts derive from these records.</summary>
/// <remarks>Times are milliseconds since 1970.</remarks>
internal sealed record StoredJob
{
    /// <summary>Part of the stored format: this error marks a job or run as cancelled.</summary>
    public const string CancelledError = "The job was cancelled.";

    /// <summary>What a store needs for a job's keys and numbers. Stored counts include it, so it is fixed.</summary>
    private const int Overhead = 600;

    public required string Id { get; init; }

    public JobStage Stage { get; init; }

    public byte[] Arguments { get; init; } = [];

    /// <summary>The key whose limit applies; empty for none.</summary>
    public string Key { get; init; } = "";

    /// <summary>The schedule of a recurring job.</summary>
    public Schedule? Recurrence { get; init; }

    /// <summary>Whether the application chose the id, which then stays taken for a while after completion.</summary>
    public bool HasOwnId { get; init; }

    /// <summary>Whether a declaration has written it last, rather than an enqueue.</summary>
    public bool IsDeclared { get; init; }

    /// <summary>The W3C id of the span that enqueued it.</summary>
    public string TraceParent { get; init; } = "";

    /// <summary>The request context of its enqueue. Empty for none.</summary>
    /// <seealso cref="StoredContext"/>
    public byte[] Context { get; init; } = [];

    public long Enqueued { get; init; }

    /// <summary>The due time of the current run. Retries keep it.</summary>
    public long Due { get; init; }

    /// <summary>During an extra run of a recurring job, its next regular due time; otherwise 0.</summary>
    public long NextDue { get; init; }

    /// <summary>
    /// The time by which its stage's index is sorted: when a scheduled or completed job leaves that stage, and when any
    /// other has entered it.
    /// </summary>
    public long At { get; init; }

    /// <summary>Orders one writer's jobs that have the same <see cref="At"/> or <see cref="Place"/>.</summary>
    public long Order { get; init; }

    /// <summary>Orders the jobs of a key. It grows like a fencing token, since the nodes' clocks differ.</summary>
    public long Place { get; init; }

    /// <summary>Whether it counts against the limit of its key.</summary>
    public bool IsAdmitted { get; init; }

    /// <summary>The attempts at the current run, including a running one.</summary>
    public int Attempts { get; init; }

    /// <summary>Whether the last attempt ended with its node's session.</summary>
    public bool WasLost { get; init; }

    /// <summary>Whether the current run has had an attempt that was postponed, and so does not count.</summary>
    public bool WasPostponed { get; init; }

    public string Error { get; init; } = "";

    /// <summary>The session of the running attempt.</summary>
    public long Lease { get; init; }

    /// <summary>The number of the worker that runs it, within its node.</summary>
    public int Worker { get; init; }

    /// <summary>The node of the latest attempt.</summary>
    public string Node { get; init; } = "";

    public JobStop Stop { get; init; }

    /// <summary>The job that replaces this one when its running attempt has ended.</summary>
    public StoredJob? Successor { get; init; }

    /// <summary>Null unless it recurs and has run.</summary>
    public LastRun? LastRun { get; init; }

    /// <summary>Whether it recurs, and no run has completed since an attempt failed.</summary>
    public bool IsFailing => Recurrence is not null && Stage != JobStage.Failed && Error is not ("" or CancelledError);

    /// <summary>The bytes that it counts against the backlog limit. Indexes repeat the id and the key.</summary>
    /// <remarks>Stored counts include it, so it cannot change. It leaves out the <see cref="Context"/>.</remarks>
    public long Size =>
        Overhead + Arguments.Length + Bytes(Error) + (4 * Bytes(Id)) + (2 * Bytes(Key)) + (Successor?.Size ?? 0);

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static StoredJob Decode(string id, ReadOnlySpan<byte> bytes)
    {
        StoredJobProto read = StoredJobProto.Read(bytes);
        if (!Enum.IsDefined((JobStage)read.Stage) || !StoredJobProto.Read(read.Successor).Successor.IsEmpty)
            throw new WireFormatException("it is not the record of a job");
        (string traceParent, byte[] context) = StoredContext.Decode(read);
        return new StoredJob
        {
            Id = id,
            Stage = (JobStage)read.Stage,
            Arguments = read.Arguments.ToArray(),
            Key = read.Key,
            Recurrence = read.Recurrence.IsEmpty ? null : Schedule.Decode(read.Recurrence),
            HasOwnId = read.HasOwnId,
            IsDeclared = read.IsDeclared,
            TraceParent = traceParent,
            Context = context,
            Enqueued = StoredTime.Check(read.Enqueued),
            Due = StoredTime.Check(read.Due),
            NextDue = StoredTime.Check(read.NextDue),
            At = StoredTime.Check(read.At),
            Order = read.Order,
            Place = read.Place,
            IsAdmitted = read.IsAdmitted,
            Attempts = read.Attempts,
            WasLost = read.WasLost,
            WasPostponed = read.WasPostponed,
            Error = read.Error,
            Lease = read.Lease,
            Worker = read.Worker,
            Node = read.Node,
            Stop = (JobStop)read.Stop,
            Successor = read.Successor.IsEmpty ? null : Decode(id, read.Successor),
            LastRun = read.LastRun.IsEmpty ? null : LastRun.Decode(read.LastRun),
        };
    }

    public byte[] Encode() =>
        new StoredJobProto
        {
            Stage = (int)Stage,
            Arguments = Arguments,
            Key = Key,
            Recurrence = Recurrence?.Encode(),
            HasOwnId = HasOwnId,
            IsDeclared = IsDeclared,
            TraceParent = StoredContext.Encode(this),
            IsContextCertain = true, // Only for nodes of protocol 2, which warn of a job without it.
            Enqueued = Enqueued,
            Due = Due,
            NextDue = NextDue,
            At = At,
            Order = Order,
            Place = Place,
            IsAdmitted = IsAdmitted,
            Attempts = Attempts,
            WasLost = WasLost,
            WasPostponed = WasPostponed,
            Error = Error,
            Lease = Lease,
            Worker = Worker,
            Node = Node,
            Stop = (int)Stop,
            Successor = Successor?.Encode(),
            LastRun = LastRun?.Encode(),
        }.ToArray();

    private static int Bytes(string text) => Encoding.UTF8.GetByteCount(text);
}
