using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Transport;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// A voter of the embedded quorum. It runs on an event loop, and never blocks. It sends frames through an
/// <see cref="INetwork"/>, writes through an <see cref="ILogWorker"/>, and uses the clock of the loop. So the simulator
/// runs the same code.
/// </summary>
/// <remarks>
/// During a turn of the loop, the voter handles frames, ticks and reports of the worker, and gathers requests. At the
/// end of the turn it proposes the requests as one entry, and sends appends. Then it begins its own write, applies
/// committed entries, and answers requests. Last, it sends changes to watches, and flushes the network once. A change
/// is acknowledged when it is durable on a majority and applied here.
/// </remarks>
internal sealed partial class QuorumVoter : INetworkHandler
{
    /// <summary>
    /// Set in the ids of requests that a voter forwards. So their answers differ from those to a client in the same
    /// node.
    /// </summary>
    public const ulong VoterRequestBit = 1UL << 63;

    private static readonly TimeSpan WaitingLogPause = TimeSpan.FromSeconds(10);

    /// <summary>The time in which a follower applies what it has missed, before it asks for the events.</summary>
    private static readonly TimeSpan HistoryDelay = TimeSpan.FromSeconds(1);

    private readonly QuorumVoterOptions options;
    private readonly EventLoop loop;
    private readonly INetwork network;
    private readonly ILogWorker worker;
    private readonly IQuorumVoterEvents owner;
    private readonly ILogger logger;
    private readonly TimeProvider clock;
    private readonly LocalLink local;
    private readonly Outbox outbox;
    private readonly PeerConnections connections;
    private readonly Responder responder;
    private readonly RefusalLogger refusals;
    private readonly RequestRouter router;
    private readonly WatchServer watches;
    private readonly FormationProblems problems;
    private readonly FormationProtocol formation;
    private readonly SoleVoterGuard guard;
    private readonly VoterStatusBroadcaster status;
    private readonly LoopTimer ticker;
    private readonly ElectionTimer elections;
    private readonly LeaderDelays delays;
    private readonly Wake wake;
    private RecoveredState? recovered;
    private RaftDriver? driver;
    private MembershipLeader? membership;

    /// <summary>The configuration of the core from which <see cref="Members"/> was read.</summary>
    private RaftConfiguration? configuration;

    /// <summary>The last committed list of members that was applied, or was in a restored snapshot.</summary>
    private QuorumMembers? appliedMembers;

    /// <summary>The entry with the last committed list of members in the log; 0 for the founders.</summary>
    private ulong membersIndex;
    private byte[] fromClient = new byte[1024];
    private long lastTick;
    private long quorumSeenAt;
    private long nextWaitingLog;

    /// <summary>The <see cref="RaftDriver.StatusSince"/> for which this voter has asked for the events.</summary>
    private long historyOf;
    private bool started;
    private bool stopped;
    private Action? leaveDone;
    private long leaveUntil;

