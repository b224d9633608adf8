using Paxtor.Processes;
using Paxtor.Transport;

namespace Paxtor.Tests.Node;

/// <summary>The commands of an operator at one node to another one, over real connections.</summary>
[Trait("Run", "Full")]
public sealed class NodeCommandsTests
{
    private static readonly ClusterSecret Secret = ClusterSecret.New();

    private static async Task<LoopbackCluster> StartAsync()
    {
        LoopbackCluster cluster = new() { Secret = Secret.Reveal() };
        await cluster.StartAsync();
        return cluster;
    }

    /// <summary>Starts a client, and waits until it knows the voters. They pass on its commands.</summary>
    private static async Task<PaxtorNode> OperatorAsync(LoopbackCluster cluster)
    {
        PaxtorNode client = await cluster.ClientAsync();
        Remoting remoting = (Remoting)client.ProcessRuntime.Remoting!;
        await Wait.UntilAsync(() =>
            cluster.Nodes.All(n =>
                client.Members.Any(m => m.Name == n!.Name) && remoting.LinkOf(n!.Name) is { Epoch: not 0 }
            )
        );
        return client;
    }

    [Fact]
    public async Task A_lock_is_released_from_the_owners_node_a_voter_and_another_client()
    {
        await using LoopbackCluster cluster = await StartAsync();
        PaxtorNode owner = await cluster.ClientAsync();
        // Neither client listens, so they have connections only to the voters.
        PaxtorNode other = await OperatorAsync(cluster);
        foreach (PaxtorNode asks in (PaxtorNode[])[owner, cluster.Nodes[0]!, other])
        {
            await using LockHandle held = await owner.Locks.AcquireAsync("k", Wait.Limit);
            Task<LockHandle> next = cluster.Nodes[1]!.Locks.AcquireAsync("k", Wait.Limit);
            Assert.True(await asks.Admin.ReleaseLockAsync("k", held.Token));
            Assert.True(held.Lost.IsCancellationRequested);
            await using LockHandle got = await next;
            Assert.True(got.Token > held.Token);
            Assert.Contains("operator", Assert.Throws<LockLostException>(held.ThrowIfLost).Message);
            Assert.False(await asks.Admin.ReleaseLockAsync("k", held.Token));
            Assert.True(got.IsHeld);
            Assert.Contains(cluster.Log.Lines, l =>
                l.Contains($"An operator at {asks.Name} has released the lock \"k\"")
            );
        }
    }

    [Fact]
    public async Task Only_an_operator_may_command_other_nodes()
    {
        await using LoopbackCluster cluster = await StartAsync();
        await using LockHandle held = await cluster.Nodes[0]!.Locks.AcquireAsync("k", Wait.Limit);
        foreach (AccessRole role in (AccessRole[])[AccessRole.Member, AccessRole.Viewer])
        {
            PaxtorNode client = await cluster.ClientAsync(Secret.Derive(new PeerAccess(role)).Reveal());
            AccessDeniedException error = await Assert.ThrowsAsync<AccessDeniedException>(() =>
                client.Admin.ReleaseLockAsync("k", held.Token)
            );
            Assert.Contains($"credential of a {role.ToString().ToLowerInvariant()}", error.Message);
            Assert.Contains("an operator credential", error.Message);
            if (role == AccessRole.Viewer)
                continue;

            // As a node would that does not check itself, directly and over another node.
            foreach (PaxtorNode asked in cluster.Nodes[..2]!)
            {
                CommandResult result = await client.OnStoreAsync(_ =>
                    client.ProcessRuntime.Remoting!.RequestOnLoopAsync(
                        asked.Name,
                        "It",
                        (writer, id) =>
                            new CommandFrame
                            {
                                Id = id,
                                Kind = NodeCommandKind.ReleaseLock,
                                Node = cluster.Nodes[0]!.Name,
                                By = client.Name,
                                Key = ((LockKey)"k").Encoded,
                                Token = held.Token,
                            }.Write(writer),
                        static (in ReplyFrame reply, NodeLink _) => CommandResult.Read(reply.Payload),
                        Wait.Limit,
                        CancellationToken.None
                    )
                );
                Assert.Equal((CommandOutcome.Denied, error.Message), (result.Outcome, result.Text));
            }
        }

        Assert.True(held.IsHeld);
    }

    [Fact]
    public async Task A_dead_owner_keeps_the_lock_until_its_session_ends_and_the_operator_is_told()
    {
        await using LoopbackCluster cluster = await StartAsync();
        PaxtorNode operators = await OperatorAsync(cluster);
        LockHandle held = await cluster.Nodes[2]!.Locks.AcquireAsync("k", Wait.Limit);
        string name = cluster.Nodes[2]!.Name;
        await cluster.KillAsync(2);
        foreach (PaxtorNode node in (PaxtorNode[])[operators, cluster.Nodes[0]!, cluster.Nodes[1]!])
        {
            Remoting remoting = (Remoting)node.ProcessRuntime.Remoting!;
            await Wait.UntilAsync(() => remoting.LinkOf(name) is null or { Epoch: 0 });
        }

        NodeUnreachableException error = await Assert.ThrowsAsync<NodeUnreachableException>(() =>
            operators.Admin.ReleaseLockAsync("k", held.Token)
        );
        Assert.Contains("its session expires within 60 s, which releases the lock", error.Message);
        await operators.OnStoreAsync(async store =>
        {
            await store.RevokeLeaseAsync(operators.Members.Single(m => m.Name == name).Lease);
            return true;
        });
        await using LockHandle next = await operators.Locks.AcquireAsync("k", Wait.Limit);
        Assert.False(await operators.Admin.ReleaseLockAsync("k", held.Token));
    }

    [Fact]
    public async Task A_short_name_of_two_nodes_moves_the_names_of_neither()
    {
        await using LoopbackCluster cluster = await StartAsync();
        foreach (string name in (string[])["web@a", "web@b"])
        {
            PaxtorNode web = await cluster.ClientAsync(change: o => o.Name = name);
            await cluster.Nodes[0]!.WhenMemberAsync(web.Name, default);
        }

        NodeUnreachableException error = await Assert.ThrowsAsync<NodeUnreachableException>(() =>
            cluster.Nodes[0]!.Admin.MoveNamesAsync("web")
        );
        Assert.Contains("web is ambiguous: it matches web@a or web@b", error.Message);
        Assert.Equal(0, await cluster.Nodes[0]!.Admin.MoveNamesAsync("web@b"));
    }
}
