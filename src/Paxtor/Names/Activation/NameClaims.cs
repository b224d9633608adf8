using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.Names;

/// <summary>Claims and releases names in the store.</summary>
/// <remarks>
/// <para>A claim is one transaction: the session's fence holds, and the key is no name yet. So at each revision a key
/// has at most one claim, of either kind. Once the fence has moved, no late copy of the request can make a claim (see
/// <see cref="SessionFence"/>).</para>
/// <para>A release compares the mod revision of the claim, which no other claim ever has. So late copies of a release
/// change nothing, and need no fence.</para>
/// </remarks>
[OnLoop]
internal sealed class NameClaims(ICoordinationStore store, SessionManager sessions)
{
    private readonly EventLoop loop = store.Loop;

    public ICoordinationStore Store => store;

    /// <exception cref="AccessDeniedException">The store denies this node a session.</exception>
    public void ThrowIfDenied()
    {
        if (sessions.Denial is { } denial)
            throw StoreErrors.ToPublic(denial);
    }

    /// <summary>Claims a name for a process that does not run yet.</summary>
    /// <param name="key">The name.</param>
    /// <param name="restart">Its kind.</param>
    /// <param name="claim">The process that is to have the name.</param>
    /// <param name="spec">The process that a permanent name starts. Null if the name must exist already.</param>
    /// <param name="specRevision">
    /// The mod revision of the spec in the store. 0 when it is not known. Then the given spec is put with the claim.
    /// </param>
    /// <param name="movesFrom">The mod revision of the claim that this one replaces; 0 for none.</param>
    /// <param name="reads">The keys to read in the same transaction, after the claim.</param>
    /// <param name="deadline">The timestamp at which to stop trying, while there is no quorum or no session.</param>
    /// <param name="isWanted">Whether the claim is still wanted.</param>
    public async ValueTask<ClaimResult> ClaimAsync(
        LockKey key,
        NameRestart restart,
        ClaimRecord claim,
        SpecRecord? spec,
        long specRevision,
        long movesFrom,
        StoreKey[] reads,
        long deadline,
        Func<bool> isWanted
    )
    {
        RetryBackoff backoff = new(loop.Random);
        byte[] value = claim.Encode();
        long patience = deadline - loop.Time.GetTimestamp();
        while (isWanted() && loop.Time.GetTimestamp() < deadline)
        {
            if (sessions.Valid is not { } session)
            {
                ThrowIfDenied();
                await new LoopAutoResetEvent(loop).WaitAsync(backoff.Next());
                continue;
            }

            FencedResult commit = await session.Fence.CommitAsync(
                store,
                ClaimIn(session, key, restart, value, spec, specRevision, movesFrom, reads)
            );
            switch (commit.Outcome)
            {
                case FencedOutcome.Committed:
                    return new ClaimResult(ClaimOutcome.Claimed, session, commit.Result!.Revision)
                    {
                        Read = commit.Result.Results[^reads.Length..],
                    };

                case FencedOutcome.Refused:
                    return Seen(commit.Result!.Results.AsSpan(1), movesFrom);

                case FencedOutcome.NoQuorum:
                    await new LoopAutoResetEvent(loop).WaitAsync(backoff.Next());
                    break;

                case FencedOutcome.Settled:
                    if (await FindClaimAsync(key, restart, claim.Pid, session, reads) is { } found)
                        return found;
                    break;

                case FencedOutcome.FenceMoved:
                    // A quorum has answered, however long the claim has queued in this node.
                    deadline = loop.Time.GetTimestamp() + patience;
                    break;

                case FencedOutcome.SessionOver:
                    break;
            }
        }

        return new ClaimResult(ClaimOutcome.NoQuorum);
    }

