namespace Paxtor;

/// <summary>The role of a member in a pool.</summary>
public enum PoolMemberKind
{
    /// <summary>
    /// The node that started the pool, or the standby that has taken over. The pool stops with it unless
    /// <see cref="PoolOptions.MasterFailover"/> is set.
    /// </summary>
    Master = 0,

    /// <summary>A worker process that the master started. It exits when the pool stops.</summary>
    Worker = 1,

    /// <summary>An attached node of the application's cluster. It keeps running when the pool stops.</summary>
    Attached = 2,

    /// <summary>
    /// A process that runs no jobs and takes over if the master is lost; see <see cref="PoolOptions.MasterFailover"/>.
    /// </summary>
    Standby = 3,
}
