using Paxtor.Pool.Hosts;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Pool.Workers;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>
/// The worker's program on its way to a host. The remote shell runs the command here, in another home.
/// </summary>
[Trait("Run", "Full")]
public sealed class UploadTests : IDisposable
{
    private const string Run = "sh -c \"$2\"";

    private readonly TempFolder folder = new();
    private readonly WorkerProcesses workers = new();

    private static long ProgramBytes => WorkerFiles.OfThisProcess().Files.Sum(static f => new FileInfo(f.Path).Length);

    private string Cache => folder[".cache/paxtor/worker"];

    private long SentBytes => new FileInfo(folder["sent"]).Length;

    private string Counted => $"tee -a {folder["sent"]} | {Run}";

    [Fact]
    public async Task Program_TravelsOncePerHost_Compressed_AndAgainIfTheCacheIsLost()
    {
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options(Host(Counted) with { Workers = 3 })))
        {
            Assert.Equal(3, pool.Report.Started.Count);
            long once = SentBytes;
            Assert.InRange(once, 1, ProgramBytes / 2);

            // As a reboot empties a temporary directory.
            Directory.Move(Cache, folder["former"]);
            PoolStartReport more = await pool.StartWorkersAsync([Host(Counted) with { Workers = 4 }]);
            Assert.Equal((1, 2 * once), (more.Started.Count, SentBytes));
        }

        await workers.GoneAsync();
    }

    [Theory]
    [InlineData("sh")]
    [InlineData("bash --posix")]
    public async Task ProgramWithOtherSettings_SendsOnlyThese(string shell)
    {
        WorkerFiles files = WorkerFiles.OfThisProcess();
        string other = Path.Combine(Cache, files.HashesOfSameAssemblies.Replace('?', '0'));
        Directory.CreateDirectory(other);
        foreach ((string name, string path) in files.Files)
            File.Copy(path, Path.Combine(other, name));
        await File.WriteAllTextAsync(Path.Combine(other, WorkerFiles.RuntimeConfigName), "not these");

        await UseAsync(Options(Host($"tee -a {folder["sent"]} | eval \"{shell} ${{2#sh }}\"")));

        Assert.InRange(SentBytes, 1, 2_000);
    }

    [Fact]
    public async Task HostWithoutGzip_GetsAPlainArchive()
    {
        await UseAsync(Options(Host($"tee -a {folder["sent"]} | sh -c \"$(printf %s \"$2\" | sed s/gzip/nozip/)\"")));

        Assert.InRange(SentBytes, ProgramBytes, ProgramBytes * 11 / 10);
    }

    [Fact]
    public async Task HostWithoutTar_IsToldSo()
    {
        PoolHost host = Host("sh -c \"$(printf %s \"$2\" | sed 's/tar -x/notar -x/')\"");
        await using WorkerPool pool = await WorkerPool.StartAsync(Options(host));

        Assert.Matches(@"notar: .*not found.*\). Install it there.$", Assert.Single(pool.Report.Failures).Reason);
    }

    [Fact]
    public async Task DamagedCache_IsReplaced()
    {
        string damaged = Directory.CreateDirectory(Path.Combine(Cache, WorkerFiles.OfThisProcess().Hash)).FullName;
        await File.WriteAllTextAsync(Path.Combine(damaged, "Paxtor.dll"), "");

        await UseAsync(Options(Host(Run)));
    }

    [Fact]
    public async Task UploadThatIsCutOff_StoresNothing_AndIsRepeated()
    {
        await UseAsync(Options(Host($"if mkdir {folder["cut"]}; then head -c 100000 | {Run}; else {Run}; fi")));

        Assert.True(Directory.Exists(folder["cut"]));
        Assert.Single(Directory.GetFileSystemEntries(Cache));
    }

    [Fact]
    public async Task FullDisk_IsNamedWithTheRemedy_AndKeepsNothing()
    {
        await using WorkerPool pool = await WorkerPool.StartAsync(Options(Host($"trap '' XFSZ; ulimit -f 100; {Run}")));

        PoolException error = await Assert.ThrowsAsync<PoolException>(() => pool.RunAsync(() => Chores.Add(1, 2)));
        Assert.Matches($"on 127.0.0.2: .* to {Cache} .*File too large.*XDG_CACHE_HOME", error.Message);
        Assert.Empty(Directory.GetFileSystemEntries(Cache));
    }

    [Fact]
    public async Task HostThatCannotStoreTheApplication_IsLoggedOnce_AndTheOthersTakeItsJobs()
    {
        await UseAsync(Options(Host(Run)));
        string apps = folder[".cache/paxtor/code/apps"];
        string app = Assert.Single(Directory.GetDirectories(apps));
        Directory.Delete(app, recursive: true);
        await File.WriteAllTextAsync(app, "");
        PoolOptions options = Options(Host(Run));
        options.Hosts = [.. options.Hosts!, new PoolHost("localhost")];
        TestLog log = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(options, log))
        {
            JobOptions there = new() { Node = "up@127.0.0.2" };
            for (int i = 0; i < 2; i++)
                await Assert.ThrowsAsync<JobCodeException>(() => pool.RunAsync(() => Chores.Add(1, 2), there));
            Assert.Equal(
                55,
                await pool.MapAsync(Enumerable.Range(1, 10), n => Chores.Add(n, 0))
                    .AggregateAsync(0, static (sum, r) => sum + r.Result)
            );
            Assert.Equal(1, log.CountOf("up@127.0.0.2 could not load a job's code: The code cache"));
        }

        await workers.GoneAsync();
    }

    [Fact]
    public async Task UnwritableHome_IsNamed_AndTheRemedyWorks()
    {
        // Not even root can write below a file.
        await File.WriteAllTextAsync(folder["file"], "");
        PoolOptions options = Options(Host(Run, home: folder["file/home"]));
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            Assert.Matches(
                "file/home/.cache/paxtor/worker .*Not a directory.*XDG_CACHE_HOME",
                Assert.Single(pool.Report.Failures).Reason
            );
        }

        options.Environment = new Dictionary<string, string> { ["XDG_CACHE_HOME"] = folder["it's scratch"] };
        await UseAsync(options);
        Assert.True(File.Exists(folder["it's scratch/paxtor/worker.out.127.0.0.2"]));
    }

    [Fact]
    public async Task StartTimeout_CountsOnlyTheTimeWithoutProgress()
    {
        const int Pieces = 3;
        string[] gates = [.. Enumerable.Range(0, Pieces).Select(i => folder[$"gate{i}"])];
        Assert.Equal(0, (await ChildProcess.RunAsync("mkfifo", gates)).Code);
        string trickle = string.Concat(gates.Select(static gate => $"read x <{gate}; head -c 200000; "));
        PoolHost host = Host($"{{ head -c 1000; : >{folder["begun"]}; {trickle} }} | {Run}");
        await using LocalNetwork network = await LocalNetwork.StartAsync();
        ManualTime time = new();
        TestLog log = new();
        CopyProgress copies = new(time, log);
        PoolOptions options = new();
        Task<(ShellProcess? Shell, PoolStartFailure? Failure)> start = new WorkerStarter(
            options,
            log,
            copies,
            time
        ).StartAsync(
            new WorkerLocation(host, "slow@127.0.0.2", IsHere: false),
            network.Credentials,
            new TaskCompletionSource().Task,
            CancellationToken.None
        );

        await Wait.UntilAsync(() => File.Exists(folder["begun"]));
        for (int piece = 1; piece < Pieces; piece++)
        {
            time.Advance(options.StartTimeout * 0.9);
            await File.WriteAllTextAsync(gates[piece - 1], "\n").WaitAsync(Wait.Limit);
            await Wait.UntilAsync(() => log.CountOf("Copying the program to 127.0.0.2") == piece || start.IsCompleted);
            Assert.False(start.IsCompleted);
        }

        // Another report of the host may be on its way.
        await Wait.UntilAsync(() =>
        {
            time.Advance(options.StartTimeout);
            return start.IsCompleted;
        });
        PoolStartFailure? failure = (await start.WaitAsync(Wait.Limit)).Failure;
        Assert.StartsWith(
            "It was not ready within 60 s of its last progress: the host did not take",
            failure?.Reason,
            StringComparison.Ordinal
        );
    }

    public void Dispose() => folder.Dispose();

    private async Task UseAsync(PoolOptions options)
    {
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
            Assert.Equal(3, await pool.RunAsync(() => Chores.Add(1, 2)));
        await workers.GoneAsync();
    }

    /// <param name="upload">Runs the command <c>$2</c> that receives the program.</param>
    /// <param name="home">The user's home directory.</param>
    private PoolHost Host(string upload, string? home = null)
    {
        string script = $"export HOME={home ?? folder.Path}; case $2 in *'tar -x'*) {upload};; *) exec {Run};; esac";
        return new PoolHost("127.0.0.2") { Shell = new RemoteShell("sh", ["-c", script, workers.Tag]) };
    }

    private PoolOptions Options(PoolHost host) =>
        new()
        {
            Name = "up",
            Host = "127.0.0.1",
            Hosts = [host],
            Arguments = [workers.Tag],
            StartTimeout = Wait.Limit,
        };
}
