namespace Paxtor.Testing.Linearizability;

/// <summary>The actions on a lock.</summary>
internal enum LockAction
{
    /// <summary>Acquires the lock and gets a token.</summary>
    Acquire,

    /// <summary>Makes the upgradeable hold with a token exclusive. The token stays the same.</summary>
    Upgrade,

    /// <summary>
    /// Releases the hold with a token, or loses it with its session. Has no effect when no owner has the token.
    /// </summary>
    Release,
}

/// <summary>An operation on one lock.</summary>
/// <param name="Action">What is done.</param>
/// <param name="Token">The token: the one that is released or upgraded, or the one that was acquired.</param>
/// <param name="Mode">The mode in which the lock is acquired.</param>
internal readonly record struct LockInput(LockAction Action, long Token, LockMode Mode = default);

/// <summary>
/// A lock with fencing tokens, in all modes. A wait that was abandoned has no effect and is not part of the history.
/// The loss of a hold with its session is a release with an unknown outcome, called when the lock was acquired.
/// </summary>
/// <remarks>
/// An exclusive owner has a greater token than all owners before. A shared one has a greater token than all exclusive
/// owners before. Among each other, shared owners can come in another order than that of their tokens.
/// </remarks>
internal sealed class LockModel : ISequentialModel<LockState, LockInput, bool>
{
    public LockState Initial => new([], 0, 0);

    public bool Step(LockState state, RecordedOperation<LockInput, bool> operation, out LockState next)
    {
        (LockAction action, long token, LockMode mode) = operation.Input;
        next = state;
        switch (action)
        {
            case LockAction.Acquire:
                if (token <= (mode == LockMode.Exclusive ? state.Greatest : state.GreatestExclusive))
                    return false;
                next = state.With(new LockTenant(token, mode));
                return next.IsAllowed;

            case LockAction.Upgrade:
                next = state.Without(token).With(new LockTenant(token, LockMode.Exclusive));
                return state.Has(new LockTenant(token, LockMode.Upgradeable)) && next.IsAllowed;

            default:
                next = state.Without(token);
                return true;
        }
    }
}
