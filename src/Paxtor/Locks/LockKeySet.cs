namespace Paxtor.Locks;

/// <summary>The keys of a request for several locks.</summary>
internal static class LockKeySet
{
    /// <summary>
    /// The greatest number of keys. A transaction has at most 128 operations, and each key needs up to three.
    /// </summary>
    public const int MaxKeys = 32;

    /// <summary>Returns the keys in order, each once.</summary>
    /// <exception cref="ArgumentException">There is no key, there are too many, or one is the default value.</exception>
    public static LockKey[] Of(IReadOnlyCollection<LockKey> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        LockKey[] all = [.. keys.Distinct()];
        foreach (LockKey key in all)
            key.ThrowIfDefault();
        Array.Sort(all, static (a, b) => a.Encoded.SequenceCompareTo(b.Encoded));
        return all.Length switch
        {
            0 => throw new ArgumentException("At least one key is required. Pass one per lock.", nameof(keys)),
            > MaxKeys => throw new ArgumentException(
                $"There are {all.Length} keys; at most {MaxKeys} locks can be acquired at once. Use one lock for a group of them.",
                nameof(keys)
            ),
            _ => all,
        };
    }

    /// <summary>Returns the key that stands for all of them, in messages and in <see cref="LockHandle.Key"/>.</summary>
    public static LockKey NameOf(LockKey[] keys) => keys.Length == 1 ? keys[0] : LockKey.From(keys);
}
