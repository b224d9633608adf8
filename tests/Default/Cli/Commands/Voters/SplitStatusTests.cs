using System.Text.Json;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor status</c> with voters of several clusters.</summary>
[Trait("Run", "Full")]
public sealed class SplitStatusTests
{
    /// <summary>They do not know of each other, so only the client can notice it.</summary>
    [Fact]
    public async Task Status_ThreeNodesWithTheQuorumSingle_Fails()
    {
        string[] voters = [.. OwnPorts.Take(3).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}")];
        await using PaxtorNode first = await StartAsync(voters[0]);
        await using PaxtorNode second = await StartAsync(voters[1]);
        await using PaxtorNode third = await StartAsync(voters[2]);

        (int code, string output, _) = await ChildProcess.RunAsync(
            Cluster.Program,
            [
                "status",
                "--json",
                "--timeout",
                $"{TestOptions.RequestTimeout.TotalSeconds}",
                "--quorum",
                string.Join(',', voters),
            ]
        );
        Assert.Equal(69, code);
        Assert.Contains("voters of several clusters", output, StringComparison.Ordinal);
        using JsonDocument status = JsonDocument.Parse(output);
        Assert.False(status.RootElement.GetProperty("hasQuorum").GetBoolean());
        Assert.True(status.RootElement.GetProperty("isSplit").GetBoolean());
    }

    private static Task<PaxtorNode> StartAsync(string voter) =>
        PaxtorNode.StartAsync(
            new PaxtorOptions
            {
                Name = voter[..voter.LastIndexOf(':')],
                Listen = voter.Split('@')[1],
                Quorum = { PaxtorOptions.SingleQuorum },
                Durability = DurabilityMode.Memory,
            }.Patient()
        );
}
