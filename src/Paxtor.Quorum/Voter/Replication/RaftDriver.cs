using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Leases;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Telemetry;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Drives the Raft core of a voter. At the end of each turn it takes the core's output, and does the work in the order
/// that <see cref="RaftOutput"/> requires: send, write, apply, answer.
/// </summary>
internal sealed class RaftDriver
{
    private readonly TimeProvider clock;
    private readonly PeerConnections connections;
    private readonly Outbox outbox;
    private readonly Responder responder;
    private readonly ILogWorker worker;
    private readonly ILogger logger;
    private readonly StoreStateMachine machine;
    private readonly LeaseDeadlines leases;
    private readonly ClusterHistory history;
    private readonly LeaseCommands leaseCommands;
    private readonly LeaderBatcher batcher;
    private readonly SnapshotTaker taker;
    private readonly BackupSource backups;
    private readonly RaftOutput output = new();
    private readonly ProtoWriter response = new(1024);
    private readonly ProtoWriter entries = new(4096);
    private readonly ulong oldEntries;
    private (ulong First, int Count) encoded;
    private ulong ledTerm;
    private ulong appliedTerm;
    private int leasesCounted;

    public RaftDriver(
        QuorumVoterOptions options,
        TimeProvider clock,
        RaftNode raft,
        StoreStateMachine machine,
        MemoryCapacity memory,
        ClusterHistory history,
        PeerConnections connections,
        Outbox outbox,
        Responder responder,
        RefusalLogger refusals,
        ILogWorker worker,
        ILogger logger
    )
    {
        this.clock = clock;
        this.connections = connections;
        this.outbox = outbox;
        this.responder = responder;
        this.worker = worker;
        this.logger = logger;
        this.machine = machine;
        this.history = history;
        oldEntries = raft.LastIndex;
        Raft = raft;
        Disk = new DiskSpeed(options, clock, raft, logger);
        leases = new LeaseDeadlines(machine, clock);
        machine.LeaseObserver = leases;
        leaseCommands = new LeaseCommands(options, machine, leases, responder);
        appliedTerm = raft.Snapshot.Term;
        Writes = new PendingWrites(responder);
        Reads = new PendingReads(responder);
        batcher = new LeaderBatcher(
            options,
            clock,
            raft,
            machine,
            memory,
            history,
            leases,
            leaseCommands,
            responder,
            Writes,
            Reads,
            refusals
        );
        taker = new SnapshotTaker(options, clock, raft, machine, worker, logger);
        backups = new BackupSource(options, clock, machine, responder, logger);
        SnapshotsOut = new SnapshotSender(options, clock, raft, outbox, worker, logger);
        SnapshotsIn = new SnapshotInstaller(options, raft, machine, outbox);
    }

    /// <summary>The core.</summary>
    public RaftNode Raft { get; }

    /// <summary>The snapshots that are sent to followers.</summary>
    public SnapshotSender SnapshotsOut { get; }

    /// <summary>The snapshot that this voter receives from the leader.</summary>
    public SnapshotInstaller SnapshotsIn { get; }

    /// <summary>The commands that this voter proposed, and whose outcome is not known yet.</summary>
    public PendingWrites Writes { get; }

    /// <summary>The reads that wait for their round.</summary>
    public PendingReads Reads { get; }

    /// <summary>The speed of this voter's disk.</summary>
    public DiskSpeed Disk { get; }

    /// <summary>The free space on this voter's disk.</summary>
    public DiskRoom Room
    {
        get;
        set
        {
            field = value;
            taker.Room = value;
            CheckLogs();
        }
    } = DiskRoom.Enough;

    /// <summary>Whether held requests should be routed again. The caller resets it.</summary>
    public bool RouteChanged { get; set; } = true;

    /// <summary>Called after each applied entry, with its index and term. For tests.</summary>
    public Action<ulong, ulong>? Applied { get; set; }

    /// <summary>Returns the name of a member; empty if it is not known.</summary>
    public required Func<ulong, string> NameOf { get; init; }

    /// <summary>Called after each entry with a list of members is applied.</summary>
    public required Action<RaftEntry> MembersApplied { get; init; }

    /// <summary>Called after a snapshot from the leader is restored.</summary>
    public required Action<RaftSnapshot> Restored { get; init; }

    /// <summary>Called before anything is written that may contain a list of members.</summary>
    public required Action BeforeFirstList { get; init; }

    /// <summary>The timestamp from which the core has had its role, term and leader.</summary>
    public long StatusSince { get; private set; }

    /// <summary>Whether this voter leads, and does not transfer its leadership.</summary>
    public bool CanAccept => Raft.Role == RaftRole.Leader && Raft.TransferTarget == 0;

    /// <summary>Whether another turn must follow at once.</summary>
    public bool WantsTurn => leaseCommands.HasWork && CanAccept && Raft.QuorumActive;

