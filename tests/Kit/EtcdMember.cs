using System.Diagnostics;
using System.Text;

namespace Paxtor.Tests;

/// <summary>A real etcd process on the loopback address.</summary>
public sealed class EtcdMember(string name, string directory, int clientPort, int peerPort, IReadOnlyList<string> more)
    : IDisposable
{
    private readonly StringBuilder output = new();
    private Process? process;

    public string Name => name;

    public string Scheme { get; init; } = "http";

    /// <summary>The program that <see cref="Start"/> runs.</summary>
    public string Program { get; init; } = "etcd";

    public int ClientPort { get; set; } = clientPort;

    public string ClientUrl => $"{Scheme}://127.0.0.1:{ClientPort}";

    public string PeerUrl => $"http://127.0.0.1:{peerPort}";

    public bool Runs => process is { HasExited: false };

    /// <summary>The member's output, for messages of failed tests.</summary>
    public string Output
    {
        get
        {
            lock (output)
                return output.ToString();
        }
    }

    /// <summary>Starts the member, with the data of its last run if there was one.</summary>
    public void Start(string initialCluster)
    {
        ProcessStartInfo start = new(Program) { RedirectStandardError = true, RedirectStandardOutput = true };
        string[] arguments =
        [
            "--name",
            name,
            "--data-dir",
            directory,
            "--listen-client-urls",
            ClientUrl,
            "--advertise-client-urls",
            ClientUrl,
            "--listen-peer-urls",
            PeerUrl,
            "--initial-advertise-peer-urls",
            PeerUrl,
            "--initial-cluster",
            initialCluster,
            "--initial-cluster-state",
            "new",
            "--logger",
            "zap",
            "--log-level",
            "error",
            .. more,
        ];
        // With more threads, a member spends much of its processor time looking for work.
        start.Environment["GOMAXPROCS"] = "1";
        foreach (string argument in arguments)
            start.ArgumentList.Add(argument);
        process = Process.Start(start) ?? throw new InvalidOperationException("etcd was not started.");
        process.OutputDataReceived += Note;
        process.ErrorDataReceived += Note;
        Process started = process;
        process.EnableRaisingEvents = true;
        process.Exited += (_, _) => TellOfEnd(started);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    /// <summary>Kills the member, as a crash would.</summary>
    public void Kill()
    {
        if (process is not { } killed)
            return;
        Resume();
        process = null;
        killed.Kill();
        killed.WaitForExit();
        killed.Dispose();
    }

    /// <summary>Saves a snapshot with etcdctl.</summary>
    public void SaveSnapshot(string file, params string[] flags) => Control([.. flags, "snapshot", "save", file]);

    /// <summary>Runs etcdctl against the member, and returns its output.</summary>
    /// <exception cref="InvalidOperationException">It has failed.</exception>
    public string Control(params string[] arguments) =>
        Run("etcdctl", ["--endpoints", ClientUrl, "--dial-timeout=30s", "--command-timeout=60s", .. arguments]);

    /// <summary>Kills the member and replaces its data. The token decides the id of the cluster.</summary>
    public void RestoreSnapshot(string file, string initialCluster, string token)
    {
        Kill();
        Directory.Delete(directory, recursive: true);
        Run(
            Restorer(),
            "snapshot",
            "restore",
            file,
            $"--name={name}",
            $"--data-dir={directory}",
            $"--initial-cluster={initialCluster}",
            $"--initial-cluster-token={token}",
            $"--initial-advertise-peer-urls={PeerUrl}"
        );
    }

    /// <summary>Pauses the member. Connections to it stay open. Returns when all of its threads have stopped.</summary>
    public void Pause() => Signal(Signals.SIGSTOP);

    /// <summary>Resumes the member.</summary>
    public void Resume() => Signal(Signals.SIGCONT);

    public void Dispose() => Kill();

    /// <summary>etcd 3.4 has no etcdutl, and since 3.6 etcdctl restores no snapshots.</summary>
    private static string Restorer() =>
        Environment
            .GetEnvironmentVariable("PATH")!
            .Split(Path.PathSeparator)
            .Where(static folder => File.Exists(Path.Combine(folder, "etcd")))
            .Take(1)
            .Select(static folder => Path.Combine(folder, "etcdutl"))
            .FirstOrDefault(File.Exists)
        ?? "etcdctl";

    private static string Run(string program, params string[] arguments)
    {
        using Process control = Process.Start(
            new ProcessStartInfo(Installed.Require(program), arguments)
            {
                RedirectStandardError = true,
                RedirectStandardOutput = true,
            }
        )!;
        // The output of the commands that tests use fits into the pipe.
        string errors = control.StandardError.ReadToEnd();
        string printed = control.StandardOutput.ReadToEnd();
        control.WaitForExit();
        return control.ExitCode == 0 ? printed : throw new InvalidOperationException($"{program} has failed: {errors}");
    }

    private void Signal(int signal)
    {
        if (process is { HasExited: false } running)
            Signals.Send(running.Id, signal);
    }

    /// <summary>
    /// Reports a member that ended by itself, since tests that fail without it do not show the reason.
    /// </summary>
    private void TellOfEnd(Process ended)
    {
        if (process == ended)
            Console.Error.WriteLine($"etcd {name} at {ClientUrl} has ended by itself: {Output}");
    }

    private void Note(object sender, DataReceivedEventArgs line)
    {
        lock (output)
            output.AppendLine(line.Data);
    }
}
