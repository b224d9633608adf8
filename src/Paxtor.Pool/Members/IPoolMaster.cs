namespace Paxtor.Pool.Members;

/// <summary>The requests that any member can send to the master.</summary>
[ProcessContract("paxtor.pool.master.v1")]
internal interface IPoolMaster
{
    /// <summary>The name of the process on the master.</summary>
    public const string Name = "paxtor.pool.master";

    /// <summary>See <see cref="IPool.AttachAsync"/>.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    ValueTask<AttachResult> AttachAsync(string node, CancellationToken cancellationToken);

    /// <summary>Begins to drain a member. Returns at once.</summary>
    /// <param name="node">The name of its node.</param>
    /// <param name="asked">
    /// The member's incarnation, if a master was asked before and the reply was lost. Otherwise 0.
    /// </param>
    ValueTask DrainAsync(string node, long asked);

    /// <summary>Begins to stop the pool. Returns at once.</summary>
    ValueTask StopAsync();
}
