using Paxtor.Pool.Code;

namespace Paxtor.Pool.Tests.Code;

/// <summary>A cache that is full, read-only, or cannot be created.</summary>
public sealed class UnusableCacheTests : IAsyncDisposable
{
    private readonly TempFolder folder = new();
    private bool isMounted;

    private CodeCache Cache => new(folder["code"], TimeProvider.System, "render1");

    public async ValueTask DisposeAsync()
    {
        if (isMounted)
            await RunAsync("umount", "--lazy", folder.Path);
        folder.Dispose();
    }

    [Fact]
    public void FileInPlaceOfTheDirectory_IsExplained()
    {
        File.WriteAllText(folder["code"], "");
        AssertExplains(Assert.Throws<JobCodeException>(() => Cache), "exists");
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task FullDisk_IsExplained_LeavesNoPart_AndWorksOnceThereIsRoom()
    {
        await MountAsync("size=1m");
        TestApplication app = new([1, 1], new byte[2 << 20]);
        AssertExplains(await Assert.ThrowsAsync<JobCodeException>(() => app.BringAsync(Cache)), "disk was full");
        Assert.Equal([app.Files[0].Hash], Directory.GetFiles(folder["code/files"]).Select(Path.GetFileName));
        await MountAsync("remount,size=4m");
        await app.BringAsync(Cache);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task DiskThatOldFilesFill_IsFreedBeforeTheFetch()
    {
        await MountAsync("size=1m");
        await new TestApplication(new byte[700_000]).BringAsync(Cache);
        File.SetLastWriteTimeUtc(Assert.Single(Directory.GetFiles(folder["code/files"])), DateTime.UnixEpoch);
        await new TestApplication(new byte[700_001]).BringAsync(Cache);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task ReadOnlyDisk_ServesWhatItHas_AndExplainsTheRest()
    {
        await MountAsync("size=1m");
        TestApplication app = new([1, 1]);
        await app.BringAsync(Cache);
        await MountAsync("remount,ro");
        await app.BringAsync(Cache);
        TestApplication rebuilt = new([2, 2]);
        AssertExplains(await Assert.ThrowsAsync<JobCodeException>(() => rebuilt.BringAsync(Cache)), "Read-only");
        Assert.Empty(rebuilt.Fetched);
    }

    private void AssertExplains(JobCodeException error, string cause) =>
        Assert.All(["render1", folder["code"], cause, "XDG_CACHE_HOME"], part =>
            Assert.Contains(part, error.Message, StringComparison.Ordinal)
        );

    private async Task MountAsync(string options)
    {
        Namespaces.Require();
        await RunAsync("mount", "-t", "tmpfs", "-o", options, "tmpfs", folder.Path);
        isMounted = true;
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        (int code, _, string errors) = await ChildProcess.RunAsync(program, arguments);
        Assert.True(code == 0, errors);
    }
}
