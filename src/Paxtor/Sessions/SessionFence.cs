using System.Runtime.ExceptionServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Sessions;

/// <summary>
/// The mod revision of the session's own key. Every transaction of the session that could do harm when it arrives late
/// compares it. Once the key is written again, no older copy can commit.
/// </summary>
/// <remarks>
/// <para>Counter-example without the fence: an acquire is delayed on the way. Its sender abandons it, and reads that
/// the queue has no entry of this acquisition. Then the acquire arrives. The lease is alive, so the node owns a lock
/// that no one knows of.</para>
/// <para>One rewrite serves all callers that wait. It compares the fence that they used, so none of their copies can
/// commit after it. Copies of the rewrite compare the same fence, so only one of them ever commits.</para>
/// </remarks>
[OnLoop]
internal sealed class SessionFence
{
    private readonly EventLoop loop;
    private readonly ICoordinationStore store;
    private readonly Session session;
    private readonly LoopAutoResetEvent wake;
    private readonly List<Waiter> waiting = [];
    private bool rewriting;

    public SessionFence(EventLoop loop, ICoordinationStore store, Session session, long value)
    {
        this.loop = loop;
        this.store = store;
        this.session = session;
        wake = new LoopAutoResetEvent(loop);
        Value = value;
    }

    /// <summary>The fence to compare in transactions sent now.</summary>
    public long Value { get; private set; }

    /// <summary>The number of times that the key was written again. For tests.</summary>
    public long Rewrites { get; private set; }

    /// <summary>Called when the store reports that the session's key is removed.</summary>
    public Action<Session>? OnKeyRemoved { get; set; }

    /// <summary>A condition that holds only while no rewrite has happened.</summary>
    public Compare Compare => Coordination.Compare.ModIs(session.Key, Value);

    /// <summary>
    /// Commits a transaction once. When its outcome is unknown, it advances the fence, so that the transaction can
    /// commit no more.
    /// </summary>
    /// <param name="admitting">The store behind admission control. Only the fence's own rewrite bypasses it.</param>
    /// <param name="transaction">
    /// Made just now. It has the condition <see cref="Compare"/>, and its else branch first reads the session's key.
    /// </param>
    /// <exception cref="InvalidStoreRequestException">The store refuses the request; nothing happened.</exception>
    public async ValueTask<FencedResult> CommitAsync(ICoordinationStore admitting, Transaction transaction)
    {
        long used = Value;
        try
        {
            return Judge(await admitting.CommitAsync(transaction), used);
        }
        catch (StoreException e) when (e is not InvalidStoreRequestException)
        {
            return new FencedResult(await JudgeAsync(e, used));
        }
    }

    /// <summary>
    /// Judges the response to a transaction, as <see cref="CommitAsync"/> does. Locks commit by themselves, because one
    /// more async method would cost each of them some 145 bytes while many wait.
    /// </summary>
    /// <param name="result">The response.</param>
    /// <param name="used">The fence that the transaction compared.</param>
    public FencedResult Judge(TransactionResult result, long used) =>
        result.Succeeded ? new FencedResult(FencedOutcome.Committed, result)
        : Observe(result.Results[0].First, used) ? new FencedResult(FencedOutcome.FenceMoved)
        : session.IsLost ? new FencedResult(FencedOutcome.SessionOver)
        : new FencedResult(FencedOutcome.Refused, result);

    /// <summary>Judges the error of a transaction, and advances the fence when its outcome is unknown.</summary>
    /// <param name="error">The error. One that says nothing about the outcome is thrown again.</param>
    /// <param name="used">The fence that the transaction compared.</param>
    public async ValueTask<FencedOutcome> JudgeAsync(StoreException error, long used)
    {
        switch (error)
        {
            case NoQuorumException:
                return FencedOutcome.NoQuorum;
            case OutcomeUnknownException:
                return await AdvanceAsync(used) ? FencedOutcome.Settled : FencedOutcome.SessionOver;
            case LeaseNotFoundException:
                OnKeyRemoved?.Invoke(session);
                return FencedOutcome.SessionOver;
            default:
                ExceptionDispatchInfo.Throw(error);
                return default;
        }
    }

