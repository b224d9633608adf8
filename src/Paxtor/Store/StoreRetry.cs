using System.Runtime.ExceptionServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Store;

/// <summary>Repeats transactions until the store answers.</summary>
[OnLoop]
internal static class StoreRetry
{
    /// <summary>Passes a denial to the caller of <see cref="CommitAsync"/>.</summary>
    public static readonly Action<PermissionDeniedException> ThrowDenial = ExceptionDispatchInfo.Throw;

    /// <summary>
    /// Commits a transaction, and repeats it while there is no quorum, its outcome is unknown, or it is denied. So it
    /// must do no harm when it is committed twice, or late: it reads, or compares a revision that its own change ends.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="transaction">The transaction.</param>
    /// <param name="state">The argument of <paramref name="isWanted"/>.</param>
    /// <param name="isWanted">Asked before each attempt.</param>
    /// <param name="wake">Ends a pause between two attempts when it is set; null for none.</param>
    /// <param name="onDenied">Called with each denial; null for none.</param>
    /// <returns>The result, or null when the transaction is not wanted any more.</returns>
    public static async ValueTask<TransactionResult?> CommitAsync<TState>(
        ICoordinationStore store,
        Transaction transaction,
        TState state,
        Func<TState, bool> isWanted,
        LoopAutoResetEvent? wake = null,
        Action<PermissionDeniedException>? onDenied = null
    )
    {
        RetryBackoff backoff = new(store.Loop.Random);
        while (isWanted(state))
        {
            try
            {
                return await store.CommitAsync(transaction);
            }
            catch (StoreException e) when (StoreErrors.MayPass(e))
            {
                if (e is PermissionDeniedException denial)
                    onDenied?.Invoke(denial);
                wake ??= new LoopAutoResetEvent(store.Loop);
                await wake.WaitAsync(backoff.Next());
            }
        }

        return null;
    }
}
