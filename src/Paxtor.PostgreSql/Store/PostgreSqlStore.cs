using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Store;

namespace Paxtor.PostgreSql;

/// <summary>The coordination store in a PostgreSQL database. <c>schema.sql</c> is its other half.</summary>
/// <remarks>
/// The server may stop, pause, and be replaced by one that lacks the last commits. Connections may break at any time,
/// and may pass through a pooler. Each call carries the highest revision that the node has seen, and the routines
/// refuse to work on another history until <c>paxtor_open</c> has ended all sessions.
/// </remarks>
[OnLoop]
internal sealed class PostgreSqlStore : ICoordinationStore, IStoreStatus, IStorePresence, IVoterReader
{
    /// <summary>How often <see cref="ExpireOverdueAsync"/> checks whether it can return.</summary>
    private static readonly TimeSpan OverdueCheckInterval = TimeSpan.FromMilliseconds(10);

    private readonly EngineSettings settings;
    private readonly PrimaryConnector connector;
    private readonly StoreConnection commitConnection;
    private readonly StoreConnection heartbeatConnection;
    private readonly ServerHealth health;
    private readonly BatchSender batches;

    /// <summary>Sends what <see cref="Transaction.MayOvertake"/>, which then never holds the cluster's lock.</summary>
    private readonly BatchSender reads;
    private readonly ObservedLeases leases;
    private readonly LeaseRenewer renewer;
    private readonly LeaseClient leaseClient;
    private readonly LeaseReaper expiry;
    private readonly Poller poller;
    private readonly NotificationListener listener;
    private readonly LoopAutoResetEvent closed;
    private bool disposed;

    /// <summary>Creates the store and begins to connect. On the loop.</summary>
    public PostgreSqlStore(EventLoop loop, EngineSettings settings, ILogger logger)
    {
        loop.AssertCurrent();
        Loop = loop;
        closed = new LoopAutoResetEvent(loop);
        this.settings = settings;
        CounterBaselines.Register(EngineMetrics.AddZeros);

        connector = new PrimaryConnector(settings, loop.Time, logger);
        commitConnection = CreateConnection(logger);
        heartbeatConnection = CreateConnection(logger);
        commitConnection.Other = heartbeatConnection;
        heartbeatConnection.Other = commitConnection;

        poller = new Poller(loop, OnPolled);
        renewer = new LeaseRenewer(loop, heartbeatConnection, poller.OnRenewed);
        // Before the batches, so that a renewal gets the first connection that is idle.
        loop.AtEndOfTurn(new Heartbeat(heartbeatConnection, renewer, poller).SendIfReady);
        batches = new BatchSender(loop, commitConnection, OnCommitted);
        reads = new BatchSender(loop, heartbeatConnection, OnCommitted);
        loop.AtEndOfTurn(SendBatches);

        leases = new ObservedLeases(loop.Time);
        leaseClient = new LeaseClient(loop, batches, renewer, leases, connector, logger);
        expiry = new LeaseReaper(loop, leases, leaseClient, poller.Schedule, logger);
        health = new ServerHealth(loop, heartbeatConnection, leases, logger);
        listener = new NotificationListener(
            settings,
            connector,
            loop.Time,
            logger,
            onListening: listens => loop.Post(poller.Schedule.SetListening, listens),
            onHint: hint => loop.Post(poller.OnHint, hint)
        );
    }

    public static StoreLimits RequestLimits { get; } = new() { MaxOperations = 256, RewritesPerKey = 16 };

    public OperatorSql Operator => new(settings);

    /// <inheritdoc cref="StoreIdentity.Id"/>
    public ulong Id => settings.Identity.Id;

    /// <inheritdoc/>
    public EventLoop Loop { get; }

    /// <inheritdoc/>
    public StoreLimits Limits => RequestLimits;

    /// <inheritdoc/>
    public bool HasQuorum => health.Observers.HasQuorum;

    /// <inheritdoc/>
    public long KnownRevision { get; private set; }

    /// <inheritdoc/>
    public string Problem => health.Problem;

    /// <inheritdoc/>
    public object? Absence => heartbeatConnection.Outage?.IsAbsence == true ? heartbeatConnection.Outage : null;

    /// <summary>What the connections have found out, for commands.</summary>
    public StoreCondition Condition => new(health.HasPolled && Commits, heartbeatConnection.Outage, leases.Overdue);

    /// <inheritdoc cref="PrimaryConnector.SilentPeers"/>
    public string[] SilentPeers => connector.SilentPeers;

    /// <summary>Whether a connection is open.</summary>
    internal bool Commits => commitConnection.IsConnected || heartbeatConnection.IsConnected;

    /// <inheritdoc/>
    public IDisposable ObserveQuorum(Action<bool> observer)
    {
        Loop.AssertCurrent();
        return health.Observers.Add(observer);
    }

    /// <inheritdoc/>
    public ValueTask<TransactionResult> CommitAsync(Transaction transaction)
    {
        Loop.AssertCurrent();
        string? refusal = StoreRequestValidator.Validate(transaction, Limits);
        if (refusal is not null)
            return ValueTask.FromException<TransactionResult>(new InvalidStoreRequestException(refusal));
        TransactionRequest request = new(Loop, transaction);
        (transaction.MayOvertake ? reads : batches).Add(request);
        return request.Task;
    }

