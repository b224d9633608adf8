using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Sessions;

/// <summary>
/// Keeps a session for a node: establishes it and renews it. When the session is lost, it notifies all its resources,
/// revokes the lease and establishes the next session.
/// </summary>
[OnLoop]
internal sealed class SessionManager
{
    /// <summary>
    /// The interval at which the manager checks whether owners with <see cref="Paxtor.OnLost.FailFast"/> have stopped.
    /// </summary>
    public static readonly TimeSpan StragglerPause = TimeSpan.FromMilliseconds(10);

    /// <summary>The same during a grace, which is long. Each check may look at all resources.</summary>
    private static readonly TimeSpan GracePause = TimeSpan.FromMilliseconds(50);

    private readonly EventLoop loop;
    private readonly ICoordinationStore store;
    private readonly SessionOptions options;
    private readonly ISessionWatchdog watchdog;
    private readonly ILogger log;
    private readonly ProtocolCheck protocols;
    private readonly SessionFactory factory;
    private readonly LoopAutoResetEvent wake;
    private readonly LoopCompletion<bool> ended;
    private readonly IDisposable quorumRegistration;
    private SessionRecord record;
    private Session? current;
    private bool started;
    private volatile bool closing;

    /// <param name="store">The store; its loop is the node's.</param>
    /// <param name="node">The name of the node.</param>
    /// <param name="incarnation">The node's incarnation.</param>
    /// <param name="options">Validated here.</param>
    /// <param name="watchdog">Notifies the resources of a lost session.</param>
    /// <param name="log">The log.</param>
    public SessionManager(
        ICoordinationStore store,
        string node,
        long incarnation,
        SessionOptions options,
        ISessionWatchdog watchdog,
        ILogger log
    )
    {
        options.Validate();
        SessionMetrics.Publish();
        loop = store.Loop;
        loop.AssertCurrent();
        this.store = store;
        this.options = options;
        this.watchdog = watchdog;
        this.log = log;
        wake = new LoopAutoResetEvent(loop);
        ended = new LoopCompletion<bool>(loop);
        record = new SessionRecord(node, incarnation);
        protocols = new ProtocolCheck(store, node, wake, log);
        factory = new SessionFactory(store, () => record.Encode(), protocols, options, wake, log)
        {
            OnDenied = () => OnDenied?.Invoke(),
            OnShared = other => OnShared?.Invoke(other),
        };
        quorumRegistration = store.ObserveQuorum(_ => wake.Set());
    }

    /// <summary>The state of the session, for health checks. Thread-safe.</summary>
    public SessionState State =>
        closing ? SessionState.Closed
        : Valid is null ? SessionState.Establishing
        : SessionState.Established;

    /// <summary>The session, if there is one and its deadline has not passed. Thread-safe.</summary>
    public Session? Valid => Volatile.Read(ref current) is { IsValid: true } session ? session : null;

    /// <summary>What applies to actors, singletons and jobs that have not chosen.</summary>
    public OnLost DefaultOnLost => options.OnLost;

    /// <inheritdoc cref="ProtocolCheck.Problem"/>
    public string? ProtocolProblem => protocols.Problem;

    /// <summary>Why this node is denied a session, or null. Requests fail with it instead of waiting.</summary>
    public PermissionDeniedException? Denial => factory.Denial;

    /// <summary>Called on the loop when the store has denied a session.</summary>
    public Action? OnDenied { get; set; }

    /// <inheritdoc cref="SessionFactory.OnShared"/>
    public Action<string>? OnShared { get; set; }

    /// <summary>Called on the loop when a session is established.</summary>
    public Action<Session>? OnEstablished { get; set; }

    /// <summary>
    /// Called on the loop once all resources of a lost session are notified, before its lease is revoked.
    /// </summary>
    public Action<Session>? OnLost { get; set; }

    /// <summary>Called on the loop when a session gets its first lock or name.</summary>
    public Action<Session>? OnUsed { get; set; }

    /// <summary>Called on the loop when the lease of a lost session is revoked, or is left to expire.</summary>
    public Action<Session>? OnRevoked { get; set; }

    /// <summary>
    /// Breaks the connections to the store's silent servers, and counts them. Called repeatedly in the second half of
    /// the grace, unless the node has a new session. No bearable grace would do instead: on a silent server, Npgsql
    /// honours a token only after its command timeout and two attempts to connect, 60 s in all.
    /// </summary>
    public Func<int>? Interrupt { get; set; }

    /// <summary>
    /// Whether the node writes that it leaves before it ends its last session. Otherwise the others could not tell that
    /// from a crash. The voters of the embedded quorum can.
    /// </summary>
    public bool AnnouncesLeave { get; set; }

    /// <summary>The value of the session's key, by which other nodes know this one.</summary>
    public SessionRecord Record
    {
        get => record;
        set
        {
            record = value;
            if (current is { } session)
                LoopTasks.Run(loop, PublishAsync(session));
        }
    }

