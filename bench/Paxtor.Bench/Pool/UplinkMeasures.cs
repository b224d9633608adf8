using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Pool;

/// <summary>
/// Measures the start of four workers on a host behind a slow uplink, first with an empty cache, then again. The host
/// is a network namespace with an sshd, and the application is this program with all that it references.
/// </summary>
internal static class UplinkMeasures
{
    public const string Title = "Start of four workers on one host over 10 Mbit/s, with TLS";

    // From the range that RFC 2544 reserves for benchmarks.
    private const string Master = "198.18.0.1";
    private const string Host = "198.18.0.2";
    private const string Sshd = "/usr/sbin/sshd";

    /// <summary>The name of the namespace, and of this machine's interface to it.</summary>
    private static readonly string Link = $"uplink{Environment.ProcessId}";

    public static async IAsyncEnumerable<UplinkRow> RunAsync()
    {
        bool canRun = OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && File.Exists(Sshd);
        const string Lack = "uplink needs Linux, root and an sshd: apt-get install openssh-server iproute2";
        if (PeerPrograms.OrSay(canRun ? Sshd : null, Lack) is null)
            yield break;
        string folder = Directory.CreateTempSubdirectory("paxtor-uplink-").FullName;
        // The sshd runs as root, and must not outlast Ctrl+C.
        using PosixSignalRegistration interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ =>
        {
            using Process shell = StartShell(folder, TearDown);
            shell.WaitForExit();
        });
        try
        {
            await ShellAsync(folder, SetUp);
            yield return await MeasureAsync("first", folder);
            yield return await MeasureAsync("second", folder);
        }
        finally
        {
            await ShellAsync(folder, TearDown);
        }
    }

    private static string SetUp =>
        $"""
            set -e
            ip netns add {Link}
            ip link add {Link} type veth peer name eth0 netns {Link}
            ip address add {Master}/30 dev {Link}
            ip link set {Link} up
            ip -n {Link} address add {Host}/30 dev eth0
            ip -n {Link} link set eth0 up
            ip -n {Link} link set lo up
            tc qdisc add dev {Link} root tbf rate 10mbit burst 32kb latency 100ms
            ssh-keygen -q -t ed25519 -N '' -f key
            mkdir -p /run/sshd
            ip netns exec {Link} {Sshd} -f /dev/null -h "$PWD/key" -o "AuthorizedKeysFile $PWD/key.pub" \
                -o StrictModes=no -o PasswordAuthentication=no -o "PidFile $PWD/pid" -o "SetEnv HOME=$PWD"
            until [ -s pid ]; do sleep 0.1; [ $((waited += 1)) -lt 100 ]; done
            """;

    private static string TearDown =>
        $"""
            ip netns pids {Link} | xargs -r kill -KILL
            ip link delete {Link}
            ip netns delete {Link}
            rm -rf "$PWD"
            """;

    private static async Task<UplinkRow> MeasureAsync(string start, string folder)
    {
        PoolOptions options = new()
        {
            Name = "uplink",
            Host = Master,
            Hosts = [new PoolHost(Host, 4) { Workers = 4 }],
            RemoteShellArguments =
            [
                .. "-T -F /dev/null -o BatchMode=yes -o StrictHostKeyChecking=no -o LogLevel=ERROR".Split(' '),
                .. new[] { "-o", "UserKnownHostsFile=/dev/null", "-i", Path.Combine(folder, "key") },
            ],
        };
        long before = SentBytes();
        long begun = TimeProvider.System.GetTimestamp();
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        if (pool.Report.Failures is [var failure, ..])
            throw new InvalidOperationException($"A worker did not start: {failure.Reason}");
        double started = TimeProvider.System.GetElapsedTime(begun).TotalSeconds;
        double[] results = await Task.WhenAll(
            pool.Report.Started.Select(async worker =>
            {
                await pool.RunAsync(() => PoolJobs.Echo(1), new JobOptions { Node = worker });
                return TimeProvider.System.GetElapsedTime(begun).TotalSeconds;
            })
        );
        return new UplinkRow(start, (SentBytes() - before) / 1e6, started, results.Min(), results.Max());
    }

    private static long SentBytes() =>
        long.Parse(File.ReadAllText($"/sys/class/net/{Link}/statistics/tx_bytes"), CultureInfo.InvariantCulture);

    private static Process StartShell(string folder, string script) =>
        Process.Start(new ProcessStartInfo("sh", ["-c", script]) { WorkingDirectory = folder })!;

    private static async Task ShellAsync(string folder, string script)
    {
        using Process shell = StartShell(folder, script);
        await shell.WaitForExitAsync();
        if (shell.ExitCode != 0)
            throw new InvalidOperationException($"This script exited with code {shell.ExitCode}:\n{script}");
    }
}

/// <summary>One start of a pool. The times count from the call of <c>StartAsync</c>.</summary>
/// <param name="Start">Which start it is.</param>
/// <param name="SentMegabytes">All that the master has sent, with the headers of the packets.</param>
/// <param name="StartedSeconds">The time until all workers run.</param>
/// <param name="FirstSeconds">The time to the first result.</param>
/// <param name="AllSeconds">The time until each worker has returned a result.</param>
internal sealed record UplinkRow(
    string Start,
    double SentMegabytes,
    double StartedSeconds,
    double FirstSeconds,
    double AllSeconds
)
{
    public static Column<UplinkRow>[] Columns { get; } =
    [
        new("start", static r => r.Start),
        new("sent MB", static r => r.SentMegabytes, "N2"),
        new("workers run s", static r => r.StartedSeconds, "N1"),
        new("first result s", static r => r.FirstSeconds, "N1"),
        new("all results s", static r => r.AllSeconds, "N1"),
    ];
}