    /// <summary>Makes a voter. It does nothing before <see cref="Start"/>. On the loop.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="identity">
    /// The durable identity of the data directory; see <see cref="VoterStorage.Identity"/>.
    /// </param>
    /// <param name="recovered">
    /// The state in the directory; see <see cref="VoterStorage.Recovered"/>. Null until the cluster is formed.
    /// </param>
    /// <param name="loop">The node's event loop.</param>
    /// <param name="network">The node's network. Its handler must pass its calls to this voter.</param>
    /// <param name="startWorker">
    /// Makes a log worker that reports to the given events. The caller must dispose the worker after
    /// <see cref="Stop"/>.
    /// </param>
    /// <param name="owner">Receives the events of the voter.</param>
    /// <param name="logger">The log.</param>
    /// <exception cref="ArgumentException">A setting is out of range, or contradicts another.</exception>
    /// <exception cref="WireFormatException">The recovered snapshot is malformed.</exception>
    public QuorumVoter(
        QuorumVoterOptions options,
        StoredIdentity identity,
        RecoveredState? recovered,
        EventLoop loop,
        INetwork network,
        Func<ILogWorkerEvents, ILogWorker> startWorker,
        IQuorumVoterEvents owner,
        ILogger logger
    )
    {
        options.Validate();
        QuorumMetrics.Publish();
        int needed =
            Math.Max(Math.Max(options.MaxBatchBytes, options.Limits.MaxRequestBytes), options.Limits.MaxResponseBytes)
            + 1024;
        if (network.MaxFrameBytes < needed)
            throw new ArgumentException(
                $"A batch or response may need frames of {needed} bytes; the network allows {network.MaxFrameBytes}.",
                nameof(network)
            );
        if (recovered is null == (identity.State == FormationState.Formed))
            throw new ArgumentException(
                "Pass the recovered state if the voter is formed, and null if not.",
                nameof(recovered)
            );
        this.options = options;
        this.recovered = recovered;
        this.loop = loop;
        this.network = network;
        this.owner = owner;
        this.logger = logger;
        clock = loop.Time;
        local = new LocalLink(loop);
        outbox = new Outbox(network, local);
        connections = new PeerConnections(network, identity.NodeName);
        AuditTrail audit = new(options.AuditLog, clock);
        responder = new Responder(options, outbox, audit);
        refusals = new RefusalLogger(logger, clock);
        Machine = new StoreStateMachine(options.Machine with { ResponseBytesMax = options.Limits.MaxResponseBytes });
        Machine.Observer = History = new ClusterHistory(options.Name, Machine, options.Access, clock);
        router = new RequestRouter(options, clock, responder, outbox, this, refusals, Machine);
        watches = new WatchServer(options, loop, outbox, Machine);
        problems = new FormationProblems(clock, logger);
        guard = new SoleVoterGuard(options, logger);
        status = new(options, identity.ClusterId, clock, connections, outbox, owner, guard, logger);
        worker = startWorker(new LogWorkerRelay(loop, new WorkerReports(this)));
        formation = new FormationProtocol(
            options,
            identity,
            network,
            loop.Random,
            connections,
            outbox,
            worker,
            problems,
            new FormationReports(this, options)
        );
        ticker = loop.CreateTimer(static s => ((QuorumVoter)s!).Guarded(static m => m.Tick()), this);
        elections = new ElectionTimer(this);
        delays = new LeaderDelays(loop);
        wake = new Wake(loop);
    }

    private QuorumMembers? Members => status.Members;

    /// <summary>The status of the voter.</summary>
    public LocalVoterStatus Status => status.Status;

    /// <summary>The state machine. Only read it.</summary>
    public StoreStateMachine Machine { get; }

    /// <summary>The events of the cluster since this voter started. Only read them.</summary>
    public ClusterHistory History { get; }

    /// <summary>The free space on this voter's disk. Thread-safe.</summary>
    public DiskRoom DiskRoom { get; private set; } = DiskRoom.Enough;

    /// <summary>A sentence about a disk that is full or slow, or null. Thread-safe.</summary>
    public string? DiskProblem =>
        driver?.Disk.Problem is { } slow ? $"{DiskRoom.Problem} {slow}".TrimStart() : DiskRoom.Problem;

    /// <summary>The Raft core. Only read it. Null until the cluster is formed.</summary>
    public RaftNode? Raft => driver?.Raft;

    /// <summary>Called after each applied entry or restored snapshot, with its index and term. For tests.</summary>
    public Action<ulong, ulong>? Applied { get; set; }

