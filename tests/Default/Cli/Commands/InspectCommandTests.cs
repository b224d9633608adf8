using System.Text.Json;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor status</c> and <c>paxtor locks</c> against three voters, some of which crash.</summary>
public sealed class InspectCommandTests
{
    [Fact]
    [Trait("Run", "Full")]
    public async Task Status_TellsOfEachVoter_AlsoWhenOneOrTwoAreGone()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        await (await quorum.AcquireAsync("any")).DisposeAsync(); // So there is a session.

        (int code, string output, string errors) = await RunAsync("status", quorum, "--json", "--timeout", "60");
        Assert.Equal((0, string.Empty), (code, errors));
        JsonElement view = JsonDocument.Parse(output).RootElement;
        string leader = view.GetProperty("leader").GetString()!;
        Assert.Equal("all 3 voters healthy", view.GetProperty("health").GetString());
        Assert.True(view.GetProperty("sessions").GetInt32() >= 1);
        JsonElement[] voters = [.. view.GetProperty("voters").EnumerateArray()];
        Assert.Equal(
            ["follower", "follower", "leader"],
            voters.Select(static v => v.GetProperty("role").GetString()!).Order()
        );
        Assert.All(voters, v =>
        {
            Assert.Equal(leader, v.GetProperty("leader").GetString());
            Assert.InRange(v.GetProperty("appliedIndex").GetInt64(), 1, v.GetProperty("lastIndex").GetInt64());
        });

        int gone = (Cluster.IndexOf(leader) + 1) % Cluster.Voters;
        await quorum.KillAsync(gone);
        (code, output, _) = await RunAsync("status", quorum, "--timeout", "10");
        Assert.Equal(0, code);
        Assert.Contains("quorum of 2 of 3 voters; 0 more may fail", output, StringComparison.Ordinal);
        Assert.Contains("unreachable", output, StringComparison.Ordinal);

        await quorum.KillAsync((gone + 1) % Cluster.Voters);
        (code, output, _) = await RunAsync("status", quorum, "--timeout", "10");
        Assert.Equal(69, code);
        Assert.Contains("NO QUORUM: 2 of 3 voters are needed", output, StringComparison.Ordinal);
        (code, _, errors) = await Cluster.RunWithoutQuorumAsync("locks", "--quorum", quorum.Address);
        Assert.Equal(69, code);
        Assert.Contains("paxtor status", errors, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Locks_TellWhoHoldsAndWhoWaits_InOrder()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        await using PaxtorNode first = await PaxtorNode.StartAsync(quorum.ClientOptions("first"));
        await using PaxtorNode second = await PaxtorNode.StartAsync(quorum.ClientOptions("second"));
        Assert.Equal("No locks are held.", await ReadAsync(quorum));
        await using LockHandle held = await first.Locks.AcquireAsync("report", Wait.Limit);
        await using LockHandle order = await second.Locks.AcquireAsync(("order", 42), Wait.Limit);
        Task<LockHandle> waiting = second.Locks.AcquireAsync("report", Wait.Limit);
        await Queues.UntilAwaitedAsync(first.Locks, "report");

        string output = await ReadAsync(quorum, "--json");
        JsonElement[] locks = [.. JsonDocument.Parse(output).RootElement.EnumerateArray()];
        Assert.Equal(["\"report\"", "(\"order\", 42)"], locks.Select(static l => l.GetProperty("key").GetString()!));
        Assert.Equal(
            (held.Pid.ToString(), held.Token),
            (
                locks[0].GetProperty("holders")[0].GetProperty("pid").GetString(),
                locks[0].GetProperty("holders")[0].GetProperty("token").GetInt64()
            )
        );
        Assert.Equal("second@127.0.0.1", locks[0].GetProperty("waiting")[0].GetProperty("node").GetString());
        Assert.InRange(
            locks[0].GetProperty("holders")[0].GetProperty("ownsSince").GetDateTimeOffset(),
            DateTimeOffset.UtcNow - Wait.Limit,
            DateTimeOffset.UtcNow
        );
        Assert.False(locks[0].GetProperty("waiting")[0].TryGetProperty("ownsSince", out _));
        Assert.Equal(0, locks[1].GetProperty("waiting").GetArrayLength());

        output = await ReadAsync(quorum, "report");
        string[] lines = output.Split('\n');
        Assert.Contains("owner", lines[1], StringComparison.Ordinal);
        Assert.Contains("first@127.0.0.1", lines[1], StringComparison.Ordinal);
        Assert.Contains("second@127.0.0.1", lines[2], StringComparison.Ordinal);
        output = await ReadAsync(quorum, "--value", "(\"order\", 42)");
        Assert.Contains("second@127.0.0.1", output, StringComparison.Ordinal);
        output = await ReadAsync(quorum, "--prefix", "ord");
        Assert.DoesNotContain("report", output, StringComparison.Ordinal);
        Assert.Contains("42", output, StringComparison.Ordinal);
        await held.DisposeAsync();
        await (await waiting).DisposeAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Locks_Graph_NamesADeadlockWithTheCallsThatMadeIt()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        await using PaxtorNode first = await PaxtorNode.StartAsync(quorum.ClientOptions("first"));
        await using PaxtorNode second = await PaxtorNode.StartAsync(quorum.ClientOptions("second"));
        using CancellationTokenSource stop = new();
        TaskCompletionSource[] have = [new(), new()];
        Task calls = Task.WhenAll(
            TakeBothAsync(first.Locks, "stock", "orders", have[0], have[1].Task, stop.Token),
            TakeBothAsync(second.Locks, "orders", "stock", have[1], have[0].Task, stop.Token)
        );
        await Task.WhenAll(have.Select(static h => h.Task)).WaitAsync(Wait.Limit);
        await quorum.UntilAwaitedAsync("stock");
        await quorum.UntilAwaitedAsync("orders");
        string output = await Wait.ForAsync(
            () => ReadAsync(quorum, "--graph"),
            static graph => graph.Contains("DEADLOCK", StringComparison.Ordinal)
        );
        Assert.Contains("DEADLOCK: 2 callers wait for each other.", output, StringComparison.Ordinal);
        Assert.Contains("<first@127.0.0.1", output, StringComparison.Ordinal);
        Assert.Contains("<second@127.0.0.1", output, StringComparison.Ordinal);
        Assert.Contains(
            $"in {typeof(InspectCommandTests).FullName}.{nameof(TakeBothAsync)}",
            output,
            StringComparison.Ordinal
        );
        JsonElement graph = JsonDocument.Parse(await ReadAsync(quorum, "--graph", "--json")).RootElement;
        Assert.Equal(2, graph.GetProperty("deadlocks")[0].GetArrayLength());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls.WaitAsync(Wait.Limit));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task LocksRelease_TakesTheLockFromItsOwner_OrARequestFromTheQueue()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        await using PaxtorNode first = await PaxtorNode.StartAsync(quorum.ClientOptions("first"));
        await using PaxtorNode second = await PaxtorNode.StartAsync(quorum.ClientOptions("second"));
        await using LockHandle held = await first.Locks.AcquireAsync("report", Wait.Limit);
        Task<LockHandle> waits = second.Locks.AcquireAsync("report");
        IReadOnlyList<LockQueueEntry> queue = await Queues.UntilAwaitedAsync(first.Locks, "report");
        (int code, string output, string errors) = await ReleaseAsync("report", "--token", $"{queue[1].Token}");
        Assert.Equal((0, "", $"Removed: {queue[1].Pid} is no longer waiting for \"report\"."), (code, errors, output));
        await Assert.ThrowsAsync<LockLostException>(() => waits.WaitAsync(Wait.Limit));

