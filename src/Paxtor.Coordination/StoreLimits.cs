namespace Paxtor.Coordination;

/// <summary>The limits on the requests and responses of a store.</summary>
public sealed record StoreLimits
{
    /// <summary>The maximum TTL of a lease, in seconds: one year.</summary>
    public const long MaxTimeToLiveSeconds = 365 * 24 * 3600;

    /// <summary>The maximum length of a key, in bytes. The default is 4,096.</summary>
    public int MaxKeyBytes { get; init; } = 4096;

    /// <summary>The maximum length of a value, in bytes. The default is 1 MiB.</summary>
    public int MaxValueBytes { get; init; } = 1 << 20;

    /// <summary>The maximum size of an encoded request, in bytes. The default is 1.5 MiB, as in etcd.</summary>
    public int MaxRequestBytes { get; init; } = 3 << 19;

    /// <summary>
    /// The maximum number of conditions in a transaction, and of operations in each branch. The default is 128, as in
    /// etcd.
    /// </summary>
    public int MaxOperations { get; init; } = 128;

    /// <summary>The maximum size of an encoded response, in bytes. The default is 4 MiB.</summary>
    /// <remarks>
    /// A read with a larger response is rejected. A transaction that writes still takes effect, but the node does not
    /// learn its outcome.
    /// </remarks>
    public int MaxResponseBytes { get; init; } = 4 << 20;

    /// <summary>
    /// How many times a busy key should be rewritten before it gets a new name; null if that gains nothing. While
    /// PostgreSQL has an open transaction, each access to a key passes over all its versions since that began.
    /// </summary>
    internal int? RewritesPerKey { get; init; }
}
