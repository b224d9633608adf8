using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Access;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.History;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Routes each request. The leader accepts it, and a follower forwards it to its leader. Without a leader the request
/// waits for a while. Each request is answered once.
/// </summary>
internal sealed class RequestRouter(
    QuorumVoterOptions options,
    TimeProvider clock,
    Responder responder,
    Outbox outbox,
    QuorumVoter voter,
    RefusalLogger refusals,
    StoreStateMachine machine
)
{
    /// <summary>The maximum time-out of a request. Longer ones are reduced to it.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly RequestsAwaitingLeader held = new(responder);
    private readonly ForwardedRequests forwards = new(options.MaxRequests, clock.GetTimestamp());
    private long leaderlessSince = clock.GetTimestamp();
    private bool leaderless = true;

    /// <summary>The number of requests that are forwarded or wait for a leader.</summary>
    public int Waiting => held.Count + forwards.Count;

    /// <summary>Handles a request.</summary>
    public void OnRequest(PeerConnection from, in RequestFrame frame)
    {
        if (frame.Id == 0)
            throw new WireFormatException("a request has no id");
        if (frame.Operation is < RequestOperation.Write or > RequestOperation.Backup)
        {
            outbox.Answer(
                from,
                frame.Id,
                ResponseStatus.Invalid,
                $"{options.Name} knows no operation {(int)frame.Operation}.",
                default
            );
            return;
        }

        if (!responder.TryTake(from))
        {
            refusals.Record("too many requests in flight");
            outbox.Answer(from, frame.Id, ResponseStatus.Overloaded, "Too many requests are in flight.", default);
            return;
        }

        // A tenth less, so that the answer arrives before the client stops waiting.
        TimeSpan wait = TimeSpan.FromMilliseconds(
            Math.Min(frame.RemainingMilliseconds, MaxWait.TotalMilliseconds) * 0.9
        );
        RequestOrigin origin = new(
            from,
            from.Epoch,
            frame.Id,
            clock.GetTimestamp() + clock.ToTimestamp(wait),
            frame.Hops > 0,
            RequestTrace.Begin(frame, options.Name),
            ClientOf(from, frame)
        )
        {
            // A leader without a successor serves until it stops, and then drops what is not committed.
            TellOrder = frame.TellOrder && !voter.IsLeaving,
            MayWait = MayWait(frame),
        };
        if (frame.Operation == RequestOperation.Status)
            voter.AnswerStatus(origin);
        else
            Route(origin, frame.Operation, frame.Payload);
    }

    /// <summary>Routes a request that was counted before, also if it could not be proposed.</summary>
    public void Route(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request)
    {
        if (TryRoute(origin, operation, request))
            return;
        long now = clock.GetTimestamp();
        long deadline = Math.Min(
            origin.Deadline,
            (leaderless ? leaderlessSince : now) + clock.ToTimestamp(options.LeaderWait)
        );
        if (origin.IsForwarded || deadline <= now || voter.IsStopped)
            responder.Answer(
                origin,
                ResponseStatus.NoQuorum,
                leaderless ? "There is no leader with a quorum." : "This voter is not the leader."
            );
        else if (held.Bytes + request.Length > options.MaxUncommittedBytes)
            Refuse(origin, "too many requests are waiting for a leader");
        else
            held.Add(origin, operation, request, deadline);
    }

    /// <summary>
    /// Holds a request that this voter accepted as the leader, and cannot answer yet. It is routed again later.
    /// </summary>
    public void Hold(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request) =>
        held.Add(
            origin,
            operation,
            request,
            Math.Min(origin.Deadline, clock.GetTimestamp() + clock.ToTimestamp(options.LeaderWait))
        );

    /// <summary>Routes a held request again.</summary>
    public void RouteHeld(in HeldRequest request)
    {
        if (!TryRoute(request.Origin, request.Operation, request.Request))
            held.PutBack(request);
    }

    /// <summary>Asks the leader for the events of the cluster, for <see cref="QuorumVoter.OnReport"/>.</summary>
    public void AskForReport() =>
        TryRoute(
            new RequestOrigin(null, 0, 0, clock.GetTimestamp() + clock.ToTimestamp(MaxWait), IsForwarded: false),
            RequestOperation.Report,
            default
        );

    /// <summary>Handles the leader's answer to a forwarded request.</summary>
    public void OnResponse(PeerConnection from, in ResponseFrame frame)
    {
        if (!forwards.TryTake(from, frame.Id, out Forwarded forwarded))
            return;
        if (forwarded is { Operation: RequestOperation.Report, Origin.Connection: null })
        {
            if (frame.Status == ResponseStatus.Ok)
                voter.OnReport(VoterReport.Read(frame.Payload));
            return;
        }

        if (
            frame.Status == ResponseStatus.NoQuorum
            && forwarded.Origin.Deadline > clock.GetTimestamp()
            && !voter.IsStopped
        )
            Hold(forwarded); // it did nothing, so the next leader may get it
        else
            responder.Answer(forwarded.Origin, frame.Status, frame.Message, frame.Payload);
    }

    /// <summary>
    /// Abandons the requests that were forwarded over a connection, because they get no answer. Changes are answered
    /// with an unknown outcome, and other requests are routed again.
    /// </summary>
    /// <param name="connection">The connection.</param>
    /// <param name="reason">A sentence about what happened.</param>
    public void Abandon(PeerConnection connection, string reason)
    {
        int at = 0;
        while (forwards.TryTakeNext(ref at, connection, long.MaxValue, out Forwarded forwarded))
        {
            if (Changes(forwarded))
                responder.Answer(forwarded.Origin, ResponseStatus.Unknown, reason);
            else
                Hold(forwarded);
        }
    }

    /// <summary>Records whether there is a leader.</summary>
    public void SetLeaderless(bool value)
    {
        if (value && !leaderless)
            leaderlessSince = clock.GetTimestamp();
        leaderless = value;
    }

    /// <summary>Routes all held requests again.</summary>
    public void DrainHeld() => held.Drain(this);

    /// <summary>Answers overdue requests.</summary>
    public void Sweep(long now)
    {
        held.Sweep(now);
        int at = 0;
        while (forwards.TryTakeNext(ref at, null, now, out Forwarded forwarded))
            AnswerLost(forwarded, "The leader did not respond in time.");
    }

    /// <summary>Answers all requests, because this voter is stopping.</summary>
    public void FailAll(string message)
    {
        held.FailAll(message);
        int at = 0;
        while (forwards.TryTakeNext(ref at, null, long.MaxValue, out Forwarded forwarded))
            AnswerLost(forwarded, message);
    }

    /// <summary>See <see cref="Coordination.Transaction.LazyUnderPrefix"/>.</summary>
    private bool MayWait(in RequestFrame frame)
    {
        if (frame.LazyUnderPrefix.IsEmpty)
            return false;
        int queued = machine.CountUnder(frame.LazyUnderPrefix);
        // Each request that is not answered yet may be the release of one of the entries.
        return frame.TellOrder ? queued <= 1 : queued > responder.InFlight + 1;
    }

    private void AnswerLost(in Forwarded forwarded, string message) =>
        responder.Answer(
            forwarded.Origin,
            Changes(forwarded) ? ResponseStatus.Unknown : ResponseStatus.NoQuorum,
            message
        );

    /// <summary>Whether the leader may have changed something for a request, although its answer is lost.</summary>
    private static bool Changes(in Forwarded forwarded) =>
        forwarded.Operation is RequestOperation.Write or RequestOperation.ChangeMembers;

    private void Hold(in Forwarded forwarded) => Hold(forwarded.Origin, forwarded.Operation, forwarded.Request);

    private bool TryRoute(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request)
    {
        PeerConnection? leader = null;
        if (!voter.CanAccept && (origin.IsForwarded || (leader = voter.LeaderConnection) is null))
            return false;
        if (IsDenied(origin, operation, request))
            return true;
        if (leader is null)
        {
            voter.Accept(origin, operation, request);
            return true;
        }

        if (forwards.Bytes + request.Length > options.MaxUncommittedBytes)
        {
            Refuse(origin, "too much forwarded data is waiting for a response");
            return true;
        }

        ulong id = forwards.Add(origin, operation, request, leader);
        RequestFrame frame = new()
        {
            Id = id,
            Operation = operation,
            RemainingMilliseconds = (ulong)clock.Until(origin.Deadline).TotalMilliseconds,
            Hops = 1,
            Trace = origin.Trace is { } trace ? trace.Write(stackalloc byte[TraceBytes.Length]) : default,
            Client = origin.Client is { IsLimited: true } client ? client.Encoded : default,
        };
        if (id == 0)
        {
            Refuse(origin, "too many forwarded requests are pending");
            return true;
        }

        frame.WriteHead(outbox.Head, request.Length);
        origin.Trace?.Forwarded(leader.Name);
        if (outbox.TrySend(leader, request))
            return true;
        if (forwards.TryTake(leader, id, out Forwarded unsent))
            Refuse(unsent.Origin, "the connection to the leader has failed, or is congested");
        return true;
    }

    /// <summary>
    /// Returns the client of a request. If a voter forwards the request, its frame names the client, unless that is an
    /// operator.
    /// </summary>
    private RequestClient? ClientOf(PeerConnection from, in RequestFrame frame)
    {
        if (from.VoterId != 0 && frame.Hops > 0)
            return frame.Client.IsEmpty ? null : RequestClient.Read(frame.Client);
        return frame.Operation == RequestOperation.Write && options.Access.Describe(frame.Payload) is { } change
            ? new RequestClient(from.Name, from.Access) { Change = change }
            : from.Client;
    }

    /// <summary>
    /// Checks a request against the access of its client. The first voter does so, and the leader again: a follower
    /// that is behind may not know the sessions of other nodes yet.
    /// </summary>
    private bool IsDenied(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request)
    {
        if (
            origin.Client is not { IsLimited: true } client
            || operation
                is RequestOperation.Read
                    or RequestOperation.Backup
                    or RequestOperation.Members
                    or RequestOperation.ChangeMembers
                    or RequestOperation.Report
            || options.Access.Refuse(client.Access, client.Name, request, machine) is not { } denial
        )
        {
            return false;
        }

        responder.Answer(origin, ResponseStatus.Denied, denial);
        return true;
    }

    private void Refuse(in RequestOrigin origin, string reason)
    {
        refusals.Record(reason);
        responder.Answer(origin, ResponseStatus.Overloaded, $"Request rejected: {reason}.");
    }
}
