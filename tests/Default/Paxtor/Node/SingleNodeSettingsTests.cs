using Microsoft.Extensions.Diagnostics.HealthChecks;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.Tests.Node;

/// <summary>Real nodes that run, or have run, with the quorum <c>single</c> among three voters.</summary>
[Trait("Run", "Full")]
public sealed class SingleNodeSettingsTests
{
    [Fact]
    public async Task KeptDirectories_AreUnhealthyWithTheRemedy_WhichWorks()
    {
        await using LoopbackCluster cluster = new();
        for (int i = 0; i < 3; i++)
        {
            await StartSingleAsync(cluster, i);
            await cluster.StopAsync(i);
        }

        await cluster.StartAsync();
        PaxtorNode client = await cluster.ClientAsync();
        PaxtorNode[] all = [.. cluster.Nodes.OfType<PaxtorNode>(), client];
        await Wait.UntilAsync(() =>
            all.All(static n => n.Status.Problem?.Contains("Two clusters", StringComparison.Ordinal) == true)
        );
        foreach (PaxtorNode node in all)
        {
            ReadyCheck check = new(node);
            HealthCheckResult health = await check.CheckHealthAsync(
                new HealthCheckContext { Registration = new HealthCheckRegistration("ready", check, null, null) }
            );
            Assert.Equal(HealthStatus.Unhealthy, health.Status);
            Assert.Contains("move their data directories aside", health.Description, StringComparison.Ordinal);
        }

        Assert.False(ClusterView.Of("c", await client.GetVotersAsync()).HasQuorum);

        for (int i = 1; i < 3; i++)
        {
            await cluster.KillAsync(i);
            Directory.Delete(cluster.DirectoryOf(i), recursive: true);
            await cluster.StartAsync(i);
        }

        await using LockHandle held = await client.Locks.AcquireAsync("k", Wait.Limit);
        await GrowAsync(cluster.Nodes[0]!);
        Assert.True(held.IsHeld);
    }

    /// <summary>The session lasts longer than the test waits, so it does not just expire.</summary>
    [Fact]
    public async Task SoleVoter_FindsAnotherCluster_OwnersOnAllNodesLoseTheirLocksAtOnce()
    {
        await using LoopbackCluster cluster = new() { SessionTimeToLive = TimeSpan.FromMinutes(10) };
        await StartSingleAsync(cluster, 0);
        await cluster.StopAsync(0);
        await cluster.StartAsync();
        PaxtorNode client = await cluster.ClientAsync(change: static o => o.StopTimeout = TimeSpan.FromSeconds(1));
        LockHandle own = await cluster.Nodes[0]!.Locks.AcquireAsync("own", Wait.Limit);
        LockHandle remote = await client.Locks.AcquireAsync("remote", Wait.Limit);

        await cluster.KillAsync(1);
        Directory.Delete(cluster.DirectoryOf(1), recursive: true);
        await StartSingleAsync(cluster, 1);
        await Wait.UntilAsync(() => own.Lost.IsCancellationRequested && remote.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task Single_Grows_OnlyAfterFoundIsFalse()
    {
        await using LoopbackCluster cluster = new();
        await StartSingleAsync(cluster, 0);
        await cluster.StartAsync(1);
        await cluster.StartAsync(2);
        QuorumChangeException refused = await Assert.ThrowsAsync<QuorumChangeException>(() =>
            GrowAsync(cluster.Nodes[0]!)
        );
        Assert.Contains("set Paxtor:Found to false", refused.Message, StringComparison.Ordinal);

        await cluster.StopAsync(0);
        await StartSingleAsync(cluster, 0, mayFound: false);
        await GrowAsync(cluster.Nodes[0]!);

        await cluster.KillAsync(0);
        Directory.Delete(cluster.DirectoryOf(0), recursive: true);
        await Assert.ThrowsAsync<PaxtorConfigurationException>(() => StartSingleAsync(cluster, 0, mayFound: false));
    }

    private static async Task GrowAsync(PaxtorNode voter)
    {
        using CancellationTokenSource limit = new(Wait.Limit);
        await Wait.UntilAsync(async () => (await voter.Quorum.GetAsync(limit.Token)).Willing.Count >= 2);
        QuorumStatus status = await voter.Quorum.SetVotersAsync(["n1", "n2", "n3"], limit.Token);
        Assert.Equal(3, status.Members.Count(static m => m.IsVoter));
    }

    private static async Task StartSingleAsync(LoopbackCluster cluster, int index, bool mayFound = true)
    {
        PaxtorOptions options = cluster.Options(index);
        options.Quorum.Clear();
        options.Quorum.Add(PaxtorOptions.SingleQuorum);
        options.Listen = cluster.Voters[index].Split('@')[1];
        options.Found = mayFound;
        PaxtorNode node = cluster.Nodes[index] = await PaxtorNode.StartAsync(options, cluster.Log);
        await Wait.UntilAsync(() => node.Status.HasQuorum);
    }
}
