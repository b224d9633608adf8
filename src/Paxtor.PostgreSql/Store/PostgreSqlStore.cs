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
internal sealed partial class PostgreSqlStore : ICoordinationStore, IStoreStatus, IStorePresence, IVoterReader
{
    /// <summary>The node whose batch passes a multiple of this revision vacuums the tables.</summary>
    private const int VacuumRevisions = 20_000;

    private const int DefaultLeaseSeconds = 20;
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    private readonly EngineSettings settings;
    private readonly Connector connector;
    private readonly ILogger log;
    private readonly Lane batchLane;
    private readonly Lane pulseLane;
    private readonly Committer committer;
    private readonly Pulse pulse;
    private readonly LeaseExpiry expiry;
    private readonly ServerHealth health;
    private readonly Listener listener;
    private readonly LoopAutoResetEvent closed;
    private bool hadLease;
    private TimeSpan renewedFor = TimeSpan.MaxValue;
    private bool isStuck;
    private bool disposed;
    private LeaseId ownLease;

    /// <summary>Makes the store and begins to connect. On the loop.</summary>
    public PostgreSqlStore(EventLoop loop, EngineSettings settings, ILogger logger)
    {
        loop.AssertCurrent();
        Loop = loop;
        closed = new LoopAutoResetEvent(loop);
        this.settings = settings;
        log = logger;
        CounterBaselines.Register(EngineMetrics.AddZeros);
        connector = new Connector(settings, loop.Time, logger);
        (batchLane, pulseLane) = (NewLane(), NewLane());
        (batchLane.Other, pulseLane.Other) = (pulseLane, batchLane);
        // In this order, a renewal precedes the requests when both have only one connection.
        pulse = new Pulse(loop, pulseLane, settings.RequestTimeout, OnPolled);
        committer = new Committer(loop, batchLane, settings.RequestTimeout, OnCommitted);
        expiry = new LeaseExpiry(loop, ExpireAsync, logger);
        health = new ServerHealth(loop, batchLane, pulseLane, expiry, logger);
        listener = new Listener(
            settings,
            connector,
            loop.Time,
            logger,
            listens => loop.Post(pulse.SetListening, listens),
            hint => loop.Post(pulse.Hint, hint)
        );
        foreach (Lane lane in (Lane[])[batchLane, pulseLane])
            lane.OnAnswer += _ =>
            {
                connector.HasConnection = Commits;
                listener.SetRunning(batchLane.IsConnected && pulseLane.IsConnected);
            };

        Lane NewLane() =>
            new(loop, settings, connector, logger, () => KnownRevision) { TakeSpare = () => listener!.TakeSpare() };
    }

    public static StoreLimits RequestLimits { get; } = new();

    public OperatorSql Operator => new(settings);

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
    public object? Absence => Condition.Failure is { IsAbsence: true } failure ? failure : null;

    /// <summary>What the connections have found out, for commands.</summary>
    public StoreCondition Condition => new(health.HasPolled && Commits, pulseLane.Outage, expiry.Overdue);

    /// <inheritdoc cref="Connector.SilentPeers"/>
    public string[] SilentPeers => connector.SilentPeers;

    /// <summary>Whether a connection is open.</summary>
    internal bool Commits => batchLane.IsConnected || pulseLane.IsConnected;

    /// <inheritdoc/>
    public IDisposable ObserveQuorum(Action<bool> observer)
    {
        ArgumentNullException.ThrowIfNull(observer);
        Loop.AssertCurrent();
        return health.Observers.Add(observer);
    }

    /// <inheritdoc/>
    public ValueTask<TransactionResult> CommitAsync(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        Loop.AssertCurrent();
        if (StoreRequestValidator.Validate(transaction, Limits) is { } refusal)
            return ValueTask.FromException<TransactionResult>(new InvalidStoreRequestException(refusal));
        TransactionRequest request = new(Loop, transaction);
        committer.Add(request);
        return request.Task;
    }

