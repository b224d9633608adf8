namespace Paxtor.Tests.Node;

/// <summary>Real nodes whose cluster moves to other voters, while a client with the old settings goes on.</summary>
[Trait("Run", "Full")]
public sealed class VoterMoveTests
{
    [Fact]
    public async Task AllVotersMove_ClientWithOldSettings_KeepsItsLockAndTakesOthers()
    {
        await using LoopbackCluster cluster = new();
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(2));
        PaxtorNode client = await cluster.ClientAsync();
        await using LockHandle held = await client.Locks.AcquireAsync("held");
        string[] names = [.. OwnPorts.Take(3).Select(static (port, i) => $"m{i + 1}@127.0.0.1:{port}")];
        PaxtorNode[] added = await Task.WhenAll(
            names.Select(
                (name, i) =>
                    cluster.ClientAsync(change: options =>
                    {
                        options.Name = name[..name.LastIndexOf(':')];
                        options.Listen = name[(name.IndexOf('@', StringComparison.Ordinal) + 1)..];
                        options.DataDirectory = cluster.DirectoryOf(i + 3);
                    })
            )
        );
        Assert.All(added, static node => Assert.Equal("client", node.Status.Role));

        using CancellationTokenSource moved = new();
        long last = held.Token;
        Task takes = Task.Run(async () =>
        {
            using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(TestOptions.Scale(10, 1)));
            while (!moved.IsCancellationRequested && await pace.WaitForNextTickAsync())
            {
                await using LockHandle taken = await client.Locks.AcquireAsync("taken");
                Assert.True(taken.Token > last, $"{taken.Token} came after {last}.");
                last = taken.Token;
            }
        });
        using CancellationTokenSource limit = new(Wait.Limit);
        PaxtorQuorum quorum = cluster.Nodes[0]!.Quorum;
        await Wait.UntilAsync(async () => (await quorum.GetAsync(limit.Token)).Willing.Count >= added.Length);
        await quorum.SetVotersAsync(["m1", "m2", "m3"], limit.Token);
        for (int i = 0; i < 3; i++)
            await cluster.StopAsync(i);
        long before = last;
        await Wait.UntilAsync(() => Volatile.Read(ref last) > before + 1);
        await moved.CancelAsync();
        await takes;
        Assert.False(held.Lost.IsCancellationRequested);
        Assert.Equal(
            added.Select(static node => node.Name),
            (await client.GetVotersAsync(limit.Token)).Select(static voter => voter.Name).Order(StringComparer.Ordinal)
        );
    }
}
