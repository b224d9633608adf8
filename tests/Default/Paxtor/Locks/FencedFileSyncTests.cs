using System.Text;

namespace Paxtor.Tests.Locks;

/// <summary>A disk that fails. The explicit tests run in a second process, whose syncs return EIO.</summary>
[Trait("Run", "Full")]
public sealed class FencedFileSyncTests
{
    [Theory]
    [InlineData(nameof(AllSyncsFail))]
    [InlineData(nameof(LaterSyncsFail), "fence/file.fence", "directory")]
    public async Task FailedSync_IsAnError(string test, params string[] failing)
    {
        Linux.Require("strace");
        using TempFolder folder = new();
        foreach (string name in new[] { "fence", "directory" })
            await WriteAsync(Path.Combine(Directory.CreateDirectory(folder[name]).FullName, "file"), "old", 7);
        await using ChildProcess tests = FailingSync.Start(
            "error=EIO",
            [.. failing.Select(name => folder[name])],
            Environment.ProcessPath!,
            ["-noLogo", "-explicit", "only", "-method", $"{typeof(FencedFileSyncTests).FullName}.{test}"],
            folder.Path
        );
        (int code, string output, string errors) = await tests.EndAsync();
        Assert.True(code == 0, output + errors);
        Assert.Contains("Total: 1,", output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task AllSyncsFail()
    {
        await FailsAsync("fence", 8, "old");
        Assert.Equal("0000000000000000007", await File.ReadAllTextAsync(Path.Combine(Folder, "fence/file.fence")));
    }

    [Fact(Explicit = true)]
    public async Task LaterSyncsFail()
    {
        // The second write finds its token in the page cache, but not on the disk.
        await FailsAsync("fence", 8, "old");
        await FailsAsync("fence", 8, "old");
        Assert.Contains("has the new content", await FailsAsync("directory", 8, "new"), StringComparison.Ordinal);
    }

    private static string Folder =>
        Environment.GetEnvironmentVariable(FailingSync.FolderVariable)
        ?? throw new InvalidOperationException($"Run {nameof(FailedSync_IsAnError)}.");

    private static async Task<string> FailsAsync(string name, long token, string remains)
    {
        string directory = Path.Combine(Folder, name),
            path = Path.Combine(directory, "file");
        IOException error = await Assert.ThrowsAsync<IOException>(() => WriteAsync(path, "new", token));
        Assert.Equal(remains, await File.ReadAllTextAsync(path));
        Assert.Equal([path, path + ".fence"], Directory.GetFiles(directory).Order(StringComparer.Ordinal));
        return error.Message;
    }

    private static Task WriteAsync(string path, string text, long token) =>
        FencedFile.WriteAsync(path, (f, s) => f.WriteAsync(Encoding.UTF8.GetBytes(text), s).AsTask(), token);
}
