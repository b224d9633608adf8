using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Store;
using Paxtor.Transport;

namespace Paxtor.Locks;

/// <summary>The locks of one node. Other threads use <see cref="NodeLocks"/>.</summary>
[OnLoop]
internal sealed class LockService
{
    private static readonly TimeSpan MaxInspectionInterval = TimeSpan.FromSeconds(15);

    /// <summary>A node reads about as many queues at most to find a deadlock. <c>paxtor locks</c> reads all.</summary>
    private const int MaxQueuesInSearch = 10_000;

    private readonly string node;
    private readonly long incarnation;
    private readonly LockServiceOptions options;
    private readonly LinkedList<LockAcquisition> acquisitions = [];
    private readonly ProtoWriter scratch = new(128);
    private readonly IDisposable quorumRegistration;
    private readonly LoopTimer inspectionTimer;
    private long lastNumber;

    /// <summary>The time at which the node last lost the quorum, or this service was created.</summary>
    private long quorumLostAt;
    private int waiting;
    private bool inspectionArmed;
    private bool closed;

    /// <param name="store">The store, which gets admission control unless it has it. Its loop is the node's.</param>
    /// <param name="sessions">The session manager, not started yet.</param>
    /// <param name="node">The node's name, <c>name@host</c>.</param>
    /// <param name="incarnation">The node's incarnation, which was never used before under this name.</param>
    /// <param name="options">The options. They are validated here.</param>
    /// <param name="log">The log.</param>
    public LockService(
        ICoordinationStore store,
        SessionManager sessions,
        string node,
        long incarnation,
        LockServiceOptions options,
        ILogger log
    )
    {
        options.Validate();
        store.Loop.AssertCurrent();
        LockMetrics.Publish();
        Store = store as AdmittingStore ?? new AdmittingStore(store, log);
        Loop = store.Loop;
        Admission = new AdmissionGate(Store);
        Sessions = sessions;
        this.node = new Pid(node, incarnation, 0).Node;
        this.incarnation = incarnation;
        this.options = options;
        Log = log;
        ForeignRecords = new ForeignRecordLog(store.Loop, log);
        Views = new LockQueueViews(Store, ForeignRecords);
        inspectionTimer = Loop.CreateTimer(static s => ((LockService)s!).Inspect(), this);
        quorumLostAt = Loop.Time.GetTimestamp();
        quorumRegistration = store.ObserveQuorum(QuorumChanged);
        sessions.OnEstablished = _ => WakeAll();
        sessions.OnDenied = WakeAll;
        sessions.OnLost = SessionLost;
    }

    /// <summary>The store behind admission control.</summary>
    public AdmittingStore Store { get; }

    /// <summary>The requests that were granted since this was reset, and the sum of their waits.</summary>
    public (long Count, double WaitSeconds) Grants { get; set; }

    /// <summary>Limits the number of acquisitions that are putting their entries into queues.</summary>
    public AdmissionGate Admission { get; }

    public EventLoop Loop { get; }

    /// <summary>The longest wait for an answer of a quorum. Thread-safe.</summary>
    public TimeSpan QuorumTimeout => Loop.Timeouts.QuorumReply;

    public SessionManager Sessions { get; }

    public ILogger Log { get; }

    /// <summary>The requests that have no answer yet.</summary>
    public LockRequest[] Unanswered =>
        [.. acquisitions.Where(static a => a.IsPending).SelectMany(static a => a.Requests)];

    public OneTimeWarning GuardedWriteWarning { get; } = new();

    public ForeignRecordLog ForeignRecords { get; }

    public LockServiceOptions Options => options;

    /// <summary>The rights of this node, by its own credential.</summary>
    public PeerAccess Access { get; init; } = PeerAccess.Full;

    /// <summary>The slots of this node's acquisitions in their queues.</summary>
    public LockQueueSlots Slots { get; init; } = new();

    /// <summary>Guards the making and the cancelling of <see cref="LockHandle.Lost"/>.</summary>
    public Lock LostGate { get; } = new();

    public LockLeftovers Leftovers { get; } = new();

    /// <summary>The queues in which acquisitions of this node wait, other than exclusive ones.</summary>
    public LockQueueViews Views { get; }

    /// <summary>The acquisitions of this node that want an answer at once.</summary>
    public Dictionary<(LockKey Key, int Keys, LockMode Mode), TryLine> Tries { get; } = [];

