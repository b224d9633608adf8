using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Paxtor.Raft;

/// <summary>
/// An invariant of Raft does not hold. The cause is a bug, damaged state, or a peer that breaks the protocol. The node
/// must stop, because its next steps could break more.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RaftInvariantException : InvalidOperationException
{
    /// <summary>Makes an exception with .NET's default message.</summary>
    public RaftInvariantException() { }

    /// <summary>Makes an exception whose message is the invariant.</summary>
    public RaftInvariantException(string message)
        : base(message) { }

    /// <summary>Makes an exception whose message is the invariant, with its cause.</summary>
    public RaftInvariantException(string message, Exception innerException)
        : base(message, innerException) { }

    internal static void Require([DoesNotReturnIf(false)] bool holds, string sentence)
    {
        if (!holds)
            throw new RaftInvariantException(sentence);
    }
}
