using Paxtor.Pool.Members;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Tests.Members;

/// <summary>Nodes join and leave a pool, and all members know.</summary>
public sealed class PoolNodeTests
{
    [Fact]
    public async Task Members_JoinAndLeave_AllAreTold()
    {
        await using LocalNetwork network = await LocalNetwork.StartAsync();
        PoolNode a = await network.JoinAsync("a");
        PoolNode b = await network.JoinAsync("b", PoolRole.Attached);
        string[] all = ["0 0 test-master@localhost", "1 0 a@localhost", "2 0 b@localhost"];
        foreach (PoolNode node in network.Nodes)
            await UntilAsync(node, all);

        await a.DisposeAsync();
        await UntilAsync(network.Master, all[0], all[2]);
        await UntilAsync(b, all[0], all[2]);
        Assert.Contains("left", await a.MasterLost.WaitAsync(Wait.Limit), StringComparison.Ordinal);

        await network.Master.DisposeAsync();
        Assert.Contains("test-master@localhost", await b.MasterLost.WaitAsync(Wait.Limit), StringComparison.Ordinal);
    }

    /// <summary>Longer than a call or an item of a stream takes at most, unless told otherwise.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task Members_OfWhomNothingChangesForLong_Stay()
    {
        await using LocalNetwork network = await LocalNetwork.StartAsync();
        PoolNode a = await network.JoinAsync("a");
        TimeSpan usual = a.Node.ProcessRuntime.Declarations.CallOptions.Timeout;
        await Assert.ThrowsAsync<TimeoutException>(() => a.MasterLost.WaitAsync(usual + TimeSpan.FromSeconds(1)));
        Assert.Equal(2, network.Master.Members.Count);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Join_UnderANameThatIsTaken_IsRefused()
    {
        await using LocalNetwork network = await LocalNetwork.StartAsync();
        await network.JoinAsync("a");
        PoolException error = await Assert.ThrowsAsync<PoolException>(() => network.JoinAsync("a"));
        Assert.Contains("a@localhost could not join the pool test", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Member_ThatAsksHowAnotherEnded_HasTheMastersAnswer()
    {
        // Long, so that only the master can know the ends.
        PoolLimits limits = new() { MasterGrace = TimeSpan.FromHours(1) };
        await using LocalNetwork network = await LocalNetwork.StartAsync(limits: limits);
        PoolNode a = await network.JoinAsync("a");
        PoolNode b = await network.JoinAsync("b");
        await UntilAsync(a, "0 0 test-master@localhost", "1 0 a@localhost", "1 0 b@localhost");
        Task<WorkerEnd?> soon = a.HowEndedAsync(b.Name, b.Incarnation, Wait.Limit);
        Assert.False(a.ExpectsWorkers);
        await b.DisposeAsync();
        await UntilAsync(a, "0 0 test-master@localhost", "1 0 a@localhost");
        Assert.True(a.ExpectsWorkers);
        Task<WorkerEnd?> end = a.WhenEndedAsync(b.Name);
        Assert.Null(await a.HowEndedAsync(b.Name, b.Incarnation, TimeSpan.FromMilliseconds(10)));
        Assert.False(end.IsCompleted);
        network.Master.Ends.End(b.Name, b.Incarnation, WorkerEnd.Of(137, ["one", "two"]));
        foreach (WorkerEnd? known in await Task.WhenAll(soon, end).WaitAsync(Wait.Limit))
        {
            Assert.StartsWith("killed by signal 9", known?.Reason, StringComparison.Ordinal);
            Assert.Equal(["one", "two"], known!.LastLines);
        }
    }

    private static async Task UntilAsync(PoolNode node, params string[] expected)
    {
        while (true)
        {
            (IReadOnlyList<PoolMemberInfo> members, Task changed) = node.Table.Read();
            if (MemberListFormat.Write(members).Split('\n').SequenceEqual(expected))
                return;
            await changed.WaitAsync(Wait.Limit);
        }
    }
}