    /// <summary>
    /// Whether a frame is for the voter of a node, and not for its client. A <see cref="FrameKind.Goodbye"/> and a
    /// <see cref="FrameKind.VoterStatus"/> are for both.
    /// </summary>
    /// <param name="frame">The frame, including the byte of its kind.</param>
    public static bool IsForVoter(ReadOnlySpan<byte> frame)
    {
        if (frame.IsEmpty)
            return true;
        switch ((FrameKind)frame[0])
        {
            case FrameKind.Raft
            or FrameKind.SnapshotChunk
            or FrameKind.Formation
            or FrameKind.Request
            or FrameKind.WatchOpen
            or FrameKind.WatchClose
            or FrameKind.Goodbye:
                return true;
            case FrameKind.Response:
                return (ResponseFrame.Read(frame[1..]).Id & VoterRequestBit) != 0;
            default:
                return false;
        }
    }

    /// <summary>Opens the connections to the other voters, and begins to take part in the quorum.</summary>
    public void Start()
    {
        if (started)
            throw new InvalidOperationException("A voter is started once.");
        started = true;
        loop.AtEndOfTurn(() => Guarded(static m => m.EndTurn()));
        lastTick = clock.GetTimestamp();
        quorumSeenAt = clock.GetTimestamp();
        Guarded(static m => m.StartGuarded());
    }

    /// <summary>
    /// Attaches the client of this node. It is like a peer that is always connected. Soon after this call it gets a
    /// <see cref="FrameKind.VoterStatus"/>. It sends frames by <see cref="SendFromClient"/>, and all its requests are
    /// answered.
    /// </summary>
    public void AttachClient(ILocalClient client)
    {
        local.Client = client;
        PeerConnection connection = connections.AttachLocal(options.Name);
        status.Send(connection, Machine.Revision);
        wake.Post();
    }

    /// <summary>
    /// Handles a frame of the attached client: its head followed by its body. The client gets the answer later, never
    /// within this call.
    /// </summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public void SendFromClient(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default)
    {
        if (stopped)
            return;
        PeerConnection from = connections.Local ?? throw new InvalidOperationException("No client is attached.");
        int length = head.Length + body.Length;
        if (fromClient.Length < length)
            fromClient = new byte[Math.Max(length, fromClient.Length * 2)];
        head.CopyTo(fromClient);
        body.CopyTo(fromClient.AsSpan(head.Length));

        // The client may send at the end of a turn, after this voter's hook has run. So another turn must follow.
        wake.Post();
        OnFrameGuarded(from, fromClient.AsSpan(0, length));
    }

    /// <inheritdoc/>
    public void OnConnected(PeerId peer)
    {
        if (!stopped)
            Guarded(static (m, p) => m.Connected(m.connections.Connected(p)), peer);
    }

    /// <inheritdoc/>
    public void OnDisconnected(PeerId peer)
    {
        if (!stopped)
            Guarded(static (m, p) => m.Disconnected(m.connections.Get(p)), peer);
    }

    /// <inheritdoc/>
    public void OnFrame(PeerId peer, ReadOnlySpan<byte> frame)
    {
        if (!stopped)
            OnFrameGuarded(connections.Get(peer), frame);
    }

    private void StartGuarded()
    {
        foreach (VoterAddress seed in options.Voters)
            Dial(seed.Name, seed.Endpoint);
        if (formation.Identity.State == FormationState.Formed)
            BeginRaft();
        formation.Tick();
        ticker.Arm(options.HeartbeatInterval);
    }

