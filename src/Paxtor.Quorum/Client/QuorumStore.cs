using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Quorum.Client;

/// <summary>
/// The store of the embedded quorum, as a client. It sends requests to the voters over the network, or directly to the
/// voter of this node.
/// </summary>
/// <remarks>
/// Fault model: connections may break at any time, and lose frames. Voters may stop, restart, lose the quorum, and
/// answer late or never. They have authenticated, so they are trusted. If a frame is malformed all the same, its
/// connection is closed.
/// </remarks>
[OnLoop]
internal sealed partial class QuorumStore : ICoordinationStore, IStoreStatus, INetworkHandler, ILocalClient
{
    private readonly VoterSet voters;
    private readonly QuorumCallDispatcher calls;
    private readonly QuorumWatchMultiplexer watches;
    private readonly QuorumObservers observers = new();
    private readonly LoopTimer sweepTimer;
    private readonly LoopTimer pumpTimer;
    private readonly ILogger? logger;
    private readonly long sweepTicks;

    /// <summary>The timestamp at which the sweep timer fires; the maximum value if it is not armed.</summary>
    private long sweepDue = long.MaxValue;

    private bool disposed;

    /// <summary>Makes the store and opens connections to the voters. On the loop.</summary>
    /// <param name="loop">The node's event loop.</param>
    /// <param name="network">
    /// The node's network. Its handler must pass its calls to this store; see <see cref="QuorumFrameRouter"/>.
    /// </param>
    /// <param name="voters">The voters in the settings. They say where to look for the present voters.</param>
    /// <param name="local">
    /// The voter of this node, or null; see <see cref="LocalVoter"/>. It need not vote yet, or any more.
    /// </param>
    /// <param name="options">The settings.</param>
    /// <param name="logger">The log, or null.</param>
    public QuorumStore(
        EventLoop loop,
        INetwork network,
        IReadOnlyList<VoterAddress> voters,
        ILocalVoter? local,
        QuorumStoreOptions options,
        ILogger? logger
    )
    {
        loop.AssertCurrent();
        options.Validate(network.MaxFrameBytes);
        Loop = loop;
        Limits = options.Limits;
        this.logger = logger;
        this.voters = new VoterSet(loop, network, voters, local, logger);
        calls = new QuorumCallDispatcher(loop, this.voters, options);
        watches = new QuorumWatchMultiplexer(loop, this.voters, options);
        sweepTicks = loop.Time.ToTimestamp(options.SweepInterval);
        sweepTimer = loop.CreateTimer(static s => ((QuorumStore)s!).OnSweep(), this);
        pumpTimer = loop.CreateTimer(static s => ((QuorumStore)s!).Pump(), this);
        local?.AttachClient(this);
    }

    /// <inheritdoc/>
    public EventLoop Loop { get; }

    /// <inheritdoc/>
    public StoreLimits Limits { get; }

    /// <inheritdoc/>
    public bool HasQuorum => observers.HasQuorum;

    /// <summary>The name of the leader, by the last status of the voters; empty if it is not known.</summary>
    public string LeaderName => voters.LeaderName(Loop.Time.GetTimestamp());

    /// <summary>The highest revision of the store that a voter has reported.</summary>
    public long KnownRevision => voters.KnownRevision;

    /// <summary>
    /// The voters, in the order of the latest list, and other nodes that may know where they are. See
    /// <see cref="VoterLink.IsListed"/>.
    /// </summary>
    public ReadOnlySpan<VoterLink> Voters => voters.All;

    /// <summary>
    /// Whether only voters of another cluster have a quorum, such as one that was made from the rest of the former.
    /// This client never uses them.
    /// </summary>
    public bool MeetsOnlyAnotherCluster =>
        !HasQuorum && Array.Exists(voters.All.ToArray(), static v => v is { IsForeign: true, Status.HasQuorum: true });

    /// <summary>
    /// Whether the cluster that this client has used turns out to have a rival. The other one may grant its locks.
    /// </summary>
    public bool IsSplit
    {
        get
        {
            foreach (VoterLink voter in voters.All)
            {
                if (voter.Status.IsSplit && voter.Status.ClusterId == voters.Choice.ClusterId)
                    return true;
            }

            return voters.Choice.IsDisputed;
        }
    }

