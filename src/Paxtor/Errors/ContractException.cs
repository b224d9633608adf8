namespace Paxtor;

/// <summary>
/// The exception thrown when a contract, actor class or argument type is invalid, or when the caller and the actor have
/// incompatible versions of it. The message names the type or method, and the remedy.
/// </summary>
public sealed class ContractException : ProcessException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">What is wrong, and what to do.</param>
    /// <param name="inner">The cause, or null.</param>
    public ContractException(string message, Exception? inner = null)
        : base(message, inner) { }

    internal override PaxtorException Copy() => new ContractException(Message, InnerException);
}