    /// <summary>
    /// Whether a lock is released when its handle is garbage-collected without being disposed. False in the simulator,
    /// whose runs must not depend on the garbage collector.
    /// </summary>
    public bool ReleasesCollected { get; init; }

    /// <summary>
    /// Whether requests record which locks their caller has. Not in the simulator either: that depends on the code that
    /// ran before on the same thread, and on the real time.
    /// </summary>
    public bool RecordsCallers => ReleasesCollected;

    /// <summary>The number of requests that wait for an answer.</summary>
    public int Waiting => waiting;

    /// <summary>
    /// The number of acquisitions that wait or hold their lock, and of those that stopped waiting and whose entry is
    /// not removed yet.
    /// </summary>
    public int Acquisitions => acquisitions.Count;

    /// <summary>Whether an acquisition is one of <see cref="Acquisitions"/>, for tests.</summary>
    public bool Lists(LockAcquisition acquisition) => acquisition.Listed.List is not null;

    /// <summary>
    /// Returns a pid that was never used before. Its number is even, while those of processes are odd. Thread-safe.
    /// </summary>
    public Pid NextPid() => new(node, incarnation, Interlocked.Add(ref lastNumber, 2));

    /// <summary>Requests a lock, for code that runs on the loop.</summary>
    /// <param name="owner">An explicit owner, or null.</param>
    /// <param name="key">The key.</param>
    /// <param name="lockOptions">The options; null for the defaults.</param>
    /// <returns>The request. Await its task on the loop, or cancel it.</returns>
    public LoopLockRequest Request(LockOwnerState? owner, LockKey key, LockOptions? lockOptions = null)
    {
        Check(key, lockOptions);
        LoopLockRequest request = new(this, owner, owner?.Pid ?? NextPid(), key, lockOptions ?? LockOptions.Default);
        request.Run();
        return request;
    }

    /// <summary>Throws if a request is invalid. Thread-safe.</summary>
    public void Check(LockKey key, LockOptions? lockOptions)
    {
        key.ThrowIfDefault();
        if (key.Encoded.Length > options.MaxKeyBytes)
        {
            throw new ArgumentException(
                $"The key is {key.Encoded.Length} bytes long; at most {options.MaxKeyBytes} are allowed "
                    + $"({nameof(LockServiceOptions)}.{nameof(LockServiceOptions.MaxKeyBytes)}). Use a hash or an id "
                    + "instead.",
                nameof(key)
            );
        }

        lockOptions?.Validate();
    }

    /// <summary>Begins to serve a request.</summary>
    public void Submit(LockRequest request)
    {
        Loop.AssertCurrent();
        if (closed)
        {
            request.Fail(NodeStopped(request.Pid));
            return;
        }

        foreach (LockKey key in Access == PeerAccess.Full ? default : request.Keys)
        {
            if (KeyAccess.Refuse(Access, node, key) is { } denial)
            {
                request.Fail(new AccessDeniedException(denial));
                return;
            }
        }

        if (request.Owner is { IsDisposed: true })
        {
            request.Fail(OwnerDisposed(request.Pid));
            return;
        }

        if (waiting >= options.MaxRequests || acquisitions.Count >= options.MaxRequests)
        {
            request.Fail(
                new LimitReachedException(
                    $"This node has {waiting} pending lock requests and {acquisitions.Count} entries in lock queues. "
                        + $"{nameof(LockServiceOptions)}.{nameof(LockServiceOptions.MaxRequests)} is "
                        + $"{options.MaxRequests}."
                )
            );
            return;
        }

        waiting++;
        request.IsCounted = true;
        LockMetrics.WaitersChanged(1);
        if (request.Owner is { } owner && JoinOther(owner, request))
            return;

        if (request.TryEndWithoutQuorum(quorumLostAt))
            return;

        LockQueueProtocol added = request.IsSimple
            ? new ExclusiveAcquisition(this, request.Owner, request.Pid, request.Key)
            : new LockSetAcquisition(this, request.Owner, request.Pid, request.Keys.ToArray(), request.Options.Mode);
        added.IsSlowLogged = added.IsStandby = request.Options.IsStandby;
        acquisitions.AddLast(added.Listed);
        request.Owner?.Add(added);
        added.Join(request);
        LoopTasks.Run(Loop, added.RunAsync());
    }

