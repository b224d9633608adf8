using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.StateMachine;

/// <summary>
/// The replicated state machine of the store: keys, leases, history and watches. It is deterministic: the same commands
/// in the same order give the same state, answers and hash on every machine. It uses no clock and no I/O. Not
/// thread-safe.
/// </summary>
internal sealed class StoreStateMachine
{
    private const int ShortKey = 128;

    private readonly StoreStateMachineOptions options;
    private readonly StoreState state = new();
    private readonly TransactionRunner runner;
    private ChangeHistory history;

    /// <summary>Makes the state of a new store, with revision 1 and no keys.</summary>
    /// <param name="options">
    /// The settings. They only influence which revisions are compacted, and which answers are too large.
    /// </param>
    public StoreStateMachine(StoreStateMachineOptions options)
    {
        options.Validate();
        this.options = options;
        runner = new TransactionRunner(state, options.ResponseBytesMax);
        history = new ChangeHistory(options.HistoryChangesMax, options.HistoryBytesMax, compactedRevision: 0);
        Watches = new WatchHub(history, state.Revision, options);
    }

    /// <summary>The revision of the last change; 1 before the first.</summary>
    public long Revision => state.Revision;

    /// <summary>The last revision that is no longer in the history.</summary>
    public long CompactedRevision => history.CompactedRevision;

    /// <summary>The number of keys.</summary>
    public int KeyCount => state.Keys.Count;

    /// <summary>The approximate size of all keys and values in bytes, in memory and in a snapshot.</summary>
    public long StoredBytes => state.StoredBytes;

    /// <inheritdoc cref="StoreState.LeasedBytes"/>
    public long LeasedBytes => state.LeasedBytes;

    /// <summary>
    /// The number of keys that commands have written or deleted. It is a measure of the processor time on the loop. The
    /// simulator lets the loop stand still for that time.
    /// </summary>
    public long KeysTouched => state.KeysTouched;

    /// <summary>
    /// A hash of keys, leases and counters, without the history. At the same index it is equal on every voter.
    /// </summary>
    public ulong StateHash => state.Hash;

    /// <summary>The leases, in undefined order. Do not call <see cref="Apply"/> during an enumeration.</summary>
    public IReadOnlyCollection<LeaseRecord> Leases => state.Leases.All;

    /// <summary>The watches.</summary>
    public WatchHub Watches { get; }

    /// <summary>The observer of leases, or null.</summary>
    public ILeaseObserver? LeaseObserver { get; set; }

    /// <summary>The observer of rare changes, or null.</summary>
    public IStoreObserver? Observer
    {
        get => state.Observer;
        set => state.Observer = value;
    }

    /// <summary>Returns the lease with an id, or null.</summary>
    /// <param name="lease">The id.</param>
    public LeaseRecord? FindLease(LeaseId lease) => state.Leases.Find(lease.Value);

    /// <summary>Returns the record of a key, or null.</summary>
    /// <param name="key">The key.</param>
    public StoreRecord? Find(ReadOnlySpan<byte> key) => state.Keys.Find(key);

    /// <summary>Counts the keys that begin with some bytes.</summary>
    public int CountUnder(ReadOnlySpan<byte> prefix) => state.Keys.CountIn(Under(prefix, stackalloc byte[ShortKey]));

    /// <summary>
    /// Returns the create revision of the first entry in the lock queue to which a key belongs; 0 if the queue is
    /// empty, or the key is not that of an entry.
    /// </summary>
    public long FirstInQueueOf(ReadOnlySpan<byte> entry)
    {
        const int LeaseAndSlotBytes = 16;
        if (
            entry.Length <= WellKnownKeys.Locks.Length + LeaseAndSlotBytes
            || !entry.StartsWith(WellKnownKeys.Locks.Span)
        )
            return 0;
        KeyInterval queue = Under(entry[..^LeaseAndSlotBytes], stackalloc byte[ShortKey]);
        StoreRecord? first = null;
        state.Keys.ByCreateRevision(queue, descending: false, long.MaxValue, new Span<StoreRecord>(ref first!));
        return first?.CreateRevision ?? 0;
    }

    /// <summary>
    /// Returns the keys that begin with some bytes. Its end is in the buffer, if that is large enough.
    /// </summary>
    private static KeyInterval Under(ReadOnlySpan<byte> prefix, Span<byte> buffer)
    {
        if (prefix is [] or [.., 0xFF] || !prefix.TryCopyTo(buffer))
            return new KeyInterval(KeyRange.Prefix(StoreKey.Copy(prefix)));
        buffer[prefix.Length - 1]++;
        return new KeyInterval(prefix, buffer[..prefix.Length]);
    }

    /// <summary>Calls an action for each record of a range, in the order of their keys.</summary>
    /// <param name="range">The range.</param>
    /// <param name="action">The action. It must not change the state.</param>
    public void ForEach(KeyRange range, Action<StoreRecord> action)
    {
        RecordCursor cursor = state.Keys.Scan(new KeyInterval(range));
        while (cursor.MoveNext())
            action(cursor.Current);
    }

