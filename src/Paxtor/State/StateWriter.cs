using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.State;

/// <summary>Writes the record of one owner: a named process, or a cluster singleton.</summary>
/// <remarks>
/// <para>Each save compares the fence of the owner in the same transaction. So a save of an earlier owner is refused
/// from the moment the next one has started, whatever the clocks say.</para>
/// <para>Each save also compares the revision of the record. So when a response is lost, the same save can be sent
/// again: at most one copy commits. If the second copy is refused, the record tells by token and number whether the
/// first one has committed. A late copy does no harm, because the next save moves the record on, and the end of the
/// owner removes the fence.</para>
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="key">The key of the record.</param>
/// <param name="fence">Holds as long as the owner may write.</param>
/// <param name="token">The fencing token of the owner.</param>
/// <param name="found">The record as it was read after the owner had its fence; null for none.</param>
/// <param name="name">The name that reminders wake. The default value for a singleton, which has none.</param>
[OnLoop]
internal sealed class StateWriter(
    ICoordinationStore store,
    StoreKey key,
    Compare fence,
    long token,
    KeyValue? found,
    LockKey name = default
)
{
    private readonly EventLoop loop = store.Loop;
    private readonly Queue<LoopCompletion<bool>> waiting = [];
    private long revision = found?.ModRevision ?? 0;
    private bool isSaving;
    private bool isOver;

    /// <summary>The record in the store while a change is deferred; otherwise null.</summary>
    private StateRecord? behind;

    public ICoordinationStore Store => store;

    /// <summary>Whether <see cref="Record"/> has changes that the next save writes.</summary>
    public bool HasDeferred => behind is not null;

    /// <summary>The record as it is in the store, with any deferred changes. Empty when there is none.</summary>
    public StateRecord Record { get; private set; } = found is null ? new StateRecord() : StateRecord.Decode(found);

    /// <summary>Waits for the saves that have begun. Later ones are refused.</summary>
    /// <returns>Whether the store has the record, although nothing in it is needed any more.</returns>
    public async ValueTask<bool> CloseAsync()
    {
        await SaveAsync(static record => record);
        bool isLeftEmpty = revision != 0 && Record.IsEmpty && !isOver;
        isOver = true;
        return isLeftEmpty;
    }

    /// <summary>Saves a change of the record. Several calls are carried out one after the other.</summary>
    /// <param name="change">
    /// Makes the next record from the present one. If it returns the same object, nothing is saved.
    /// </param>
    /// <param name="defers">
    /// Decides by the next record whether it is only kept in memory, until the next save or <see cref="CloseAsync"/>.
    /// </param>
    public async ValueTask<SaveResult> SaveAsync(
        Func<StateRecord, StateRecord> change,
        Predicate<StateRecord>? defers = null
    )
    {
        loop.AssertCurrent();
        if (isSaving)
        {
            LoopCompletion<bool> turn = new(loop);
            waiting.Enqueue(turn);
            await turn.Task;
        }

        isSaving = true;
        try
        {
            StateRecord next = change(Record);
            if (ReferenceEquals(next, behind ?? Record))
                return SaveOutcome.Saved;
            if (!isOver && defers?.Invoke(next) == true)
            {
                (behind, Record) = (behind ?? Record, next);
                return SaveOutcome.Saved;
            }

            return await SaveAsync(next with { Token = token, Number = Record.Number + 1 });
        }
        finally
        {
            isSaving = false;
            if (waiting.TryDequeue(out LoopCompletion<bool>? turn))
            {
                isSaving = true;
                turn.TrySetResult(true);
            }
        }
    }

    private async ValueTask<SaveResult> SaveAsync(StateRecord next)
    {
        if (isOver)
            return SaveOutcome.Lost;
        Transaction save = new(
            [fence, Compare.ModIs(key, revision)],
            Replace(key, name, behind ?? Record, next),
            [Operation.Get(key)]
        );
        RetryBackoff backoff = new(loop.Random);
        LoopAutoResetEvent? timer = null;
        long begin = loop.Time.GetTimestamp();
        string? unknown = null;
        while (true)
        {
            try
            {
                TransactionResult result = await store.CommitAsync(save);
                KeyValue? stored = result.Succeeded ? null : result.Results[0].First;
                if (result.Succeeded || (unknown is not null && IsMine(stored, next)))
                {
                    revision = stored?.ModRevision ?? result.Revision;
                    (behind, Record) = (null, next);
                    return SaveOutcome.Saved;
                }

                isOver = true;
                return SaveOutcome.Lost;
            }
            catch (OutcomeUnknownException e)
            {
                unknown = e.Message;
            }
            catch (NoQuorumException e)
            {
                // It says nothing of an earlier copy, which may still commit.
                if (unknown is null && loop.Time.GetElapsedTime(begin) >= loop.Timeouts.SaveWithoutQuorum)
                    return new SaveResult(SaveOutcome.NoQuorum, e.Message);
            }
            catch (InvalidStoreRequestException e)
            {
                if (unknown is null)
                    return new SaveResult(
                        e is PermissionDeniedException ? SaveOutcome.Denied : SaveOutcome.Refused,
                        e.Message
                    );
            }

            if (unknown is not null && loop.Time.GetElapsedTime(begin) >= loop.Timeouts.SaveWithUnknownOutcome)
            {
                isOver = true;
                return new SaveResult(SaveOutcome.Unknown, unknown);
            }

            timer ??= new LoopAutoResetEvent(loop);
            await timer.WaitAsync(backoff.Next());
        }
    }

    private static bool IsMine(KeyValue? stored, StateRecord next)
    {
        try
        {
            return stored is not null
                && StateRecord.Decode(stored) is { } record
                && record.Token == next.Token
                && record.Number == next.Number;
        }
        catch (ForeignValueException)
        {
            return false;
        }
    }

    /// <summary>
    /// Returns the operations that replace a record, and move the key that wakes its name for a reminder.
    /// </summary>
    /// <param name="key">The key of the record.</param>
    /// <param name="name">The name that reminders wake. The default value for a singleton.</param>
    /// <param name="before">The present record; null for none.</param>
    /// <param name="next">The next record; null to delete it.</param>
    public static Operation[] Replace(StoreKey key, LockKey name, StateRecord? before, StateRecord? next)
    {
        Operation write = next is null ? Operation.Delete(key) : Operation.Put(key, next.Encode());
        if (name == default || next?.WakeAt == before?.WakeAt)
            return [write];
        List<Operation> all = [write];
        if (before?.WakeAt is { } old)
            all.Add(Operation.Delete(StateKeys.Wake(old, name)));
        if (next?.WakeAt is { } due)
            all.Add(Operation.Put(StateKeys.Wake(due, name), next.Start));
        return [.. all];
    }
}