    /// <summary>Begins. Needs no quorum.</summary>
    public void Start()
    {
        loop.AssertCurrent();
        if (started)
            throw new InvalidOperationException("The session manager has already started.");
        started = true;
        LoopTasks.Run(loop, RunAsync());
    }

    /// <summary>Marks a session as lost, because the store reports that its lease or its key is gone.</summary>
    public void Lose(Session session) => watchdog.Lose(session, SessionLoss.LeaseGone);

    /// <summary>
    /// Notifies a resource that it is lost, although its session goes on. Then waits until its code need not end the
    /// node any more. If that takes longer than half of the time to live, the node is ended.
    /// </summary>
    /// <remarks>
    /// That is longer than when the session is lost, because the store grants the resource to no other owner meanwhile.
    /// If the session is lost too, its shorter limit counts.
    /// </remarks>
    public async ValueTask LoseAsync(SessionResource resource, Session session)
    {
        LoopCompletion<bool> notified = new(loop);
        watchdog.Lose(resource, options.TimeToLive / 2, () => loop.Post(static n => n.TrySetResult(true), notified));
        await notified.Task;
        LoopAutoResetEvent timer = new(loop);
        while (resource.MustEndNode && !session.IsLost)
            await timer.WaitAsync(StragglerPause);
    }

    /// <summary>
    /// Ends the session for good. All its resources are notified that they are lost. Then the lease is revoked, so that
    /// other nodes can get them at once. The lease is left to expire if an owner with
    /// <see cref="Paxtor.OnLost.FailFast"/> does not stop, or if there is no quorum for about one time to live.
    /// </summary>
    public async ValueTask CloseAsync()
    {
        loop.AssertCurrent();
        if (closing)
            throw new InvalidOperationException("The session manager is already closed.");
        closing = true;
        factory.Close();
        wake.Set();
        if (started)
            await ended.Task;
        quorumRegistration.Dispose();
    }

    private async ValueTask RunAsync()
    {
        while (await factory.EstablishAsync() is { } session)
        {
            session.OnNotified = Notified;
            session.OnUsed = OnUsed;
            session.Fence.OnKeyRemoved = Lose;
            Volatile.Write(ref current, session);
            watchdog.Watch(session);
            using SessionKeyWatch keyWatch = new(store, session, Lose);
            SessionLogMessages.Established(log, session.Lease, session.TimeToLive);
            OnEstablished?.Invoke(session);
            LoopTasks.Run(loop, PublishAsync(session));
            await RenewAsync(session);
            // A node that leaves does not wait for the crash delay of a session that it has just lost.
            if (closing && (session.Loss == SessionLoss.Closed || options.CrashDelay == TimeSpan.Zero))
                await RevokeAsync(session, isLast: true);
            else
                LoopTasks.Run(loop, RevokeAsync(session, isLast: false));
        }

        ended.TrySetResult(true);
    }

    /// <summary>Writes the session's key again, if the record has changed since.</summary>
    private async ValueTask PublishAsync(Session session)
    {
        byte[] value = record.Encode();
        if (session.Value.AsSpan().SequenceEqual(value))
            return;
        session.Value = value;

        // A rewrite that has begun already may still carry the old value.
        while (
            session.Value == value
            && session.StoredValue != value
            && await session.Fence.AdvanceAsync(session.Fence.Value)
        ) { }
    }

    private void Notified(Session session)
    {
        Volatile.Write(ref current, null);
        if (session.Loss != SessionLoss.Closed)
            SessionMetrics.Lost(session.Loss);
        SessionLogMessages.Lost(
            log,
            session.Loss == SessionLoss.Closed ? LogLevel.Information : LogLevel.Warning,
            session.Lease,
            session.Loss
        );
        OnLost?.Invoke(session);
        wake.Set();
    }

    /// <summary>Renews the session until it is lost and all its resources are notified.</summary>
    private async ValueTask RenewAsync(Session session)
    {
        TimeSpan interval = options.RenewalInterval ?? (session.TimeToLive / 3);
        Renewals renewals = new(this, session, interval);
        while (!session.IsNotified)
        {
            if (closing)
                watchdog.Lose(session, SessionLoss.Closed);
            TimeSpan wait = session.IsLost ? interval : renewals.SendIfDue();
            await wake.WaitAsync(wait);
        }
    }

