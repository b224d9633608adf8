using System.Diagnostics;
using System.Text;
using Npgsql;

namespace Paxtor.Tests.PostgreSql;

/// <summary>A real PostgreSQL server on the loopback address, with a new database.</summary>
public sealed class PostgreSqlServer : IDisposable
{
    /// <summary>Never started. Servers copy its data directory, which is far cheaper than running initdb.</summary>
    private static readonly Lazy<PostgreSqlServer> Template = new(static () =>
    {
        PostgreSqlServer template = new(fromTemplate: false);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => template.Dispose();
        return template;
    });

    private readonly TempFolder folder = new();
    private readonly StringBuilder output = new();
    private Process? process;

    public PostgreSqlServer()
        : this(fromTemplate: true)
    {
        if (IsInstalled)
            Start();
    }

    /// <summary>Creates the data directory, and does not start.</summary>
    private PostgreSqlServer(bool fromTemplate)
    {
        if (!IsInstalled)
            return;

        // The server refuses to run as root, so another user owns the data.
#pragma warning disable CA1416 // The tests run on Linux only.
        File.SetUnixFileMode(folder.Path, (UnixFileMode)0b111_111_111);
#pragma warning restore CA1416
        if (fromTemplate)
            RunToEnd("cp", "-a", Template.Value.Data, Data);
        else
            RunToEnd("initdb", "-D", Data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "-N");
    }

    private PostgreSqlServer(int original, string[] options)
    {
#pragma warning disable CA1416 // The tests run on Linux only.
        File.SetUnixFileMode(folder.Path, (UnixFileMode)0b111_111_111);
#pragma warning restore CA1416
        RunClientOf(
            original,
            "pg_basebackup",
            ["-D", Data, "--checkpoint=fast", "--no-sync", "--no-manifest", .. options]
        );
        Start();
    }

    /// <summary>If not, a test is skipped when it asks for the <see cref="Port"/>.</summary>
    public static bool IsInstalled => Installed.Has("postgres");

    /// <summary>The id of the postmaster.</summary>
    public int ProcessId => process?.Id ?? throw new InvalidOperationException("The server does not run.");

    public string DataDirectory => Data;

    public int Port
    {
        get
        {
            Installed.Require("postgres");
            return field;
        }
    } = OwnPorts.Take();

    public string ConnectionString => ConnectionStringOf(Port);

    private string Data => folder["data"];

    private string Output
    {
        get
        {
            lock (output)
                return output.ToString();
        }
    }

    public static string ConnectionStringOf(int port, string user = "postgres") =>
        $"Host=127.0.0.1;Port={port};Username={user};Database=postgres";

    /// <summary>Starts the server again, with its data. Returns when it answers.</summary>
    public void Start()
    {
        process = Run(
            "postgres",
            ["-D", Data, "-p", $"{Port}", "-h", "127.0.0.1", "-k", "", "-c", "fsync=off", "-c", "shared_buffers=16MB"]
        );
        using NpgsqlDataSource source = NpgsqlDataSource.Create(ConnectionString + ";Pooling=false");
        long begin = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                source.OpenConnection().Dispose();
                return;
            }
            catch (NpgsqlException e)
            {
                if (process.HasExited || Stopwatch.GetElapsedTime(begin) > Wait.Limit)
                    throw new InvalidOperationException($"PostgreSQL does not start: {Output}", e);
                process.WaitForExit(50);
            }
        }
    }

    /// <summary>Ends all processes of the server at once. Its next start recovers, as after a crash.</summary>
    public void Kill()
    {
        if (process is not { } killed)
            return;
        process = null;
        if (!killed.HasExited)
            Signals.Send(killed.Id, Signals.SIGQUIT);
        killed.WaitForExit();
        killed.Dispose();
    }

    /// <summary>Sends a signal that ends the server, and waits for that.</summary>
    public void Stop(int signal)
    {
        Signals.Send(ProcessId, signal);
        process!.WaitForExit();
        Kill();
    }

    /// <summary>Starts a server with its own system identifier. All others of a test program share one.</summary>
    public static PostgreSqlServer Unrelated()
    {
        PostgreSqlServer server = new(fromTemplate: false);
        server.Start();
        return server;
    }

    /// <summary>Starts a server on a copy of the data directory of the one at a port.</summary>
    /// <param name="port">The port of the original.</param>
    /// <param name="options">Further options of pg_basebackup.</param>
    public static PostgreSqlServer CopyOf(int port, params string[] options) => new(port, options);

    /// <summary>Runs a client program of PostgreSQL, such as pg_dump, as the administrator.</summary>
    public void RunClient(string program, params string[] arguments) => RunClientOf(Port, program, arguments);

    /// <summary>Runs a statement as the administrator, and returns its first value.</summary>
    public async Task<object?> ExecuteAsync(string sql)
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(ConnectionString + ";Pooling=false");
        await using NpgsqlCommand command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }

    public void Dispose()
    {
        Kill();
        folder.Dispose();
    }

    private Process Run(string program, params IReadOnlyList<string> arguments)
    {
        string[] command = Environment.IsPrivilegedProcess
            ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", Installed.Require(program), .. arguments]
            : [Installed.Require(program), .. arguments];
        ProcessStartInfo start = new(command[0], command[1..])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            WorkingDirectory = "/",
        };
        Process started = Process.Start(start)!;
        started.OutputDataReceived += Note;
        started.ErrorDataReceived += Note;
        started.BeginOutputReadLine();
        started.BeginErrorReadLine();
        return started;
    }

    private void RunClientOf(int port, string program, string[] arguments) =>
        RunToEnd(program, ["-h", "127.0.0.1", "-p", $"{port}", "-U", "postgres", .. arguments]);

    private void RunToEnd(string program, params IReadOnlyList<string> arguments)
    {
        using Process started = Run(program, arguments);
        if (!started.WaitForExit(Wait.Limit))
            started.Kill();
        // Only this overload waits for the end of the output.
        started.WaitForExit();
        if (started.ExitCode != 0)
            throw new InvalidOperationException($"{program} has failed: {Output}");
    }

    private void Note(object sender, DataReceivedEventArgs line)
    {
        lock (output)
            output.AppendLine(line.Data);
    }
}
