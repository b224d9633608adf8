using System.IO.Compression;
using System.Text;

namespace Paxtor.Tests.Locks;

public sealed class FencedFileTests : IDisposable
{
    private readonly TempFolder folder = new();
    private readonly string path;

    public FencedFileTests() => path = folder["report.json"];

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task SmallerTokenThanThatOfTheLastWrite_IsRefused()
    {
        await WriteAsync("first", 7);
        await WriteAsync("again", 7);
        await WriteAsync("next", 9);
        StaleTokenException refused = await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync("late", 8));
        Assert.Equal(8, refused.Token);
        Assert.Contains(path, refused.Message, StringComparison.Ordinal);
        Assert.Equal("next", await File.ReadAllTextAsync(path));
        Assert.Equal(["report.json", "report.json.fence"], Names());
    }

    [Theory]
    [InlineData("StreamWriter")]
    [InlineData("await using")]
    [InlineData("BinaryWriter")]
    [InlineData("GZipStream")]
    [InlineData("Close")]
    public async Task FunctionThatDisposesTheStream_WritesTheFile(string how)
    {
        Stream? lent = null;
        await FencedFile.WriteAsync(path, (file, _) => WriteAsync(lent = file), 7);

        using MemoryStream expected = new();
        await WriteAsync(expected);
        Assert.Equal(expected.ToArray(), await File.ReadAllBytesAsync(path));
        Assert.False(lent!.CanWrite);
        Assert.Equal(["report.json", "report.json.fence"], Names());

        async Task WriteAsync(Stream file)
        {
            switch (how)
            {
                case "StreamWriter":
                    using (StreamWriter writer = new(file))
                        writer.Write("new");
                    break;
                case "await using":
                    await using (file)
                    await using (StreamWriter writer = new(file))
                        await writer.WriteAsync(Content(1));
                    break;
                case "BinaryWriter":
                    using (BinaryWriter writer = new(file))
                        writer.Write(42);
                    break;
                case "GZipStream":
                    await using (GZipStream zip = new(file, CompressionLevel.Fastest))
                        await zip.WriteAsync("new"u8.ToArray());
                    break;
                default:
                    file.Write("new"u8);
                    file.Close();
                    break;
            }
        }
    }

    [Fact]
    public async Task WriteThatFails_LeavesTheFileAsItWas()
    {
        await WriteAsync("old", 7);
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            FencedFile.WriteAsync(
                path,
                static async (file, stop) =>
                {
                    await file.WriteAsync("half"u8.ToArray(), stop);
                    throw new InvalidOperationException();
                },
                9
            )
        );
        Assert.Equal("old", await File.ReadAllTextAsync(path));
        // Nothing was written with 9.
        await WriteAsync("new", 8);
        Assert.Equal(["report.json", "report.json.fence"], Names());
    }

    [Fact]
    public async Task NextOwner_RemovesWhatACrashHasLeft_AndNothingElse()
    {
        File.WriteAllText(path + ".0000000000000000006.abcd0123.xyz", "half");
        File.WriteAllText(path + ".0000000000000000007.abcd0123.xyz", "still written");
        File.WriteAllText(path + ".0000000000000000006.json", "of the user");
        File.WriteAllText(path + ".6.backup", "of the user");
        await WriteAsync("new", 7);
        Assert.Equal(
            [
                "report.json",
                "report.json.0000000000000000006.json",
                "report.json.0000000000000000007.abcd0123.xyz",
                "report.json.6.backup",
                "report.json.fence",
            ],
            Names()
        );
    }

    /// <summary>A crash between the two steps: the token is on the disk, and the file is the old one.</summary>
    [Fact]
    public async Task CrashBeforeTheReplacement_StillRefusesTheEarlierOwner()
    {
        await WriteAsync("old", 7);
        await File.WriteAllTextAsync(path + ".fence", "0000000000000000009");
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync("late", 8));
        await WriteAsync("new", 9);
        Assert.Equal("new", await File.ReadAllTextAsync(path));
    }

    [Theory]
    [InlineData("")]
    [InlineData("\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0")]
    public async Task CrashAtTheFirstToken_LeavesNone(string content)
    {
        await File.WriteAllTextAsync(path + ".fence", content);
        await WriteAsync("new", 1);
        Assert.Equal("new", await File.ReadAllTextAsync(path));
    }

    [Theory]
    [InlineData("7")]
    [InlineData("-000000000000000007")]
    [InlineData("some text of another program")]
    public async Task DamagedToken_IsAnErrorWithTheRemedy(string content)
    {
        await File.WriteAllTextAsync(path + ".fence", content);
        InvalidDataException error = await Assert.ThrowsAsync<InvalidDataException>(() => WriteAsync("new", 9));
        Assert.Contains("Delete it once", error.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(path));
    }

    [Fact]
    public async Task ManyWriters_TheGreatestTokenStays_AndReadersSeeWholeFiles()
    {
        await WriteAsync(Content(1), 1);
        using CancellationTokenSource done = new();
        Task reader = Task.Run(async () =>
        {
            while (!done.IsCancellationRequested)
            {
                // On Windows, a reader that does not share deletion and a rename exclude each other.
                using StreamReader file = new(
                    path,
                    new FileStreamOptions { Share = FileShare.ReadWrite | FileShare.Delete }
                );
                string read = await file.ReadToEndAsync(CancellationToken.None);
                Assert.Equal(Content(int.Parse(read.AsSpan(0, 3))), read);
            }
        });
        await Task.WhenAll(
            Enumerable
                .Range(2, 60)
                .OrderBy(static i => i * 37 % 61)
                .Select(i =>
                    Task.Run(async () =>
                    {
                        try
                        {
                            await WriteAsync(Content(i), i);
                        }
                        catch (StaleTokenException e)
                        {
                            Assert.Equal(i, e.Token);
                        }
                    })
                )
        );
        await done.CancelAsync();
        await reader;
        Assert.Equal(Content(61), await File.ReadAllTextAsync(path));
        Assert.Equal(["report.json", "report.json.fence"], Names());
    }

    [Fact]
    public async Task SuspendedWriterInAnotherProcess_BlocksTheNext_UntilItEnds()
    {
        Linux.Require("flock");
        await WriteAsync("old", 7);
        Task next;
        await using (ChildProcess writer = ChildProcess.Start("flock", path + ".fence", "sh", "-c", "echo locked; cat"))
        {
            Assert.Equal("locked", await writer.LineAsync());
            using CancellationTokenSource cancelled = new(TimeSpan.FromMilliseconds(50));
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => WriteAsync("never", 8, cancelled.Token));
            next = WriteAsync("new", 9);
            Assert.Equal("old", await File.ReadAllTextAsync(path));
            Assert.False(next.IsCompleted);
            await writer.EndAsync();
        }

        await next;
        Assert.Equal("new", await File.ReadAllTextAsync(path));
    }

    /// <summary>On some storages, .NET goes on without a lock. Here a variable makes it do so.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task WithoutTheLocksOfNet_WritersStillExcludeEachOther()
    {
        await using ChildProcess tests = ChildProcess.Start(
            Environment.ProcessPath!,
            ["-noLogo", "-method", "*.SuspendedWriterInAnother*"],
            static start => start.Environment["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1"
        );
        (int code, string output, _) = await tests.EndAsync();
        Assert.True(code == 0, output);
        Assert.Contains("Total: 1,", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Replacement_KeepsTheRightsOfTheFile()
    {
        if (OperatingSystem.IsWindows())
            return;
        const UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupWrite;
        await WriteAsync("old", 7);
        File.SetUnixFileMode(path, mode);
        await WriteAsync("new", 8);
        Assert.Equal(mode, File.GetUnixFileMode(path));
    }

    private static string Content(int i) => $"{i:D3}" + new string((char)('a' + i % 26), 20_000);

    private Task WriteAsync(string text, long token, CancellationToken stop = default) =>
        FencedFile.WriteAsync(path, (f, s) => f.WriteAsync(Encoding.UTF8.GetBytes(text), s).AsTask(), token, stop);

    private string[] Names() =>
        [.. new DirectoryInfo(folder.Path).EnumerateFiles().Select(static f => f.Name).Order(StringComparer.Ordinal)];
}
