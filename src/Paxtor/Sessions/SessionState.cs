namespace Paxtor;

/// <summary>The state of a node's session.</summary>
internal enum SessionState
{
    /// <summary>The node is trying to open a session, and owns no locks or virtual actors.</summary>
    Establishing,

    /// <summary>The node has a session, and can own locks and virtual actors.</summary>
    Established,

    /// <summary>The node has shut down, and will not open another session.</summary>
    Closed,
}
