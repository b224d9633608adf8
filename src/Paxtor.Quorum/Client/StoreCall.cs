using System.Runtime.ExceptionServices;
using System.Threading.Tasks.Sources;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Client;

/// <summary>The kinds of calls.</summary>
internal enum CallKind
{
    Write,
    Read,
    GrantLease,
    KeepAlive,
    RevokeLease,
    Members,
    ChangeMembers,
    Report,
    Backup,
}

/// <summary>A call of the store: its request, its result, and the continuation of its caller.</summary>
[OnLoop]
internal sealed class StoreCall(EventLoop loop)
    : LoopItem,
        IValueTaskSource<TransactionResult>,
        IValueTaskSource<TimeSpan>,
        IValueTaskSource
{
    private Action<object?>? continuation;
    private object? continuationState;
    private TransactionResult? transactionResult;
    private TimeSpan timeToLiveResult;
    private Exception? error;
    private bool completed;

    public CallKind Kind { get; init; }

    public Transaction? Transaction { get; init; }

    public LeaseId Lease { get; init; }

    /// <summary>Grant: the requested time to live.</summary>
    public TimeSpan TimeToLive { get; init; }

    /// <summary>What a call sends and gets that is not about the store; null for other calls.</summary>
    public LeaderExchange? Exchange { get; init; }

    /// <summary>The timestamp at which the call times out.</summary>
    public long Deadline { get; init; }

    /// <summary>The voter it was sent to; null while it waits to be sent.</summary>
    public VoterLink? Voter { get; set; }

    /// <summary>Its id on that voter; 0 while it waits. Each time it is sent it gets a new one.</summary>
    public ulong Id { get; set; }

    /// <summary>Its node in the list of unanswered calls, by deadline.</summary>
    public LinkedListNode<StoreCall> InDeadlines => field ??= new(this);

    /// <summary>Its node in the queue of calls that wait to be sent.</summary>
    public LinkedListNode<StoreCall> InQueue => field ??= new(this);

    /// <summary>
    /// Whether a second copy could do harm. A second renewal of a lease does none, because the caller counts the time
    /// to live from its call.
    /// </summary>
    public bool IsMutating =>
        Kind is not (CallKind.Read or CallKind.KeepAlive or CallKind.Members or CallKind.Report or CallKind.Backup);

    /// <summary>The operation that is sent to the voter.</summary>
    public RequestOperation Operation =>
        Kind switch
        {
            CallKind.Read => RequestOperation.Read,
            CallKind.KeepAlive => RequestOperation.KeepAlive,
            CallKind.Members => RequestOperation.Members,
            CallKind.ChangeMembers => RequestOperation.ChangeMembers,
            CallKind.Report => RequestOperation.Report,
            CallKind.Backup => RequestOperation.Backup,
            _ => RequestOperation.Write,
        };

    public ValueTask<TransactionResult> TransactionTask => new(this, 0);

    public ValueTask<TimeSpan> TimeToLiveTask => new(this, 0);

    public ValueTask Task => new(this, 0);

    public void SetResult(TransactionResult result)
    {
        transactionResult = result;
        Complete();
    }

    public void SetResult(TimeSpan timeToLive)
    {
        timeToLiveResult = timeToLive;
        Complete();
    }

    public void SetException(StoreException exception)
    {
        error = exception;
        Complete();
    }

    public override void Run()
    {
        Action<object?> action = continuation
            ?? throw new InvalidOperationException("A call without a continuation was queued.");
        object? state = continuationState;
        continuation = null;
        continuationState = null;
        action(state);
    }

    private void Complete()
    {
        if (completed)
            throw new InvalidOperationException("A call was completed twice.");
        if (Id != 0 || InDeadlines.List is not null || InQueue.List is not null)
            throw new InvalidOperationException("A call was completed while it was still under way.");
        completed = true;
        if (continuation is not null)
            loop.Post(this);
    }

    public ValueTaskSourceStatus GetStatus(short token) =>
        !completed ? ValueTaskSourceStatus.Pending
        : error is null ? ValueTaskSourceStatus.Succeeded
        : ValueTaskSourceStatus.Faulted;

    TransactionResult IValueTaskSource<TransactionResult>.GetResult(short token)
    {
        ThrowUnlessSucceeded();
        return transactionResult!;
    }

    TimeSpan IValueTaskSource<TimeSpan>.GetResult(short token)
    {
        ThrowUnlessSucceeded();
        return timeToLiveResult;
    }

    void IValueTaskSource.GetResult(short token) => ThrowUnlessSucceeded();

    public void OnCompleted(
        Action<object?> continuation,
        object? state,
        short token,
        ValueTaskSourceOnCompletedFlags flags
    )
    {
        loop.AssertCurrent();
        if (this.continuation is not null)
            throw new InvalidOperationException("A call is awaited once.");
        this.continuation = continuation;
        continuationState = state;
        if (completed)
            loop.Post(this);
    }

    private void ThrowUnlessSucceeded()
    {
        if (!completed)
            throw new InvalidOperationException("The result was asked for before it was there.");
        if (error is not null)
            ExceptionDispatchInfo.Throw(error);
    }
}

/// <summary>A call to the leader that is not about the store: what it sends, and what it gets.</summary>
/// <param name="request">The payload; empty for a question without one.</param>
internal abstract class LeaderExchange(ReadOnlyMemory<byte> request)
{
    /// <summary>The payload of the request.</summary>
    public ReadOnlyMemory<byte> Request => request;

    /// <summary>Reads the answer of the leader.</summary>
    /// <exception cref="Foundation.Wire.WireFormatException">It is malformed.</exception>
    public abstract void Read(ReadOnlySpan<byte> answer);
}

/// <summary>A call about the members of the quorum.</summary>
/// <param name="command">The command; empty for a question.</param>
internal sealed class MembersExchange(ReadOnlyMemory<byte> command) : LeaderExchange(command)
{
    /// <summary>The answer of the leader.</summary>
    public MembershipView? Answer { get; private set; }

    public override void Read(ReadOnlySpan<byte> answer) => Answer = MembershipView.Read(answer);
}

/// <summary>A question for the events of the cluster.</summary>
internal sealed class ReportExchange(in ReportQuestion question) : LeaderExchange(question.ToBytes())
{
    /// <summary>The answer of the leader.</summary>
    public VoterReport? Answer { get; private set; }

    public override void Read(ReadOnlySpan<byte> answer) => Answer = VoterReport.Read(answer);
}
