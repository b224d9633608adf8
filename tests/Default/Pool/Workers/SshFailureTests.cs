using Microsoft.Extensions.Logging;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Members;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>What the pool does when ssh fails, and what it tells a program that has no logger.</summary>
public sealed class SshFailureTests
{
    private const string Dropped = "kex_exchange_identification: Connection closed by remote host";
    private const string ViaJump = $"\nstdio forwarding failed\n{Dropped}\nConnection closed by UNKNOWN port 65535";

    private static readonly RemoteShell Ssh = new("ssh", []);

    [Theory]
    [InlineData("Host key verification failed.", 0, "Run 'ssh a' once")]
    [InlineData(
        "Host key for a has changed and you have requested strict checking.\nHost key verification failed.",
        0,
        "ssh-keygen -R"
    )]
    [InlineData("me@a: Permission denied (publickey).", 0, "ssh-copy-id a")]
    [InlineData($"me@jump: Permission denied (publickey).\n{Dropped}", 0, "ssh-copy-id")]
    [InlineData("ssh: Could not resolve hostname a: Name or service not known", 0, "host's name")]
    [InlineData($"channel 0: open failed: connect failed: Name or service not known{ViaJump}", 0, "host's name")]
    [InlineData($"channel 0: open failed: administratively prohibited: open failed{ViaJump}", 0, "AllowTcpForwarding")]
    [InlineData("ssh: Could not resolve hostname a: Temporary failure in name resolution", 10, "DNS")]
    [InlineData("ssh: connect to host a port 22: Connection timed out", 10, "host is running")]
    [InlineData($"channel 0: open failed: connect failed: Connection refused{ViaJump}", 10, "host is running")]
    [InlineData(Dropped, 30, "MaxStartups")]
    [InlineData("Connection timed out during banner exchange", 10, "host is running")]
    [InlineData("command-line: line 0: Bad configuration option: x", 0.5, "'ssh a sh -c true'")]
    public void Cause_IsQuoted_WithItsRemedy_AndRetriedIfItMayPass(string said, double seconds, string remedy)
    {
        string[] lines = ["Warning: remote port forwarding failed for listen port 8000", .. said.Split('\n')];

        RemoteShellException error = RemoteShellException.Of(Ssh, "a", 255, lines, hasAnswered: false);

        Assert.StartsWith($"ssh exited with code 255: {lines[1]}", error.Message, StringComparison.Ordinal);
        Assert.Contains(remedy, error.Message, StringComparison.Ordinal);
        Assert.Equal(seconds, error.RetryFor.TotalSeconds);
        Assert.Equal(seconds > 0, RemoteShellException.Of(Ssh, "a", 255, lines, true).RetryFor == TimeSpan.MaxValue);
        Assert.Equal(TimeSpan.Zero, RemoteShellException.Of(Ssh, "a", 1, lines, hasAnswered: true).RetryFor);
    }

    [Fact]
    public void ManyFailures_AreListedOncePerHostAndReason_UntilTheWorkerRuns()
    {
        StartFailures failures = new();
        for (int i = 0; i < 16; i++)
            failures.Set($"w{i:00}", new PoolStartFailure($"h{i / 2}", "", "It crashed.", "out", ["Boom", "   at X"]));
        failures.Set("w00", null);
        failures.Set("w01", null);

        string[] lines = failures.Describe().Split(Environment.NewLine);

        Assert.Equal("A worker could not be started on h1: It crashed. Its output is in out there: Boom", lines[1]);
        Assert.Equal("2 more failures are in WorkerPool.Report and the log.", Assert.Single(lines[6..]));
    }