    /// <summary>
    /// Revokes the lease, so that the next session does not wait for what this one owned. Tries until the store has
    /// done so, or the lease has certainly expired.
    /// </summary>
    private async ValueTask RevokeAsync(Session session, bool isLast)
    {
        LoopAutoResetEvent timer = new(loop);
        if (await LetStopAsync(session, timer) is { } straggler)
        {
            SessionLogMessages.NotReleased(log, straggler, session.Lease);
            return;
        }

        // Owners that were interrupted may have left requests at their resources, as after a crash.
        if (options.CrashDelay > TimeSpan.Zero && session.Loss != SessionLoss.Closed && session.LostResources is not [])
            await timer.WaitAsync(options.CrashDelay);
        if (AnnouncesLeave && session.Loss == SessionLoss.Closed && store.HasQuorum)
            await AnnounceLeaveAsync(session);
        long retryUntil = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(session.TimeToLive);
        RevocationOutcome outcome;
        try
        {
            outcome = await LeaseRevocation.TryAsync(store, session.Lease, timer, () =>
                !closing || (isLast && loop.Time.GetTimestamp() < retryUntil)
            );
        }
        catch (PermissionDeniedException)
        {
            outcome = RevocationOutcome.LeftToExpire;
        }

        if (outcome == RevocationOutcome.LeftToExpire)
            SessionLogMessages.NotRevoked(log, session.Lease);
        OnRevoked?.Invoke(session);
    }

    /// <summary>Writes into the session's key that the node leaves. Tries once, since it is only for people.</summary>
    private async ValueTask AnnounceLeaveAsync(Session session)
    {
        byte[] value = (record with { IsLeaving = true }).Encode();
        try
        {
            await store.CommitAsync(Transaction.Of(Operation.Put(session.Key, value, session.Lease)));
        }
        catch (StoreException)
        {
            // The others take the node for lost.
        }
    }

    /// <summary>
    /// Waits until owners with <see cref="Paxtor.OnLost.FailFast"/> have stopped, for the grace and one margin at most.
    /// The cause of the loss does not matter: after a raise of the tokens, the session's key is gone, but the lease and
    /// its locks are not.
    /// </summary>
    /// <returns>
    /// A resource whose owner has not stopped. Then the lease must not be revoked: the watchdog ends the node, but a
    /// revocation could be faster.
    /// </returns>
    private async ValueTask<SessionResource?> LetStopAsync(Session session, LoopAutoResetEvent timer)
    {
        long until = loop.Time.GetTimestamp() + session.MarginTicks;
        while (session.Straggler is { } straggler)
        {
            long now = loop.Time.GetTimestamp();
            if (now >= until + session.GraceTicks)
                return straggler;
            // A store that has ended all leases grants none until they would have expired. So if this node has a new
            // session, a successor may be running.
            if (session is { Loss: SessionLoss.LeaseGone, GraceTicks: > 0 } && Valid is not null)
            {
                session.GraceTicks = 0;
                long due = Math.Max(now, session.EndsBeginUntil) + loop.Time.ToTimestamp(options.StopGrace / 4);
                watchdog.Keep(new StopDeadline(due, session.LostResources));
            }

            // Each interrupted owner needs milliseconds to unwind, which adds up on a fraction of a core.
            long notice = session.GraceTicks / 2;
            try
            {
                bool isDue = notice > 0 && now >= session.GraceEnd - notice && Valid is null;
                int count = isDue && Interrupt is not null ? Interrupt() : 0;
                if (count > 0)
                    SessionLogMessages.Interrupted(log, straggler, count);
            }
            catch (IOException e)
            {
                SessionLogMessages.NotInterrupted(log, e.Message);
            }

            await timer.WaitAsync(session.GraceTicks > 0 ? GracePause : StragglerPause);
        }

        return null;
    }

    /// <summary>Sends the renewals of a session, and records their results.</summary>
    private sealed class Renewals(SessionManager manager, Session session, TimeSpan interval)
    {
        private RetryBackoff backoff = new(manager.loop.Random);

        // Counted from the sending of the grant, like the deadline. A grant that waited for a quorum has already used a
        // part of its time.
        private long nextAt = session.RenewedAt + manager.loop.Time.ToTimestamp(interval);

        /// <summary>Sends a renewal if it is due. Returns the time until the next one.</summary>
        public TimeSpan SendIfDue()
        {
            EventLoop loop = manager.loop;
            long now = loop.Time.GetTimestamp();
            if (now >= nextAt)
            {
                nextAt = now + loop.Time.ToTimestamp(interval);
                LoopTasks.Run(loop, SendAsync(now));
            }

            return loop.Time.Until(nextAt);
        }

        private async ValueTask SendAsync(long sentAt)
        {
            try
            {
                TimeSpan timeToLive = await manager.store.KeepAliveAsync(session.Lease);
                session.Renewed(sentAt, timeToLive);
                SessionMetrics.Renewed(manager.loop.Time.GetElapsedTime(sentAt).TotalSeconds);
                backoff = new RetryBackoff(manager.loop.Random);
            }
            catch (LeaseNotFoundException)
            {
                manager.Lose(session);
            }
            catch (StoreException e) when (StoreErrors.MayPass(e))
            {
                nextAt = Math.Min(
                    nextAt,
                    manager.loop.Time.GetTimestamp() + manager.loop.Time.ToTimestamp(backoff.Next())
                );
                manager.wake.Set();
            }
        }
    }
}
