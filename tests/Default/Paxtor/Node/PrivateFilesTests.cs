using System.Runtime.Versioning;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Tests.Node;

/// <summary>
/// Files of a node are for its user alone: those that it writes, and those with secrets that it reads.
/// </summary>
[UnsupportedOSPlatform("windows")]
[NeedsLinux("file modes")]
public sealed class PrivateFilesTests : IDisposable
{
    private const UnixFileMode Others = (UnixFileMode)0b000_111_111;
    private const UnixFileMode Usual = (UnixFileMode)0b111_101_101;
    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task DataDirectoryAndBackup_AreForTheirOwner()
    {
        string data = folder["data"],
            backup = folder["backup"];
        // Put there to read along.
        File.WriteAllText(backup + ".tmp", "");
        await using (PaxtorNode node = await StartAsync(data, new TestLog()))
        {
            await using (await node.Locks.AcquireAsync("x"))
                await node.BackupAsync(backup);
        }

        string[] made = [data, .. Directory.GetFileSystemEntries(data), backup];
        Assert.True(made.Length > 4, string.Join(' ', made));
        Assert.DoesNotContain(made, static p => (File.GetUnixFileMode(p) & Others) != 0);
    }

    [Fact]
    public async Task DataDirectoryOfANodeThatMayNotFound_StaysEmpty()
    {
        PaxtorOptions options = new()
        {
            Quorum = { PaxtorOptions.SingleQuorum },
            DataDirectory = folder.Path,
            Found = false,
        };
        await Assert.ThrowsAsync<PaxtorConfigurationException>(() => PaxtorNode.StartAsync(options));
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path));
    }

    [Fact]
    public async Task DataDirectoryThatIsOpen_IsNarrowed_AndThatIsLogged()
    {
        File.SetUnixFileMode(folder.Path, Usual);
        TestLog log = new();
        await (await StartAsync(folder.Path, log)).DisposeAsync();
        Assert.Equal((UnixFileMode)0b111_000_000, File.GetUnixFileMode(folder.Path));
        Assert.Contains(log.Lines, l =>
            l.StartsWith("Warning", StringComparison.Ordinal)
            && l.Contains(folder.Path, StringComparison.Ordinal)
            && l.Contains("0755", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task DataDirectoryThatHoldsOthers_KeepsItsMode_AndThatIsLogged()
    {
        File.SetUnixFileMode(folder.Path, Usual);
        Directory.CreateDirectory(folder["of another program"]);
        TestLog log = new();
        await (await StartAsync(folder.Path, log)).DisposeAsync();
        Assert.Equal(Usual, File.GetUnixFileMode(folder.Path));
        Assert.Contains(log.Lines, l =>
            l.StartsWith("Warning", StringComparison.Ordinal)
            && l.Contains(folder.Path, StringComparison.Ordinal)
            && l.Contains("0755", StringComparison.Ordinal)
        );
    }

    // A secret that a service may not change belongs to root, and its group reads it: as a package or Kubernetes puts
    // it there.
    [Theory]
    [InlineData(false, 0b110_000_000, null)]
    [InlineData(false, 0b100_000_000, null)]
    [InlineData(false, 0b110_100_000, "chmod 600")]
    [InlineData(false, 0b110_000_100, "chmod 600")]
    [InlineData(true, 0b100_100_000, null)]
    [InlineData(true, 0b110_100_000, null)]
    [InlineData(true, 0b110_110_000, "chmod 640")]
    [InlineData(true, 0b110_100_100, "defaultMode: 0440")]
    public async Task SecretFile_ThatOthersCanRead_IsRefusedWithTheRemedy(bool isOfRoot, int mode, string? remedy)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess || !isOfRoot, "Only root can make a file of root's.");
        string file = folder["secret"],
            link = folder["link"];
        File.WriteAllText(file, ClusterSecret.New().Reveal());
        File.SetUnixFileMode(file, (UnixFileMode)mode);
        if (Environment.IsPrivilegedProcess && !isOfRoot)
            Assert.Equal(0, (await ChildProcess.RunAsync("chown", "12345", file)).Code);
        // Kubernetes mounts links to files.
        File.CreateSymbolicLink(link, file);
        PaxtorOptions options = new()
        {
            Quorum = { PaxtorOptions.SingleQuorum },
            Durability = DurabilityMode.Memory,
            SecretFile = link,
        };
        if (remedy is null)
        {
            NodeSettings.Read(options).Security.Dispose();
            return;
        }

        string message = Assert.Throws<PaxtorConfigurationException>(() => NodeSettings.Read(options)).Message;
        Assert.Contains("Paxtor:SecretFile", message, StringComparison.Ordinal);
        Assert.Contains(link, message, StringComparison.Ordinal);
        Assert.Contains(Convert.ToString(mode, toBase: 8), message, StringComparison.Ordinal);
        Assert.Contains(remedy, message, StringComparison.Ordinal);
    }

    private static Task<PaxtorNode> StartAsync(string data, TestLog log) =>
        PaxtorNode.StartAsync(new PaxtorOptions { Quorum = { PaxtorOptions.SingleQuorum }, DataDirectory = data }, log);
}
