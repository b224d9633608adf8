using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Cloud;

/// <summary>
/// Runs the benchmark again with a cloud's delays. The kernel applies them to all its processes, so no system is
/// configured for them, and none can avoid them. Files are in memory, so the real disk adds nothing.
/// </summary>
internal static class CloudMachine
{
    public const string Description = "1 ms round trips, 3 ms syncs";
    private const string Variable = "PAXTOR_BENCH_CLOUD";
    private const string Needs = "--cloud needs root on Linux 5.19 or later, for a network namespace of its own.";

    public static bool IsInside => Environment.GetEnvironmentVariable(Variable) is not null;

    /// <summary>Returns the exit code. The calling thread stays in the namespace.</summary>
    public static int Run(string[] arguments)
    {
        if (!OperatingSystem.IsLinux())
            throw new PeerMissingException(Needs);
        try
        {
            SlowLoopback.Enter(TimeSpan.FromMilliseconds(1));
            SlowSyncs.Enter(TimeSpan.FromMilliseconds(3));
        }
        catch (Win32Exception e)
        {
            throw new PeerMissingException($"{Needs} {e.Message}.");
        }
        ProcessStartInfo start = ChildProcess.SelfInfo([], null, arguments);
        start.RedirectStandardInput = start.RedirectStandardOutput = false;
        start.Environment[Variable] = "1";
        DirectoryInfo files = Directory.CreateDirectory($"/dev/shm/paxtor-bench-{Guid.NewGuid():N}");
        start.Environment["TMPDIR"] = files.FullName;
        using Process inner = Process.Start(start)!;
        using PosixSignalRegistration terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, End),
            interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, End);
        inner.WaitForExit();
        files.Delete(recursive: true);
        return inner.ExitCode;

        // Without this process, the others would have neither a network nor a disk.
        void End(PosixSignalContext signal)
        {
            signal.Cancel = true;
            inner.Kill(entireProcessTree: true);
        }
    }

    /// <summary>Returns the median times of a round trip of one byte and of a sync, in milliseconds.</summary>
    public static (double RoundTrip, double Sync) Probe()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using Socket near = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        near.Connect(listener.LocalEndpoint);
        using Socket far = listener.AcceptSocket();
        using FileStream file = File.Create(Path.GetTempFileName(), 1, FileOptions.DeleteOnClose);
        byte[] one = [1];
        return (Median(RoundTrip), Median(() => file.Flush(flushToDisk: true)));

        void RoundTrip()
        {
            near.Send(one);
            far.Receive(one);
            far.Send(one);
            near.Receive(one);
        }
    }

    private static double Median(Action action) =>
        Statistics.Median(
            Enumerable
                .Range(0, 200)
                .Select(_ =>
                {
                    long begun = Stopwatch.GetTimestamp();
                    action();
                    return Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
                })
        );
}
