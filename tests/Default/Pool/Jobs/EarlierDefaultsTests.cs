namespace Paxtor.Pool.Tests.Jobs;

/// <summary>The defaults of earlier releases hold where they are harmless, with one warning.</summary>
[Trait("Run", "Full")]
public sealed class EarlierDefaultsTests
{
    private readonly TestLog log = new();

    [Theory]
    [InlineData(null)]
    [InlineData(false)]
    public async Task JobPinnedToTheMaster_Runs_UnlessThatIsTurnedOff(bool? takesJobs)
    {
        await using WorkerPool pool = await WorkerPool.StartAsync(
            new PoolOptions
            {
                Name = "pinned",
                Hosts = [new PoolHost("localhost")],
                MasterTakesJobs = takesJobs,
            },
            log
        );
        Task<int> RunAsync() => pool.RunAsync(() => Math.Abs(-1), new JobOptions { Node = pool.Master });
        if (takesJobs is null)
            Assert.Equal(2, await RunAsync() + await RunAsync());
        else
            await Assert.ThrowsAsync<JobCodeException>(RunAsync);
        Assert.Equal(takesJobs is null ? 1 : 0, log.CountOf("Set PoolOptions.MasterTakesJobs"));
    }

    [Theory]
    [InlineData(null, nameof(FileNotFoundException), 1)]
    [InlineData("127.0.0.1", nameof(UnauthorizedAccessException), 0)]
    public async Task WorkingDirectory_IsShared_OnlyInAPoolConfinedToThisMachine(
        string? host,
        string answer,
        int warnings
    )
    {
        await using WorkerPool pool = await WorkerPool.StartAsync(
            new PoolOptions
            {
                Name = "files",
                Hosts = [],
                Host = host,
            },
            log
        );
        Assert.Equal(answer, await pool.RunAsync(() => ReadAsync("no-such-file")));
        Assert.Equal(nameof(UnauthorizedAccessException), await pool.RunAsync(() => ReadAsync("../no-such-file")));
        Assert.Equal(warnings, log.CountOf("confined to this machine"));
    }

    public static async Task<string?> ReadAsync(string path) =>
        (await Record.ExceptionAsync(() => JobContext.Current!.Files.ReadAllTextAsync(path)))?.GetType().Name;
}
