using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor quorum recover</c>: one of three voters is left, and goes on alone with greater tokens.</summary>
public sealed class QuorumRecoverCommandTests
{
    [Fact]
    [Trait("Run", "Full")]
    public async Task LastVoter_GoesOnAlone_WithGreaterTokens()
    {
        await using Cluster cluster = new();
        await cluster.UntilHealthyAsync();
        long token = await TokenAsync(cluster);
        string data = cluster.DataOf(0);
        await FailsAsync(74, "in use", "--data", data, "--show");
        for (int i = 0; i < Cluster.Voters; i++)
            await cluster.KillAsync(i);

        Assert.Contains(
            "Last log entry: term ",
            await GoesWellAsync("--data", data, "--show"),
            StringComparison.Ordinal
        );
        await FailsAsync(64, "--lost", "--data", data);
        await FailsAsync(64, "--yes", "--data", data, "--lost", "n2,n3");
        await FailsAsync(74, "n1@127.0.0.1, n3@127.0.0.1 are a majority", "--data", data, "--lost", "n2", "--yes");
        string made = await GoesWellAsync("--data", data, "--lost", "n2,n3", "--yes");
        Assert.Contains("n1@127.0.0.1 is the only voter of the new cluster", made, StringComparison.Ordinal);
        Assert.Contains("Never start n2@127.0.0.1, n3@127.0.0.1", made, StringComparison.Ordinal);
        await FailsAsync(74, "start it", "--data", data, "--lost", "n2,n3", "--yes");

        // Its settings still name all three.
        cluster.Start(0);
        Assert.InRange(await TokenAsync(cluster), token + 1, 1L << 53);
    }

    private static async Task<long> TokenAsync(Cluster cluster)
    {
        await using PaxtorNode client = await PaxtorNode.StartAsync(cluster.ClientOptions("client"));
        await using LockHandle handle = await client.Locks.AcquireAsync("guarded", Wait.Limit);
        return handle.Token;
    }

    private static async Task<string> GoesWellAsync(params string[] arguments)
    {
        (int code, string output, string errors) = await ChildProcess.RunAsync(
            "Paxtor.Cli",
            ["quorum", "recover", .. arguments]
        );
        Assert.Equal((0, string.Empty), (code, errors));
        return output;
    }

    private static async Task FailsAsync(int expected, string words, params string[] arguments)
    {
        (int code, _, string errors) = await ChildProcess.RunAsync("Paxtor.Cli", ["quorum", "recover", .. arguments]);
        Assert.Contains(words, errors, StringComparison.Ordinal);
        Assert.Equal(expected, code);
    }
}