    /// <summary>Records the session's key as a transaction of the session has read it.</summary>
    /// <param name="key">The session's key, or null when it is gone.</param>
    /// <param name="used">The fence that the transaction compared.</param>
    /// <returns>Whether the fence had moved, so that the transaction can be tried again.</returns>
    private bool Observe(KeyValue? key, long used)
    {
        if (session.IsRemoved(key))
        {
            OnKeyRemoved?.Invoke(session);
            return false;
        }

        if (key.ModRevision > Value)
            Value = key.ModRevision;
        return key.ModRevision != used;
    }

    /// <summary>
    /// Advances the fence, unless it has moved already. Then no transaction that compared the old value can commit any
    /// more.
    /// </summary>
    /// <param name="used">The fence that those transactions compared.</param>
    /// <returns>False when the session is over. Then the changes of such copies end with the lease.</returns>
    public ValueTask<bool> AdvanceAsync(long used)
    {
        if (session.IsNotified)
            return new ValueTask<bool>(false);
        if (Value != used)
            return new ValueTask<bool>(true);
        Waiter waiter = new(used, new LoopCompletion<bool>(loop));
        waiting.Add(waiter);
        if (!rewriting)
            LoopTasks.Run(loop, RewriteAsync());
        return waiter.Advanced.Task;
    }

    /// <summary>Ends the waits for the fence, because the session has ended.</summary>
    public void SessionEnded()
    {
        foreach (Waiter waiter in waiting)
            waiter.Advanced.TrySetResult(false);
        waiting.Clear();
        wake.Set();
    }

    private async ValueTask RewriteAsync()
    {
        rewriting = true;
        RetryBackoff backoff = new(loop.Random);
        while (!session.IsNotified && waiting.Count > 0)
        {
            long used = Value;
            byte[] value = session.Value;
            try
            {
                Transaction rewrite = new(
                    [Coordination.Compare.ModIs(session.Key, used)],
                    [Operation.Put(session.Key, value, session.Lease)],
                    [Operation.Get(session.Key)]
                );
                TransactionResult result = await store.CommitAsync(rewrite);
                if (result.Succeeded)
                {
                    Rewrites++;
                    session.StoredValue = value;
                    Value = Math.Max(Value, result.Revision);
                }
                else if (!Observe(result.Results[0].First, used) && !session.IsLost)
                {
                    throw new InvalidOperationException(
                        "The rewrite of a session's key was refused although the fence had not moved."
                    );
                }
            }
            catch (LeaseNotFoundException)
            {
                OnKeyRemoved?.Invoke(session);
            }
            catch (StoreException e) when (StoreErrors.MayPass(e))
            {
                await wake.WaitAsync(backoff.Next());
            }

            NotifyAdvanced();
            if (waiting.Count > 0 && session.IsLost)
                await wake.WaitAsync();
        }

        rewriting = false;
    }

    /// <summary>
    /// Notifies the waiters whose fence is no longer the present one. Each is judged by the fence that it used, not by
    /// whether a rewrite was answered. Counter-example: another transaction reads the new fence before the rewrite is
    /// answered, and is sent again with the new fence. The rewrite keeps out copies with the old fence, but not those
    /// with the new one.
    /// </summary>
    private void NotifyAdvanced() =>
        waiting.RemoveAll(waiter =>
        {
            if (waiter.Used == Value)
                return false;
            waiter.Advanced.TrySetResult(true);
            return true;
        });

    /// <summary>A call of <see cref="AdvanceAsync"/> that waits.</summary>
    private readonly record struct Waiter(long Used, LoopCompletion<bool> Advanced);
}

/// <summary>How an attempt to commit a fenced transaction ended.</summary>
internal enum FencedOutcome
{
    /// <summary>It is committed.</summary>
    Committed,

    /// <summary>Another condition than the fence did not hold. The result is that of the else branch.</summary>
    Refused,

    /// <summary>It was refused because the fence had moved. It can be tried again at once.</summary>
    FenceMoved,

    /// <summary>There is no quorum. Nothing happened.</summary>
    NoQuorum,

    /// <summary>The outcome was unknown. The transaction can commit no more, so a read shows whether it did.</summary>
    Settled,

    /// <summary>The session has ended. What was committed ends with its lease.</summary>
    SessionOver,
}

/// <summary>The outcome of <see cref="SessionFence.CommitAsync"/>.</summary>
/// <param name="Outcome">How the attempt ended.</param>
/// <param name="Result">The response of the store, when committed or refused.</param>
internal readonly record struct FencedResult(FencedOutcome Outcome, TransactionResult? Result = null);