    [Fact]
    public void LostWorker_IsExpectedBeyondTheLimit_OnlyDuringAStartThatBeganInTime()
    {
        ManualTime time = new();
        long? startedAt = time.GetTimestamp();
        ExpectedWorkers expected = new(time, TimeSpan.FromMinutes(1), _ => startedAt);
        expected.Expect("w");
        time.Advance(TimeSpan.FromMinutes(2));
        Assert.True(expected.Any);
        startedAt = null;
        Assert.False(expected.Any);
        startedAt = time.GetTimestamp();
        Assert.False(expected.Any);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task UnknownHostKey_IsInTheErrorOfEveryCall_AndIsNotRetried()
    {
        await using Sshd sshd = await Sshd.StartAsync();
        TestLog log = new();
        PoolOptions options = Options(new PoolHost(Sshd.HostA) { Workers = 2 });
        options.RemoteShellArguments = [.. sshd.Arguments, "-o", "StrictHostKeyChecking=yes"];
        await using WorkerPool pool = await WorkerPool.StartAsync(options, log);

        Func<Task>[] calls =
        [
            () => pool.RunAsync(() => Chores.Add(1, 2)),
            async () => await pool.SpawnAsync(() => Chores.Add(1, 2)),
            async () => await pool.MapAsync([1], n => Chores.Add(n, 2)).ToListAsync(),
        ];
        foreach (Func<Task> call in calls)
        {
            Assert.Equal(
                "No member of the pool can accept this job.\nA worker could not be started on 127.0.0.2: ssh exited "
                    + "with code 255: Host key verification failed. Run 'ssh 127.0.0.2' once as this user, check the "
                    + "host's key, and accept it.",
                (await Assert.ThrowsAsync<PoolException>(call)).Message
            );
        }

        Assert.False(log.Has("Retrying"));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task JobThatOnlyAFailedHostCouldRun_NamesThatFailure()
    {
        PoolHost gpu = new("127.0.0.2") { Labels = ["gpu"], Shell = new("sh", ["-c", "echo no room >&2; exit 1"]) };
        await using WorkerPool pool = await WorkerPool.StartAsync(Options(gpu, new PoolHost("localhost")));
        MapOptions needs = new() { Labels = ["gpu"] };

        Exception one = await Assert.ThrowsAsync<JobCodeException>(() => pool.RunAsync(() => Chores.Add(1, 2), needs));
        Exception? map = await Record.ExceptionAsync(async () =>
            _ = (await pool.MapAsync([1], n => Chores.Add(n, 2), needs).SingleAsync()).Result
        );

        Assert.All([one, map], static e => Assert.Matches("(?s)label 'gpu'.*127.0.0.2: .*no room", e?.Message));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task DroppedConnections_AreRetried_AtEveryStep()
    {
        using TempFolder folder = new();
        WorkerProcesses workers = new();
        // The first connection of each step fails: the first start, the upload, and the start after it.
        string script = $"""
            export HOME={folder}; echo >>{folder["calls"]}
            case $(wc -l <{folder["calls"]}) in 1|3|6) echo '{Dropped}' >&2; exit 255;; esac; exec sh -c "$2"
            """;
        TestLog log = new();
        PoolOptions options = Options(new PoolHost("127.0.0.2") { Shell = new("sh", ["-c", script, workers.Tag]) });
        options.Arguments = [workers.Tag];
        await using (WorkerPool pool = await WorkerPool.StartAsync(options, log))
        {
            Assert.Equal((1, 0), (pool.Report.Started.Count, pool.Report.Failures.Count));
            Assert.Equal(3, log.CountOf("Retrying the start"));
            Assert.DoesNotContain(log.Entries, static e => e.Event == "LogFailed" && e.Level == LogLevel.Warning);
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task StopDuringTheRetries_ReportsWhatSshSaid()
    {
        TestLog log = new();
        await using WorkerPool pool = await WorkerPool.StartAsync(Options(), log);
        PoolHost host = new("127.0.0.2") { Shell = new("sh", ["-c", $"echo '{Dropped}' >&2; exit 255"]) };
        Task<PoolStartReport> start = pool.StartWorkersAsync([host]);
        await log.UntilAsync("Retrying the start");

        await pool.StopAsync().WaitAsync(Wait.Limit);

        Assert.EndsWith(Dropped, Assert.Single((await start).Failures).Reason, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task ControlMaster_InTheUsersConfiguration_MakesNoSshOfThePoolCarryAnother()
    {
        await using Sshd sshd = await Sshd.StartAsync();
        using TempFolder folder = new();
        await File.AppendAllTextAsync(sshd.Arguments[^1], $"ControlMaster auto\nControlPath {folder["socket"]}\n");
        PoolOptions options = Options(new PoolHost(Sshd.HostA) { Workers = 2 });
        options.RemoteShellArguments = sshd.Arguments;
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            Assert.Equal(2, pool.Report.Started.Count);
            Assert.Empty(Directory.GetFileSystemEntries(folder.Path));
        }

        await sshd.WhenIdleAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task OptionsForInteractiveUse_InTheUsersConfiguration_StopNoWorker()
    {
        await using Sshd sshd = await Sshd.StartAsync();
        await File.AppendAllTextAsync(
            sshd.Arguments[^1],
            $"""
            RemoteCommand tmux new -A
            RequestTTY force
            PermitLocalCommand yes
            LocalCommand read line
            LocalForward 127.0.0.1:{sshd.Port} 127.0.0.1:{sshd.Port}
            RemoteForward {sshd.Port} 127.0.0.1:{sshd.Port}
            ExitOnForwardFailure yes
            SessionType none
            StdinNull yes
            ForkAfterAuthentication yes
            IgnoreUnknown UseKeychain
            UseKeychain yes

            """
        );
        PoolOptions options = Options(new PoolHost(Sshd.HostA) { Workers = 2 });
        options.RemoteShellArguments = ["-F", sshd.Arguments[^1]];
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            Assert.Empty(pool.Report.Failures);
            Assert.Equal(3, await pool.RunAsync(() => Math.Max(2, 3)));
        }

        await sshd.WhenIdleAsync();
    }

    private static PoolOptions Options(params PoolHost[] hosts) =>
        new()
        {
            Name = "ssh",
            Host = "127.0.0.1",
            Hosts = hosts,
            StartTimeout = Wait.Limit,
        };
}