    /// <inheritdoc/>
    public async ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive)
    {
        Check(StoreRequestValidator.Validate(lease, timeToLive));
        ownLease = lease;
        int seconds = (int)Math.Ceiling(timeToLive.TotalSeconds);
        // The database may have forgotten how long former owners can go on. A default TTL says so, or one of theirs.
        bool sparesPause = seconds > (hadLease ? LeaseExpiry.LongestUsualSeconds : DefaultLeaseSeconds);
        long outcome = await SendAsync(new LeaseRequest(Loop, lease, seconds) { SparesPause = sparesPause })
            .ConfigureAwait(false);
        hadLease |= outcome < 2;
        if (outcome == 1)
            connector.ForgetSilence();
        return outcome switch
        {
            0 => throw new LeaseExistsException(lease),
            1 => TimeSpan.FromSeconds(seconds),
            _ => throw new NoQuorumException(ServerHealth.Hold(expiry.HoldSeconds)),
        };
    }

    /// <inheritdoc/>
    public async ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease)
    {
        Check(StoreRequestValidator.Validate(lease));
        bool wasStuck = isStuck;
        isStuck = committer.HasFailedFor(renewedFor);
        if (isStuck && !wasStuck)
            LogStuck(log);
        if (isStuck)
            throw new NoQuorumException("This node cannot write to PostgreSQL.");
        int seconds = await pulse.RenewAsync(lease).ConfigureAwait(false);
        if (seconds <= 0)
            throw new LeaseNotFoundException(lease);
        connector.ForgetSilence();
        renewedFor = TimeSpan.FromSeconds(seconds);
        return renewedFor;
    }

    /// <inheritdoc/>
    public async ValueTask RevokeLeaseAsync(LeaseId lease)
    {
        Check(StoreRequestValidator.Validate(lease));
        if (!await RevokeAsync(lease, null).ConfigureAwait(false))
            throw new LeaseNotFoundException(lease);
    }

    /// <inheritdoc/>
    public IWatch Watch(WatchRequest request, IWatchObserver observer)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(observer);
        Loop.AssertCurrent();
        return pulse.Watch(request, observer);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<PaxtorVoterStatus>> ReadVotersAsync() =>
        Task.FromResult<IReadOnlyList<PaxtorVoterStatus>>([
            new PaxtorVoterStatus
            {
                Name = "postgresql",
                Endpoint = (batchLane.IsConnected ? batchLane : pulseLane).Endpoint ?? settings.Server,
                IsReached = Commits,
                Role = Commits ? "leader" : "",
                Leader = Commits ? "postgresql" : null,
                HasQuorum = HasQuorum,
                Revision = KnownRevision,
                Sessions = expiry.Sessions,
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
        for (TimeSpan waited = default; !disposed && !(waited >= limit); waited = Loop.Time.GetElapsedTime(begun))
        {
            StoreCondition now = Condition;
            if (batchLane.Failure is not null && pulseLane.Failure is not null)
                return false;
            if (now.IsOpen && now.Overdue == 0 && !(expiry.HoldSeconds < limit?.TotalSeconds))
                break;
            await closed.WaitAsync(LookInterval).ConfigureAwait(false);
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
        batchLane.Dispose();
        pulseLane.Dispose();
        committer.Dispose();
        pulse.Dispose();
        expiry.Dispose();
        health.Dispose();
        connector.Dispose();
        return ValueTask.CompletedTask;
    }

    [LoggerMessage(
        EventId = 961,
        Level = LogLevel.Warning,
        Message = "All writes of this node have failed for a session TTL, so it can release nothing. It stops renewing "
            + "its session until one succeeds, so that other nodes can take over."
    )]
    private static partial void LogStuck(ILogger log);

    private void Check(string? refusal)
    {
        Loop.AssertCurrent();
        if (refusal is not null)
            throw new InvalidStoreRequestException(refusal);
    }

    private ValueTask<long> SendAsync(LeaseRequest request)
    {
        committer.Add(request);
        return request.Task;
    }

    private async ValueTask<bool> ExpireAsync(LeaseId lease, byte[] state)
    {
        bool isRevoked = await RevokeAsync(lease, state).ConfigureAwait(false);
        pulse.PollLeases();
        return isRevoked;
    }

    /// <summary>Revokes a lease, in several steps if it has many keys, and returns whether it existed.</summary>
    private async ValueTask<bool> RevokeAsync(LeaseId lease, byte[]? state)
    {
        long outcome = await SendAsync(new LeaseRequest(Loop, lease, 0, state)).ConfigureAwait(false);
        bool existed = outcome > 0;
        try
        {
            while (outcome == 2)
                outcome = await SendAsync(new LeaseRequest(Loop, lease, 0)).ConfigureAwait(false);
        }
        catch (NoQuorumException e)
        {
            throw new OutcomeUnknownException($"The lease has ended, but some of its keys are left. {e.Message}", e);
        }

        return existed;
    }

    private void OnCommitted(ChangeHint hint, int writes)
    {
        KnownRevision = Math.Max(KnownRevision, hint.Revision);
        pulse.Hint(hint);
        if (hint.Revision % VacuumRevisions < writes)
            listener.Vacuum();
    }

    private void OnPolled(PollResult poll)
    {
        KnownRevision = Math.Max(KnownRevision, poll.Revision);
        if (poll.Leases is not { } leases)
            return;
        expiry.Observe(leases);
        pulse.Sessions = expiry.Sessions;
        pulseLane.Pace = batchLane.Pace = expiry.PaceWith(settings.TimeToLive);
        settings.Reset.IsAlone = expiry.HasOnly(ownLease);
        health.HasPolled = true;
        if (expiry.Abandoned() is not [_, ..] seen)
            return;
        List<Silence> notes = [];
        pulseLane.Free?.Send(
            (link, _) => notes = link.Exchange(seen),
            failure => expiry.Learn(failure is null ? notes : [])
        );
    }
}
