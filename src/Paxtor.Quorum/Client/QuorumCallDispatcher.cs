using System.Diagnostics;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Client;

/// <summary>
/// Sends the calls of this node to the voters. Each call completes with its answer, or with an error if none comes.
/// </summary>
/// <remarks>
/// The main rule: a call that changes something is sent again only if the earlier copy did nothing, because it could
/// not be sent or was refused. If there is no answer in time, or the connection breaks, its outcome is unknown. Reads
/// and keep-alives are sent to another voter, within the time-out.
/// </remarks>
internal sealed class QuorumCallDispatcher(EventLoop loop, VoterSet voters, QuorumStoreOptions options)
{
    private readonly SlotTable<StoreCall> inFlight = new(options.MaxInFlight, loop.Random);

    /// <summary>The unanswered calls. All have the same time-out, so they are ordered by deadline.</summary>
    private readonly LinkedList<StoreCall> deadlines = new();

    /// <summary>The calls that are not sent yet.</summary>
    private readonly LinkedList<StoreCall> queue = new();
    private readonly ProtoWriter head = new(64);
    private readonly ProtoWriter payload = new(4096);
    private readonly long timeoutTicks = loop.Time.ToTimestamp(options.RequestTimeout);
    private bool closed;

    /// <summary>The number of unanswered calls.</summary>
    public int Outstanding => deadlines.Count;

    /// <summary>Whether calls wait to be sent.</summary>
    public bool HasQueued => queue.Count > 0;

    /// <summary>Begins a call. If it is refused, it is complete when this method returns.</summary>
    public StoreCall Submit(
        CallKind kind,
        Transaction? transaction,
        LeaseId lease,
        TimeSpan timeToLive,
        string? refusal,
        LeaderExchange? exchange = null
    )
    {
        long now = loop.Time.GetTimestamp();
        loop.AssertCurrent();
        StoreCall call = new(loop)
        {
            Kind = kind,
            Transaction = transaction,
            Lease = lease,
            TimeToLive = timeToLive,
            Deadline = now + timeoutTicks,
            Exchange = exchange,
        };
        if (refusal is not null)
        {
            call.SetException(new InvalidStoreRequestException(refusal));
            return call;
        }

        if (closed)
        {
            call.SetException(new NoQuorumException("The request was not sent: the node is shutting down."));
            return call;
        }

        deadlines.AddLast(call.InDeadlines);
        ClientMetrics.Active.Add(1);

        // A renewal goes first. Behind the other calls it could be late under overload. The node would lose its
        // session, and with it what the other calls ask for.
        bool first = kind == CallKind.KeepAlive;
        if ((queue.Count > 0 && !first) || !TryStart(call, now))
        {
            if (first)
                queue.AddFirst(call.InQueue);
            else if (queue.Count >= options.MaxQueued)
                Fail(
                    call,
                    new NoQuorumException(
                        $"The request was not sent: the limit of {queue.Count} queued requests has been reached."
                    )
                );
            else
                queue.AddLast(call.InQueue);
        }

        return call;
    }

    /// <summary>Sends the waiting calls, as far as possible.</summary>
    public void Pump(long now)
    {
        while (queue.First?.Value is { } call)
        {
            if (!TryStart(call, now))
                return;
            queue.Remove(call.InQueue);
            if (call.Id == 0)
                throw new InvalidOperationException("A call left the queue without being sent.");
        }
    }

    /// <summary>Handles the answer of a voter.</summary>
    /// <exception cref="WireFormatException">The answer does not fit the call.</exception>
    public void OnResponse(VoterLink voter, ResponseFrame response, long now)
    {
        StoreCall? call = inFlight.Find(response.Id);
        if (call is null)
            return;
        if (call.Voter != voter)
            throw new WireFormatException("a response came from a voter to which the request was not sent");
        switch (response.Status)
        {
            case ResponseStatus.Ok:
                OnAnswer(call, voter, response.Payload, now);
                break;
            case ResponseStatus.Ordered:
                call.Transaction?.Ordered?.TrySetResult(true);
                return;
            case ResponseStatus.NoQuorum:
                voters.Pause(voter, now, options.RetryPause);
                Repeat(call);
                break;
            case ResponseStatus.Overloaded:
                // Other voters would forward to the overloaded leader, so pause them all.
                foreach (VoterLink each in voters.All)
                    voters.Pause(each, now, options.RetryPause);
                Repeat(call);
                break;
            case ResponseStatus.Invalid:
                Fail(
                    call,
                    new InvalidStoreRequestException(
                        response.Message ?? "The request violates a rule or a limit of the store."
                    )
                );
                break;
            case ResponseStatus.Denied:
                Fail(
                    call,
                    new PermissionDeniedException(response.Message ?? "This node's credential does not permit this.")
                    {
                        IsFinal = true,
                    }
                );
                break;
            default:
                voters.Pause(voter, now, options.RetryPause);
                FailOrRetry(call, $"{voter.Name} does not know its outcome: {response.Message}", repeat: true);
                break;
        }

        Pump(now);
    }

    /// <summary>Abandons the calls that were sent to a voter, because they get no answer.</summary>
    /// <param name="voter">The voter.</param>
    /// <param name="reason">What happened before it answered.</param>
    public void OnVoterLost(VoterLink voter, string reason)
    {
        for (int i = 0; i < inFlight.Range; i++)
        {
            if (inFlight.At(i) is { } call && call.Voter == voter)
                FailOrRetry(call, $"{reason} before it responded", repeat: true);
        }
    }