    /// <summary>Lets a request share an acquisition that its owner already has, or fails it.</summary>
    /// <returns>False if the owner has none of the locks.</returns>
    private static bool JoinOther(LockOwnerState owner, LockRequest request)
    {
        foreach (LockKey key in request.Keys)
        {
            if (owner.Find(key) is not { } acquisition)
                continue;
            // After the session's deadline the lock is lost, although the owner may not be notified yet. It gets no
            // second hold.
            if (acquisition is { IsHeld: true, IsHeldNow: false })
            {
                owner.Remove(acquisition);
                continue;
            }

            if (request.Keys.Length > 1 && request.Key != acquisition.Key)
                request.Fail(
                    new InvalidOperationException(
                        $"{request.Pid} already holds or is waiting for the lock {key}. It would wait for itself. "
                            + "Acquire all locks at once, or release that one first."
                    )
                );
            else if (!acquisition.Mode.Includes(request.Options.Mode))
                request.Fail(
                    new InvalidOperationException(
                        $"{request.Pid} already holds or is waiting for the lock {key}: {acquisition.Mode}, not "
                            + $"{request.Options.Mode}. It would wait for itself. {Remedy(acquisition.Mode)}"
                    )
                );
            else
                acquisition.Join(request);
            return true;
        }

        return false;
    }

    private static string Remedy(LockMode mode) =>
        mode == LockMode.Upgradeable
            ? $"Call {nameof(LockHandle.UpgradeAsync)}() on the handle of the lock."
            : $"Acquire the stronger mode first, or use {LockMode.Upgradeable}.";

    /// <summary>Records the wait of a request that is granted. The charts leave out that of a standby.</summary>
    public void Granted(LockRequest request)
    {
        double seconds = Loop.Time.GetElapsedTime(request.AskedAt).TotalSeconds;
        LockMetrics.Waited(seconds);
        if (!request.Options.IsStandby)
            Grants = (Grants.Count + 1, Grants.WaitSeconds + seconds);
    }

    /// <summary>Ends the count of a request that was answered.</summary>
    public void Answered(LockRequest request)
    {
        if (!request.IsCounted)
            return;
        waiting--;
        LockMetrics.WaitersChanged(-1);
    }

    /// <summary>
    /// Removes an acquisition from the list: the lock was released or lost, or no request waits for it any more.
    /// </summary>
    public void Remove(LockAcquisition acquisition) => acquisition.Listed.List?.Remove(acquisition.Listed);

    public void OnAcquired(LockAcquisition acquisition)
    {
        if (ReleasesCollected)
            ArmInspection();
        LockLogMessages.Owned(Log, acquisition.Pid, acquisition.Key, acquisition.Token);
    }

    /// <summary>Starts the timer that inspects the acquisitions, unless it runs.</summary>
    public void ArmInspection()
    {
        if (inspectionArmed)
            return;
        inspectionArmed = true;
        inspectionTimer.Arm(
            options.SlowWait / 2 < MaxInspectionInterval ? options.SlowWait / 2 : MaxInspectionInterval
        );
    }

    public byte[] Encode(LockQueueRecord record) => record.Encode(scratch);

    /// <summary>Ends the requests of an owner, and releases its locks.</summary>
    public async ValueTask CloseOwnerAsync(LockOwnerState owner)
    {
        Loop.AssertCurrent();
        owner.TryDispose();
        LockAcquisition[] had = owner.TakeAll();
        ValueTask[] releases = new ValueTask[had.Length];
        for (int i = 0; i < had.Length; i++)
            releases[i] = had[i].CloseAsync(OwnerDisposed);
        foreach (ValueTask release in releases)
            await release;
    }

    /// <summary>Finds the owner of a lock; null when there is none. Linearizable.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public async ValueTask<Pid?> WhereIsAsync(LockKey key)
    {
        TransactionResult result = await Store.CommitAsync(
            Transaction.Of(Operation.Get(LockQueueKeys.QueueOf(key), SortTarget.CreateRevision, limit: 1))
        );
        return result.Results[0].First is { } first ? LockQueueRecord.Decode(first).Pid : null;
    }