/// <summary>The outcomes of a save.</summary>
internal enum SaveOutcome
{
    /// <summary>It is durable.</summary>
    Saved,

    /// <summary>There was no quorum. Nothing is saved.</summary>
    NoQuorum,

    /// <summary>The store refuses it, for example because it is full. Nothing is saved.</summary>
    Refused,

    /// <summary>The credential of the node does not allow it. Nothing is saved.</summary>
    Denied,

    /// <summary>Another process has had the name since. Nothing is saved, and no later save will be.</summary>
    Lost,

    /// <summary>
    /// It may be saved, or may still be. The owner must end, so that the next one reads what is true.
    /// </summary>
    Unknown,
}

/// <summary>The result of a save.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Problem">What the store said, if it is not saved.</param>
internal readonly record struct SaveResult(SaveOutcome Outcome, string? Problem = null)
{
    public static implicit operator SaveResult(SaveOutcome outcome) => new(outcome);

    /// <summary>
    /// Returns the exception for the caller if nothing is saved, and the owner can go on. Null for other outcomes.
    /// </summary>
    /// <param name="owner">Whose state it is.</param>
    public PaxtorException? NotSaved(string owner)
    {
        string message = $"The state of {owner} was not saved, and the previous state is unchanged: {Problem}";
        return Outcome switch
        {
            SaveOutcome.NoQuorum => new QuorumUnavailableException(message),
            SaveOutcome.Refused => new LimitReachedException(message),
            SaveOutcome.Denied => new AccessDeniedException(message),
            _ => null,
        };
    }
}