    /// <summary>
    /// Applies a committed command, and reports its changes to the watches. A command that is malformed or breaks a
    /// rule has no effect. Its answer is an error, the same on every voter. (Leaders do not propose such commands; see
    /// <see cref="StoreCodec.Check"/>.) Limits are not checked.
    /// </summary>
    /// <param name="command">
    /// A <c>StoreRequest</c> message: a transaction, or a grant, revocation or expiry of leases.
    /// </param>
    /// <param name="entryTerm">
    /// The term of the log entry. An expiry that was decided in another term has no effect.
    /// </param>
    /// <param name="response">The writer for the <c>StoreResponse</c> message, or null.</param>
    /// <exception cref="UnsupportedCommandException">
    /// The command needs a later version. Nothing was changed, and this voter must end.
    /// </exception>
    public void Apply(ReadOnlySpan<byte> command, ulong entryTerm, ProtoWriter? response)
    {
        if (Watches.IsPublishing)
            throw new InvalidOperationException(
                "A command was applied from inside the delivery of another one's changes."
            );
        StoreRequestChecker checker = new(limits: null);
        if (!checker.Check(command, out StoreRequestKind kind))
        {
            if (checker.IsUnsupported)
                throw new UnsupportedCommandException(checker.Refusal!);
            Answer(response, new InvalidStoreRequestException(checker.Refusal!));
            return;
        }

        StoreRequestProto request = StoreRequestProto.Read(command);
        switch (kind)
        {
            case StoreRequestKind.Transaction or StoreRequestKind.ReadTransaction:
                runner.Run(request.Transaction, response);
                Publish();
                break;
            case StoreRequestKind.GrantLease:
                Grant(GrantLeaseProto.Read(request.GrantLease), response);
                break;
            case StoreRequestKind.RevokeLease:
                Revoke(RevokeLeaseProto.Read(request.RevokeLease).Lease, response);
                break;
            case StoreRequestKind.ExpireLeases:
                Expire(ExpireLeasesProto.Read(request.ExpireLeases), entryTerm, response);
                break;
            default:
                Answer(response, new InvalidStoreRequestException("A keep-alive is not a log command."));
                break;
        }
    }

    /// <summary>Runs a transaction that only reads.</summary>
    /// <param name="request">
    /// A <c>StoreRequest</c> message that passed the check as <see cref="StoreRequestKind.ReadTransaction"/>.
    /// </param>
    /// <param name="response">The writer for the <c>StoreResponse</c> message.</param>
    public void Read(ReadOnlySpan<byte> request, ProtoWriter response)
    {
        StoreRequestChecker checker = new(limits: null);
        if (!checker.Check(request, out StoreRequestKind kind) || kind != StoreRequestKind.ReadTransaction)
        {
            Answer(response, new InvalidStoreRequestException(checker.Refusal ?? "The request is not read-only."));
            return;
        }

        runner.Run(StoreRequestProto.Read(request).Transaction, response);
        if (state.Changes.Length > 0)
            throw new InvalidOperationException("A read has changed the state.");
    }

