namespace Paxtor;

/// <summary>
/// A write was refused, because its fencing token is smaller than one that the resource has seen. Another owner has got
/// the lock meanwhile. Nothing was written.
/// </summary>
public sealed class StaleTokenException : PaxtorException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">What was refused, and by what.</param>
    /// <param name="token">The token of the write.</param>
    /// <param name="innerException">The cause, or null.</param>
    public StaleTokenException(string message, long token, Exception? innerException = null)
        : base(message, innerException) => Token = token;

    /// <summary>The fencing token of the write that was refused.</summary>
    public long Token { get; }

    internal override PaxtorException Copy() => new StaleTokenException(Message, Token, InnerException);
}
