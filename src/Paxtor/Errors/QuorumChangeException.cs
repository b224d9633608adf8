namespace Paxtor;

/// <summary>The exception thrown when a change of voters is rejected, or superseded by another change.</summary>
/// <param name="message">The reason, and what to do.</param>
public sealed class QuorumChangeException(string message) : PaxtorException(message)
{
    internal override PaxtorException Copy() => new QuorumChangeException(Message);
}
