using System.Diagnostics.CodeAnalysis;

namespace Paxtor.Raft;

/// <summary>
/// The exception that is thrown when a bug, corrupt state or a misbehaving peer violates a Raft invariant. The node
/// must stop to avoid further damage.
/// </summary>
internal sealed class RaftInvariantException : InvalidOperationException
{
    /// <summary>Creates an exception with a default message.</summary>
    public RaftInvariantException() { }

    /// <summary>Creates an exception with a message that states the violated invariant.</summary>
    public RaftInvariantException(string message)
        : base(message) { }

    /// <summary>
    /// Creates an exception with a message that states the violated invariant, and an inner exception.
    /// </summary>
    public RaftInvariantException(string message, Exception innerException)
        : base(message, innerException) { }

    internal static void Require([DoesNotReturnIf(false)] bool holds, string sentence)
    {
        if (!holds)
            throw new RaftInvariantException(sentence);
    }
}