    /// <summary>Makes the Raft core, because the cluster is formed.</summary>
    private void BeginRaft()
    {
        StoredIdentity identity = formation.Identity;
        RaftConfiguration first = identity.Joined.IsEmpty
            ? new RaftConfiguration(identity.Voters.Select(static v => v.Id))
            : QuorumMembers.ReadConfiguration(identity.Joined);
        RaftSnapshot snapshot = recovered?.Snapshot?.Meta ?? new RaftSnapshot(0, 0, first);
        SetAppliedMembers(snapshot);
        foreach (string note in recovered?.Notes ?? [])
            VoterLogMessages.Recovery(logger, note);
        if (recovered?.Snapshot is { } data)
            Machine.Restore(data.Chunks);
        RaftInitialState initial = new()
        {
            HardState = recovered?.HardState ?? default,
            Snapshot = snapshot,
            Entries = recovered?.Entries ?? default,
        };
        string clusterId = formation.ClusterId.ToString("x32", System.Globalization.CultureInfo.InvariantCulture);
        bool joins = !identity.Joined.IsEmpty;
        string voterNames = string.Join(", ", identity.Voters.Select(static v => v.Name));
        if (recovered is null && !joins)
            AuditTrail.LogFounded(options.AuditLog, clusterId, voterNames);
        recovered = null; // frees its buffers
        RaftOptions raftOptions = new()
        {
            Id = identity.NodeId,
            ElectionTicks = options.ElectionTicks,
            CalmElectionTicks = options.CalmElectionTicks,
            HeartbeatTicks = QuorumVoterOptions.TicksPerHeartbeat,
            MaxMessageBytes = Math.Min(1 << 20, network.MaxFrameBytes / 2),
            MaxUncommittedBytes = options.MaxUncommittedBytes,
            SnapshotTailEntries = options.SnapshotTailEntries,
            DeferCommitNotices = true,
            PaceSpares = true,
            ReadConfiguration = QuorumMembers.ReadConfiguration,
        };
        RaftNode raft = new(raftOptions, initial, loop.Random);
        driver = new RaftDriver(
            options,
            clock,
            raft,
            Machine,
            History,
            connections,
            outbox,
            responder,
            refusals,
            worker,
            logger
        )
        {
            Applied = (index, term) => Applied?.Invoke(index, term),
            NameOf = id => Members?.Find(id)?.Name ?? "",
            MembersApplied = OnMembersApplied,
            Restored = SetAppliedMembers,
            BeforeFirstList = formation.KeepOldProgramsOut,
        };
        membership = new(options, clock, driver, router, connections, formation, responder, logger);
        RefreshMembers();
        if (joins)
            VoterLogMessages.Joined(logger, clusterId, string.Join(", ", Names(Members!)));
        else
            VoterLogMessages.Formed(logger, clusterId, string.Join(", ", Names(Members!)));
        bool isAlone = raft.Configuration.Voters.Length == 1 && raft.Configuration.IsVoter(raft.Id);
        for (int i = 0; isAlone && raft.Role == RaftRole.Follower && i < 2 * options.ElectionTicks; i++)
            raft.Tick(); // a single voter need not wait for another leader
    }

    private void Connected(PeerConnection connection)
    {
        connection.IsConnected = true;
        connections.SetVoterId(connection, 0); // it may have another data directory now
        (connection.Access, connection.Remote) = (
            network.InfoOf(connection.Peer).Access,
            network.InfoOf(connection.Peer).Remote
        );
        if (IsKnown(connection.Name))
            formation.Introduce(connection);
        status.Send(connection, Machine.Revision);
    }

    private void Disconnected(PeerConnection connection)
    {
        connection.IsConnected = false;
        connection.IsLogNearlyFull = false;
        responder.Forget(connection);
        outbox.Forget(connection);
        watches.Forget(connection);
        connection.MembersSent = 0;
        formation.OnDisconnected(connection);
        if (connection.VoterId == 0)
            return;
        router.Abandon(connection, "The connection to the leader was lost before it responded.");
        if (driver is not null)
        {
            driver.SnapshotsOut.OnDisconnected(connection);
            driver.SnapshotsIn.OnDisconnected(connection);
            driver.Raft.PeerUnreachable(connection.VoterId);
            LeaderLost(connection, driver.Raft);
        }

        if (Members?.Find(connection.VoterId) is { } member)
            Dial(member.Name, member.Endpoint); // the connection may have been closed, because the voter did not read
    }