    /// <summary>
    /// Ends overdue calls, and sends those that a silent voter has to another one if they may be repeated.
    /// </summary>
    public void Sweep(long now)
    {
        while (deadlines.First?.Value is { } call && call.Deadline <= now)
        {
            string asked = call.Voter is { } voter
                ? $"{voter.Name} did not respond"
                : "no voter with a quorum could be reached";
            FailOrRetry(call, $"{asked} within {options.RequestTimeout.TotalSeconds} s", repeat: false);
        }

        if (voters.HasQuorum(now))
        {
            foreach (VoterLink voter in voters.All)
            {
                if (voter.Status.HasQuorum && !voters.HasQuorum(voter, now))
                    RepeatReadsOf(voter);
            }
        }

        Pump(now);
    }

    /// <summary>Ends all calls, and refuses new ones.</summary>
    public void Close()
    {
        closed = true;
        while (deadlines.First?.Value is { } call)
            FailOrRetry(call, "the node stopped before a response arrived", repeat: false);
    }

    private void RepeatReadsOf(VoterLink voter)
    {
        for (int i = 0; i < inFlight.Range; i++)
        {
            if (inFlight.At(i) is { IsMutating: false } call && call.Voter == voter)
                Repeat(call);
        }
    }

    /// <summary>Sends a waiting call. Returns false if that is not possible now.</summary>
    private bool TryStart(StoreCall call, long now)
    {
        Span<byte> trace = stackalloc byte[TraceBytes.Length];
        while (!inFlight.IsFull && voters.Choose(now) is { } voter)
        {
            Encode(call);
            ulong id = inFlight.Add(call);
            head.Clear();
            RequestFrame frame = new()
            {
                Id = id,
                Operation = call.Operation,
                RemainingMilliseconds = (ulong)
                    Math.Max(1, loop.Time.GetElapsedTime(now, call.Deadline).TotalMilliseconds),
                Trace = call.Transaction?.Trace is { IdFormat: ActivityIdFormat.W3C } traced
                    ? TraceBytes.Write(traced.Context, trace)
                    : default,
                TellOrder = call.Transaction?.Ordered is not null,
                LazyUnderPrefix = call.Transaction is { } transaction ? transaction.LazyUnderPrefix.Span : default,
            };
            frame.WriteHead(head, payload.Length);
            if (voters.TrySend(voter, head.Written, payload.Written))
            {
                call.Id = id;
                call.Voter = voter;
                return true;
            }

            inFlight.Remove(id);
            voters.Pause(voter, now, options.RetryPause);
        }

        return false;
    }

    private void Encode(StoreCall call)
    {
        payload.Clear();
        switch (call.Kind)
        {
            case CallKind.Read or CallKind.Write:
                StoreCodec.WriteTransaction(payload, call.Transaction!);
                break;
            case CallKind.GrantLease:
                StoreCodec.WriteGrantLease(payload, call.Lease, call.TimeToLive);
                break;
            case CallKind.KeepAlive:
                StoreCodec.WriteKeepAlive(payload, call.Lease);
                break;
            case CallKind.RevokeLease:
                StoreCodec.WriteRevokeLease(payload, call.Lease);
                break;
            case CallKind.Members or CallKind.ChangeMembers or CallKind.Report or CallKind.Backup:
                payload.Raw(call.Exchange!.Request.Span);
                break;
            default:
                throw new InvalidOperationException($"A call of kind {call.Kind} cannot be sent.");
        }
    }

    private void OnAnswer(StoreCall call, VoterLink voter, ReadOnlySpan<byte> answer, long now)
    {
        TransactionResult? result = null;
        TimeSpan timeToLive = default;
        StoreException? error = call.Exchange is null ? StoreCodec.ReadError(answer) : null;
        if (call.Exchange is { } exchange)
            exchange.Read(answer);
        else if (error is null)
        {
            if (call.Kind is CallKind.Read or CallKind.Write)
                result = StoreCodec.ReadTransactionResult(answer);
            else
                timeToLive = StoreCodec.ReadLeaseResult(answer);
        }

        voter.OnProof(now);
        Detach(call);
        Ended(call, now);
        if (error is not null)
            call.SetException(error);
        else if (result is not null)
            call.SetResult(result);
        else
            call.SetResult(timeToLive);
    }

    /// <summary>
    /// Abandons the wait for an answer. A change that was sent ends with an unknown outcome. A read or keep-alive that
    /// was sent is sent again if <paramref name="repeat"/> is true. Every other call ends with "no quorum".
    /// </summary>
    private void FailOrRetry(StoreCall call, string reason, bool repeat)
    {
        if (call.Id != 0 && call.IsMutating)
            Fail(call, new OutcomeUnknownException($"The outcome of the request is unknown: {reason}."));
        else if (repeat && call.Id != 0)
            Repeat(call);
        else
            Fail(call, new NoQuorumException($"The request was not executed: {reason}."));
    }

    private void Repeat(StoreCall call)
    {
        Detach(call);
        queue.AddFirst(call.InQueue);
    }

    private void Fail(StoreCall call, StoreException error)
    {
        if (call.Id != 0)
            Detach(call);
        else if (call.InQueue.List is not null)
            queue.Remove(call.InQueue);
        Ended(call, loop.Time.GetTimestamp());
        call.SetException(error);
    }

    private void Ended(StoreCall call, long now)
    {
        deadlines.Remove(call.InDeadlines);
        ClientMetrics.Active.Add(-1);
        if (ClientMetrics.Duration.Enabled)
            ClientMetrics.Duration.Record(loop.Time.GetElapsedTime(call.Deadline - timeoutTicks, now).TotalSeconds);
    }

    private void Detach(StoreCall call)
    {
        inFlight.Remove(call.Id);
        call.Id = 0;
        call.Voter = null;
    }
}