    /// <summary>
    /// Releases a claim. Completes when the claim is removed from the store. If its session has ended, it is removed
    /// with the lease.
    /// </summary>
    /// <param name="key">The name.</param>
    /// <param name="restart">Its kind.</param>
    /// <param name="session">The session of the claim.</param>
    /// <param name="revision">The mod revision of the claim.</param>
    /// <param name="record">The record of the name, if it is empty and so to be removed too.</param>
    public async ValueTask ReleaseAsync(
        LockKey key,
        NameRestart restart,
        Session session,
        long revision,
        StoreKey? record
    )
    {
        StoreKey claim = NameKeys.Claim(key, restart);
        Transaction release = new(
            [Compare.ModIs(claim, revision)],
            record is { } empty ? [Operation.Delete(claim), Operation.Delete(empty)] : [Operation.Delete(claim)],
            []
        );
        await StoreRetry.CommitAsync(store, release, session, static s => !s.IsLost);
    }

    /// <summary>Finds the process that has a name. Linearizable.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public async ValueTask<(ClaimRecord Claim, NameRestart Restart)?> LookUpAsync(LockKey key)
    {
        TransactionResult result = await store.CommitAsync(
            Transaction.Of(Operation.Get(NameKeys.TemporaryClaim(key)), Operation.Get(NameKeys.PermanentClaim(key)))
        );
        return Claimed(result.Results);
    }

    /// <summary>Removes the spec of a permanent name, so that it is not restarted.</summary>
    /// <returns>Whether there was a spec.</returns>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public async ValueTask<bool> RemoveAsync(LockKey key)
    {
        StoreKey spec = NameKeys.Spec(key);
        bool removed = false;
        NoQuorumException? rejection = null;
        while (true)
        {
            TransactionResult read = await store.CommitAsync(Transaction.Of(Operation.Get(spec)));
            if (read.Results[0].First is not { } found)
                return removed;
            if (rejection is not null)
                throw rejection;
            try
            {
                // The condition keeps a late copy from removing a name that was created again.
                TransactionResult result = await store.CommitAsync(
                    new Transaction([Compare.ModIs(spec, found.ModRevision)], [Operation.Delete(spec)], [])
                );
                if (result.Succeeded)
                    return true;
            }
            catch (OutcomeUnknownException e)
            {
                removed = true;
                rejection = StoreObstacle.RejectionIn(store, e);
            }
        }
    }

    /// <summary>
    /// Whether the process of a removed name still has its claim. A new spec shows that the claim is of a later one.
    /// </summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public async ValueTask<bool> IsHeldAfterRemovalAsync(LockKey key)
    {
        TransactionResult result = await store.CommitAsync(
            Transaction.Of(Operation.Get(NameKeys.PermanentClaim(key)), Operation.Get(NameKeys.Spec(key)))
        );
        return result.Results is [{ First: not null }, { First: null }];
    }

    private static Transaction ClaimIn(
        Session session,
        LockKey key,
        NameRestart restart,
        byte[] value,
        SpecRecord? spec,
        long specRevision,
        long movesFrom,
        StoreKey[] reads
    )
    {
        StoreKey temporary = NameKeys.TemporaryClaim(key);
        StoreKey permanent = NameKeys.PermanentClaim(key);
        StoreKey specKey = NameKeys.Spec(key);
        bool isPermanent = restart == NameRestart.Permanent;
        Operation put = Operation.Put(isPermanent ? permanent : temporary, value, session.Lease);
        // Without a spec to put, compare with a revision that none has. The refusal returns the spec, if there is one.
        if (isPermanent && spec is null && specRevision == 0)
            specRevision = long.MaxValue;
        Operation[] then = isPermanent && specRevision == 0 ? [put, Operation.Put(specKey, spec!.Encode())] : [put];
        if (reads.Length > 0)
            then = [.. then, .. reads.Select(Operation.Get)];
        return new Transaction(
            [
                session.Fence.Compare,
                IsFree(temporary, isPermanent ? 0 : movesFrom),
                IsFree(permanent, isPermanent ? movesFrom : 0),
                Compare.ModIs(specKey, specRevision),
            ],
            then,
            [Operation.Get(session.Key), Operation.Get(temporary), Operation.Get(permanent), Operation.Get(specKey)]
        );
    }

