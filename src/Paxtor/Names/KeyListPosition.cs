using System.Buffers.Text;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// The position of a key in the listing of a class. As a continuation token, it is a byte for the store and the
/// canonical bytes of the name, in Base64url. Clients keep tokens across upgrades, so the format never changes.
/// </summary>
/// <param name="Name">The pair of class and key.</param>
/// <param name="IsExternal">Whether it was found in an <see cref="IStateStore"/>.</param>
internal readonly record struct KeyListPosition(LockKey Name, bool IsExternal)
{
    private const byte InCluster = 1;
    private const byte InStateStore = 2;

    /// <summary>Whether a name is one that <see cref="INames.Get"/> makes for a class.</summary>
    public static bool IsOf(string className, LockKey name) =>
        KeyText.Parts(name.Encoded) is [var first, _] && first == className;

    /// <exception cref="ArgumentException">No listing of this class has returned the token.</exception>
    public static KeyListPosition Parse(string continuationToken, string className) =>
        continuationToken.Length <= Base64Url.GetEncodedLength(1 + NamedProcessSpec.MaxKeyBytes)
        && Base64Url.IsValid(continuationToken)
        && Base64Url.DecodeFromChars(continuationToken) is [(InCluster or InStateStore) and var store, .. var encoded]
        && LockKey.Read(encoded) is { } name
        && IsOf(className, name)
            ? new KeyListPosition(name, store == InStateStore)
            : throw Invalid(className, nameof(continuationToken));

    public static ArgumentException Invalid(string className, string parameter) =>
        new(
            $"The continuation token is not from a listing of {className}. Pass the ContinuationToken of the previous "
                + "page unchanged, or null for the first page.",
            parameter
        );

    public string ToToken() => Base64Url.EncodeToString([IsExternal ? InStateStore : InCluster, .. Name.Encoded]);
}
