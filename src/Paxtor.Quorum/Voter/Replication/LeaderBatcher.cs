using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Leases;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Telemetry;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Batches the requests that a leader gets in one turn of the loop. Its commands become one log entry. Its reads and
/// keep-alives share one read index.
/// </summary>
internal sealed class LeaderBatcher(
    QuorumVoterOptions options,
    TimeProvider clock,
    RaftNode raft,
    StoreStateMachine machine,
    MemoryCapacity memory,
    ClusterHistory history,
    LeaseDeadlines leases,
    LeaseCommands leaseCommands,
    Responder responder,
    PendingWrites writes,
    PendingReads reads,
    RefusalLogger refusals
)
{
    private readonly StoreShares shares = new(machine, options.StoreBytesMax, memory);
    private readonly TokenBaseGuard tokenBase = new(raft, machine, responder);
    private readonly ProtoWriter commands = new(4096);
    private readonly ProtoWriter own = new(256);
    private readonly List<LeaseId> endsMarked = [];
    private WriteBatch batch = new();
    private ReadIndexRound round = new();
    private ulong lastContext;

    /// <summary>
    /// The last entry of which a client was told, and its term. Later reads wait until it is applied.
    /// </summary>
    private (ulong Index, ulong Term) told;

    /// <summary>Whether a request of this batch must not wait for others.</summary>
    private bool isUrgent;
    private long batchNumber = 1;

    /// <summary>
    /// Whether the disks are so full that the store must not grow. Only sessions may still be written.
    /// </summary>
    public bool TakesOnlyDeletes { get; set; }

    /// <summary>
    /// The number of the batch that waits for the next request, to share its write to the disk; 0 if none does. No
    /// caller waits for the commit of its requests. After about 1 ms call <see cref="StopWaiting"/>.
    /// </summary>
    /// <remarks>
    /// A caller that releases one lock and then acquires another would otherwise wait for two writes. The second would
    /// begin only when the first has ended.
    /// </remarks>
    public long Waiting => batch.Origins.IsEmpty ? 0 : batchNumber;

    /// <summary>Proposes the batch at the end of this turn, also if no other request comes.</summary>
    public void StopWaiting() => isUrgent = !batch.Origins.IsEmpty;

    /// <summary>Answers the requests that wait, because this voter is stopping.</summary>
    public void Stop(string message)
    {
        foreach (ref readonly RequestOrigin origin in batch.Origins)
            responder.Answer(origin, ResponseStatus.NoQuorum, message);
        batch = new();
        commands.Clear();
    }

    /// <summary>Checks a request, and adds it to the batch of this turn.</summary>
    /// <param name="origin">The origin of the request.</param>
    /// <param name="operation">The operation that its frame names.</param>
    /// <param name="request">The encoded <c>StoreRequest</c> or <c>BackupQuestion</c>.</param>
    /// <param name="router">Routes requests that cannot be proposed.</param>
    public void Accept(
        in RequestOrigin origin,
        RequestOperation operation,
        ReadOnlySpan<byte> request,
        RequestRouter router
    )
    {
        if (operation == RequestOperation.Backup)
            AcceptRead(origin, operation, request);
        else if (!StoreCodec.Check(request, options.Limits, out StoreRequestKind kind, out string? refusal))
            responder.Answer(origin, ResponseStatus.Invalid, refusal);
        else if (operation != OperationOf(kind))
            responder.Answer(origin, ResponseStatus.Invalid, $"A request of kind {kind} was sent as {operation}.");
        else if (operation is RequestOperation.Read or RequestOperation.KeepAlive)
            AcceptRead(origin, operation, request);
        else if (
            raft.UncommittedBytes + commands.Length + request.Length > options.MaxUncommittedBytes
            && raft.UncommittedBytes > 0
        )
            Refuse(origin, "too many proposals are not yet committed");
        else if (kind == StoreRequestKind.GrantLease && machine.Leases.Count >= options.MaxLeases)
            Refuse(origin, $"the limit of {options.MaxLeases} leases has been reached");
        else if (TakesOnlyDeletes && shares.LimitOf(request) < options.StoreBytesMax)
            Refuse(origin, "the disks of the voters are full, so only deletes are accepted");
        else if (IsTooMuch(request, out long limit))
            RefuseAsFull(origin, limit);
        else if (kind == StoreRequestKind.RevokeLease)
            Revoke(origin, request, router);
        else if (kind != StoreRequestKind.Transaction || tokenBase.Admits(origin, request))
            Append(origin, kind, request, router);
    }

    /// <summary>Adds the end of leases to the commands of this turn.</summary>
    public void AddExpiry(ReadOnlySpan<LeaseExpiry> expired, RequestRouter router)
    {
        own.Clear();
        StoreCodec.WriteExpireLeases(own, raft.Term, expired);
        AddOwn(own.Written, router);
        foreach (LeaseExpiry lease in expired)
            endsMarked.Add(new LeaseId(lease.Lease));
    }

    /// <summary>Adds a command of <see cref="LeaseCommands"/> to those of this turn.</summary>
    public void AddOwn(ReadOnlySpan<byte> command, RequestRouter router)
    {
        SealIfFull(command.Length, router);
        commands.BytesAlways(BatchProto.CommandField, command);
        batch.Add(default);
        batch.LeaseCommands++;
        isUrgent = true;
    }

    /// <summary>Proposes the commands of this turn as one entry, and requests the read index for its reads.</summary>
    public void Seal(RequestRouter router)
    {
        if (!isUrgent && round.Items.Length == 0 && raft is { Role: RaftRole.Leader, TransferTarget: 0 })
        {
            TellOrder(batch);
            return;
        }

        SealWrites(router);
        SealReads(router);
    }

    private bool IsTooMuch(ReadOnlySpan<byte> request, out long limit)
    {
        limit = shares.NewJobs;
        long bytes = machine.StoredBytes + request.Length;
        if (bytes <= limit)
            return false;
        limit = shares.LimitOf(request);
        return bytes > limit;
    }

    private void AcceptRead(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request)
    {
        if (reads.Bytes + round.Bytes + request.Length > options.MaxUncommittedBytes)
            Refuse(origin, "too many reads are waiting for leader confirmation");
        else
            round.Add(origin, operation, request);
    }

    private void Revoke(in RequestOrigin origin, ReadOnlySpan<byte> request, RequestRouter router)
    {
        LeaseId lease = StoreCodec.ReadLease(request);
        if (history.DescribeRevocation(lease, origin.Connection?.Name, origin.IsForwarded) is { } note)
        {
            own.Clear();
            StoreCodec.WriteTransaction(own, note.ToTransaction());
            SealIfFull(own.Length + request.Length, router);
            commands.BytesAlways(BatchProto.CommandField, own.Written);
            batch.Add(default);
        }

        if (!leaseCommands.TryRevoke(origin, lease))
            Append(origin, StoreRequestKind.RevokeLease, request, router);
    }

    private void Append(
        in RequestOrigin origin,
        StoreRequestKind kind,
        ReadOnlySpan<byte> request,
        RequestRouter router
    )
    {
        SealIfFull(request.Length, router);
        if (kind == StoreRequestKind.RevokeLease)
        {
            LeaseId lease = StoreCodec.ReadLease(request);
            if (leases.MarkEnd(lease, raft.Term))
                endsMarked.Add(lease);
        }

        commands.BytesAlways(BatchProto.CommandField, request);
        batch.Add(origin);
        isUrgent |= !origin.MayWait || kind != StoreRequestKind.Transaction;
    }

    private void SealIfFull(int more, RequestRouter router)
    {
        if (batch.Origins.Length > 0 && commands.Length + more > options.MaxBatchBytes)
            SealWrites(router);
    }

    /// <summary>Proposes the commands so far, also if they could wait.</summary>
    public void SealWrites(RequestRouter router)
    {
        if (batch.Origins.Length == 0)
            return;
        ReadOnlyMemory<byte> data = commands.Written.ToArray();
        WriteBatch sealing = batch;
        batch = new();
        commands.Clear();
        isUrgent = false;
        batchNumber++;
        RaftProposeResult result = raft.TryPropose(RaftEntryKind.Normal, data, out ulong index);
        if (result == RaftProposeResult.Accepted)
        {
            sealing.Index = index;
            sealing.Term = raft.Term;
            sealing.ProposedAt = clock.GetTimestamp();
            writes.Add(sealing);
            TellOrder(sealing);
            if (sealing.IsTold)
                told = (index, raft.Term);
            QuorumMetrics.Proposals.Add(sealing.Origins.Length);
            QuorumMetrics.BatchSize.Record(sealing.Origins.Length);
            endsMarked.Clear();
            return;
        }

        foreach (LeaseId lease in endsMarked)
            leases.UnmarkEnd(lease);
        endsMarked.Clear();
        if (sealing.LeaseCommands > 0)
            leaseCommands.Completed(sealing.LeaseCommands, applied: false);
        GiveBack(sealing, data, result, router);
    }

    /// <summary>Tells the clients of a batch, each once, that later requests will see it.</summary>
    private void TellOrder(WriteBatch ordered)
    {
        foreach (ref readonly RequestOrigin origin in ordered.Origins[ordered.Told..])
        {
            if (!origin.TellOrder)
                continue;
            responder.TellOrder(origin);
            ordered.IsTold = true;
        }

        ordered.Told = ordered.Origins.Length;
    }

    /// <summary>Routes the requests of a refused batch again. The batch was never in the log.</summary>
    private void GiveBack(WriteBatch refused, ReadOnlyMemory<byte> data, RaftProposeResult result, RequestRouter router)
    {
        ProtoReader reader = new(data.Span);
        foreach (ref readonly RequestOrigin origin in refused.Origins)
        {
            BatchCodec.Next(ref reader, out ReadOnlySpan<byte> request);
            if (origin.Connection is null)
                continue;
            if (result == RaftProposeResult.TooMuchUncommitted)
                Refuse(origin, "too many proposals are not yet committed");
            else
                router.Route(origin, RequestOperation.Write, request);
        }
    }

    private void SealReads(RequestRouter router)
    {
        if (round.Items.Length == 0)
            return;
        ReadIndexRound sealing = round;
        round = new();
        sealing.Context = ++lastContext;
        sealing.AtLeast = told.Term == raft.Term ? told.Index : 0;
        RaftReadResult result = raft.RequestReadIndex(sealing.Context);
        if (result == RaftReadResult.Accepted)
        {
            reads.Add(sealing);
            return;
        }

        foreach (ref readonly ReadItem item in sealing.Items)
        {
            if (result == RaftReadResult.TooManyReads)
                Refuse(item.Origin, "too many reads are waiting for leader confirmation");
            else
                router.Route(item.Origin, item.Operation, sealing.Request(item));
        }
    }

    private void RefuseAsFull(in RequestOrigin origin, long limit)
    {
        const string Remedy = "If idle actors fill it, set NameOptions.IdleTimeout for their classes";
        string cause = memory.SmallestVoter is { } small
            ? $" for the memory of the voter {small}, which needs more"
            : "";
        string holds = $"the store is full{cause}: it holds {machine.StoredBytes} bytes, and";
        if (limit > shares.GrowingStates)
        {
            Refuse(origin, $"{holds} keys of this kind may fill it only up to {limit}. {Remedy}");
            return;
        }

        // Not as overloaded: clients repeat such requests, and delay all others meanwhile.
        string reason = $"{holds} states may grow only up to {limit}, half of its capacity";
        string remedy = "Delete states, or save a state that is no larger than before";
        if (limit == shares.NewJobs)
        {
            reason = $"{holds} jobs are accepted only up to {limit}";
            remedy = "Let the queues drain, or delete failed jobs or states";
        }

        refusals.Record(reason);
        responder.Answer(origin, ResponseStatus.Invalid, $"Request rejected: {reason}. {remedy}. {Remedy}.");
    }

    private void Refuse(in RequestOrigin origin, string reason)
    {
        refusals.Record(reason);
        responder.Answer(origin, ResponseStatus.Overloaded, $"Request rejected: {reason}.");
    }

    private static RequestOperation OperationOf(StoreRequestKind kind) =>
        kind switch
        {
            StoreRequestKind.Transaction or StoreRequestKind.GrantLease or StoreRequestKind.RevokeLease =>
                RequestOperation.Write,
            StoreRequestKind.ReadTransaction => RequestOperation.Read,
            StoreRequestKind.KeepAlive => RequestOperation.KeepAlive,
            _ => RequestOperation.None,
        };
}