    private void Tick()
    {
        long now = clock.GetTimestamp();
        long gap = now - lastTick;
        lastTick = now;
        bool stoodStill = gap > clock.ToTimestamp(options.ElectionTimeout);
        if (stoodStill)
            VoterLogMessages.StoodStill(logger, (long)clock.GetElapsedTime(0, gap).TotalMilliseconds);
        formation.Tick();
        LogWaiting(now);
        outbox.Retry();
        router.Sweep(now);
        AbandonLeftBehind(now);
        elections.ReportDelay(gap);
        driver?.Tick(elections.EndHeartbeat(), stoodStill ? gap : 0, router);
        membership?.Tick();
        History.Tick();
        AskForHistory(now);
        driver?.RouteChanged = true; // route held requests again at each tick
        GuardWatches(now);
        TickLeave();
        ticker.Arm(options.HeartbeatInterval);
    }

    /// <summary>
    /// Abandons the requests that were forwarded to a leader that hangs with its connections open, once another one is
    /// elected. A former leader that runs reports the new term at once, and answers the requests itself.
    /// </summary>
    private void AbandonLeftBehind(long now)
    {
        if (
            driver is not { Raft: { Leader: not 0 } raft } led
            || now - led.StatusSince < clock.ToTimestamp(QuorumVoterOptions.LeftBehindAfter)
        )
            return;
        foreach (ulong id in raft.Configuration.Voters)
        {
            if (id != raft.Leader && connections.Voter(id) is { IsConnected: true } voter && voter.Term < raft.Term)
                router.Abandon(voter, $"Another leader was elected before {voter.Name} responded.");
        }
    }

    /// <summary>Logs, at a limited rate, for which voters the formation of the cluster waits.</summary>
    private void LogWaiting(long now)
    {
        if (driver is not null || formation.Identity is { NodeId: 0 } or { IsRemoved: true } || now < nextWaitingLog)
            return;
        nextWaitingLog = now + clock.ToTimestamp(WaitingLogPause);
        if (formation.Missing is { Length: > 0 } missing)
            VoterLogMessages.WaitingForVoters(logger, missing);
        else if (formation is { Identity.OnlyJoins: true, KnowsCluster: false })
            VoterLogMessages.WaitingForCluster(logger);
    }

    /// <summary>
    /// Ends all watches if this voter had no quorum for an election time-out. An ordinary change of leader ends no
    /// watch: it takes less than that after the leader was missed. Also ends them if the disk delays them.
    /// </summary>
    private void GuardWatches(long now)
    {
        bool isCutOff = !status.Status.HasQuorum && now - quorumSeenAt > clock.ToTimestamp(options.ElectionTimeout);
        if (isCutOff || driver?.ShedsWatches() == true)
            watches.Suspend();
    }

    private void EndTurn()
    {
        if (!started)
            return;
        if (driver is not null)
        {
            RaftNode raft = driver.Raft;
            router.SetLeaderless(raft.Leader == 0 || !raft.QuorumActive || guard.Halts);
            driver.RunTurn(router);
            RefreshMembers();
            if (driver.WantsTurn)
                wake.Post();
            delays.Update(driver);
            elections.Schedule(raft);
        }

        string problem =
            guard.Halts ? guard.Problem
            : problems.Current.Length > 0 ? problems.Current
            : DiskProblem ?? guard.Problem;
        status.Update(driver?.Raft, formation.ClusterId, problem, DiskRoom.IsLogNearlyFull, Machine);
        if (driver is not null)
            History.SetQuorum(status.Status.HasQuorum);
        if (status.Status.HasQuorum)
        {
            quorumSeenAt = clock.GetTimestamp();
            if (driver is not { Disk.Stalls: true })
                watches.Resume();
        }

        outbox.Flush();
    }

    // The end of a voter, and the interfaces for its parts.

