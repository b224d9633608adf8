using System.ComponentModel;

namespace Paxtor;

/// <summary>The state of a node's session.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum SessionState
{
    /// <summary>There is no session. The node owns no locks or names, and tries to get a session.</summary>
    Establishing,

    /// <summary>There is a session. The node can own locks and names.</summary>
    Established,

    /// <summary>The node has left, and gets no other session.</summary>
    Closed,
}
