namespace Paxtor.Testing.Linearizability;

/// <summary>One owner of a lock.</summary>
internal readonly record struct LockTenant(long Token, LockMode Mode);

/// <summary>The owners of a lock at one moment.</summary>
/// <param name="owners">The owners, in the order of their tokens.</param>
/// <param name="greatest">The greatest token so far.</param>
/// <param name="greatestExclusive">The greatest token of an exclusive owner so far.</param>
internal sealed class LockState(LockTenant[] owners, long greatest, long greatestExclusive) : IEquatable<LockState>
{
    private readonly LockTenant[] owners = owners;

    public long Greatest => greatest;

    public long GreatestExclusive => greatestExclusive;

    /// <summary>Whether these owners may hold the lock together.</summary>
    public bool IsAllowed => Explain(owners) is null;

    /// <summary>Finds out which rule the owners of a lock break.</summary>
    /// <param name="owners">The owners, in the order of their tokens.</param>
    /// <returns>The rule that is broken; null when they may hold the lock together.</returns>
    public static string? Explain(ReadOnlySpan<LockTenant> owners)
    {
        int shared = 0,
            upgradeable = 0;
        foreach ((_, LockMode mode) in owners)
        {
            if (mode == LockMode.Exclusive && owners.Length > 1)
                return "Two owners, one of them exclusive,";
            if (mode == LockMode.Upgradeable)
            {
                if (++upgradeable > 1)
                    return "Two owners, both upgradeable,";
            }
            else if (++shared > mode.Limit && mode.Limit > 0)
                return $"More than {mode.Limit} owners";
        }

        return null;
    }

    public bool Has(LockTenant owner) => owners.Contains(owner);

    public LockState With(LockTenant owner)
    {
        int at = Array.FindIndex(owners, o => o.Token > owner.Token);
        at = at < 0 ? owners.Length : at;
        return new LockState(
            [.. owners[..at], owner, .. owners[at..]],
            Math.Max(greatest, owner.Token),
            owner.Mode == LockMode.Exclusive ? Math.Max(greatestExclusive, owner.Token) : greatestExclusive
        );
    }

    public LockState Without(long token) =>
        Array.Exists(owners, o => o.Token == token)
            ? new LockState(Array.FindAll(owners, o => o.Token != token), greatest, greatestExclusive)
            : this;

    public bool Equals(LockState? other) =>
        other is not null
        && greatest == other.Greatest
        && greatestExclusive == other.GreatestExclusive
        && owners.AsSpan().SequenceEqual(other.owners);

    public override bool Equals(object? obj) => Equals(obj as LockState);

    public override int GetHashCode()
    {
        long hash = greatest ^ (greatestExclusive << 20);
        foreach (LockTenant owner in owners)
            hash = (hash * 31) + owner.Token;
        return hash.GetHashCode();
    }
}
