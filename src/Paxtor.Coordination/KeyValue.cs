namespace Paxtor.Coordination;

/// <summary>An immutable snapshot of a key and its value at one revision.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; may be empty.</param>
/// <param name="CreateRevision">
/// The positive revision at which the key was created. It changes if the key is deleted and recreated.
/// </param>
/// <param name="ModRevision">The revision of its last change.</param>
/// <param name="Version">The number of puts since it was created; 1 after the first.</param>
/// <param name="Lease">The lease that it is attached to, or none.</param>
internal sealed record KeyValue(
    StoreKey Key,
    ReadOnlyMemory<byte> Value,
    long CreateRevision,
    long ModRevision,
    long Version,
    LeaseId Lease
);
