namespace Paxtor;

/// <summary>The quorum refuses a change of its voters, or another command has replaced the change.</summary>
/// <param name="message">The reason, and what to do.</param>
public sealed class QuorumChangeException(string message) : PaxtorException(message)
{
    internal override PaxtorException Copy() => new QuorumChangeException(Message);
}