    /// <summary>Reads the queue of a lock, in order. Linearizable.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public async ValueTask<IReadOnlyList<LockQueueEntry>> GetQueueAsync(LockKey key)
    {
        TransactionResult result = await Store.CommitAsync(
            Transaction.Of(
                Operation.Get(WellKnownKeys.TokenBase),
                Operation.Get(LockQueueKeys.QueueOf(key), SortTarget.CreateRevision)
            )
        );
        return LockListing.Entries(result.Results[1].Items, SessionFactory.TokenBaseOf(result.Results[0].First));
    }

    /// <summary>Finds the entry with a token in the queue of a lock; null when there is none. Linearizable.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public async ValueTask<KeyValue?> FindEntryAsync(LockKey key, long token)
    {
        TokenState tokens = await TokenState.ReadAsync(Store);
        long revision = token - tokens.Base;
        if (revision <= 0)
            return null;
        TransactionResult result = await Store.CommitAsync(
            Transaction.Of(
                Operation.Get(
                    LockQueueKeys.QueueOf(key),
                    SortTarget.CreateRevision,
                    descending: true,
                    limit: 1,
                    maxCreateRevision: revision
                )
            )
        );
        return result.Results[0].First is { } last && last.CreateRevision == revision ? last : null;
    }

    /// <summary>Releases a lock of this node by the command of an operator, or ends a request that waits.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="token">The token of the owner's entry in the queue, or of the waiter's.</param>
    /// <param name="by">The node of the operator, for the log.</param>
    /// <returns>Whether there was such an entry. Its owner is notified, and it is being removed.</returns>
    public async ValueTask<bool> RevokeAsync(LockKey key, long token, string by)
    {
        Loop.AssertCurrent();
        foreach (LockAcquisition acquisition in acquisitions)
        {
            if (acquisition.FindToken() != token || !acquisition.Keys.Contains(key))
                continue;
            LockLogMessages.Revoked(Log, by, acquisition.Key, token, acquisition.Pid);
            await acquisition.RevokeAsync();
            return true;
        }

        return false;
    }

    /// <summary>
    /// Closes the locks and the session for good. Requests that wait fail, and the owners of all locks are notified of
    /// the loss. Then the lease is revoked, so that others get the locks at once.
    /// </summary>
    public async ValueTask CloseAsync()
    {
        Loop.AssertCurrent();
        if (closed)
            throw new InvalidOperationException("The lock service is already closed.");
        closed = true;
        inspectionTimer.Dispose();
        foreach (LockAcquisition acquisition in Snapshot())
            acquisition.Abandon(NodeStopped);
        await Sessions.CloseAsync();
        quorumRegistration.Dispose();
    }

    private static ObjectDisposedException NodeStopped(Pid _) =>
        new("Paxtor node", "The node has stopped, and no longer holds any locks.");

    private static ObjectDisposedException OwnerDisposed(Pid pid) =>
        new(nameof(LockOwner), $"The owner {pid} was disposed.");

    private void QuorumChanged(bool hasQuorum)
    {
        if (!hasQuorum)
            quorumLostAt = Loop.Time.GetTimestamp();
        foreach (LockAcquisition acquisition in Snapshot())
        {
            if (hasQuorum)
                acquisition.Wake();
            else
                acquisition.QuorumLost();
        }
    }

    private void SessionLost(Session session)
    {
        foreach (LockAcquisition acquisition in Snapshot())
            acquisition.SessionLost(session);
    }

    private void WakeAll()
    {
        foreach (LockAcquisition acquisition in Snapshot())
            acquisition.Wake();
    }

    /// <summary>Copies the list, because calls of an acquisition may remove it or others.</summary>
    private LockAcquisition[] Snapshot() => [.. acquisitions];

    private void Inspect()
    {
        inspectionArmed = false;
        List<LockAcquisition>? slow = null;
        List<LockAcquisition>? collected = null;
        foreach (LockAcquisition acquisition in acquisitions)
        {
            if (acquisition.IsPending)
            {
                ArmInspection();
                if (acquisition.IsSlowLogged || Loop.Time.GetElapsedTime(acquisition.AskedAt) < options.SlowWait)
                    continue;
                acquisition.IsSlowLogged = true;
                (slow ??= []).Add(acquisition);
            }
            else if (ReleasesCollected && acquisition.IsHeld)
            {
                ArmInspection();
                if (acquisition.IsHandleCollected())
                    (collected ??= []).Add(acquisition);
            }
        }

        foreach (LockAcquisition acquisition in collected ?? [])
        {
            LockLogMessages.HandleCollected(Log, acquisition.Key, acquisition.Token, acquisition.Pid);
            acquisition.ReleaseCollected();
        }

        if (slow is not null)
            LoopTasks.Run(Loop, LogSlowAsync(slow));
    }

