namespace Paxtor;

/// <summary>What happens when a cluster singleton returns.</summary>
public enum SingletonCompletion
{
    /// <summary>
    /// The node keeps the ownership and runs nothing. Another node runs the service again only after this one has
    /// stopped or lost the ownership. This is the default, because otherwise the next node would repeat the work that
    /// is done.
    /// </summary>
    Rest,

    /// <summary>
    /// The node releases the ownership, and the node that has waited longest runs the service again. This node tries
    /// again after <see cref="ClusterSingletonOptions.BackOff"/>.
    /// </summary>
    HandOver,
}
