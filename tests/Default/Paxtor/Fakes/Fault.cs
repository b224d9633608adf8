namespace Paxtor.Tests.Fakes;

/// <summary>What goes wrong with one request.</summary>
internal enum Fault
{
    None,

    /// <summary>Refused: nothing happens.</summary>
    NoQuorum,

    /// <summary>The credential of the node does not allow it: nothing happens.</summary>
    Denied,

    /// <summary>No answer, and it never happens.</summary>
    Dropped,

    /// <summary>It happens at once, but the answer is lost.</summary>
    AnswerLost,

    /// <summary>No answer, and it happens long after the caller was told so.</summary>
    Late,

    /// <summary>The store has no room for it: nothing happens.</summary>
    Full,
}