    /// <summary>The condition that no process has the name, or only the one whose claim is moved.</summary>
    private static Compare IsFree(StoreKey claim, long movesFrom) =>
        movesFrom == 0 ? Compare.CreateIs(claim, 0) : Compare.ModIs(claim, movesFrom);

    /// <param name="results">The temporary claim, the permanent claim, and the spec.</param>
    /// <param name="movesFrom">The mod revision of the claim to be moved; 0 for none.</param>
    private static ClaimResult Seen(ReadOnlySpan<OperationResult> results, long movesFrom)
    {
        KeyValue? held = results[0].First ?? results[1].First;
        if (Claimed(results) is { } taken && (movesFrom == 0 || held!.ModRevision != movesFrom))
            return new ClaimResult(ClaimOutcome.Taken, Claim: taken.Claim, Restart: taken.Restart);
        if (movesFrom != 0 && held is null)
            return new ClaimResult(ClaimOutcome.NothingToMove);
        return results[2].First is { } spec
            ? new ClaimResult(ClaimOutcome.OtherSpec, Revision: spec.ModRevision, Spec: SpecRecord.Decode(spec))
            : new ClaimResult(ClaimOutcome.OtherSpec);
    }

    private static (ClaimRecord Claim, NameRestart Restart)? Claimed(ReadOnlySpan<OperationResult> results) =>
        results[0].First is { } temporary ? (ClaimRecord.Decode(temporary), NameRestart.Temporary)
        : results[1].First is { } permanent ? (ClaimRecord.Decode(permanent), NameRestart.Permanent)
        : null;

    /// <summary>Reads the claim of a process; null when it has none, or the session is lost.</summary>
    private async ValueTask<ClaimResult?> FindClaimAsync(
        LockKey key,
        NameRestart restart,
        Pid pid,
        Session session,
        StoreKey[] reads
    )
    {
        Transaction read = Transaction.Of([
            Operation.Get(NameKeys.Claim(key, restart)),
            .. reads.Select(Operation.Get),
        ]);
        TransactionResult? result = await StoreRetry.CommitAsync(store, read, session, static s => !s.IsLost);
        return result?.Results[0].First is { } claim && ClaimRecord.Decode(claim).Pid == pid
            ? new ClaimResult(ClaimOutcome.Claimed, session, claim.ModRevision) { Read = result.Results[1..] }
            : null;
    }
}

/// <summary>The outcome of an attempt to claim a name.</summary>
internal enum ClaimOutcome
{
    /// <summary>The name is claimed, by a session that was valid.</summary>
    Claimed,

    /// <summary>Another process has the name.</summary>
    Taken,

    /// <summary>
    /// The spec in the store is not the expected one, or there is a spec although the name was to be temporary.
    /// </summary>
    OtherSpec,

    /// <summary>The claim that was to be moved is gone, and no process has the name.</summary>
    NothingToMove,

    /// <summary>
    /// There was no quorum or no session until the deadline. The name is not claimed, and this attempt will not claim
    /// it later.
    /// </summary>
    NoQuorum,
}

/// <summary>The result of an attempt to claim a name.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Session">The session of the claim.</param>
/// <param name="Revision">
/// The mod revision of the claim. For <see cref="ClaimOutcome.OtherSpec"/>, that of the spec; 0 when there is none.
/// </param>
/// <param name="Claim">The claim of the process that has the name.</param>
/// <param name="Restart">The kind of that claim.</param>
/// <param name="Spec">The spec in the store; null when there is none.</param>
internal readonly record struct ClaimResult(
    ClaimOutcome Outcome,
    Sessions.Session? Session = null,
    long Revision = 0,
    ClaimRecord? Claim = null,
    NameRestart Restart = default,
    SpecRecord? Spec = null
)
{
    /// <summary>The keys that were read after the claim.</summary>
    public OperationResult[] Read { get; init; } = [];
}