    /// <summary>
    /// Logs acquisitions that wait for long, with the owners that they wait for. It reads each owner once, one after
    /// the other.
    /// </summary>
    private async ValueTask LogSlowAsync(List<LockAcquisition> slow)
    {
        Dictionary<LockKey, string> owners = [];
        foreach (LockAcquisition acquisition in slow)
        {
            if (!acquisition.IsPending)
                continue;
            LockKey key = acquisition.Keys[0];
            if (!owners.TryGetValue(key, out string? owner))
                owners.Add(key, owner = await DescribeOwnerAsync(key));
            LockLogMessages.SlowWait(Log, acquisition.Pid, acquisition.Key, options.SlowWait, owner);
        }

        HashSet<Pid> callers =
        [
            .. slow.Where(static a => a is { IsPending: true, HasCall: true }).Select(static a => a.Pid),
        ];
        if (callers.Count > 0)
            await LogDeadlocksAsync(callers);
    }

    /// <summary>Logs the deadlocks in which requests of this node are.</summary>
    private async ValueTask LogDeadlocksAsync(HashSet<Pid> callers)
    {
        List<LockQueue> queues = [];
        try
        {
            for (StoreKey? from = LockQueueKeys.All; from is { } start && queues.Count < MaxQueuesInSearch; )
            {
                LockListing.Page page = await LockListing.ReadAsync(Store, start, ForeignRecords);
                queues.AddRange(page.Queues);
                if (page.CutOff is { } cut)
                    queues.Add(new LockQueue(cut, await GetQueueAsync(cut)));
                from = page.Next;
            }
        }
        catch (StoreException e)
        {
            LockLogMessages.NoSearch(Log, e);
            return;
        }

        foreach (LockDeadlock deadlock in new LockGraph(queues).Deadlocks)
        {
            if (deadlock.Members.Any(m => callers.Contains(m.Waits.Entry.Pid)))
                LockLogMessages.Deadlock(Log, deadlock, deadlock.Remedy);
        }
    }

    private async ValueTask<string> DescribeOwnerAsync(LockKey key)
    {
        try
        {
            return await WhereIsAsync(key) is { } owner ? owner.ToString() : "none now";
        }
#pragma warning disable CA1031 // The line is written all the same, and says why it names no owner.
        catch (Exception e)
#pragma warning restore CA1031
        {
            return $"unknown ({e.Message})";
        }
    }
}

internal static partial class LockLogMessages
{
    [LoggerMessage(
        120,
        LogLevel.Warning,
        "{Pid} has been waiting for the lock {Key} for more than {SlowWait}. Its owner: {Owner}."
    )]
    public static partial void SlowWait(ILogger log, Pid pid, LockKey key, TimeSpan slowWait, string owner);

    [LoggerMessage(
        122,
        LogLevel.Warning,
        "The handle of the lock {Key} (token {Token}, owner {Pid}) was never disposed and is no longer referenced, so "
            + "the lock is being released. Dispose every handle, for example with 'await using'."
    )]
    public static partial void HandleCollected(ILogger log, LockKey key, long token, Pid pid);

    [LoggerMessage(
        125,
        LogLevel.Warning,
        "An operator at {Node} has released the lock {Key} (token {Token}, owner {Pid}), or removed it from the queue."
    )]
    public static partial void Revoked(ILogger log, string node, LockKey key, long token, Pid pid);

    [LoggerMessage(
        123,
        LogLevel.Warning,
        "Deadlock: these lock requests are waiting for each other. {Deadlock} {Remedy}"
    )]
    public static partial void Deadlock(ILogger log, LockDeadlock deadlock, string remedy);

    [LoggerMessage(124, LogLevel.Debug, "The lock queues could not be read for deadlock detection.")]
    public static partial void NoSearch(ILogger log, Exception error);

    [LoggerMessage(121, LogLevel.Debug, "{Pid} acquired the lock {Key} with token {Token}.")]
    public static partial void Owned(ILogger log, Pid pid, LockKey key, long token);
}
