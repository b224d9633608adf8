using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Telemetry;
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
internal sealed class QuorumVoter : INetworkHandler
{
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
    private readonly MemoryCapacity memory;
    private readonly VoterStatusBroadcaster status;
    private readonly VoterTicker ticker;
    private readonly ElectionTimer elections;
    private readonly LeaderDelays delays;
    private readonly LoopWaker wake;
    private readonly VoterPeers peers;
    private readonly HistoryExchange historyExchange;
    private readonly FormationWaitLog waitLog;
    private readonly RaftStart raftStart;
    private RaftDriver? driver;
    private MembershipLeader? membership;

    /// <summary>The configuration of the core at the end of the last turn.</summary>
    private RaftConfiguration? configuration;

    /// <summary>The entry with the last committed list of members in the log; 0 for the founders.</summary>
    private ulong membersIndex;
    private byte[] fromClient = new byte[1024];
    private long quorumSeenAt;
    private bool started;
    private bool stopped;

    /// <summary>Null unless the voter is shutting down gracefully.</summary>
    private Departure? departure;

    /// <summary>Makes a voter. It does nothing before <see cref="Start"/>. On the loop.</summary>
    /// <remarks>
    /// <paramref name="identity"/> and <paramref name="recovered"/> come from <see cref="VoterStorage"/>; the latter is
    /// null until the cluster is formed. The network's handler must pass its calls to this voter. The caller must
    /// dispose the result of <paramref name="startWorker"/> after <see cref="Stop"/>.
    /// </remarks>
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
        History = new ClusterHistory(options.Name, Machine, options.Access, clock);
        Machine.Observer = History;
        router = new RequestRouter(options, clock, responder, outbox, this, refusals, Machine);
        watches = new WatchServer(options.Limits, options.MaxWatchesPerConnection, loop, outbox, Machine);
        problems = new FormationProblems(clock, logger);
        FormationOptions formationOptions = options.ForFormation();
        guard = new SoleVoterGuard(formationOptions, logger);
        memory = new MemoryCapacity(options, Machine, connections);
        status = new(options, identity.ClusterId, clock, connections, outbox, owner, guard, memory, logger);
        worker = startWorker(new LogWorkerRelay(loop, new WorkerReports(this)));
        formation = new FormationProtocol(
            formationOptions,
            identity,
            network,
            loop.Random,
            connections,
            outbox,
            worker,
            problems,
            new FormationReports(this)
        );
        ticker = new VoterTicker(options, loop, connections, () => Guarded(static m => m.Tick()));
        elections = new ElectionTimer(options, loop, () => Guarded(static m => m.elections.OnDue(m.driver!)));
        delays = new LeaderDelays(loop);
        wake = new LoopWaker(loop);
        peers = new VoterPeers(options, network, connections, formation, guard, status, History, logger);
        historyExchange = new HistoryExchange(clock, router, responder);
        waitLog = new FormationWaitLog(formation, clock, logger);
        raftStart = new RaftStart(options, recovered, logger);
    }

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
    /// The number of voters that may still fail without a loss of the quorum. Null unless this voter leads others.
    /// </summary>
    public int? SpareVoters => LeadsOthers ? membership!.Spare : null;

    /// <summary>The number of voters that do not answer. Null unless this voter leads others.</summary>
    public int? DownVoters => SpareVoters is null ? null : membership!.Down;

    /// <summary>
    /// Signs commands that change the members. Null while this node is no member of a quorum.
    /// </summary>
    public MemberSigner? Signer =>
        driver is not null && options.Key is not null
            ? new MemberSigner(formation.ClusterId, formation.Identity.NodeId, options.Key)
            : null;

    private bool IsWell => Status is { HasQuorum: true, Problem: "" } && !IsLeaving;

    private bool LeadsOthers => driver?.Raft.Role == RaftRole.Leader && driver.Raft.Configuration.Voters.Length > 1;

    /// <summary>
    /// Handles a committed list of voters that the client of this node has received. A node that is not a member sends
    /// it to others, which may only know this node from their settings.
    /// </summary>
    public void OnVoters(ulong index, IReadOnlyList<VoterAddress> voters) => peers.AnnounceVoters(index, voters);

    /// <summary>
    /// Whether this voter keeps a connection to a node. It does so to all members, and to the voters in its settings:
    /// other nodes that start with the same settings find this voter only through them, after all voters have moved.
    /// </summary>
    public bool Keeps(string name) => driver is not null && peers.IsKnown(name);

    /// <summary>Opens the connections to the other voters, and begins to take part in the quorum.</summary>
    public void Start()
    {
        if (started)
            throw new InvalidOperationException("A voter is started once.");
        started = true;
        loop.AtEndOfTurn(() => Guarded(static m => m.EndTurn()));
        elections.BeginInterval(clock.GetTimestamp());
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
            Guarded(static (m, p) => m.peers.OnConnected(m.connections.Connected(p), m.Machine.Revision), peer);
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
        peers.DialConfigured();
        if (formation.Identity.State == FormationState.Formed)
            BeginRaft();
        formation.Tick();
        ticker.Arm(driver, IsWell);
    }

    /// <summary>Makes the Raft core, because the cluster is formed.</summary>
    private void BeginRaft()
    {
        StoredIdentity identity = formation.Identity;
        RaftSnapshot snapshot = raftStart.BaseSnapshot(identity);
        peers.OnRestored(snapshot);
        RaftInitialState initial = raftStart.Restore(identity, snapshot, Machine);
        RaftNode raft = raftStart.CreateCore(identity, initial, network, loop.Random);
        driver = new RaftDriver(
            options,
            clock,
            raft,
            Machine,
            memory,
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
            NameOf = id => peers.Members?.Find(id)?.Name ?? "",
            MembersApplied = OnMembersApplied,
            Restored = peers.OnRestored,
            BeforeFirstList = formation.KeepOldProgramsOut,
        };
        membership = new(options, clock, driver, router, connections, formation, responder, logger);
        RefreshMembers();
        raftStart.Complete(identity, raft, peers.Members!);
    }

    private void OnMembersApplied(RaftEntry entry)
    {
        peers.OnApplied(entry);
        membership!.OnApplied(entry);
    }

    /// <summary>Notices when the core has another configuration, and when that is committed.</summary>
    private void RefreshMembers()
    {
        RaftNode raft = driver!.Raft;
        if (!ReferenceEquals(raft.Configuration, configuration))
        {
            configuration = raft.Configuration;
            peers.OnConfiguration(configuration);
            driver.RouteChanged = true;
        }

        // The founders are known from the settings.
        ulong index = configuration.Data.IsEmpty ? 0 : raft.ConfigurationIndex;
        if (index > raft.Applied || index == membersIndex)
            return;
        membersIndex = index;
        peers.OnCommitted(index, raft);
    }

    private void OnFrameGuarded(PeerConnection from, ReadOnlySpan<byte> frame)
    {
        try
        {
            OnFrame(from, frame);
        }
        catch (WireFormatException)
        {
            throw; // the network drops the connection
        }
#pragma warning disable CA1031 // Reported to the owner. This voter stops.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fail(e);
        }
    }

    private void OnFrame(PeerConnection from, ReadOnlySpan<byte> frame)
    {
        if (frame.IsEmpty)
            throw new WireFormatException("a frame is empty");
        ReadOnlySpan<byte> message = frame[1..];
        switch ((FrameKind)frame[0])
        {
            case FrameKind.Raft:
                OnRaft(from, message);
                break;
            case FrameKind.SnapshotChunk:
                OnSnapshotChunk(from, message);
                break;
            case FrameKind.Formation:
                peers.OnFormation(from, FormationFrame.Read(message), driver);
                break;
            case FrameKind.Request:
                router.OnRequest(from, RequestFrame.Read(message));
                break;
            case FrameKind.Response:
                router.OnResponse(from, ResponseFrame.Read(message));
                break;
            case FrameKind.WatchOpen:
                watches.Open(from, WatchOpenFrame.Read(message));
                break;
            case FrameKind.WatchClose:
                WatchServer.Close(from, WatchCloseFrame.Read(message));
                break;
            case FrameKind.Goodbye:
                OnGoodbye(from, GoodbyeFrame.Read(message));
                break;
            case FrameKind.VoterStatus:
                peers.OnVoterStatus(from, message, driver);
                break;
            default:
                break; // for the client in this node, or of a later version
        }
    }

    private void OnRaft(PeerConnection from, ReadOnlySpan<byte> bytes)
    {
        RaftMessage message = RaftCodec.Read(bytes);
        if (driver is null || !from.IsBound)
            return;
        if (message.From != from.VoterId || message.To != driver.Raft.Id)
            return; // it is for or from a data directory that the node had before
        driver.Step(message);
    }

    private void OnSnapshotChunk(PeerConnection from, ReadOnlySpan<byte> bytes)
    {
        SnapshotChunkFrame frame = SnapshotChunkFrame.Read(bytes);
        if (driver is null || !from.IsBound)
            return;
        if (frame.Answer == SnapshotAnswer.None)
            driver.SnapshotsIn.OnPart(from, frame);
        else
            driver.SnapshotsOut.OnAnswer(from, frame);
    }

    private void OnGoodbye(PeerConnection from, GoodbyeFrame frame)
    {
        if (!from.IsBound || driver is null)
            return;
        VoterLogMessages.PeerLeaves(logger, from.Name, frame.Reason);
        elections.OnVoterLost(driver, from.VoterId);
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
            elections.OnVoterLost(driver, connection.VoterId);
        }

        peers.Redial(connection.VoterId);
    }

    private void Tick()
    {
        long now = clock.GetTimestamp();
        long gap = elections.BeginInterval(now);
        bool stoodStill = gap - ticker.Rest > clock.ToTimestamp(options.ElectionTimeout);
        if (stoodStill)
            VoterLogMessages.StoodStill(logger, (long)clock.GetElapsedTime(0, gap).TotalMilliseconds);
        formation.Tick();
        if (driver is null)
            waitLog.Tick(now);
        outbox.Retry();
        router.Sweep(now);
        AbandonLeftBehind(now);
        if (driver is not null)
        {
            elections.ReportDelay(driver.Raft, gap - ticker.Rest);
            int ticks = elections.TakeUnreportedTicks();
            driver.Tick(ticks, stoodStill ? gap : 0, router);
        }

        membership?.Tick();
        History.Tick();
        if (LeaderConnection is not null)
            historyExchange.AskNewLeader(driver!, now);
        driver?.RouteChanged = true; // route held requests again at each tick
        GuardWatches(now);
        LeaveIfDue();
        ticker.Arm(driver, IsWell);
        if (ticker.Rest > 0)
            status.SendSoon();
    }

    /// <summary>
    /// Abandons the requests that were forwarded to a leader that hangs with its connections open, once another one is
    /// elected. A former leader that runs reports the new term at once, and answers the requests itself.
    /// </summary>
    private void AbandonLeftBehind(long now)
    {
        if (driver is null || driver.Raft.Leader == 0)
            return;
        if (now - driver.StatusSince < clock.ToTimestamp(QuorumVoterOptions.LeftBehindAfter))
            return;
        RaftNode raft = driver.Raft;
        foreach (ulong id in raft.Configuration.Voters)
        {
            PeerConnection? voter = connections.Voter(id);
            if (id != raft.Leader && voter is not null && voter.IsConnected && voter.Term < raft.Term)
                router.Abandon(voter, $"Another leader was elected before {voter.Name} responded.");
        }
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
            memory.Update(raft.Configuration);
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
            if (driver is null || !driver.Disk.Stalls)
                watches.Resume();
        }

        ticker.Update(driver, IsWell);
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
        if (stopped)
        {
            loop.Post(static d => d(), done);
            return;
        }

        departure ??= new Departure(clock, connections, outbox, responder);
        departure.Add(done, options.ElectionTimeout);
        PeerConnection? successor = driver?.Raft.Role == RaftRole.Leader ? driver.Successor(beyond: 0) : null;
        if (successor is not null)
        {
            bool hasBegun = driver!.HandOver(successor.VoterId, router);
            if (hasBegun)
                VoterLogMessages.Leaving(logger, successor.Name);
        }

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
        string? problem = room.Problem;
        if (problem is not null)
            VoterLogMessages.DiskShort(logger, problem);
        else
            VoterLogMessages.DiskHasRoom(logger);
        DiskRoom = room;
        driver?.Room = room;
    }

    internal bool IsLeaving => departure is not null;

    private void LeaveIfDue()
    {
        Departure? leaving = departure;
        if (leaving is null || !leaving.IsDue(LeadsOthers))
            return;
        FailRequests(Departure.Reason);
        leaving.SayGoodbye();
        departure = null;
        StopActing();
        leaving.NotifyWaiters();
    }

    private void OnRemovalNotice(PeerConnection from, FormationFrame notice)
    {
        if (driver is null || !peers.IsRemovalCurrent(notice, driver.Raft))
            return;
        if (from.IsBound)
        {
            Retire();
            return;
        }

        problems.Record(from, VoterRefusals.RemovedByUnknown(options.Name, from.Name), mayPass: false, isRemoval: true);
    }

    /// <summary>
    /// Stops participating, because the cluster has removed this member. The node continues as a client, and its next
    /// start treats the directory as empty.
    /// </summary>
    private void Retire()
    {
        formation.Leave();
        FailRequests("This node is no longer a voter.");
        driver!.Stop();
        driver = null;
        membership = null;
        elections.Cancel();
        watches.Suspend();
        VoterLogMessages.Removed(logger);
        owner.OnRemoved();
    }

    private void FailRequests(string reason)
    {
        router.FailAll(reason);
        driver?.FailRevocations(reason);
        driver?.Writes.FailAll(reason);
        driver?.Reads.FailAll(reason);
        membership?.FailAll(reason);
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
    internal PeerConnection? LeaderConnection
    {
        get
        {
            RaftNode? raft = Raft;
            if (raft is null || raft.Leader == 0 || !raft.QuorumActive || raft.Leader == raft.Id)
                return null;
            PeerConnection? leader = connections.Voter(raft.Leader);
            return leader is not null && leader.IsConnected && leader.IsBound ? leader : null;
        }
    }

    /// <summary>Handles the leader's answer to <see cref="RequestRouter.AskForReport"/>.</summary>
    internal void OnReport(VoterReport report) => History.Merge(report);

    /// <summary>Whether this voter has stopped. Then it no longer holds requests.</summary>
    internal bool IsStopped => stopped;

    /// <summary>Accepts a request as the leader.</summary>
    internal void Accept(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request)
    {
        if (operation is RequestOperation.Members or RequestOperation.ChangeMembers)
            membership!.Accept(origin, operation, request);
        else if (operation == RequestOperation.Report)
            historyExchange.Answer(driver!, origin, request);
        else
            driver!.Accept(origin, operation, request, router);
    }

    /// <summary>Answers a request with the status of this voter.</summary>
    internal void AnswerStatus(in RequestOrigin origin)
    {
        ProtoWriter payload = new(128);
        status.Frame(origin.Connection!, Machine.Revision).WriteMessage(payload);
        responder.Answer(origin, ResponseStatus.Ok, null, payload.Written);
    }

    /// <summary>Handles the reports of the log worker.</summary>
    [OnLoop]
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
    private sealed class FormationReports(QuorumVoter voter) : IFormationEvents
    {
        public void OnFormed() => voter.BeginRaft();

        public void OnRemoved(PeerConnection from, FormationFrame frame) => voter.OnRemovalNotice(from, frame);

        public QuorumMember? FindMember(ulong id) => voter.peers.FindMember(id, voter.Raft);

        public QuorumMember? FindVoter(string name) => voter.peers.FindVoter(name);
    }
}
