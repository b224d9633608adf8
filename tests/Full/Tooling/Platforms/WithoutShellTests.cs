namespace Platforms;

/// <summary>The command on this machine, as in an image without <c>sh</c>.</summary>
public sealed class WithoutShellTests : IDisposable
{
    private const string Remedy = "use an image with";

    private static readonly string Command = $"{Programs.Built}/{Programs.Command}";

    private readonly TempFolder home = TempFolder.OnDisk();

    public void Dispose() => home.Dispose();

    [Theory]
    [InlineData(1, "started by sh, which is not in PATH", "pool", "start", "--host", "localhost")]
    // This one hears it from the report of a WorkerPool that has started.
    [InlineData(78, "localhost was skipped: No worker can run", "pool", "run", "--host", "localhost", "true")]
    [InlineData(127, "needs the shell sh", "pool", "run", "-S", ":", "echo a")]
    public async Task Pool_SaysSoAtOnce_WithTheRemedy(int expected, string cause, params string[] arguments)
    {
        (int code, _, string errors) = await RunAsync(Command, arguments);

        Assert.Equal(expected, code);
        Assert.Contains(cause, errors, StringComparison.Ordinal);
        Assert.Contains(Remedy, errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(home.Path));
    }

    [Fact]
    public async Task Pool_SkipsThisMachine_AndUsesAnotherHost()
    {
        string ssh = $"""
            #!/bin/sh
            for last; do :; done
            PATH='{Environment.GetEnvironmentVariable("PATH")}' exec /bin/sh -c "$last"
            """;
        await ChildProcess.RunAsync("sh", "-c", "printf '%s\\n' \"$1\" >\"$0\" && chmod +x \"$0\"", home["ssh"], ssh);

        (int code, string output, string errors) = await RunAsync(
            Command,
            ["pool", "run", "--host", "localhost", "--host", "127.0.0.2", "--master-host", "127.0.0.1", "echo a"]
        );

        Assert.True((code, output) == (0, "a\n"), $"{code}: {output}{errors}");
        Assert.Contains("localhost was skipped: No worker can run on this machine", errors, StringComparison.Ordinal);
        Assert.Contains(Remedy, errors, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Long")]
    [Trait("Run", "Alone")]
    public async Task Demo_SkipsThePool_AndPasses()
    {
        (int code, string output, string errors) = await RunAsync(Command, ["demo"]);

        Assert.True(code == 0, $"{code}: {output}{errors}");
        Assert.Matches($@"Worker pool: .*\n  Skipped\. .*{Remedy}.*\nAll checks passed", output);
    }

    [Theory]
    [InlineData(127, Remedy, "lock", "--quorum", "single", "key", "-c", "echo a")]
    [InlineData(78, Remedy, "pool", "map", "-S", ":", "echo", ":::", "a")]
    [InlineData(0, "echo a", "pool", "map", "-S", ":", "--dry-run", "echo", ":::", "a")]
    public async Task Command_IsRefusedOnlyIfItNeedsBinSh(int expected, string text, params string[] arguments)
    {
        Namespaces.Require();
        const string Hide = "/bin/mount -t tmpfs none /bin && exec \"$0\" \"$@\"";

        (int code, string output, string errors) = await RunAsync(
            "unshare",
            ["--mount", "/bin/sh", "-c", Hide, Command, .. arguments]
        );

        Assert.True(
            code == expected && (output + errors).Contains(text, StringComparison.Ordinal),
            $"{code}: {output}{errors}"
        );
    }

    private async Task<(int Code, string Output, string Errors)> RunAsync(string program, string[] arguments)
    {
        await using ChildProcess command = ChildProcess.Start(program, arguments, info =>
        {
            info.Environment["PATH"] = info.Environment["HOME"] = info.Environment["PAXTOR_POOLS"] = home.Path;
            info.Environment["PARALLEL_SHELL"] = "sh";
            info.Environment.Remove("SHELL");
        });
        return await command.EndAsync();
    }
}
