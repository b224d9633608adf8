namespace Repository;

/// <summary><c>deploy/entrypoint.sh</c>, with the shells of Debian's, Alpine's and Azure Linux's images.</summary>
public sealed class EntrypointTests
{
    private static readonly string Script = Path.Combine(Tree.Root, "deploy/entrypoint.sh");

    [Theory]
    [InlineData("sh")]
    [InlineData("busybox", "sh")]
    public async Task AsFirstProcessOfAContainer_ItOutlivesTheWitness(params string[] shell)
    {
        Installed.Require(shell[0]);
        Namespaces.Require();
        using WatchedShell node = new();
        await using ChildProcess container = ChildProcess.Start(
            "unshare",
            ["--pid", "--fork", "--kill-child", "--mount-proc", .. shell, Script, .. node.Command]
        );
        await node.UntilWatchedAsync();
        // The child delays the witness until the entrypoint has seen the node exit.
        await node.RunAsync(node.StartShortChild);
        await node.RunAsync("kill -KILL $$");
        Assert.True(await node.IsReportedAsync());
        Assert.Equal(137, await container.ExitAsync());
    }

    [Theory]
    [InlineData("sh")]
    [InlineData("busybox", "sh")]
    [InlineData("bash", "--posix")]
    public async Task Program_GetsInputAndSigterm_AndItsExitCodeIsKept(params string[] shell)
    {
        Installed.Require(shell[0]);
        // It must not block in read: bash defers the trap of a signal that comes just before the system call.
        const string program = """trap 'exit 7' TERM; read -r line; echo "$line $0"; while :; do sleep 0.05; done""";
        await using ChildProcess entry = ChildProcess.Start("env", [.. shell, Script, "bash", "-c", program, "b  c"]);
        await entry.Input.WriteLineAsync("a");
        Assert.Equal("a b  c", await entry.LineAsync());
        entry.Signal(Signals.SIGTERM);
        Assert.Equal(7, await entry.ExitAsync());
    }

    [Fact]
    public async Task ProgramThatExitsAtOnce_KeepsItsExitCode() =>
        Assert.Equal(3, (await ChildProcess.RunAsync(Script, "sh", "-c", "exit 3")).Code);
}
