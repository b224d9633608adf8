namespace Paxtor;

/// <summary>Limits for a node's locks, read from the configuration section <c>Paxtor:Locks</c>.</summary>
public sealed record LockServiceOptions
{
    /// <summary>The maximum size of an encoded lock key, from 16 to 3,072 bytes. The default is 1,024.</summary>
    /// <remarks>A string takes its UTF-8 length plus 2 or 3 bytes.</remarks>
    public int MaxKeyBytes { get; init; } = 1024;

    /// <summary>The maximum number of lock requests on this node, at least 1. The default is 100,000.</summary>
    /// <remarks>Waiting requests and queue entries, which include held locks, are counted separately.</remarks>
    public int MaxRequests { get; init; } = 100_000;

    /// <summary>
    /// How long a request may wait before it is logged, once: more than zero and at most one day. The default is 30 s.
    /// </summary>
    public TimeSpan SlowWait { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Validates the options.</summary>
    /// <exception cref="ArgumentException">A value is out of range; the message names it.</exception>
    internal void Validate()
    {
        if (MaxKeyBytes is < 16 or > 3072)
            throw new ArgumentException(
                $"{nameof(LockServiceOptions)}.{nameof(MaxKeyBytes)} is {MaxKeyBytes}; it must be between 16 and 3,072."
            );
        if (MaxRequests < 1)
            throw new ArgumentException(
                $"{nameof(LockServiceOptions)}.{nameof(MaxRequests)} is {MaxRequests}; it must be at least 1."
            );
        if (SlowWait <= TimeSpan.Zero || SlowWait > TimeSpan.FromDays(1))
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(LockServiceOptions)}.{nameof(SlowWait)} is {SlowWait}; it must be greater than zero and at "
                    + "most one day."
            );
    }
}
