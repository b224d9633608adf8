namespace Paxtor;

/// <summary>
/// The exception thrown when a resource rejects a write because it has seen the greater fencing token of a later owner.
/// </summary>
/// <remarks>Nothing was written. Acquire the lock again and redo the work.</remarks>
public sealed class StaleTokenException : PaxtorException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">What was rejected, and by which resource.</param>
    /// <param name="token">The token of the write.</param>
    /// <param name="innerException">The cause, or null.</param>
    public StaleTokenException(string message, long token, Exception? innerException = null)
        : base(message, innerException) => Token = token;

    /// <summary>The fencing token of the rejected write.</summary>
    public long Token { get; }

    internal override PaxtorException Copy() => new StaleTokenException(Message, Token, InnerException);
}
