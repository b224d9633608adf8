namespace Paxtor.Tests.Node;

/// <summary>Changes of the voters of real nodes, as an operator makes them.</summary>
[Trait("Run", "Full")]
public sealed class PaxtorQuorumTests : IDisposable
{
    private readonly CancellationTokenSource limit = new(Wait.Limit);

    [Fact]
    public async Task Get_AnyNode_TellsTheMembers()
    {
        await using LoopbackCluster cluster = new();
        await StartAsync(cluster);
        PaxtorNode client = await cluster.ClientAsync();
        QuorumStatus status = await client.Quorum.GetAsync(limit.Token);
        Assert.Equal(cluster.Voters, status.Members.Select(static m => $"{m.Name}:{m.Endpoint.Split(':')[1]}"));
        Assert.True(status.IsReached);
        Assert.Equal(["n1@127.0.0.1", "n2@127.0.0.1", "n3@127.0.0.1"], status.Goal);
        Assert.Empty(status.Willing);
        Assert.Single(status.Members, static m => m.IsLeader);
        Assert.All(status.Members, static m => Assert.True(m is { IsVoter: true, IsLeaving: false }));
        Assert.Equal(new QuorumPolicy(), status.Policy);

        AccessDeniedException denied = await Assert.ThrowsAsync<AccessDeniedException>(() =>
            client.Quorum.SetVotersAsync(["n1", "n2"], limit.Token)
        );
        Assert.Contains("Only a voter can change", denied.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Replace_VoterThatLostItsDisk_VotesAgain()
    {
        await using LoopbackCluster cluster = new();
        await StartAsync(cluster);
        PaxtorNode node = cluster.Nodes[0]!;
        LockHandle held = await node.Locks.AcquireAsync("kept", Wait.Limit);
        string old = (await node.Quorum.GetAsync(limit.Token)).Members[1].Id;

        QuorumChangeException refused = await Assert.ThrowsAsync<QuorumChangeException>(() =>
            node.Quorum.ReplaceAsync("n2", by: null, limit.Token)
        );
        Assert.Contains("--by", refused.Message, StringComparison.Ordinal);

        await cluster.KillAsync(1);
        Directory.Delete(cluster.DirectoryOf(1), recursive: true);
        await cluster.StartAsync(1);
        await UntilWillingAsync(node, "n2@127.0.0.1");
        QuorumStatus status = await node.Quorum.ReplaceAsync("n2", by: null, limit.Token);
        Assert.True(status.IsReached);
        Assert.Equal(3, status.Members.Count(static m => m.IsVoter));
        Assert.DoesNotContain(status.Members, m => m.Id == old);
        Assert.True(held.IsHeld);

        // The new one counts: the two that are left are a majority.
        await cluster.KillAsync(2);
        await using LockHandle next = await node.Locks.AcquireAsync("next", Wait.Limit);
        Assert.True(next.Token > held.Token);
    }

    [Fact]
    public async Task Set_FiveVotersAndThreeAgain_WhileTwoAreDead()
    {
        await using LoopbackCluster cluster = new();
        await StartAsync(cluster);
        PaxtorNode node = cluster.Nodes[0]!;
        PaxtorNode[] added = [await WillingAsync(cluster, 4), await WillingAsync(cluster, 5)];
        foreach (PaxtorNode willing in added)
            await UntilWillingAsync(node, willing.Name);
        QuorumStatus five = await node.Quorum.SetVotersAsync(["n1", "n2", "n3", "n4", "n5"], limit.Token);
        Assert.Equal(5, five.Members.Count(static m => m.IsVoter));
        Assert.Empty(five.Willing);

        // With two dead, the other three are the smallest majority. Without them in the list, one of three may fail.
        foreach (PaxtorNode dead in added)
            await dead.KillAsync();
        await UntilAsync(node, static status => status.Spare == 0);
        QuorumStatus three = await node.Quorum.SetVotersAsync(["n1", "n2", "n3"], limit.Token);
        Assert.Equal((3, 1), (three.Members.Count, three.Spare));
        await cluster.KillAsync(2);
        await using LockHandle held = await node.Locks.AcquireAsync("two of three", Wait.Limit);
    }

    [Fact]
    public async Task Replace_TheLeader_ByAnotherNode_AlsoIfTheCallerLeaves()
    {
        await using LoopbackCluster cluster = new();
        await StartAsync(cluster);
        PaxtorNode node = cluster.Nodes[0]!;
        PaxtorNode added = await WillingAsync(cluster, 4);
        await UntilWillingAsync(node, added.Name);
        string leader = (await node.Quorum.GetAsync(limit.Token)).Members.Single(static m => m.IsLeader).Name;
        using CancellationTokenSource leaves = new();
        node.Quorum.OnProgress = _ => leaves.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            node.Quorum.ReplaceAsync(leader, by: "n4", leaves.Token)
        );

        // The change goes on, and the same call waits for it.
        node.Quorum.OnProgress = null;
        PaxtorNode other = cluster.Nodes.First(n => n!.Name != leader)!;
        QuorumStatus status = await UntilAsync(added, static status => status.IsReached);
        Assert.Equal(3, status.Members.Count);
        Assert.Contains(status.Members, m => m.Name == added.Name);
        Assert.DoesNotContain(status.Members, m => m.Name == leader);
        await using LockHandle held = await other.Locks.AcquireAsync("after the change", Wait.Limit);
    }

    [Fact]
    public async Task SetPolicy_IsKept_AndSwitchedOff()
    {
        await using LoopbackCluster cluster = new();
        await StartAsync(cluster);
        PaxtorNode node = cluster.Nodes[0]!;
        QuorumPolicy policy = new(ReadmitAfter: TimeSpan.FromMinutes(5), ReplaceAfter: TimeSpan.FromHours(1));
        Assert.Equal(policy, (await node.Quorum.SetPolicyAsync(policy, limit.Token)).Policy);
        Assert.Equal(policy, (await cluster.Nodes[2]!.Quorum.GetAsync(limit.Token)).Policy);
        Assert.Equal(new QuorumPolicy(), (await node.Quorum.SetPolicyAsync(new QuorumPolicy(), limit.Token)).Policy);
    }

    /// <summary>Starts three voters, and waits for their quorum.</summary>
    private static async Task StartAsync(LoopbackCluster cluster)
    {
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(2));
        await using LockHandle held = await cluster.Nodes[0]!.Locks.AcquireAsync("there is a quorum", Wait.Limit);
    }

    /// <summary>Starts a node that has an empty data directory, and is none of the voters in its settings.</summary>
    private static Task<PaxtorNode> WillingAsync(LoopbackCluster cluster, int number)
    {
        int port = OwnPorts.Take();
        return cluster.ClientAsync(change: options =>
        {
            options.Name = $"n{number}@127.0.0.1";
            options.Listen = $"127.0.0.1:{port}";
            options.DataDirectory = cluster.DirectoryOf(number - 1);
        });
    }

    private Task<QuorumStatus> UntilWillingAsync(PaxtorNode node, string name) =>
        UntilAsync(node, status => status.Willing.Any(w => w.Name == name));

    private Task<QuorumStatus> UntilAsync(PaxtorNode node, Func<QuorumStatus, bool> condition) =>
        Wait.ForAsync(() => node.Quorum.GetAsync(limit.Token), condition);

    public void Dispose() => limit.Dispose();
}
