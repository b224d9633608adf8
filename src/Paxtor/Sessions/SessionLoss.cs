using System.ComponentModel;

namespace Paxtor;

/// <summary>The reason why a session ended.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum SessionLoss
{
    /// <summary>It could not be renewed in time.</summary>
    Expired,

    /// <summary>The store says that its lease or its key is gone.</summary>
    LeaseGone,

    /// <summary>The node left in order.</summary>
    Closed,
}