    /// <summary>Accepts a request as the leader.</summary>
    public void Accept(
        in RequestOrigin origin,
        RequestOperation operation,
        ReadOnlySpan<byte> request,
        RequestRouter router
    ) => batcher.Accept(origin, operation, request, router);

    /// <summary>Passes a message of another voter to the core.</summary>
    public void Step(in RaftMessage message)
    {
        Raft.Step(message);
        Disk.SeeCommit();
    }

    /// <summary>Ends a heartbeat interval.</summary>
    /// <param name="ticks">The ticks of the interval that were not reported to the core.</param>
    /// <param name="stoodStill">
    /// The time for which the loop stood still, as a difference of timestamps. 0 if it is not longer than an election
    /// time-out.
    /// </param>
    /// <param name="router">Routes requests that cannot be proposed.</param>
    public void Tick(int ticks, long stoodStill, RequestRouter router)
    {
        TickCore(ticks);
        long now = clock.GetTimestamp();
        if (stoodStill > 0)
            leases.ExtendAll(stoodStill);
        Disk.Tick(now, stoodStill > 0);
        CheckLogs();
        SnapshotsOut.Tick();
        backups.Tick();
        Writes.Sweep(now);
        Reads.Sweep(now);
        leaseCommands.Sweep(now);
        if (Raft.TransferTarget == 0 && Raft.QuorumActive)
            leaseCommands.Tick();
        taker.TakeIfDue();
        QuorumMetrics.Leases.Add(machine.Leases.Count - leasesCounted);
        leasesCounted = machine.Leases.Count;
    }

    /// <summary>Reports ticks to the core within a heartbeat interval.</summary>
    public void TickCore(int ticks)
    {
        for (int i = 0; i < ticks; i++)
            Raft.Tick();
    }

    /// <summary>
    /// Returns the active follower with the most entries, if it has the entries up to a given index on its disk;
    /// otherwise null.
    /// </summary>
    public PeerConnection? Successor(ulong beyond)
    {
        PeerConnection? best = null;
        ulong bestMatch = 0;
        foreach (ulong id in Raft.Configuration.Voters)
        {
            if (
                Raft.GetProgress(id) is not { Active: true, State: RaftPeerState.Replicate } progress
                || progress.Match < beyond
                || connections.Voter(id) is not { IsBound: true } voter
            )
                continue;
            if (best is null || progress.Match > bestMatch)
                (best, bestMatch) = (voter, progress.Match);
        }

        return best;
    }

    /// <summary>Records that a batch is durable.</summary>
    public void Persisted(ulong sequence)
    {
        Disk.End(sequence);
        Raft.Persisted(sequence);
    }

    /// <summary>Whether this voter leads, and knows when leases end.</summary>
    public bool HasDeadlines => leases.IsLeading;

    /// <summary>Whether a lease ends within a time, unless it is renewed. It looks at all leases.</summary>
    public bool HasLeaseEndingWithin(TimeSpan time)
    {
        long now = clock.GetTimestamp();
        foreach (LeaseRecord lease in machine.Leases)
        {
            if (leases.TimeLeft(lease, now) <= time)
                return true;
        }

        return false;
    }

    /// <summary>Writes the answer to a question for a <see cref="VoterReport"/>.</summary>
    public void WriteReport(ProtoWriter writer, in ReportQuestion question) => history.Write(writer, question, leases);

    /// <summary>Subtracts this voter's leases from the metrics, because it stops.</summary>
    public void Stop()
    {
        QuorumMetrics.Leases.Add(-leasesCounted);
        leasesCounted = 0;
        batcher.Stop("The voter stopped before it proposed the request.");
    }

    /// <inheritdoc cref="LeaderBatcher.Waiting"/>
    public long WaitingBatch => batcher.Waiting;

    /// <inheritdoc cref="LeaderBatcher.StopWaiting"/>
    public void StopWaiting() => batcher.StopWaiting();

    /// <summary>
    /// Begins to transfer the leadership. Use it instead of the core's method: clients were told that later requests
    /// see the batch that waits, so it must be in the log that the successor takes over.
    /// </summary>
    public bool HandOver(ulong successor, RequestRouter router)
    {
        batcher.SealWrites(router);
        return Raft.TransferLeadership(successor);
    }

    /// <summary>Answers the revocations of large leases, because this voter is stopping.</summary>
    public void FailRevocations(string message) => leaseCommands.Stop(message);

    /// <summary>Records that a snapshot of this voter's state is durable.</summary>
    public void SnapshotSaved(ulong index) => taker.OnSaved(index);

    /// <summary>Records that a snapshot of this voter's state could not be written.</summary>
    public void SnapshotRefused(Exception error) => taker.OnRefused(error);

