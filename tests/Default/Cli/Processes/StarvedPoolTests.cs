using System.Globalization;

namespace Paxtor.Cli.Tests.Processes;

/// <summary>
/// Nodes whose applications block every thread of the pool, as those do that wait for tasks instead of awaiting them.
/// </summary>
[Trait("Run", "Full")]
public sealed class StarvedPoolTests
{
    /// <summary>Longer than a machine that is busy with other tests lets a process stand still.</summary>
    private const int TimeToLive = 10;

    /// <summary>A quorum of one, and three voters that are all starved, over TLS.</summary>
    [Fact]
    public async Task PoolBlockedForLongerThanTheTimeToLive_LocksAreKeptAndAcquired()
    {
        string voters = string.Join(',', OwnPorts.Take(3).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}"));
        string secret = (await ChildProcess.RunAsync("Paxtor.Cli", "secret", "new")).Output.Trim();
        await using ChildProcess alone = Start("n1", PaxtorOptions.SingleQuorum, "none");
        await using ChildProcess first = Start("n1", voters, secret);
        await using ChildProcess second = Start("n2", voters, secret);
        await using ChildProcess third = Start("n3", voters, secret);
        foreach (ChildProcess node in new[] { alone, first, second, third })
        {
            Assert.StartsWith("ACQUIRED ", await node.LineAsync(), StringComparison.Ordinal);
            string[] kept = (await node.LineAsync()).Split(' ');
            Assert.Equal("KEPT", kept[0]);
            Assert.InRange(int.Parse(kept[1], CultureInfo.InvariantCulture), 2, int.MaxValue);
        }
    }

    [Fact]
    public async Task StandbyBlocked_PassesTheSingletonOn()
    {
        using TempFolder folder = new();
        string quorum = $"n1@127.0.0.1:{OwnPorts.Take()}";
        string[] arguments =
        [
            "node",
            "--name",
            "n1@127.0.0.1",
            "--quorum",
            "single",
            "--listen",
            quorum["n1@".Length..],
            "--data",
            folder.Path,
        ];
        await using ChildProcess voter = ChildProcess.Start("Paxtor.Cli", arguments);
        await StuckStandby.PassesOnAndReturnsAsync(quorum);
    }

    private static ChildProcess Start(string name, string quorum, string secret) =>
        ChildProcess.Start(
            "TestWorker",
            "starved",
            $"{name}@127.0.0.1",
            quorum,
            secret,
            TimeToLive.ToString(CultureInfo.InvariantCulture)
        );
}