    /// <summary>A sentence about the second cluster that keeps this client from a quorum; or empty.</summary>
    public string Problem
    {
        get
        {
            if (HasQuorum)
                return "";
            foreach (VoterLink voter in voters.All)
            {
                if (voter.Status.IsSplit)
                    return voter.Status.Problem;
            }

            return voters.Choice.Problem;
        }
    }

    /// <summary>Names full disks, so that a request that they reject does not blame the quorum.</summary>
    string IStoreStatus.Problem =>
        HasQuorum && voters.LacksDiskSpace() ? "The disks of the voters are full, so only deletes are accepted." : "";

    /// <summary>Whether a voter belongs to a cluster that this client does not use, or not yet.</summary>
    public bool Refuses(VoterLink voter) => voters.Choice.Refuses(voter.Status.ClusterId);

    /// <summary>The cluster that this client follows; 0 until it has chosen one.</summary>
    public Id128 ClusterId => voters.Choice.ClusterId;

    /// <summary>Whether the voter of this node is in the latest list of voters that this node knows.</summary>
    public bool IsListed => voters.Local is { IsListed: true };

    /// <inheritdoc cref="VoterSet.ChooseTwo"/>
    public (string Name, string Endpoint)[] ChooseTwo() => voters.ChooseTwo();

    /// <summary>Whether this client keeps a connection to a node. Then other code must not close it.</summary>
    public bool Keeps(string name) => voters.Keeps(name);

    /// <summary>Called when a voter has sent its status, connected or disconnected.</summary>
    public Action? OnVoterChanged { get; set; }

    /// <summary>
    /// Called with <see cref="VoterStatusFrame.StoredBytes"/> and <see cref="VoterStatusFrame.NameBytesMax"/> of each
    /// status of a voter that has a quorum.
    /// </summary>
    public Action<long, long>? OnStoreSize { get; set; }

    /// <summary>Whether the embedded store has no room for new queued jobs, by the latest status of a voter.</summary>
    public bool RefusesJobs { get; private set; }

    /// <inheritdoc/>
    public IDisposable ObserveQuorum(Action<bool> observer)
    {
        Loop.AssertCurrent();
        return observers.Add(observer);
    }

    /// <inheritdoc/>
    public ValueTask<TransactionResult> CommitAsync(Transaction transaction)
    {
        CallKind kind = transaction.IsReadOnly ? CallKind.Read : CallKind.Write;
        return Submit(
            kind,
            transaction,
            default,
            default,
            StoreRequestValidator.Validate(transaction, Limits)
        ).TransactionTask;
    }

    /// <inheritdoc/>
    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
        Submit(
            CallKind.GrantLease,
            null,
            lease,
            timeToLive,
            StoreRequestValidator.Validate(lease, timeToLive)
        ).TimeToLiveTask;

