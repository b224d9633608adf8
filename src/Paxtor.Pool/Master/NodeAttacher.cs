using Paxtor.Pool.Attaching;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Master;

/// <summary>Makes running nodes of the application's cluster members of a pool. Thread-safe.</summary>
internal sealed class NodeAttacher(
    PoolOptions options,
    MasterLifetime lifetime,
    Admissions admissions,
    Func<JoinCredentials> credentials
)
{
    /// <summary>Whether the application's cluster has a node with this name.</summary>
    public bool IsRunning(string node) => options.Node?.Processes.Members.Any(m => m.Name == node) == true;

    /// <summary>See <see cref="IPool.AttachAsync"/>.</summary>
    public async Task<AttachResult> AttachAsync(string node, CancellationToken cancellationToken)
    {
        if (admissions.Find(node) is not null || node == options.Node?.Name)
            return AttachResult.AlreadyAttached;
        if (options.Node is null)
            throw new PoolException(
                admissions.Term > 0
                    ? $"{node} cannot be attached: the master that started the pool {options.Name} is lost, "
                        + "and only that could reach the application's cluster."
                    : $"{node} cannot be attached: the pool {options.Name} was started without a node "
                        + "of the application's cluster (PoolOptions.Node)."
            );
        if (!Pid.IsNodeName(node))
            throw new PoolException($"'{node}' is not a valid node name: expected name@host.");
        // For protocol 2: such a node would read the values of jobs with the default serializer.
        if (options.SerializerFactory is not null && options.Node.Members.Any(m => m.Name == node && m.Protocol == 2))
            throw new PoolException(
                $"{node} cannot be attached: its release of Paxtor lacks PoolOptions.SerializerFactory. Upgrade it."
            );
        // If two callers attach one node at once, the second one gets this error.
        long? incarnation = admissions.Expect(node);
        if (incarnation is null)
            throw new PoolException(
                lifetime.IsClosed ? lifetime.ClosedMessage : $"{node} is being attached by another caller."
            );
        try
        {
            string settings = new WorkerSettings(node, credentials() with { Incarnation = incarnation.Value }).Write();
            await StartMemberAsync(options.Node.Processes, node, settings, cancellationToken).ConfigureAwait(false);
            return AttachResult.Attached;
        }
        finally
        {
            admissions.StopExpecting(node);
        }
    }

    /// <summary>Starts the member's process on the node. It has started when the node has joined.</summary>
    private async Task StartMemberAsync(
        IProcesses processes,
        string node,
        string settings,
        CancellationToken cancellationToken
    )
    {
        StartOptions there = new() { Node = node, Timeout = options.StartTimeout };
        Task StartAsync(ProcessSpec spec) => processes.StartAsync(spec, there, cancellationToken);
        try
        {
            try
            {
                await StartAsync(ProcessSpec.For<AttachedMember>(settings)).ConfigureAwait(false);
            }
            catch (ContractException)
            {
                await StartAsync(ProcessSpec.For<CodeAcceptingMember>(settings)).ConfigureAwait(false);
            }
        }
        catch (ContractException e)
        {
            throw new PoolException(
                $"{node} cannot be attached: it was started without AddPaxtorPoolMember "
                    + "or PaxtorOptions.AddPoolMember.",
                e
            );
        }
        catch (Exception e) when (e is ProcessException or TimeoutException)
        {
            throw new PoolException($"{node} cannot be attached: {e.Message}", e);
        }
    }
}
