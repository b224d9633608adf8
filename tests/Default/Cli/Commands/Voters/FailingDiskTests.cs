namespace Paxtor.Cli.Tests.Commands;

/// <summary>Commands that write files, on a disk whose syncs fail.</summary>
[Trait("Run", "Full")]
public sealed class FailingDiskTests : IDisposable
{
    private const string Quorum = "a@127.0.0.1:1,b@127.0.0.1:2";

    private readonly TempFolder data = new();
    private readonly TempFolder folder = new();

    public FailingDiskTests() => Linux.Require("strace");

    public void Dispose()
    {
        data.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task BackupAndRestore_Fail_AndLeaveNothing()
    {
        PaxtorOptions options = new PaxtorOptions
        {
            Quorum = { PaxtorOptions.SingleQuorum },
            DataDirectory = data["voter"],
        }.Patient();
        await using (PaxtorNode node = await PaxtorNode.StartAsync(options))
            await node.BackupAsync(data["backup"]);

        // The first sync is that of the file, the second that of its directory.
        await FailsAsync("error=EIO:when=1", [], "backup", "backup", "--data", data["voter"]);
        await FailsAsync("error=EIO:when=2", [], "backup", "backup", "--data", data["voter"]);

        // In the middle of the first voter's files, and when all voters have their names.
        await FailsAsync("error=EIO:when=6+", [], "restore", data["backup"], "--quorum", Quorum, "--to", ".");
        await FailsAsync("error=EIO:when=2", [folder.Path], "restore", data["backup"], "--quorum", Quorum, "--to", ".");
    }

    [Fact]
    public async Task Secret_Fails_AndLeavesNothing() => await FailsAsync("error=EIO", [], "secret", "new", "secret");

    [Fact]
    public async Task FileSystemThatSyncsNoDirectories_TakesTheFile()
    {
        Assert.Equal((0, "", ""), await RunAsync("error=EINVAL", [folder.Path], "secret", "new", "secret"));
        Assert.Equal([folder["secret"]], Directory.GetFileSystemEntries(folder.Path));
    }

    // The first write under the log's name is the one that tries direct I/O, unless that is off.
    [Theory]
    [InlineData("EIO", "true", true)]
    [InlineData("EINVAL", "true", false)]
    [InlineData("EINVAL", "false", true)]
    public async Task FirstWriteOfTheLog_EndsTheNode_UnlessItOnlyRefusesDirectIO(string error, string direct, bool ends)
    {
        const string log = "wal-0000000000000001.log";
        using TempFolder disk = TempFolder.OnDisk();

        // Where the file system itself refuses direct I/O, the fault hits an ordinary write.
        await using ChildProcess probe = ChildProcess.Start(
            "dd",
            ["if=/dev/zero", $"of={disk["probe"]}", "bs=4096", "seek=1", "count=1", "oflag=direct"]
        );
        ends |= (await probe.EndAsync()).Code != 0;
        File.Delete(disk["probe"]);
        await using ChildProcess node = ChildProcess.Start(
            "strace",
            [
                .. "--follow-forks --seccomp-bpf --output=/dev/null --trace=pwrite64".Split(' '),
                $"--inject=pwrite64:error={error}:when=1",
                $"--trace-path={disk[log]}",
                Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli"),
                .. $"node --quorum single --until-input-closes --direct-io {direct} --data".Split(' '),
                disk.Path,
            ]
        );
        await Wait.UntilAsync(() => node.HasExited || node.HasSaid("The leader of term"));
        Assert.Equal(ends ? 74 : 0, (await node.EndAsync()).Code);
    }

    private async Task FailsAsync(string fault, string[] paths, params string[] arguments)
    {
        (int code, string output, string errors) = await RunAsync(fault, paths, arguments);
        Assert.Equal((74, ""), (code, output));
        Assert.Contains("cannot be synced to disk", errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path));
    }

    private async Task<(int, string, string)> RunAsync(string fault, string[] paths, params string[] arguments)
    {
        await using ChildProcess command = FailingSync.Start(fault, paths, "Paxtor.Cli", arguments, folder.Path);
        return await command.EndAsync();
    }
}
