using System.Net;
using System.Net.Sockets;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Master;
using Paxtor.Pool.Members;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Pool.WorkerMain;
using Paxtor.Transport;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>Hosts that talk, hang, or cannot reach the master. Their remote shells run the command here.</summary>
public sealed class AwkwardHostTests : IDisposable
{
    private const string Run = "exec sh -c \"$2\"";

    private readonly TempFolder folder = new();
    private readonly WorkerProcesses workers = new();

    [Fact]
    [Trait("Run", "Long")]
    public async Task Start_NoisyLateHangingAndCutOffHosts_EachGetsItsOutcome()
    {
        string go = folder["go"];
        Assert.Equal(0, (await ChildProcess.RunAsync("mkfifo", go)).Code);
        PoolOptions options = Options(
            // More than may start at once.
            Host("127.0.0.2", "sh -c 'sleep 1000; :' \"$0\"; :", WorkerStarts.AtOnce + 1),
            // Its cache is empty, so the program is copied too.
            Host(
                "127.0.0.3",
                $@"export HOME={folder}; printf '\377\376'; printf '%200000s' x; printf '\033]0;x\007' >&2; {Run}"
            ),
            Host("127.0.0.4", $"read x < {go}; {Run}"),
            Host("127.0.0.5", "sed s/127.0.0.1:/127.0.0.9:/ | sh -c \"$2\"")
        );
        options.WaitForAllWorkers = false;
        ProgramCache.Fill(WorkerFiles.OfThisProcess());
        await using WorkerPool pool = await WorkerPool.StartAsync(options).WaitAsync(Wait.Limit);
        Assert.Equal(["odd@127.0.0.3"], pool.Report.Started);

        // The only slot is taken, so the second input needs the late worker.
        (string never, string open) = (folder["never"], folder["open"]);
        await File.WriteAllTextAsync(open, "");
        await using (
            IAsyncEnumerator<JobResult<string, int>> map = pool.MapAsync([never, open], file => Chores.WaitFor(file))
                .GetAsyncEnumerator()
        )
        {
            Task<bool> next = map.MoveNextAsync().AsTask();
            await Wait.UntilAsync(() => File.Exists(Chores.WaitsFor(never)));
            await File.WriteAllTextAsync(go, "\n").WaitAsync(Wait.Limit);
            Assert.True(await next.WaitAsync(Wait.Limit));
            Assert.Equal("odd@127.0.0.4", map.Current.Node);
            await File.WriteAllTextAsync(never, "");
            Assert.True(await map.MoveNextAsync());
        }

        await Wait.UntilAsync(() => pool.Report is { Started.Count: 2, Failures.Count: 1 });
        Assert.Matches(
            @"master at 127.0.0.9, port (\d+) \(127.0.0.9:\1: Connection refused\).*--master-host",
            pool.Report.Failures[0].Reason
        );
        await pool.StopAsync().WaitAsync(Wait.Limit);
        Assert.Equal(WorkerStarts.AtOnce + 1, pool.Report.Failures.Count(static f => f.Host == "127.0.0.2"));
        Assert.Equal("It was not ready yet when the pool stopped.", pool.Report.Failures[0].Reason);
        await workers.GoneAsync();
    }

    [Fact]
    public async Task Lines_AfterBinaryAndEndlessText_AreStillRead()
    {
        List<string> lines = [];
        byte[] noise = [0xFF, 0xFE, 0, .. Enumerable.Repeat((byte)'x', 100_000)];
        await ShellLines.ReadAsync(new MemoryStream([.. noise, .. "\none\r\n\n\atwo"u8]), lines.Add);
        Assert.Equal([16 * 1024, 3, 3], lines.Select(static l => l.Length));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Stop_WhileAHostDoesNotReadTheProgram_LeavesNothing()
    {
        string copying = folder["copying"];
        PoolHost host = Host(
            "127.0.0.2",
            $"case $2 in *'tar -x'*) : > {copying}; sh -c 'sleep 1000; :' \"$0\";; esac; export HOME={folder}; {Run}"
        );
        await using WorkerPool pool = await WorkerPool.StartAsync(Options());
        Task<PoolStartReport> start = pool.StartWorkersAsync([host]);
        await Wait.UntilAsync(() => File.Exists(copying));
        await pool.StopAsync().WaitAsync(Wait.Limit);
        Assert.Single((await start).Failures);
        await workers.GoneAsync();
    }

    [Fact]
    public void Route_DefaultAddressFails_UsesThatOfTheSshClient()
    {
        using TcpListener master = new(IPAddress.Loopback, 0);
        master.Start();
        JoinCredentials credentials = new()
        {
            Pool = "p",
            Network = "n",
            Master = "m@127.0.0.77",
            Endpoint = "127.0.0.77:1",
            Secret = "",
            LifelinePort = ((IPEndPoint)master.LocalEndpoint).Port,
            Limits = PoolLimits.Of(new PoolOptions(), []),
        };
        WorkerSettings chosen = new("w@h", credentials);
        const string connection = "127.0.0.1 50000 127.0.0.2 22";
        Assert.Throws<PoolException>(() => MasterRoute.Find(chosen, connection));
        MasterRoute.Find(WorkerSettings.Read((chosen with { MayGuessMaster = true }).Write()), connection);
        Assert.Equal([IPAddress.Loopback], HostAddresses.Of("127.0.0.77"));
    }

    [Fact]
    public async Task LoginShell_GetsNothingInQuotesThatFishOrCshInterpret()
    {
        string command = RemoteShell.ForLoginShell(@"printf %s 'a!b\\'");
        Assert.Equal(@"sh -c 'echo; printf %s '\''a'\!'b'\\''\\''\'''", command);
        Assert.Equal((0, "\na!b\\\\", ""), await ChildProcess.RunAsync("sh", "-c", command));
    }

    public void Dispose() => folder.Dispose();

    /// <summary>In the script, <c>$0</c> is the tag, and <c>$2</c> the command.</summary>
    private PoolHost Host(string name, string script, int count = 1) =>
        new(name, count) { Workers = count, Shell = new RemoteShell("sh", ["-c", script, workers.Tag]) };

    private PoolOptions Options(params PoolHost[] hosts) =>
        new()
        {
            Name = "odd",
            Host = "127.0.0.1",
            Hosts = hosts,
            Arguments = [workers.Tag],
            StartTimeout = TimeSpan.FromHours(1),
        };
}
