namespace Paxtor;

/// <summary>Specifies what happens when a singleton's service returns.</summary>
public enum SingletonCompletion
{
    /// <summary>
    /// The node keeps the leadership and stays idle, so the service runs again only after this node shuts down or loses
    /// it. This is the default, because the next node would otherwise repeat completed work.
    /// </summary>
    Rest,

    /// <summary>
    /// The node gives up the leadership, and the node that has waited longest runs the service again. This node rejoins
    /// the election after <see cref="ClusterSingletonOptions.BackOff"/>.
    /// </summary>
    HandOver,
}
