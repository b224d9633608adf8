using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Sessions;

/// <summary>The outcome of a revocation.</summary>
internal enum RevocationOutcome
{
    /// <summary>The lease was revoked.</summary>
    Revoked,

    /// <summary>The lease had already ended.</summary>
    Gone,

    /// <summary>The store could not be reached in time. The lease will expire.</summary>
    LeftToExpire,
}

/// <summary>Revokes leases.</summary>
[OnLoop]
internal static class LeaseRevocation
{
    /// <summary>Revokes a lease. Tries again while there is no quorum or the outcome is unknown.</summary>
    /// <param name="store">The store.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="timer">Waits between two attempts.</param>
    /// <param name="triesAgain">Asked after each attempt that has failed.</param>
    public static async ValueTask<RevocationOutcome> TryAsync(
        ICoordinationStore store,
        LeaseId lease,
        LoopAutoResetEvent timer,
        Func<bool> triesAgain
    )
    {
        RetryBackoff backoff = new(store.Loop.Random);
        while (true)
        {
            try
            {
                await store.RevokeLeaseAsync(lease);
                return RevocationOutcome.Revoked;
            }
            catch (LeaseNotFoundException)
            {
                return RevocationOutcome.Gone;
            }
            catch (StoreException e) when (e is NoQuorumException or OutcomeUnknownException)
            {
                if (!triesAgain())
                    return RevocationOutcome.LeftToExpire;
                await timer.WaitAsync(backoff.Next());
            }
        }
    }
}