    /// <summary>
    /// Drops the history up to and including a revision, only on this voter. Watches that begin there are then refused
    /// as compacted.
    /// </summary>
    /// <param name="revision">The revision, not later than the current one.</param>
    public void CompactHistory(long revision)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(revision, Revision);
        history.CompactTo(revision);
    }

    /// <summary>Captures the current state. This takes about 10 ms for a million keys.</summary>
    /// <param name="withHistory">
    /// Whether to include the history. Without it the snapshot is smaller. But after a restore, watches that begin at
    /// an earlier revision are refused as compacted.
    /// </param>
    public StoreSnapshot Capture(bool withHistory = true)
    {
        (long Id, long TimeToLiveSeconds, long Grant)[] leases = new (long, long, long)[state.Leases.All.Count];
        int at = 0;
        foreach (LeaseRecord lease in state.Leases.All)
            leases[at++] = (lease.Id, lease.TimeToLiveSeconds, lease.Grant);
        Array.Sort(leases, static (left, right) => left.Id.CompareTo(right.Id));
        return new StoreSnapshot
        {
            Revision = Revision,
            Grants = state.Leases.Grants,
            CompactedRevision = withHistory ? CompactedRevision : Revision,
            StateHash = StateHash,
            Leases = leases,
            Records = state.Keys.ToArray(),
            Changes = withHistory ? history.ToArray() : [],
        };
    }

    /// <summary>
    /// Builds the state of a snapshot. This takes seconds for a million keys. It does not use the current state.
    /// Thread-safe.
    /// </summary>
    /// <param name="chunks">The bytes from <see cref="StoreSnapshot.Encode"/>, in chunks of any size.</param>
    /// <exception cref="WireFormatException">The bytes are not a snapshot.</exception>
    public RestoredState Build(IReadOnlyList<ReadOnlyMemory<byte>> chunks)
    {
        StoreSnapshot snapshot = StoreSnapshotReader.Read(chunks);
        LeaseRecord[] leases = Array.ConvertAll(snapshot.Leases, static l => new LeaseRecord(
            l.Id,
            l.TimeToLiveSeconds,
            l.Grant
        ));
        StoreState built = new();
        built.Reset(snapshot.Records, leases, snapshot.Revision, snapshot.Grants);
        if (built.Hash != snapshot.StateHash)
            throw new InvalidOperationException(
                "A restored state does not have the hash that its snapshot was found to have."
            );
        ChangeHistory changes = new(options.HistoryChangesMax, options.HistoryBytesMax, snapshot.CompactedRevision);
        foreach (ReadOnlySpan<StoreChange> revision in new RevisionRuns(snapshot.Changes))
            changes.Append(revision);
        return new RestoredState(built, changes);
    }

    /// <summary>
    /// Replaces the state by one that must not be older. Watches stay open. If they are behind, they get the changes
    /// from the history of the new state, or end as compacted.
    /// </summary>
    /// <param name="restored">The result of <see cref="Build"/>. Do not use it again.</param>
    public void Restore(RestoredState restored)
    {
        if (restored.State.Revision < Revision)
            throw new InvalidOperationException(
                $"A snapshot of revision {restored.State.Revision} was to replace a state of revision {Revision}; revisions never go back."
            );
        state.Take(restored.State);
        history = restored.History;
        LeaseObserver?.OnLeasesReplaced();
        Watches.Replace(history, Revision);
    }

    /// <summary>Builds the state of a snapshot, and replaces the current one.</summary>
    /// <param name="chunks">See <see cref="Build"/>.</param>
    /// <exception cref="WireFormatException">The bytes are not a snapshot. The state is unchanged.</exception>
    public void Restore(IReadOnlyList<ReadOnlyMemory<byte>> chunks) => Restore(Build(chunks));

    private void Grant(GrantLeaseProto grant, ProtoWriter? response)
    {
        if (state.Grant(grant.Lease, grant.TimeToLiveSeconds) is not { } lease)
        {
            Answer(response, new LeaseExistsException(new LeaseId(grant.Lease)));
            return;
        }

        LeaseObserver?.OnLeaseGranted(lease);
        Observer?.OnLeaseGranted(lease);
        if (response is not null)
            StoreCodec.WriteLeaseResult(response, grant.TimeToLiveSeconds);
    }

    private void Revoke(long id, ProtoWriter? response)
    {
        if (state.Leases.Find(id) is not { } lease)
        {
            Answer(response, new LeaseNotFoundException(new LeaseId(id)));
            return;
        }

        End(lease, isExpired: false);
        if (response is not null)
            StoreCodec.WriteLeaseResult(response, 0);
    }

    /// <summary>
    /// Ends leases that the leader of a term found expired. In an entry of another term this has no effect, because a
    /// new leader has extended all leases. It has no effect, either, if the lease was revoked and granted again with
    /// the same id before.
    /// </summary>
    private void Expire(ExpireLeasesProto command, ulong entryTerm, ProtoWriter? response)
    {
        if (command.Term == entryTerm)
        {
            foreach (ReadOnlySpan<byte> bytes in command.Expiries)
            {
                ExpiryProto expiry = ExpiryProto.Read(bytes);
                if (state.Leases.Find(expiry.Lease) is { } lease && lease.Grant == expiry.Grant)
                    End(lease, isExpired: true);
            }
        }

        if (response is not null)
            StoreCodec.WriteLeaseResult(response, 0);
    }

    private void End(LeaseRecord lease, bool isExpired)
    {
        Observer?.OnLeaseEnding(lease, isExpired);
        state.End(lease);
        LeaseObserver?.OnLeaseEnded(lease);
        Publish();
    }

    private void Publish()
    {
        if (state.Seal())
        {
            if (!state.Changes.IsEmpty)
                history.Append(state.Changes);
            Watches.Publish(state.Changes, state.Revision);
        }

        state.ForgetChanges();
    }

    private static void Answer(ProtoWriter? response, StoreException error)
    {
        if (response is not null)
            StoreCodec.WriteError(response, error);
    }
}

/// <summary>Enumerates ordered changes in groups with the same revision.</summary>
internal ref struct RevisionRuns(ReadOnlySpan<StoreChange> changes)
{
    private ReadOnlySpan<StoreChange> rest = changes;

    /// <summary>The changes of the current revision.</summary>
    public ReadOnlySpan<StoreChange> Current { get; private set; }

    /// <summary>Returns this object, for <c>foreach</c>.</summary>
    public readonly RevisionRuns GetEnumerator() => this;

    /// <summary>Moves to the next revision.</summary>
    public bool MoveNext()
    {
        if (rest.IsEmpty)
            return false;
        int length = 1;
        while (length < rest.Length && rest[length].Revision == rest[0].Revision)
            length++;
        Current = rest[..length];
        rest = rest[length..];
        return true;
    }
}
