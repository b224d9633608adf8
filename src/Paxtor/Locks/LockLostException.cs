namespace Paxtor;

/// <summary>
/// The exception thrown when a lock is no longer held, because its owner or an operator released it, or the node lost
/// its session. Another owner may already hold it.
/// </summary>
public sealed class LockLostException : PaxtorException
{
    internal LockLostException(LockKey key, long token, bool released)
        : this(
            released
                ? $"The lock {key} (token {token}) was released."
                : $"The lock {key} (token {token}) was lost: the session of this node ended.",
            key,
            token
        ) { }

    private LockLostException(string message, LockKey key, long token)
        : base(message)
    {
        Key = key;
        Token = token;
    }

    /// <summary>Makes the exception of an owner whose lock an operator has released.</summary>
    internal static LockLostException Revoked(LockKey key, long token) =>
        new($"The lock {key} (token {token}) was lost: an operator has released it.", key, token);

    /// <summary>Makes the exception of a request that an operator has removed from the queue.</summary>
    internal static LockLostException Removed(LockKey key, long token) =>
        new($"The lock {key} was not acquired: an operator has removed this request from its queue.", key, token);

    /// <summary>The key of the lock.</summary>
    public LockKey Key { get; }

    /// <summary>The fencing token of the lock.</summary>
    public long Token { get; }

    internal override PaxtorException Copy() => new LockLostException(Message, Key, Token);
}
