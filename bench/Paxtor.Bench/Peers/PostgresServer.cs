using System.Diagnostics;
using System.Globalization;
using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Peers;

/// <summary>
/// A new PostgreSQL server on loopback. Durability is at its defaults: each commit waits for the disk.
/// </summary>
internal sealed class PostgresServer : IAsyncDisposable
{
    private const string User = "postgres";

    /// <summary>The most connections. Enough for 256 callers that wait for locks, in each of two processes.</summary>
    public const int Connections = 600;

    /// <summary>The files of the log, of 16 MB each: the default of <c>max_wal_size</c>.</summary>
    private const int LogFiles = 64;

    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(60);
    private readonly string folder = Directory.CreateTempSubdirectory("paxtor-bench-").FullName;
    private readonly string port = FreePorts.Find(1)[0].ToString(CultureInfo.InvariantCulture);
    private readonly string programs;
    private ChildProcess? process;

    private PostgresServer(string programs) => this.programs = programs;

    /// <summary>The processor time of all its processes, also of those that have exited. Needs Linux.</summary>
    public TimeSpan ProcessorTime => ProcessFamily.ProcessorTime(process!.Id);

    /// <summary>Returns the settings of a client, as Npgsql reads them.</summary>
    /// <param name="connections">The most connections that it may open.</param>
    public string ConnectionString(int connections) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"Host=127.0.0.1;Port={port};Username={User};Database={User};Maximum Pool Size={connections}"
        );

    /// <summary>Starts the installed server, and waits until it accepts connections.</summary>
    /// <exception cref="PeerMissingException">None is installed.</exception>
    public static Task<PostgresServer> StartInstalledAsync() =>
        StartAsync(PeerPrograms.PostgresFolder ?? throw new PeerMissingException(PeerPrograms.NoPostgres));

    /// <summary>Starts a server, and waits until it accepts connections.</summary>
    /// <param name="programs">The folder of its programs.</param>
    public static async Task<PostgresServer> StartAsync(string programs)
    {
        PostgresServer server = new(programs);
        try
        {
            await server.StartAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Shuts the server down without waiting for its clients, and starts it again.</summary>
    public async Task RestartAsync()
    {
        await RunAsync(AsUser("pg_ctl", "stop", "-D", folder, "--mode=fast", "--no-wait"));
        await process!.DisposeAsync();
        await ServeAsync();
    }

    /// <summary>Runs an SQL script.</summary>
    public Task RunScriptAsync(string file) => RunClientAsync("-f", file);

    public async ValueTask DisposeAsync()
    {
        if (process is not null)
        {
            process.Terminate();
            await process.DisposeAsync();
        }

        Directory.Delete(folder, recursive: true);
    }

    private async Task StartAsync()
    {
        if (Environment.IsPrivilegedProcess)
            await RunAsync("chown", User, folder);
        await RunAsync(AsUser("initdb", "-D", folder, "-U", User, "-A", "trust", "-E", "UTF8", "--no-sync"));
        await ServeAsync();
        await CreateLogFilesAsync();
    }

    /// <summary>
    /// A server that has been in use recycles the files of its log. A new one would create each of them during the
    /// measurement, while all commits wait.
    /// </summary>
    private Task CreateLogFilesAsync() =>
        RunClientAsync(
            "-c",
            $"SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal() FROM generate_series(1, {LogFiles})",
            "-c",
            "CHECKPOINT"
        );

    private Task RunClientAsync(params string[] arguments) =>
        RunAsync([
            Path.Combine(programs, "psql"),
            "-h",
            "127.0.0.1",
            "-p",
            port,
            "-U",
            User,
            "-v",
            "ON_ERROR_STOP=1",
            "-q",
            .. arguments,
        ]);

    private async Task ServeAsync()
    {
        string[] command = AsUser(
            "postgres",
            "-D",
            folder,
            "-p",
            port,
            "-c",
            "listen_addresses=127.0.0.1",
            "-c",
            "unix_socket_directories=",
            "-c",
            $"max_connections={Connections.ToString(CultureInfo.InvariantCulture)}",
            "-c",
            $"min_wal_size={(16 * LogFiles).ToString(CultureInfo.InvariantCulture)}MB"
        );
        process = ChildProcess.StartQuiet(command[0], command[1..]);
        using CancellationTokenSource limit = new(ReadyTimeout);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
        string[] isReady = [Path.Combine(programs, "pg_isready"), "-h", "127.0.0.1", "-p", port];
        while ((await EndAsync(isReady)).Code != 0)
            await timer.WaitForNextTickAsync(limit.Token);
    }

    /// <summary>Returns a command that does not run as root, which PostgreSQL refuses.</summary>
    private string[] AsUser(string program, params string[] arguments)
    {
        string[] command = [Path.Combine(programs, program), .. arguments];
        return Environment.IsPrivilegedProcess
            ? ["setpriv", $"--reuid={User}", $"--regid={User}", "--clear-groups", .. command]
            : command;
    }

    private static async Task RunAsync(params string[] command)
    {
        (int code, string errors) = await EndAsync(command);
        if (code != 0)
            throw new InvalidOperationException($"{string.Join(' ', command)} ended with code {code}. {errors}");
    }

    private static async Task<(int Code, string Errors)> EndAsync(string[] command)
    {
        ProcessStartInfo start = new(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        using Process process = Process.Start(start)!;
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        string errors = await process.StandardError.ReadToEndAsync();
        await output;
        await process.WaitForExitAsync();
        return (process.ExitCode, errors);
    }
}