    /// <summary>
    /// Leaves the cluster in good order. It transfers leadership if it leads, sends <see cref="FrameKind.Goodbye"/>,
    /// and then stops.
    /// </summary>
    /// <param name="done">Called on the loop when it has stopped, after an election time-out or earlier.</param>
    public void Leave(Action done)
    {
        ArgumentNullException.ThrowIfNull(done);
        if (stopped)
        {
            loop.Post(static d => d(), done);
            return;
        }

        leaveDone += done;
        leaveUntil = clock.GetTimestamp() + clock.ToTimestamp(options.ElectionTimeout);
        if (
            driver is { Raft.Role: RaftRole.Leader }
            && driver.Successor(beyond: 0) is { } target
            && driver.HandOver(target.VoterId, router)
        )
            VoterLogMessages.Leaving(logger, target.Name);
        wake.Post();
    }

    /// <summary>Stops at once, as in a crash. It sends, answers and writes nothing more.</summary>
    public void Stop()
    {
        StopActing();
        local.Client = null;
    }

    private void StopActing()
    {
        if (stopped)
            return;
        stopped = true;
        ticker.Cancel();
        elections.Cancel();
        delays.Cancel();
        watches.Stop();
        driver?.Stop();
    }

    private void OnRoomChanged(DiskRoom room)
    {
        if (room.Problem is { } problem)
            VoterLogMessages.DiskShort(logger, problem);
        else
            VoterLogMessages.DiskHasRoom(logger);
        DiskRoom = room;
        driver?.Room = room;
    }

    internal bool IsLeaving => leaveDone is not null;

    /// <summary>
    /// Waits, within the time limit, until another voter leads and all requests are answered. Then it stops.
    /// </summary>
    private void TickLeave()
    {
        if (!IsLeaving)
            return;
        bool leads = driver is { Raft: { Role: RaftRole.Leader, Configuration.Voters.Length: > 1 } };
        bool busy = leads || responder.InFlight > 0;
        if (busy && clock.GetTimestamp() < leaveUntil)
            return;
        const string reason = "This voter is shutting down.";
        router.FailAll(reason);
        driver?.FailRevocations(reason);
        driver?.Writes.FailAll(reason);
        driver?.Reads.FailAll(reason);
        membership?.FailAll(reason);
        for (int i = 0; i < connections.Count; i++)
        {
            if (connections.At(i) is not { IsConnected: true } connection)
                continue;
            connection.Watches?.EndAll(WatchEndReason.NoQuorum, reason);
            new GoodbyeFrame { Reason = reason }.Write(outbox.Head);
            outbox.TrySend(connection);
        }

        outbox.Flush();
        Action done = leaveDone!;
        leaveDone = null;
        StopActing();
        done();
    }

    /// <summary>
    /// Stops after an unexpected exception, because the state may be wrong. The owner then ends the node.
    /// </summary>
    private void Fail(Exception error)
    {
        if (stopped)
            return;
        VoterLogMessages.Fatal(logger, error);
        Stop();
        owner.OnFatal(error);
    }

    private void Guarded(Action<QuorumVoter> action) => Guarded(static (m, a) => a(m), action);

