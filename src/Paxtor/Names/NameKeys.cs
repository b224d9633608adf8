using Paxtor.Coordination;

namespace Paxtor.Names;

/// <summary>
/// The keys of names. Each ends with the canonical bytes of the name's key. A temporary name has a claim. A permanent
/// name has a claim, and a spec that says what to start. A spec has no lease. A claim is attached to the session of the
/// node that has the process.
/// </summary>
/// <remarks>The two kinds have separate prefixes, so that nodes watch only the permanent names.</remarks>
internal static class NameKeys
{
    /// <summary>The prefix of all names.</summary>
    public static StoreKey All { get; } = StoreKey.FromText("paxtor/names/");

    /// <summary>The prefix of permanent names. <see cref="PermanentNameRestarter"/> watches it.</summary>
    public static StoreKey Permanents { get; } = StoreKey.FromText("paxtor/names/p/");

    private static StoreKey TemporaryClaims { get; } = StoreKey.FromText("paxtor/names/t/");

    private static StoreKey PermanentClaims { get; } = StoreKey.FromText("paxtor/names/p/claim/");

    private static StoreKey Specs { get; } = StoreKey.FromText("paxtor/names/p/spec/");

    public static StoreKey TemporaryClaim(LockKey key) => TemporaryClaims.Append(key.Encoded);

    public static StoreKey PermanentClaim(LockKey key) => PermanentClaims.Append(key.Encoded);

    public static StoreKey Spec(LockKey key) => Specs.Append(key.Encoded);

    public static StoreKey Claim(LockKey key, NameRestart restart) =>
        restart == NameRestart.Permanent ? PermanentClaim(key) : TemporaryClaim(key);

    /// <summary>Returns the kind of a key, and its name.</summary>
    public static (NameKeyKind Kind, LockKey Name) Read(StoreKey key) =>
        After(key, TemporaryClaims, NameKeyKind.TemporaryClaim)
        ?? After(key, PermanentClaims, NameKeyKind.PermanentClaim)
        ?? After(key, Specs, NameKeyKind.Spec)
        ?? (NameKeyKind.Other, default);

    private static (NameKeyKind Kind, LockKey Name)? After(StoreKey key, StoreKey prefix, NameKeyKind kind) =>
        !key.Span.StartsWith(prefix.Span) ? null
        : LockKey.Read(key.Span[prefix.Length..]) is { } name ? (kind, name)
        : (NameKeyKind.Malformed, default);
}

/// <summary>The kinds of keys of names.</summary>
internal enum NameKeyKind
{
    /// <summary>A key that this version does not know.</summary>
    Other,

    /// <summary>A key that Paxtor did not write.</summary>
    Malformed,

    /// <summary>The process that has a temporary name.</summary>
    TemporaryClaim,

    /// <summary>The process that has a permanent name.</summary>
    PermanentClaim,

    /// <summary>The process that a permanent name starts.</summary>
    Spec,
}
