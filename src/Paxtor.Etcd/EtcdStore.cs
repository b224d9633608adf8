using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.Node;

namespace Paxtor.Etcd;

/// <summary>The coordination store on an etcd cluster, through etcd's version 3 API.</summary>
/// <remarks>
/// Members may stop, restart, pause, lose the quorum, and respond late or never. Connections may break at any time.
/// Members do not lie, but a malformed response counts as none. The store uses neither serializable reads nor etcd's
/// own lock service. While the <see cref="ContinuityGuard"/> blocks the node, the store grants and renews no lease, and
/// attaches no key to one. Other requests pass, so that an operator can raise the tokens.
/// </remarks>
[OnLoop]
internal sealed partial class EtcdStore : ICoordinationStore, IStoreStatus, IVoterReader
{
    private readonly QuorumObservers observers = new();
    private readonly EndpointSet endpoints;
    private readonly EtcdCallDispatcher calls;
    private readonly EtcdLeaseKeepAlive leases;
    private readonly EtcdWatchMultiplexer watches;
    private readonly EtcdMembers members;
    private readonly LeaseCodec leaseCodec = new();
    private readonly TransactionWriter writer;
    private readonly TransactionReader reader;
    private readonly ContinuityGuard guard;
    private readonly LastWriteCheck lastWrite;
    private readonly NarrowedReads narrowedReads;
    private readonly byte[] probeFrame;
    private readonly ulong prefixHash;
    private readonly ILogger logger;
    private readonly Action? endSession;
    private bool setsFloor;
    private bool disposed;

    /// <summary>Makes the store and begins to probe the members. On the loop.</summary>
    /// <param name="loop">The loop of the node.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="logger">The log.</param>
    /// <param name="endSession">Marks the node's session as lost before it returns.</param>
    public EtcdStore(EventLoop loop, EtcdSettings settings, ILogger logger, Action? endSession = null)
    {
        loop.AssertCurrent();
        Loop = loop;
        Limits = settings.Limits;
        KeySpace keys = new(settings.Prefix);
        prefixHash = Fnv1a.Hash(settings.Prefix, "");
        writer = new TransactionWriter(keys);
        reader = new TransactionReader(keys);
        this.logger = logger;
        this.endSession = endSession;
        probeFrame = writer.Write(TokenKeys.Read);
        guard = new ContinuityGuard(logger) { OnChanged = OnContinuityChanged, OnFloorMissing = OnFloorMissing };
        endpoints = new EndpointSet(loop, settings, probeFrame, reader, guard, observers, logger);
        calls = new EtcdCallDispatcher(loop, endpoints, guard, settings) { Quota = new QuotaAlarm(loop.Time, logger) };
        leases = new EtcdLeaseKeepAlive(loop, endpoints, guard, calls, leaseCodec, probeFrame);
        watches = new EtcdWatchMultiplexer(loop, endpoints, guard, Limits, new WatchCodec(keys, reader), logger);
        members = new EtcdMembers(loop, endpoints, guard, settings, probeFrame);
        lastWrite = new LastWriteCheck(calls, guard, writer, reader, logger);
        narrowedReads = new NarrowedReads(SendAsync);
        endpoints.OnReady = OnReady;
        endpoints.OnDenied = calls.Pump;
        endpoints.Start();
    }

    /// <inheritdoc/>
    public EventLoop Loop { get; }

    /// <inheritdoc/>
    public StoreLimits Limits { get; }

    /// <summary>Identifies the etcd cluster and the prefix. 0 before the first response. Thread-safe.</summary>
    public ulong Id => guard.Cluster is not 0 and var cluster ? cluster ^ prefixHash : 0;

    /// <inheritdoc/>
    public bool HasQuorum => observers.HasQuorum;

    /// <inheritdoc/>
    public long KnownRevision => guard.Revision;

    /// <inheritdoc/>
    public string Problem => observers.HasQuorum ? endpoints.Denials.Total ?? calls.Quota.Problem : endpoints.Problem;

    /// <inheritdoc/>
    public IDisposable ObserveQuorum(Action<bool> observer)
    {
        Loop.AssertCurrent();
        return observers.Add(observer);
    }

    /// <inheritdoc/>
    public async ValueTask<TransactionResult> CommitAsync(Transaction transaction)
    {
        Loop.AssertCurrent();
        Check(StoreRequestValidator.Validate(transaction, Limits));
        if (NarrowedReads.AppliesTo(transaction))
            return await narrowedReads.ReadAsync(transaction);
        return await SendAsync(transaction);
    }