        (code, output, errors) = await ReleaseAsync("report");
        Assert.Equal((0, "", $"Released: {held.Pid} has lost \"report\"."), (code, errors, output));
        Assert.True(held.Lost.IsCancellationRequested);
        await using LockHandle next = await second.Locks.AcquireAsync("report", Wait.Limit);
        Assert.True(next.IsHeld);

        (code, _, errors) = await ReleaseAsync("free");
        Assert.Equal(66, code);
        Assert.Contains("\"free\" is not held", errors, StringComparison.Ordinal);

        async Task<(int Code, string Output, string Errors)> ReleaseAsync(params string[] arguments)
        {
            (int exit, string said, string error) = await ChildProcess.RunAsync(
                "Paxtor.Cli",
                ["locks", "release", "--quorum", quorum.Address, .. arguments]
            );
            return (exit, said.Trim(), error);
        }
    }

    /// <summary>As docs/start/local-development.md says.</summary>
    [Fact]
    public async Task Locks_OfANodeThatIsAlone_AreShown_IfItListens()
    {
        int port = OwnPorts.Take();
        await using PaxtorNode node = await PaxtorNode.StartAsync(
            new PaxtorOptions
            {
                Name = "shop@pc.invalid",
                Listen = $"127.0.0.1:{port}",
                Quorum = { PaxtorOptions.SingleQuorum },
                Durability = DurabilityMode.Memory,
            }.Patient()
        );
        await using LockHandle held = await node.Locks.AcquireAsync("report", Wait.Limit);
        (int code, string output, string errors) = await ChildProcess.RunAsync(
            "Paxtor.Cli",
            "locks",
            "--quorum",
            $"{node.Name}=127.0.0.1:{port}"
        );
        Assert.Equal((0, string.Empty), (code, errors));
        Assert.Contains("\"report\"", output, StringComparison.Ordinal);
    }

    private static async Task TakeBothAsync(
        ILocks locks,
        LockKey first,
        LockKey second,
        TaskCompletionSource hasFirst,
        Task otherHasFirst,
        CancellationToken stop
    )
    {
        await using LockHandle one = await locks.AcquireAsync(first, Wait.Limit, stop);
        hasFirst.SetResult();
        await otherHasFirst;
        await using LockHandle two = await locks.AcquireAsync(second, cancellationToken: stop);
    }

    private static async Task<string> ReadAsync(LocalQuorum quorum, params string[] arguments)
    {
        (int code, string output, string errors) = await RunAsync("locks", quorum, arguments);
        Assert.Equal((0, string.Empty), (code, errors));
        return output.Trim();
    }

    private static Task<(int Code, string Output, string Errors)> RunAsync(
        string command,
        LocalQuorum quorum,
        params string[] arguments
    ) => ChildProcess.RunAsync("Paxtor.Cli", [command, "--quorum", quorum.Address, .. arguments]);
}
