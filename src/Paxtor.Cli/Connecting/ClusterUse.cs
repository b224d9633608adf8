namespace Paxtor.Cli.Connecting;

/// <summary>
/// What a command does with its cluster. It matters with PostgreSQL, where any name could become a new cluster, and
/// where the session of a crashed node lasts until another node has watched it for a whole TTL.
/// </summary>
internal enum ClusterUse
{
    /// <summary>It only looks, or no session can block it. The cluster must exist.</summary>
    Reads,

    /// <summary>A crashed node's session could block it. The cluster must exist.</summary>
    Changes,

    /// <summary>As <see cref="Changes"/>, but it may be the first user of the cluster.</summary>
    Creates,
}
