using Paxtor.Coordination;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>A cluster of one node in the test's process, whose store a test fills directly.</summary>
internal sealed class SingleNode(PaxtorNode node, int port) : IAsyncDisposable
{
    public PaxtorNode Node => node;

    public static async Task<SingleNode> StartAsync()
    {
        int port = OwnPorts.Take();
        PaxtorOptions options = new PaxtorOptions
        {
            Name = "n1@127.0.0.1",
            Listen = $"127.0.0.1:{port}",
            Quorum = { PaxtorOptions.SingleQuorum },
            Durability = DurabilityMode.Memory,
            SessionWitness = false,
        }.Patient();
        return new SingleNode(await PaxtorNode.StartAsync(options), port);
    }

    public Task PutAsync(StoreKey key, byte[] value) =>
        node.OnStoreAsync(store => store.CommitAsync(Transaction.Of(Operation.Put(key, value))));

    /// <summary>Runs a line of the shell, in which <c>paxtor</c> is the command for this cluster.</summary>
    public async Task<(int Code, string Output, string Errors)> RunAsync(string line)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli");
        await using ChildProcess shell = ChildProcess.Start(
            "bash",
            ["-o", "pipefail", "-c", $"paxtor() {{ \"$0\" \"$@\"; }}; {line}", program],
            info => info.Environment["PAXTOR_QUORUM"] = $"n1@127.0.0.1:{port}"
        );
        return await shell.EndAsync();
    }

    /// <summary>Runs a line, checks its exit code and its messages, and returns its output.</summary>
    public async Task<string> ExpectAsync(int exitCode, string line, params string[] messages)
    {
        (int code, string output, string errors) = await RunAsync(line);
        Assert.True(code == exitCode, $"{line} exits with {code}: {errors}");
        Assert.All(messages, message => Assert.Contains(message, errors, StringComparison.Ordinal));
        return output;
    }

    public ValueTask DisposeAsync() => node.DisposeAsync();
}
