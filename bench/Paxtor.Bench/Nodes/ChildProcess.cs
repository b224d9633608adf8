using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Paxtor.Bench.Nodes;

/// <summary>A child process of the benchmark, which ends with it. It reads and prints lines.</summary>
internal sealed partial class ChildProcess : IAsyncDisposable
{
    private const int SIGTERM = 15;
    private const int SIGCONT = 18;
    private const int SIGSTOP = 19;
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(20);
    private static readonly List<ChildProcess> Running = [];
    private readonly Process process;
    private Task<string> errors = Task.FromResult("");

    private ChildProcess(Process process)
    {
        this.process = process;
        lock (Running)
            Running.Add(this);
    }

    /// <summary>The id that the operating system has given it.</summary>
    public int Id => process.Id;

    /// <summary>The processor time of all running child processes, user and system.</summary>
    public static TimeSpan ProcessorTime()
    {
        lock (Running)
        {
            TimeSpan sum = default;
            foreach (ChildProcess child in Running)
            {
                if (!child.process.HasExited)
                    sum += child.OwnProcessorTime;
            }

            return sum;
        }
    }

    /// <summary>The processor time of this child process, user and system.</summary>
    public TimeSpan OwnProcessorTime
    {
        get
        {
            process.Refresh();
            return process.TotalProcessorTime;
        }
    }

    /// <summary>Starts this program with other arguments.</summary>
    public static ChildProcess StartSelf(string? secret, params string[] arguments) =>
        new(Process.Start(SelfInfo([], secret, arguments))!);

    /// <summary>
    /// Starts another program, which starts this one. Shows the standard error only if a reply is missing.
    /// </summary>
    /// <param name="outer">The other program with its arguments. Those of this program follow.</param>
    /// <param name="secret">The cluster's secret, or null.</param>
    /// <param name="arguments">The arguments for this program.</param>
    public static ChildProcess StartSelfUnder(string[] outer, string? secret, params string[] arguments)
    {
        ProcessStartInfo start = SelfInfo(outer, secret, arguments);
        start.RedirectStandardError = true;
        Process process = Process.Start(start)!;
        return new ChildProcess(process) { errors = process.StandardError.ReadToEndAsync() };
    }

    public static ProcessStartInfo SelfInfo(string[] outer, string? secret, string[] arguments)
    {
        string program = Environment.ProcessPath!;
        string[] self =
            Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(ChildProcess).Assembly.Location] : [];
        string[] command = [.. outer, program, .. self, .. arguments];
        ProcessStartInfo start = new(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment[Target.SecretVariable] = secret;
        return start;
    }

    /// <summary>Starts another program that reads and prints lines.</summary>
    public static ChildProcess Start(string program, params string[] arguments) =>
        new(
            Process.Start(
                new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true }
            )!
        );

    /// <summary>Starts another program, and ignores its output.</summary>
    public static ChildProcess StartQuiet(string program, params string[] arguments)
    {
        Process process = Process.Start(
            new ProcessStartInfo(program, arguments)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        process.OutputDataReceived += static (_, _) => { };
        process.ErrorDataReceived += static (_, _) => { };
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return new ChildProcess(process);
    }

    /// <summary>Sends a line.</summary>
    public async Task TellAsync(string line)
    {
        await process.StandardInput.WriteLineAsync(line);
        await process.StandardInput.FlushAsync();
    }

    /// <summary>Reads the next line that it prints.</summary>
    public async Task<string> ReadAsync() =>
        await process.StandardOutput.ReadLineAsync()
        ?? throw new InvalidOperationException(
            $"The process {process.StartInfo.ArgumentList.FirstOrDefault()} ended without an answer. {await errors}"
        );

    /// <summary>Sends a line and reads one.</summary>
    public async Task<string> AskAsync(string line)
    {
        await TellAsync(line);
        return await ReadAsync();
    }

    /// <summary>Sends SIGKILL, and does not wait.</summary>
    public void Kill() => process.Kill();

    /// <summary>Sends SIGTERM, and does not wait.</summary>
    public void Terminate() => Send(SIGTERM);

    /// <summary>Pauses the process.</summary>
    public void Pause() => Send(SIGSTOP);

    /// <summary>Continues the process.</summary>
    public void Resume() => Send(SIGCONT);

    public Task EndedAsync() => process.WaitForExitAsync();

    /// <summary>Closes its input and waits for its end. Kills it if it does not end.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (Running)
            Running.Remove(this);
        process.StandardInput.Close();
        using CancellationTokenSource limit = new(ExitTimeout);
        try
        {
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            await process.WaitForExitAsync();
        }

        process.Dispose();
    }

    private void Send(int signal)
    {
        if (SendSignal(process.Id, signal) != 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);
}
