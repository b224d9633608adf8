using Paxtor.Pool.Members;

namespace Paxtor.Pool.Master;

/// <summary>
/// Serves the requests of members to the master. It is separate from <see cref="MembersProcess"/>, because a node that
/// is being attached joins by that one while this one waits.
/// </summary>
/// <param name="master">Handles the requests.</param>
[Process("paxtor.pool.master")]
internal sealed class MasterProcess(PoolMaster master) : IPoolMaster
{
    public async ValueTask<AttachResult> AttachAsync(string node, CancellationToken cancellationToken) =>
        await master.AttachAsync(node, cancellationToken).ConfigureAwait(false);

    public ValueTask DrainAsync(string node, long asked)
    {
        master.Drain(node, asked);
        return ValueTask.CompletedTask;
    }

    public ValueTask StopAsync()
    {
        // The end of the pool also ends this process, so this process must not wait for it.
        _ = master.StopAsync();
        return ValueTask.CompletedTask;
    }
}