    private async ValueTask<TransactionResult> SendAsync(Transaction transaction)
    {
        byte[] frame = writer.Write(transaction);
        Check(StoreRequestValidator.ValidateSize(frame.Length - GrpcFrame.HeaderBytes, Limits));
        bool writes = !transaction.IsReadOnly;
        if (guard.IsBlocked && UsesLease(transaction))
            throw new NoQuorumException(guard.Problem);
        int epoch = guard.Expected.Epoch;
        long deadline = calls.Deadline;
        CallAnswer answer = await calls.CallAsync(TransactionWriter.MethodOf(transaction), frame, writes, deadline);
        switch (answer.Verdict)
        {
            case CallVerdict.Done:
                if (BeginsSession(transaction))
                    await ReadTokenKeysAsync(deadline);
                if (guard.IsBlocked && UsesLease(transaction))
                    throw new OutcomeUnknownException(guard.Problem);
                TransactionResult result = Read(transaction, answer.Body, writes);
                lastWrite.Record(transaction, result, epoch);
                calls.Quota.Executed(transaction, result);
                return result;
            case CallVerdict.LeaseNotFound:
                throw new LeaseNotFoundException(await FindMissingAsync(transaction, deadline));
            case CallVerdict.AnswerTooLarge when writes:
                throw new OutcomeUnknownException($"{answer.Message} etcd executed the transaction.");
            case CallVerdict.AnswerTooLarge:
                throw new InvalidStoreRequestException($"{answer.Message} Read with a limit.");
            default:
                throw Refused(answer);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive)
    {
        Loop.AssertCurrent();
        Check(StoreRequestValidator.Validate(lease, timeToLive));
        ThrowIfBlocked();
        byte[] frame = leaseCodec.WriteGrant(lease, (long)Math.Ceiling(timeToLive.TotalSeconds));
        CallAnswer answer = await calls.CallAsync(GrpcMethod.LeaseGrant, frame, writes: true, calls.Deadline);
        if (answer.Verdict == CallVerdict.LeaseExists)
            throw new LeaseExistsException(lease);
        if (answer.Verdict != CallVerdict.Done)
            throw Refused(answer);
        return LeaseCodec.Read(answer.Body) is { TimeToLiveSeconds: > 0 } granted && granted.Lease == lease
            ? TimeSpan.FromSeconds(granted.TimeToLiveSeconds)
            : throw new OutcomeUnknownException("etcd may have granted the lease, but its response does not show it.");
    }

    /// <inheritdoc/>
    public async ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease)
    {
        Loop.AssertCurrent();
        Check(StoreRequestValidator.Validate(lease));
        ThrowIfBlocked();
        TimeSpan timeToLive = await leases.KeepAliveAsync(lease);
        ThrowIfBlocked();
        return timeToLive;
    }

    /// <inheritdoc/>
    public async ValueTask RevokeLeaseAsync(LeaseId lease)
    {
        Loop.AssertCurrent();
        Check(StoreRequestValidator.Validate(lease));
        CallAnswer answer = await calls.CallAsync(
            GrpcMethod.LeaseRevoke,
            leaseCodec.WriteId(lease),
            writes: true,
            calls.Deadline
        );
        if (answer.Verdict == CallVerdict.LeaseNotFound)
            throw new LeaseNotFoundException(lease);
        if (answer.Verdict != CallVerdict.Done)
            throw Refused(answer);
    }

    /// <summary>Reads the whole seconds that leases have left. One that has ended is omitted.</summary>
    public async ValueTask<Dictionary<long, TimeSpan>> ReadTimeLeftAsync(LeaseId[] wanted)
    {
        Dictionary<long, TimeSpan> left = [];
        foreach (LeaseId lease in wanted)
        {
            if (await ReadSecondsAsync(lease, calls.Deadline) is >= 0 and var seconds)
                left[lease.Value] = TimeSpan.FromSeconds(seconds);
        }

        return left;
    }