    private void Guarded<TState>(Action<QuorumVoter, TState> action, TState state)
    {
        if (stopped)
            return;
        try
        {
            action(this, state);
        }
#pragma warning disable CA1031 // Reported to the owner. This voter stops.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fail(e);
        }
    }

    // For the router of requests.

    /// <summary>Whether this voter leads, does not transfer its leadership, and may serve.</summary>
    internal bool CanAccept => driver is { CanAccept: true } && !guard.Halts;

    /// <summary>The connection to the leader; null if there is no leader, or it is not connected.</summary>
    internal PeerConnection? LeaderConnection =>
        driver is { Raft: { Leader: not 0, QuorumActive: true } raft }
        && raft.Leader != raft.Id
        && connections.Voter(raft.Leader) is { IsConnected: true, IsBound: true } leader
            ? leader
            : null;

    /// <summary>Whether this voter has stopped. Then it no longer holds requests.</summary>
    internal bool IsStopped => stopped;

    /// <summary>Accepts a request as the leader.</summary>
    internal void Accept(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request)
    {
        if (operation is RequestOperation.Members or RequestOperation.ChangeMembers)
            membership!.Accept(origin, operation, request);
        else if (operation == RequestOperation.Report)
            AnswerReport(origin, request);
        else
            driver!.Accept(origin, operation, request, router);
    }

    /// <summary>Answers a request with the status of this voter.</summary>
    internal void AnswerStatus(in RequestOrigin origin)
    {
        Foundation.Wire.ProtoWriter payload = new(128);
        status.Frame(origin.Connection!, Machine.Revision).WriteMessage(payload);
        responder.Answer(origin, ResponseStatus.Ok, null, payload.Written);
    }

    /// <summary>Handles the reports of the log worker. On the loop.</summary>
    private sealed class WorkerReports(QuorumVoter voter) : ILogWorkerEvents
    {
        // A member that was removed has no driver any more.
        public void Persisted(ulong sequence) => voter.Guarded(static (m, s) => m.driver?.Persisted(s), sequence);

        public void SnapshotSaved(ulong index) => voter.Guarded(static (m, i) => m.driver?.SnapshotSaved(i), index);

        public void SnapshotRefused(Exception error) =>
            voter.Guarded(static (m, e) => m.driver?.SnapshotRefused(e), error);

        public void RoomChanged(DiskRoom room) => voter.Guarded(static (m, r) => m.OnRoomChanged(r), room);

        public void SnapshotLoaded(SnapshotData? snapshot) =>
            voter.Guarded(static (m, s) => m.driver?.SnapshotsOut.OnLoaded(s), snapshot);

        public void SnapshotUnreadable(Exception error) =>
            voter.Guarded(static (m, e) => m.driver?.SnapshotsOut.OnUnreadable(e), error);

        public void IdentitySaved(StoredIdentity identity) =>
            voter.Guarded(static (m, i) => m.formation.OnSaved(i), identity);

        public void Fatal(Exception error) => voter.Fail(error);
    }

    /// <summary>Connects the formation with the rest of the voter.</summary>
    private sealed class FormationReports(QuorumVoter voter, QuorumVoterOptions options) : IFormationEvents
    {
        public void OnFormed() => voter.BeginRaft();

        public void OnRemoved(PeerConnection from, FormationFrame frame)
        {
            // A voter that is behind may not know yet that this member has joined. This member's log is newer then, or
            // the invitation by which it joined.
            StoredIdentity identity = voter.formation.Identity;
            if (
                voter.driver is not { Raft: var raft }
                || (frame.AppliedTerm, frame.AppliedIndex).CompareTo((raft.LastTerm, raft.LastIndex)) <= 0
                || (frame.AppliedTerm, frame.AppliedIndex).CompareTo((identity.JoinedTerm, identity.JoinedIndex)) <= 0
            )
                return;
            if (from.IsBound)
                voter.Retire();
            else
                voter.problems.Record(
                    from,
                    VoterRefusals.RemovedByUnknown(options.Name, from.Name),
                    mayPass: false,
                    isRemoval: true
                );
        }

        public QuorumMember? FindMember(ulong id) =>
            voter.Members?.Find(id)
            ?? (
                voter.driver?.Raft.FindConfigurationWith(id) is { } older
                    ? QuorumMembers.Of(older, voter.formation.Identity.Voters).Find(id)
                    : null
            );

        public QuorumMember? FindVoter(string name) =>
            voter.Members?.Find(name) is { IsVoter: true } found ? found : null;
    }

    /// <summary>An empty item that causes another turn of the loop.</summary>
    private sealed class Wake(EventLoop loop) : LoopItem
    {
        private bool posted;

        public void Post()
        {
            if (posted)
                return;
            posted = true;
            loop.Post(this);
        }

        public override void Run() => posted = false;
    }
}