    /// <summary>Ends a turn: proposes the requests of the turn, and does the work of the core's output.</summary>
    public void RunTurn(RequestRouter router)
    {
        if (Disk.Stalls || Disk.IsBehind)
            StepAside(router);

        // One step a turn, so that other requests are handled between two steps.
        if (WantsTurn)
            leaseCommands.Propose(batcher, router);
        do
        {
            if (RouteChanged)
            {
                RouteChanged = false;
                router.DrainHeld();
            }

            batcher.Seal(router);
        } while (DoOutput(router));
    }

    /// <summary>
    /// Returns whether to end the watches, which get a change only once this voter's disk has it. Their clients open
    /// them again, on the leader if they reach it.
    /// </summary>
    public bool ShedsWatches()
    {
        if (Raft.Role == RaftRole.Leader || !Disk.IsBehind)
            return Disk.Stalls;
        Disk.IsBehind = false;
        return true;
    }

    /// <summary>
    /// Transfers leadership to the first follower that gets ahead of this voter's disk. A leader answers only what it
    /// has written itself, and no election would replace it, because its followers still hear it.
    /// </summary>
    private void StepAside(RequestRouter router)
    {
        if (!CanAccept || Successor(beyond: Raft.DurableIndex + 1) is not { } successor)
            return;
        Disk.IsBehind = false;
        if (HandOver(successor.VoterId, router))
            VoterLogMessages.DiskBehind(logger, successor.Name);
    }

    /// <summary>
    /// Checks whether so many logs are nearly full that no majority might be able to write soon. Then not even the
    /// deletes that free space would work.
    /// </summary>
    public void CheckLogs()
    {
        int full = Room.IsLogNearlyFull ? 1 : 0,
            able = 1 - full;
        foreach (ulong id in Raft.Configuration.Voters)
        {
            if (connections.Voter(id) is not { IsConnected: true } voter)
                continue;
            if (voter.IsLogNearlyFull)
                full++;
            else
                able++;
        }

        batcher.TakesOnlyDeletes = full > 0 && able < Raft.Configuration.QuorumSize;
    }

    private bool DoOutput(RequestRouter router)
    {
        if (!Raft.TakeOutput(output))
            return false;
        encoded = default;
        foreach (ref readonly RaftMessage message in output.Messages)
            Send(message);
        if (!output.Persist.IsEmpty)
            Persist(output.Persist);
        if (output.StatusChanged)
            OnStatusChanged();
        if (output.RestoreSnapshot is { } restored)
            Restore(restored);
        foreach (ref readonly RaftEntry entry in output.Committed.Span)
            Apply(entry);
        foreach (ref readonly RaftReadState state in output.ReadStates)
            OnReadState(state, router);
        ServeReads(router);
        return true;
    }

    private void Send(in RaftMessage message)
    {
        if (connections.Voter(message.To) is not { IsConnected: true, IsBound: true } to)
        {
            Raft.PeerUnreachable(message.To);
            return;
        }

        if (message.Type == RaftMessageType.InstallSnapshot)
        {
            SnapshotsOut.Begin(to, message);
            return;
        }

        ReadOnlySpan<byte> body = EncodeEntries(message.Entries.Span);
        RaftCodec.WriteHead(outbox.Head, message);
        if (!outbox.TrySend(to, body))
            Raft.PeerUnreachable(message.To);
    }

    /// <summary>Encodes entries, once in a turn for all followers that need the same ones.</summary>
    private ReadOnlySpan<byte> EncodeEntries(ReadOnlySpan<RaftEntry> slice)
    {
        if (slice.IsEmpty)
            return default;
        if (encoded == (slice[0].Index, slice.Length))
            return entries.Written;
        encoded = (slice[0].Index, slice.Length);
        entries.Clear();
        int most = outbox.MaxFrameBytes - 256;
        for (int i = 0; i < slice.Length; i++)
        {
            int before = entries.Length;
            RaftCodec.WriteEntries(entries, slice.Slice(i, 1));
            if (entries.Length <= most)
                continue;

            // Many small entries may not fit a frame, because each needs some bytes more. The rest counts as lost, and
            // is sent again.
            entries.Truncate(before);
            break;
        }

        return entries.Written;
    }

    private void Persist(in RaftPersistBatch batch)
    {
        if (!Raft.Configuration.Data.IsEmpty)
            BeforeFirstList();
        Disk.Begin(batch);
        worker.Enqueue(new PersistBatch(batch, batch.Snapshot is { } snapshot ? SnapshotsIn.For(snapshot) : null));
    }