    /// <inheritdoc/>
    public IWatch Watch(WatchRequest request, IWatchObserver observer)
    {
        Loop.AssertCurrent();
        return watches.Begin(request, observer);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<PaxtorVoterStatus>> ReadVotersAsync() => members.ReadAsync();

    /// <summary>Compacts etcd's history up to a revision. For tests.</summary>
    internal async ValueTask CompactAsync(long revision)
    {
        CallAnswer answer = await calls.CallAsync(
            GrpcMethod.Compact,
            MaintenanceCodec.WriteCompact(revision),
            writes: true,
            calls.Deadline
        );
        if (answer.Verdict != CallVerdict.Done)
            throw Refused(answer);
    }

    /// <summary>Ends the watches and all pending requests. On the loop.</summary>
    /// <remarks>
    /// A request ends with <see cref="OutcomeUnknownException"/> if it is a change that was sent, else with
    /// <see cref="NoQuorumException"/>.
    /// </remarks>
    public ValueTask DisposeAsync()
    {
        Loop.AssertCurrent();
        if (disposed)
            return ValueTask.CompletedTask;
        disposed = true;
        calls.Close();
        leases.Close();
        watches.Close();
        endpoints.Dispose();
        observers.Set(false);
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc cref="EndpointSet.Disconnect"/>
    internal void Disconnect() => endpoints.Disconnect();

    private static void Check(string? refusal)
    {
        if (refusal is not null)
            throw new InvalidStoreRequestException(refusal);
    }

    private static InvalidStoreRequestException Refused(CallAnswer answer) =>
        new($"etcd rejected the request: {answer.Message}");

    private static bool UsesLease(Transaction transaction) =>
        transaction.Then.Concat(transaction.Else).Any(static o => !o.Lease.IsNone);

    private static bool BeginsSession(Transaction transaction) =>
        Array.Exists(transaction.Then, static o => o.Range.Start == WellKnownKeys.TokenBase) && UsesLease(transaction);

    private void OnReady()
    {
        LoopTasks.Run(Loop, lastWrite.RunAsync());
        calls.Pump();
        leases.OnReady();
        watches.OnReady();
    }

    private void ThrowIfBlocked()
    {
        if (guard.IsBlocked)
            throw new NoQuorumException(guard.Problem);
    }

    private void OnContinuityChanged()
    {
        if (guard.IsBlocked)
        {
            endSession?.Invoke();
            observers.Set(false);
        }

        watches.Invalidate();
    }

    /// <summary>
    /// Shows the guard the token base of a new session, and a floor that was set just before the session began.
    /// </summary>
    private async ValueTask ReadTokenKeysAsync(long deadline)
    {
        try
        {
            await calls.CallAsync(GrpcMethod.Range, probeFrame, writes: false, deadline);
        }
        catch (StoreException e) when (e is NoQuorumException or PermissionDeniedException)
        {
            throw new OutcomeUnknownException($"etcd executed the transaction. {e.Message}", e);
        }
    }

    private void OnFloorMissing(Transaction transaction)
    {
        if (setsFloor)
            return;
        setsFloor = true;
        LoopTasks.Run(Loop, SetFloorAsync(transaction));
    }

    private async ValueTask SetFloorAsync(Transaction transaction)
    {
        try
        {
            await CommitAsync(transaction);
        }
        catch (StoreException e)
        {
            LogFloorNotSet(logger, e.Message);
        }

        setsFloor = false;
    }

    private TransactionResult Read(Transaction transaction, byte[] body, bool writes)
    {
        try
        {
            return reader.Read(transaction, body);
        }
        catch (Exception e) when (e is WireFormatException or InvalidDataException)
        {
            throw writes
                ? new OutcomeUnknownException(
                    $"etcd may have executed the transaction, but its response is malformed: {e.Message}.",
                    e
                )
                : new NoQuorumException($"etcd's response is malformed: {e.Message}.", e);
        }
    }

    /// <summary>Finds out which lease of a transaction does not exist, since etcd's error does not name it.</summary>
    private async ValueTask<LeaseId> FindMissingAsync(Transaction transaction, long deadline)
    {
        LeaseId[] named =
        [
            .. transaction
                .Then.Concat(transaction.Else)
                .Select(static o => o.Lease)
                .Where(static l => !l.IsNone)
                .Distinct(),
        ];
        foreach (LeaseId lease in named.Length > 1 ? named : [])
        {
            if (await ReadSecondsAsync(lease, deadline) < 0)
                return lease;
        }

        return named[0];
    }

    private async ValueTask<long?> ReadSecondsAsync(LeaseId lease, long deadline)
    {
        CallAnswer answer = await calls.CallAsync(
            GrpcMethod.LeaseTimeToLive,
            leaseCodec.WriteId(lease),
            writes: false,
            deadline
        );
        return answer.Verdict == CallVerdict.Done ? LeaseCodec.Read(answer.Body).TimeToLiveSeconds : null;
    }

    [LoggerMessage(
        Level = LogLevel.Debug,
        Message = "The other nodes were not notified of the restore; the next probe retries. {Reason}"
    )]
    private static partial void LogFloorNotSet(ILogger logger, string reason);
}
