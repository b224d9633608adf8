namespace Platforms;

/// <summary>The command on this machine, as in an image without <c>sh</c>.</summary>
public sealed class WithoutShellTests : IDisposable
{
    private const string Remedy = "use an image with";

    private static readonly string Command = $"{Programs.Built}/{Programs.Command}";

    private readonly TempFolder home = TempFolder.OnDisk();

    public void Dispose() => home.Dispose();

    [Theory]
    [InlineData(0, "a b", "pool", "run", "--host", "localhost", "/bin/echo", "a", "b")]
    [InlineData(127, Remedy, "pool", "run", "-S", ":", "echo a")]
    public async Task Pool_RunsAProgram_ButNoCommandLine(int expected, string text, params string[] arguments)
    {
        (int code, string output, string errors) = await RunAsync(Command, arguments);

        Assert.True(
            code == expected && (output + errors).Contains(text, StringComparison.Ordinal),
            $"{code}: {output}{errors}"
        );
    }

    [Fact]
    [Trait("Run", "Long")]
    [Trait("Run", "Alone")]
    public async Task Demo_RunsThePool_AndPasses()
    {
        (int code, string output, string errors) = await RunAsync(Command, ["demo"]);

        Assert.True(code == 0, $"{code}: {output}{errors}");
        Assert.Contains("the total is exact", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(127, Remedy, "lock", "--quorum", "single", "key", "-c", "echo a")]
    [InlineData(78, Remedy, "pool", "map", "-S", ":", "echo", ":::", "a")]
    [InlineData(0, "Usage", "pool", "run", "--host", "localhost", "--", "/usr/sbin/chroot", "--help")]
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
