namespace Paxtor;

/// <summary>Specifies why a node lost its session.</summary>
internal enum SessionLoss
{
    /// <summary>The session could not be renewed in time.</summary>
    Expired,

    /// <summary>The store reported that the session's lease or key no longer exists.</summary>
    LeaseGone,

    /// <summary>The node shut down gracefully.</summary>
    Closed,
}
