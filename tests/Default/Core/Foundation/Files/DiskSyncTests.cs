using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Files;

namespace Paxtor.Foundation.Tests.Files;

public sealed class DiskSyncTests : IDisposable
{
    private const int EINTR = 4;
    private const int EIO = 5;
    private const int EINVAL = 22;
    private const int ENOSPC = 28;

    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData("Fdatasync Fdatasync Fdatasync", EINTR, EINTR, 0)]
    [InlineData("Fdatasync", EIO)]
    [InlineData("Fsync Fsync", EINTR, EIO)]
    [InlineData("Fsync", EINVAL)]
    [InlineData("FullFsync FullFsync", EINTR, 0)]
    [InlineData("FullFsync", EIO)]
    [InlineData("FullFsync", ENOSPC)]
    [InlineData("FullFsync Fsync", 45, 0)]
    [InlineData("FullFsync Fsync", 25, EIO)]
    [InlineData("FullFsync Fsync", EINVAL, EINVAL)]
    public void Call_IsRepeatedOnlyIfInterruptedOrUnsupported(string expected, params int[] errors)
    {
        List<DiskSync.Call> calls = [];
        using SafeFileHandle file = new();
        int result = DiskSync.Run(file, Enum.Parse<DiskSync.Call>(expected.Split(' ')[0]), (_, call) =>
        {
            calls.Add(call);
            return errors[calls.Count - 1];
        });
        Assert.Equal((expected, errors[^1]), (string.Join(' ', calls), result));
    }

    [Fact]
    public void ErrorOfTheSystem_NamesThePath()
    {
        Linux.Require("its refusal to sync /dev/null");
        using FileStream device = new("/dev/null", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        IOException refused = Assert.Throws<IOException>(() => DiskSync.All(device));
        Assert.Equal(EINVAL, refused.HResult);
        Assert.Contains("/dev/null", refused.Message, StringComparison.Ordinal);

        IOException missing = Assert.Throws<IOException>(() => DiskSync.Directory(folder["no-such-directory"]));
        Assert.Contains("no-such-directory", missing.Message, StringComparison.Ordinal);
        Assert.Contains("errno 2", missing.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void NewFile_TouchesNoOtherFile_AlsoOneThatAppearsMeanwhile()
    {
        File.WriteAllText(folder["a.tmp"], "of the user");
        NewFile.Write(folder["a"], static file => file.Write("new"u8));
        Assert.Throws<IOException>(() => NewFile.Write(folder["b"], _ => File.WriteAllText(folder["b"], "faster")));
        Assert.Throws<FormatException>(() => NewFile.Write(folder["c"], static _ => throw new FormatException()));
        Assert.Equal(
            ["a.tmp: of the user", "a: new", "b: faster"],
            Directory
                .GetFiles(folder.Path)
                .Select(static f => $"{Path.GetFileName(f)}: {File.ReadAllText(f)}")
                .Order(StringComparer.Ordinal)
        );
    }
}