    /// <inheritdoc/>
    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
        leaseClient.GrantAsync(lease, timeToLive);

    /// <inheritdoc/>
    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) => leaseClient.RenewAsync(lease);

    /// <inheritdoc/>
    public ValueTask RevokeLeaseAsync(LeaseId lease) => leaseClient.RevokeAsync(lease);

    /// <inheritdoc/>
    public IWatch Watch(WatchRequest request, IWatchObserver observer)
    {
        Loop.AssertCurrent();
        return poller.Watch(request, observer);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<PaxtorVoterStatus>> ReadVotersAsync() =>
        Task.FromResult<IReadOnlyList<PaxtorVoterStatus>>([
            new PaxtorVoterStatus
            {
                Name = "postgresql",
                Endpoint = (commitConnection.IsConnected ? commitConnection : heartbeatConnection).Endpoint
                    ?? settings.Server,
                IsReached = Commits,
                Role = Commits ? "leader" : "",
                Leader = Commits ? "postgresql" : null,
                HasQuorum = HasQuorum,
                Revision = KnownRevision,
                Sessions = leases.Sessions,
                Problem = Problem.Length > 0 ? Problem : null,
            },
        ]);

    /// <summary>
    /// Waits for the server's first answer, and then until each lease that looks overdue is renewed or revoked. That
    /// takes a TTL, for which a short program would not otherwise live. One caller at a time.
    /// </summary>
    /// <param name="limit">The longest wait. It also waits for a pause that is shorter. Null for no limit.</param>
    /// <returns>Whether the server can be used.</returns>
    public async ValueTask<bool> ExpireOverdueAsync(TimeSpan? limit = null)
    {
        long begun = Loop.Time.GetTimestamp();
        TimeSpan waited = TimeSpan.Zero;
        while (!disposed && (limit is null || waited < limit))
        {
            if (commitConnection.Failure is not null && heartbeatConnection.Failure is not null)
                return false;
            bool hasShortPause = leases.PauseSeconds < limit?.TotalSeconds;
            if (Condition.IsOpen && leases.Overdue == 0 && !hasShortPause)
                break;
            await closed.WaitAsync(OverdueCheckInterval);
            waited = Loop.Time.GetElapsedTime(begun);
        }

        return !disposed;
    }

    /// <summary>Ends the watches and all pending requests. The connections close on their own threads.</summary>
    public ValueTask DisposeAsync()
    {
        Loop.AssertCurrent();
        if (disposed)
            return ValueTask.CompletedTask;
        disposed = true;
        closed.Set();
        listener.Dispose();
        commitConnection.Dispose();
        heartbeatConnection.Dispose();
        batches.Dispose();
        reads.Dispose();
        renewer.Dispose();
        poller.Dispose();
        expiry.Dispose();
        health.Dispose();
        connector.Dispose();
        return ValueTask.CompletedTask;
    }

    private StoreConnection CreateConnection(ILogger log) =>
        new(Loop, settings, connector, log)
        {
            KnownRevision = () => KnownRevision,
            TakeSpare = () => listener.TakeSpare(),
            AfterEachCall = AfterEachCall,
        };

    /// <summary>The older request goes first, or either sender could keep the only idle connection to itself.</summary>
    private void SendBatches()
    {
        bool areReadsOlder = reads.NextDeadline <= batches.NextDeadline;
        (areReadsOlder ? reads : batches).SendIfReady();
        (areReadsOlder ? batches : reads).SendIfReady();
    }

    private void AfterEachCall(StoreConnection connection, CallFailure? failure)
    {
        // What broke one connection has probably broken the other too.
        if (!connection.IsConnected)
            connection.Other.Check();
        health.OnCallEnded(connection.IsConnected, failure);
        connector.HasConnection = Commits;

        // On a full server, notifications must not occupy a connection that commits or renewals need.
        if (commitConnection.IsConnected && heartbeatConnection.IsConnected)
            listener.Start();
        else
            listener.Stop();
    }

    private void OnCommitted(ChangeHint hint, int writes)
    {
        KnownRevision = Math.Max(KnownRevision, hint.Revision);
        poller.OnHint(hint);
        if (VacuumSchedule.IsDue(hint.Revision, writes))
            listener.RequestVacuum();
    }

    private void OnPolled(PollResult poll)
    {
        KnownRevision = Math.Max(KnownRevision, poll.Revision);
        if (poll.Leases is null)
            return;
        expiry.Observe(poll.Leases);

        double scale = leases.IntervalScale(settings.TimeToLive);
        commitConnection.IntervalScale = scale;
        heartbeatConnection.IntervalScale = scale;
        poller.Schedule.IntervalScale = scale;
        poller.Schedule.Sessions = leases.Sessions;
        settings.Reset.IsAlone = leases.HasOnly(leaseClient.OwnLease);
        health.HasPolled = true;

        expiry.ShareAges(heartbeatConnection);
    }
}
