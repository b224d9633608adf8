using Paxtor.Quorum.Storage;

namespace Paxtor.Quorum.Tests.Storage;

public sealed class PhysicalDiskTests : IDisposable
{
    private readonly TempFolder folder = TempFolder.OnDisk();

    public void Dispose() => folder.Dispose();

    // A voter is stopped, and root backs it up or recovers it. The voter's own user must be able to start it again.
    [Fact]
    public async Task FilesThatRootMakes_BelongToTheOwnerOfTheDirectory()
    {
        Linux.Require("stat");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can make files of others.");
        await RunAsync("chown", "12345:23456", folder.Path);
        using PhysicalDisk disk = PhysicalDisk.OpenDirectory(folder.Path);
        disk.Lock();
        disk.Create("a").Dispose();
        foreach (string file in Directory.GetFiles(folder.Path))
            Assert.Equal("12345:23456\n", await RunAsync("stat", "-c", "%u:%g", file));
    }

    // With whole blocks, Linux appends with direct I/O. Each opening is a restart in the middle of a block.
    [Theory]
    [InlineData(4 << 20)]
    [InlineData((4 << 20) + 512)]
    public void Appends_OfAnyLength_KeepWhatIsBeforeAndAfterThem(int length)
    {
        Random random = new(length);
        byte[] expected = new byte[length];
        using var disk = PhysicalDisk.OpenDirectory(folder.Path, directIO: true);
        using (IDiskFile made = disk.Create("log"))
            made.Write(0, expected);
        for (int end = 0; end < length; )
        {
            using (IDiskFile file = disk.Open("log"))
            {
                for (int i = 0; i < 12 && end < length; i++)
                {
                    int count = Math.Min(length - end, 512 * random.Next(1, i % 4 == 3 ? 1_200 : 18));
                    random.NextBytes(expected.AsSpan(end, count));
                    file.Append(end, expected.AsSpan(end, count));
                    end += count;
                }

                file.DataSync();
            }

            Assert.True(expected.AsSpan().SequenceEqual(File.ReadAllBytes(Path.Combine(folder.Path, "log"))));
        }
    }

    [Fact]
    public void Files_AreMadeWrittenReadRenamedListedAndDeleted()
    {
        using var disk = PhysicalDisk.OpenDirectory(folder.Path);
        disk.Lock();
        using (IDiskFile file = disk.Create("b"))
        {
            file.Write(10, "hello"u8);
            Assert.Equal(15, file.Length);
            file.DataSync();
            disk.Rename("b", "c");
            file.Write(0, "0123456789"u8);
            file.DataSync();
        }

        disk.Create("a").Dispose();
        disk.SyncDirectory();
        Assert.Equal(["a", "c"], disk.List());
        using (IDiskFile file = disk.Open("c"))
        {
            var bytes = new byte[20];
            Assert.Equal(15, file.Read(0, bytes));
            Assert.Equal("0123456789hello"u8.ToArray(), bytes[..15]);
            Assert.Equal(0, file.Read(15, bytes));
        }

        disk.Rename("a", "c");
        disk.Delete("c");
        Assert.Empty(disk.List());
        Assert.False(disk.Exists("c"));
    }

    [Fact]
    public void Errors_KeepTheTextOfTheSystem()
    {
        using var disk = PhysicalDisk.OpenDirectory(folder.Path);
        disk.Create("a").Dispose();
        Assert.ThrowsAny<IOException>(() => disk.Create("a"));
        Assert.Contains(
            "nothing-here",
            Assert.ThrowsAny<IOException>(() => disk.Open("nothing-here")).Message,
            StringComparison.Ordinal
        );
        Assert.Throws<FileNotFoundException>(() => disk.Delete("nothing-here"));
    }

    [Fact]
    public void Lock_OfASecondOwner_IsRefusedNamingTheDirectory_AndFreeAfterTheFirst()
    {
        using (var first = PhysicalDisk.OpenDirectory(folder.Path))
        {
            first.Lock();
            using var second = PhysicalDisk.OpenDirectory(folder.Path);
            StorageInUseException e = Assert.Throws<StorageInUseException>(second.Lock);
            Assert.Contains(folder.Path, e.Message, StringComparison.Ordinal);
        }

        using var third = PhysicalDisk.OpenDirectory(folder.Path);
        third.Lock();
    }

    [Fact]
    public async Task Lock_HeldByAnotherProcess_IsRefused()
    {
        const string flock = "/usr/bin/flock";
        Assert.SkipUnless(File.Exists(flock), "There is no flock program here.");
        string path = folder["LOCK"];
        await using ChildProcess other = ChildProcess.Start(flock, "--exclusive", path, "sh", "-c", "echo locked; cat");
        Assert.Equal("locked", await other.LineAsync());
        using (var disk = PhysicalDisk.OpenDirectory(folder.Path))
        {
            Assert.Contains(
                "another process",
                Assert.Throws<StorageInUseException>(disk.Lock).Message,
                StringComparison.Ordinal
            );
            await other.EndAsync();
            disk.Lock();
        }
    }

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        (int code, string output, string errors) = await ChildProcess.RunAsync(program, arguments);
        Assert.True(code == 0, errors);
        return output;
    }
}
