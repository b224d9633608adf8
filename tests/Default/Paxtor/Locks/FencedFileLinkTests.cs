using System.Text;

namespace Paxtor.Tests.Locks;

/// <summary>One file under several names.</summary>
public sealed class FencedFileLinkTests : IDisposable
{
    private const string Target = "data/report.json";

    private readonly TempFolder folder;

    public FencedFileLinkTests()
    {
        Linux.Require("symbolic links");
        folder = new();
        Directory.CreateDirectory(At("data/inner"));
        Directory.CreateDirectory(At("app"));
        Link("app/absolute", At(Target));
        Link("app/relative", "../data/report.json");
        Link("app/chain", "./relative");
        Link("app/data", "../data");
        Link("app/inner", "../data/inner/");
        Link("data/inner/up", "../report.json");
        Link("app/through", "inner/../report.json");
    }

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData("app/absolute")]
    [InlineData("app/relative")]
    [InlineData("app/chain")]
    [InlineData("app/data/report.json")]
    [InlineData("app/inner/up")]
    [InlineData("app/through")]
    public async Task AllNamesOfAFile_ShareItsToken_AndLinksStay(string name)
    {
        string? link = new FileInfo(At(name)).LinkTarget;
        // The link is dangling here.
        await WriteAsync(name, "first", 7);
        Assert.Equal("first", Read(Target));
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync(Target, "late", 6));
        await WriteAsync(Target, "next", 9);
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync(name, "late", 8));
        Assert.Equal("next", Read(name));
        Assert.Equal(link, new FileInfo(At(name)).LinkTarget);
        Assert.Equal(["report.json", "report.json.fence"], Files("data"));
        Assert.DoesNotContain(Files("app"), Path.HasExtension);
    }

    [Theory]
    [InlineData("app/chain.fence")]
    [InlineData("app/relative.fence")]
    public async Task TokenBesideALink_StillCounts_AndIsRaised(string fence)
    {
        await WriteAsync(Target, "old", 3);
        await File.WriteAllTextAsync(At(fence), "0000000000000000009");
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync("app/chain", "late", 8));
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync(Target, "late", 8));
        await WriteAsync("app/chain", "new", 12);
        Assert.Equal("new", Read(Target));
        Assert.Equal("0000000000000000012", Read(fence));
    }

    [Fact]
    public async Task FenceFileThatIsLinkedToo_IsLockedOnce()
    {
        await WriteAsync(Target, "old", 7);
        Link("app/relative.fence", "../data/report.json.fence");
        await WriteAsync("app/relative", "new", 8);
        Assert.Equal("new", Read(Target));
    }

    [Theory]
    [InlineData("app/relative", "app/relative")]
    [InlineData(Target, Target)]
    [InlineData("app/relative", Target)]
    public async Task PathThatLeadsElsewhereAfterTheContentWasWritten_ChangesNothing(string name, string swapped)
    {
        await WriteAsync(Target, "old", 7);
        await WriteAsync("other", "next", 9);
        IOException error = await Assert.ThrowsAsync<IOException>(() =>
            FencedFile.WriteAsync(
                At(name),
                (_, _) =>
                {
                    File.Delete(At(swapped));
                    Link(swapped, At("other"));
                    return Task.CompletedTask;
                },
                8
            )
        );
        Assert.Contains("Retry the write", error.Message, StringComparison.Ordinal);
        Assert.Equal("next", Read(name));
        Assert.Equal(["report.json", "report.json.fence"], Files("data"));
    }

    [Fact]
    public async Task LinksInACircle_AreAnError()
    {
        Link("a", "b");
        Link("b", "a");
        IOException error = await Assert.ThrowsAsync<IOException>(() => WriteAsync("a", "new", 7));
        Assert.Contains("symbolic links", error.Message, StringComparison.Ordinal);
        Assert.Equal(["a", "b"], Files(""));
    }

    [Fact]
    public async Task WriteThroughALink_KeepsTheModeOfTheTarget()
    {
        if (OperatingSystem.IsWindows())
            return;
        const UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupWrite;
        await WriteAsync(Target, "old", 7);
        File.SetUnixFileMode(At(Target), mode);
        await WriteAsync("app/chain", "new", 8);
        Assert.Equal(("new", mode), (Read(Target), File.GetUnixFileMode(At(Target))));
    }

    [Fact]
    public async Task HardLink_IsRefused_ButTheNameWithTheTokenIsWritten()
    {
        await WriteAsync(Target, "next", 9);
        await RunAsync("ln", At(Target), At("backup"));
        IOException error = await Assert.ThrowsAsync<IOException>(() => WriteAsync("backup", "late", 8));
        Assert.Contains("hard links", error.Message, StringComparison.Ordinal);
        await WriteAsync(Target, "new", 10);
        Assert.Equal(("new", "next"), (Read(Target), Read("backup")));
    }

    /// <summary>A link to /dev/null must not replace the device.</summary>
    [Fact]
    public async Task LinkToWhatIsNoRegularFile_IsRefused()
    {
        await RunAsync("mkfifo", At(Target));
        IOException error = await Assert.ThrowsAsync<IOException>(() => WriteAsync("app/relative", "new", 7));
        Assert.Contains("not a regular file", error.Message, StringComparison.Ordinal);
        Assert.Equal(["report.json"], Files("data"));
    }

    private static async Task RunAsync(string program, params string[] arguments) =>
        Assert.Equal(0, (await ChildProcess.RunAsync(program, arguments)).Code);

    private string At(string name) => folder[name];

    private void Link(string name, string target) => File.CreateSymbolicLink(At(name), target);

    private string Read(string name) => File.ReadAllText(At(name));

    private string[] Files(string directory) =>
        [.. new DirectoryInfo(At(directory)).GetFiles().Select(static f => f.Name).Order(StringComparer.Ordinal)];

    private Task WriteAsync(string name, string text, long token) =>
        FencedFile.WriteAsync(At(name), (f, s) => f.WriteAsync(Encoding.UTF8.GetBytes(text), s).AsTask(), token);
}