    /// <inheritdoc/>
    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) =>
        Submit(CallKind.KeepAlive, null, lease, default, StoreRequestValidator.Validate(lease)).TimeToLiveTask;

    /// <inheritdoc/>
    public ValueTask RevokeLeaseAsync(LeaseId lease) =>
        Submit(CallKind.RevokeLease, null, lease, default, StoreRequestValidator.Validate(lease)).Task;

    /// <summary>
    /// Asks the leader for the members of the quorum, or sends it a command that changes them. On the loop.
    /// </summary>
    /// <param name="command">The signed command; null for a question.</param>
    /// <exception cref="InvalidStoreRequestException">
    /// The leader refuses the command. The message says why.
    /// </exception>
    /// <exception cref="NoQuorumException">There is no quorum. The command did nothing.</exception>
    /// <exception cref="OutcomeUnknownException">
    /// It is unknown whether the goal was changed. The command may be repeated.
    /// </exception>
    public async ValueTask<MembershipView> ExchangeMembersAsync(MembershipCommand? command)
    {
        MembersExchange exchange = new(command?.ToBytes());
        CallKind kind = command is null ? CallKind.Members : CallKind.ChangeMembers;
        await Submit(kind, null, default, default, refusal: null, exchange).Task;
        return exchange.Answer!;
    }

    /// <summary>
    /// Asks the leader for the events of the cluster, and for the remaining times of the leases. On the loop.
    /// </summary>
    /// <param name="question">What the caller knows already.</param>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public async ValueTask<VoterReport> ReadReportAsync(ReportQuestion question)
    {
        ReportExchange exchange = new(question);
        await Submit(CallKind.Report, null, default, default, refusal: null, exchange).Task;
        return exchange.Answer!;
    }

    /// <summary>Asks the leader for a page of a backup. On the loop.</summary>
    /// <param name="reader">A random number that identifies the backup.</param>
    /// <param name="previous">The previous page; null to have the leader capture its store.</param>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public async ValueTask<BackupPage> ReadBackupPageAsync(ulong reader, BackupPage? previous)
    {
        BackupExchange exchange = new(reader, previous);
        await Submit(CallKind.Backup, null, default, default, refusal: null, exchange).Task;
        return exchange.Answer!;
    }

    /// <inheritdoc/>
    public IWatch Watch(WatchRequest request, IWatchObserver observer)
    {
        Loop.AssertCurrent();
        StoreWatch watch = watches.Begin(request, observer);
        SchedulePump(Loop.Time.GetTimestamp());
        return watch;
    }

    /// <inheritdoc/>
    public void OnConnected(PeerId peer)
    {
        if (voters.Of(peer) is not { } voter)
            return;
        voters.OnConnected(voter);
        Update(Loop.Time.GetTimestamp());
    }

    /// <inheritdoc/>
    public void OnDisconnected(PeerId peer)
    {
        if (voters.Of(peer) is not { } voter)
            return;
        watches.OnVoterLost(voter);
        voters.OnDisconnected(voter);
        calls.OnVoterLost(voter, $"the connection to {voter.Name} was lost");
        Update(Loop.Time.GetTimestamp());
    }

    /// <inheritdoc/>
    public void OnFrame(PeerId peer, ReadOnlySpan<byte> frame)
    {
        if (voters.Of(peer) is not { IsTrusted: true } voter)
        {
            // A voter that left the list may still answer, and any node may say that it leaves.
            if (frame.IsEmpty)
                throw new WireFormatException("a frame is empty");
            long now = Loop.Time.GetTimestamp();
            if (
                (FrameKind)frame[0] == FrameKind.VoterStatus
                && voters.OnStranger(peer, VoterStatusFrame.Read(frame[1..]), now)
            )
                Update(now);
            return;
        }

        OnFrame(voter, frame);
    }

    /// <inheritdoc/>
    public void OnVoterFrame(ReadOnlySpan<byte> frame) => OnFrame(voters.Local!, frame);

    /// <summary>
    /// Ends all watches and unanswered requests. A request that may have changed something ends with an unknown
    /// outcome, others with "no quorum". On the loop.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        Loop.AssertCurrent();
        if (disposed)
            return ValueTask.CompletedTask;
        disposed = true;
        sweepTimer.Dispose();
        pumpTimer.Dispose();
        calls.Close();
        watches.Close();
        observers.Set(false);
        return ValueTask.CompletedTask;
    }

    private void OnFrame(VoterLink voter, ReadOnlySpan<byte> frame)
    {
        if (disposed)
            return;
        if (frame.IsEmpty)
            throw new WireFormatException("a frame is empty");
        ReadOnlySpan<byte> message = frame[1..];
        long now = Loop.Time.GetTimestamp();
        switch ((FrameKind)frame[0])
        {
            case FrameKind.Response:
                calls.OnResponse(voter, ResponseFrame.Read(message), now);
                SchedulePump(now);
                break;
            case FrameKind.WatchEvents:
                watches.OnEvents(voter, WatchEventsFrame.Read(message));
                break;
            case FrameKind.WatchEnded:
                watches.OnEnded(voter, WatchEndedFrame.Read(message), now);
                SchedulePump(now);
                break;
            case FrameKind.VoterStatus:
                if (!voters.OnStatus(voter, VoterStatusFrame.Read(message), now) && logger is not null)
                    LogForeign(logger, voter.Name);
                if (voter is { IsForeign: false, Status.HasQuorum: true })
                {
                    RefusesJobs = StoreShares.RefusesJobs(voter.Status.StoredBytes, voter.Status.NameBytesMax);
                    OnStoreSize?.Invoke(voter.Status.StoredBytes, voter.Status.NameBytesMax);
                }

                Update(now);
                break;
            case FrameKind.Goodbye:
                voter.IsLeaving = true;
                if (logger is not null)
                    LogGoodbye(logger, voter.Name, GoodbyeFrame.Read(message).Reason);
                Update(now);
                break;
            default:
                // A frame of a later version. Voters send nothing that this node needs in such frames.
                break;
        }
    }

    private StoreCall Submit(
        CallKind kind,
        Transaction? transaction,
        LeaseId lease,
        TimeSpan timeToLive,
        string? refusal,
        LeaderExchange? exchange = null
    )
    {
        Loop.AssertCurrent();
        StoreCall call = calls.Submit(kind, transaction, lease, timeToLive, refusal, exchange);
        if (calls.HasQueued)
            SchedulePump(Loop.Time.GetTimestamp());
        if (sweepDue == long.MaxValue || sweepDue - sweepTicks > Loop.Time.GetTimestamp())
            ScheduleSweep(Loop.Time.GetTimestamp());
        return call;
    }

    /// <summary>
    /// Sends waiting calls and watches, and checks for a quorum, because the state of a voter has changed.
    /// </summary>
    private void Update(long now)
    {
        if (disposed)
            return;
        AbandonLeftBehind(now);
        voters.Refresh(now);
        calls.Pump(now);
        watches.Pump(now);
        SchedulePump(now);
        ScheduleSweep(now);
        bool had = observers.HasQuorum;
        bool has = voters.HasQuorum(now);
        if (had != has && logger is not null)
            LogQuorum(logger, has ? "available" : "lost");
        observers.Set(has);
        OnVoterChanged?.Invoke();
    }

    /// <summary>
    /// Moves calls and watches away from voters that have missed an election, such as a leader that hangs with its
    /// connections open. A change that was sent there ends with an unknown outcome: the voter may have replicated it,
    /// and may still read it.
    /// </summary>
    private void AbandonLeftBehind(long now)
    {
        foreach (VoterLink voter in voters.All)
        {
            if (!voters.IsLeftBehind(voter, now))
                continue;
            watches.OnVoterLost(voter);
            voter.OnLeftBehind();
            calls.OnVoterLost(voter, $"another leader was elected, and {voter.Name} was unresponsive");
        }
    }

    private void Pump()
    {
        long now = Loop.Time.GetTimestamp();
        calls.Pump(now);
        watches.Pump(now);
        SchedulePump(now);
    }

    private void OnSweep()
    {
        sweepDue = long.MaxValue;
        long now = Loop.Time.GetTimestamp();
        calls.Sweep(now);
        Update(now);
    }

    /// <summary>Arms the timer that sends waiting calls and watches when the first voter no longer pauses.</summary>
    private void SchedulePump(long now)
    {
        if (disposed || (!calls.HasQueued && !watches.HasWaiting))
            return;
        long? due = voters.PauseEnd(now);
        if (watches.HasWaiting && watches.PausedUntil > now && (due is null || watches.PausedUntil < due))
            due = watches.PausedUntil;
        if (due is { } at)
            pumpTimer.Arm(Loop.Time.GetElapsedTime(now, at));
    }

    /// <summary>
    /// Arms the timer that checks all deadlines. While there are unanswered calls it fires at a fixed interval.
    /// Otherwise it fires when the quorum counts as lost, unless a voter reports before.
    /// </summary>
    private void ScheduleSweep(long now)
    {
        if (disposed)
            return;
        long due = calls.Outstanding > 0 ? now + sweepTicks : long.MaxValue;
        if (voters.QuorumEnd(now) is { } end && end < due)
            due = end;
        if (due >= sweepDue)
            return;
        sweepDue = due;
        sweepTimer.Arm(Loop.Time.GetElapsedTime(now, due));
    }

    [LoggerMessage(EventId = 80, Level = LogLevel.Information, Message = "The quorum is {Change}.")]
    private static partial void LogQuorum(ILogger logger, string change);

    [LoggerMessage(EventId = 81, Level = LogLevel.Information, Message = "Voter {Voter} is leaving: {Reason}")]
    private static partial void LogGoodbye(ILogger logger, string voter, string reason);

    [LoggerMessage(
        EventId = 82,
        Level = LogLevel.Error,
        Message = "Voter {Voter} is ignored, because it belongs to a different cluster than the voters that this node "
            + "has used. If the voters have bootstrapped a new cluster, restart this node."
    )]
    private static partial void LogForeign(ILogger logger, string voter);
}
