using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Paxtor;
using static PoolApp.Tour;

namespace PoolApp;

/// <summary>Local workers. Each process that must exit holds a connection, whose end shows that it has.</summary>
internal static partial class LocalTour
{
    private const string Awkward = "it's \"a b\" %PATH% $HOME ü\\";

    private static readonly string Self = typeof(LocalTour).Assembly.Location;

    public static async Task RunAsync()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        string port = $"{((IPEndPoint)listener.LocalEndpoint).Port}";
        await using (WorkerPool pool = await StartAsync(workers: 2))
        {
            await RemoteTour.UseAsync(pool, pool.Report.Started);
            // A worker that is slow to crash may still send the runtime's report to the error output of its jobs.
            JobOptions there = new() { Node = pool.Report.Started[0], Error = TextWriter.Null };
            Expect($"{Awkward}|{Awkward}|a b", await pool.RunAsync(() => Surroundings()));
            if (!OperatingSystem.IsMacOS())
                await CheckProgramsAsync(pool, listener, port);

            Task waits = pool.RunAsync(() => RunChild(Self, port), there);
            using (Socket child = await listener.AcceptSocketAsync())
            {
                JobLostException lost = await ThrowsAsync<JobLostException>(pool.RunAsync(() => Crash(), there));
                Expect(true, lost.Message.Contains("has had enough", StringComparison.Ordinal));
                await ThrowsAsync<JobLostException>(waits);
                await WhenGoneAsync(child);
            }

            // Its replacement.
            await pool.SpawnAsync(() => RunChild(Self, port), there);
            using Socket last = await listener.AcceptSocketAsync();
            Expect(2, pool.Members.Count(static m => m is { Kind: PoolMemberKind.Worker, Reported: not null }));
            await pool.StopAsync();
            await WhenGoneAsync(last);
        }

        using Process master = Start(Self, "doomed", port);
        using Socket worker = await listener.AcceptSocketAsync();
        using Socket program = await listener.AcceptSocketAsync();
        // There the system must end it, without its help.
        if (OperatingSystem.IsWindows())
        {
            using Process frozen = Process.GetProcessById(BitConverter.ToInt32(await File.ReadAllBytesAsync("worker")));
            Expect(0, Suspend(frozen.SafeHandle));
        }

        master.Kill();
        await Task.WhenAll(WhenGoneAsync(worker), WhenGoneAsync(program));
        Console.WriteLine("passed");
    }

    public static async Task BeDoomedAsync(string port)
    {
        await using WorkerPool pool = await StartAsync(workers: 1);
        await File.WriteAllBytesAsync("worker", BitConverter.GetBytes(await pool.RunAsync(() => ProcessId())));
        await Task.WhenAll(pool.RunAsync(() => HoldAsync(port)), pool.RunAsync(() => RunChild(Self, port)));
    }

    public static async Task BeChildAsync(string port)
    {
        if (port == "none")
        {
            Console.Write("out ü");
            Console.Error.Write("error");
            return;
        }

        // Like a daemon, which the worker's process group does not cover.
        if (OperatingSystem.IsLinux())
            Expect(Environment.ProcessId, NewSession());
        await HoldAsync(port);
    }

    /// <summary>Returns only when the tour has exited.</summary>
    public static async Task HoldAsync(string port)
    {
        using Socket tour = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await tour.ConnectAsync(IPEndPoint.Parse($"127.0.0.1:{port}"));
        await WhenGoneAsync(tour);
    }

    public static string Surroundings() =>
        $"{Environment.GetCommandLineArgs()[1]}|{Environment.GetEnvironmentVariable("TOUR")}|"
        + Path.GetFileName(Environment.CurrentDirectory);

    public static void RunChild(string program, string port)
    {
        using Process child = Start(program, "child", port);
        child.WaitForExit();
    }

    public static void Ignore(string program, string port, CancellationToken ignored) => RunChild(program, port);

    public static int ProcessId() => Environment.ProcessId;

    public static void Crash() => Environment.FailFast("The job has had enough.");

    private static async Task CheckProgramsAsync(WorkerPool pool, TcpListener listener, string port)
    {
        using StringWriter output = new();
        using StringWriter error = new();
        await pool.RunAsync(() => RunChild(Self, "none"), new JobOptions { Output = output, Error = error });
        Expect(("out ü", "error"), (output.ToString(), error.ToString()));

        using CancellationTokenSource stop = new();
        Task job = pool.RunAsync(() => Ignore(Self, port, stop.Token));
        using Socket child = await listener.AcceptSocketAsync();
        await stop.CancelAsync();
        await WhenGoneAsync(child);
        // This would throw if the job had been given up, and only its worker's exit had killed the program.
        await job;
    }

    private static async Task<WorkerPool> StartAsync(int workers)
    {
        PoolOptions options = new()
        {
            Hosts = [new PoolHost("localhost", 4) { Workers = workers }],
            Arguments = [Awkward],
            Environment = new Dictionary<string, string> { ["TOUR"] = Awkward },
            WorkingDirectory = Directory.CreateDirectory("a b").FullName,
            FilesDirectory = ".",
            JobExitTimeout = TimeSpan.Zero,
        };
        WorkerPool pool = await WorkerPool.StartAsync(Patient(options));
        Expect("", string.Concat(pool.Report.Failures.Select(Describe)));
        return pool;
    }

    private static Process Start(params string[] arguments)
    {
        string root = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
        return Process.Start(Path.Combine(root, "dotnet"), ["exec", .. arguments]);
    }

    /// <summary>Windows resets the connections of a killed process, and Unix closes them.</summary>
    private static async Task WhenGoneAsync(Socket other) =>
        await ((Task)other.ReceiveAsync(new byte[1])).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    [LibraryImport("libc", EntryPoint = "setsid")]
    private static partial int NewSession();

    [LibraryImport("ntdll", EntryPoint = "NtSuspendProcess")]
    private static partial int Suspend(SafeHandle process);
}
