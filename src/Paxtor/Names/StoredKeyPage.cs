namespace Paxtor;

/// <summary>A page of keys returned by <see cref="INames.ListKeysAsync"/>.</summary>
/// <param name="Keys">The keys, in the form that <see cref="INames.Get"/> accepts.</param>
/// <param name="ContinuationToken">
/// The token for the next page; null if this is the last one. It is safe in a URL, works on every node and does not
/// expire. It is not encrypted, and contains the class name and the last key of this page.
/// </param>
public sealed record StoredKeyPage(IReadOnlyList<LockKey> Keys, string? ContinuationToken);
