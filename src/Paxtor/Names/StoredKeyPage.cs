namespace Paxtor;

/// <summary>A page of the keys that <see cref="INames.ListKeysAsync"/> lists.</summary>
/// <param name="Keys">The keys, as <see cref="INames.Get"/> takes them.</param>
/// <param name="ContinuationToken">
/// The token for the next page; null if this is the last one. It is safe in a URL, works on every node and does not
/// expire. It is not encrypted, and contains the class name and the last key of this page.
/// </param>
public sealed record StoredKeyPage(IReadOnlyList<LockKey> Keys, string? ContinuationToken);