    private void OnStatusChanged()
    {
        RouteChanged = true;
        StatusSince = clock.GetTimestamp();
        if (Raft.Role == RaftRole.Leader && Raft.Term == ledTerm)
            return;
        if (Raft.Role == RaftRole.Leader)
            Disk.BeginLeading();
        leases.StopLeading();
        Reads.StopLeading();
        leaseCommands.Stop("The leader was replaced while it was revoking the lease.");
        SnapshotsOut.CancelAll();
        backups.StopLeading();
        ledTerm = Raft.Role == RaftRole.Leader ? Raft.Term : 0;
    }

    private void Restore(RaftSnapshot snapshot)
    {
        SnapshotData data = SnapshotsIn.For(snapshot);
        Writes.FailUpTo(snapshot.Index);
        machine.Restore(data.State!.Value);
        appliedTerm = snapshot.Term;
        taker.OnRestored();
        VoterLogMessages.SnapshotInstalled(logger, snapshot.Index, SnapshotsIn.SenderName, data.LengthBytes);
        SnapshotsIn.Release(snapshot);
        Restored(snapshot);
        Applied?.Invoke(snapshot.Index, snapshot.Term);
    }

    private void Apply(in RaftEntry entry)
    {
        WriteBatch? batch = Writes.TakeFor(entry.Index, entry.Term);
        if (!leases.IsLeading && Raft.Role == RaftRole.Leader && entry.Term == Raft.Term)
            leases.BeginLeading(entry.Term, appliedTerm);
        history.BeginEntry(entry.Index, isNew: entry.Index > oldEntries);
        if (entry.Term != appliedTerm)
            history.OnTerm(entry.Term, entry.Term == Raft.Term ? NameOf(Raft.Leader) : "");
        appliedTerm = entry.Term;
        if (entry.Kind == RaftEntryKind.Normal)
            ApplyCommands(entry, batch is null ? default : batch.Origins);
        else if (entry.Kind == RaftEntryKind.Configuration)
            MembersApplied(entry);
        if (batch is not null)
        {
            QuorumMetrics.CommitDuration.Record(clock.GetElapsedTime(batch.ProposedAt).TotalSeconds);
            if (batch.LeaseCommands > 0 && leases.IsLeading && batch.Term == Raft.Term)
            {
                leaseCommands.Completed(batch.LeaseCommands, applied: true);
                RouteChanged = true; // renewals may be waiting for it
            }
        }

        taker.OnApplied(entry);
        Applied?.Invoke(entry.Index, entry.Term);
    }

    private void ApplyCommands(in RaftEntry entry, Span<RequestOrigin> origins)
    {
        ProtoReader reader = new(entry.Data.Span);
        for (int i = 0; BatchCodec.Next(ref reader, out ReadOnlySpan<byte> command); i++)
        {
            if (i >= origins.Length || !origins[i].IsWaiting)
            {
                machine.Apply(command, entry.Term, null);
                continue;
            }

            response.Clear();
            machine.Apply(command, entry.Term, response);
            responder.Answer(origins[i], ResponseStatus.Ok, null, response.Written);
        }
    }

    private void OnReadState(in RaftReadState state, RequestRouter router)
    {
        if (state.Confirmed)
        {
            Reads.Confirm(state.Context, state.Index);
            return;
        }

        if (Reads.TakeFailed(state.Context) is not { } round)
            return;
        foreach (ref readonly ReadItem item in round.Items)
            router.Route(item.Origin, item.Operation, round.Request(item));
    }

    private void ServeReads(RequestRouter router)
    {
        while (Reads.TakeReady(Raft.Applied) is { } round)
        {
            foreach (ref readonly ReadItem item in round.Items)
            {
                if (!item.Origin.IsWaiting)
                    continue;
                ReadOnlySpan<byte> request = round.Request(item);
                if (round.IsOutdated || (item.Operation == RequestOperation.KeepAlive && !leases.IsLeading))
                    router.Route(item.Origin, item.Operation, request);
                else
                    Serve(item, request, router);
            }
        }
    }

    private void Serve(in ReadItem item, ReadOnlySpan<byte> request, RequestRouter router)
    {
        response.Clear();
        if (item.Operation == RequestOperation.Backup)
        {
            backups.Answer(item.Origin, request, response);
            return;
        }

        if (item.Operation == RequestOperation.Read)
        {
            machine.Read(request, response);
        }
        else
        {
            Coordination.LeaseId lease = StoreCodec.ReadLease(request);
            switch (leases.TryRenew(lease, out long seconds))
            {
                case LeaseRenewal.Renewed:
                    StoreCodec.WriteLeaseResult(response, seconds);
                    break;
                case LeaseRenewal.MustVoid:
                    router.Hold(item.Origin, item.Operation, request);
                    return;
                default:
                    StoreCodec.WriteError(response, new Coordination.LeaseNotFoundException(lease));
                    break;
            }
        }

        responder.Answer(item.Origin, ResponseStatus.Ok, null, response.Written);
    }
}
