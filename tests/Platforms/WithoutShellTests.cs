namespace Platforms;

/// <summary>The command on this machine, as in an image without <c>sh</c>.</summary>
public sealed class WithoutShellTests
{
    [Theory]
    [InlineData("pool", "start", "--host", "localhost")]
    // This one hears it from WorkerPool.
    [InlineData("pool", "run", "--host", "localhost", "true")]
    public async Task Pool_SaysSoAtOnce_WithTheRemedy(params string[] arguments)
    {
        using TempFolder home = new();
        await using ChildProcess command = ChildProcess.Start($"{Programs.Built}/{Programs.Command}", arguments, info =>
            info.Environment["PATH"] = info.Environment["HOME"] = info.Environment["PAXTOR_POOLS"] = home.Path
        );

        (int code, _, string errors) = await command.EndAsync();

        Assert.Equal(78, code);
        Assert.Contains("started by sh, which is not in PATH", errors, StringComparison.Ordinal);
        Assert.Contains("use an image with a shell", errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(home.Path));
    }
}
