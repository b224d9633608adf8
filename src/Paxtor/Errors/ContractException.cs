namespace Paxtor;

/// <summary>
/// A contract, a process class or the type of an argument cannot work, or caller and process have different versions of
/// it. The message names the type or method, and says what to do.
/// </summary>
public sealed class ContractException : ProcessException
{
    /// <summary>Makes an exception.</summary>
    /// <param name="message">What is wrong, and what to do.</param>
    /// <param name="inner">The cause, or null.</param>
    public ContractException(string message, Exception? inner = null)
        : base(message, inner) { }

    internal override PaxtorException Copy() => new ContractException(Message, InnerException);
}
