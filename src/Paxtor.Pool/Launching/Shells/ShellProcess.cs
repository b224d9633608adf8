using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Threading.Channels;
using Paxtor.Foundation.Unix;
using Paxtor.Pool.Workers;
using Paxtor.Sessions;

namespace Paxtor.Pool.Launching;

/// <summary>
/// The process of a shell that starts a worker, on this machine or through the remote shell. Reads what the shell
/// prints. For a <see cref="DirectWorker"/> it is the worker's own process, and reports the same as a shell.
/// </summary>
internal sealed class ShellProcess : IAsyncDisposable
{
    private const int MaxLines = 50;
    private const string Frame = "   at ";

    private static readonly TimeSpan Drain = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly Process process;
    private readonly StreamWriter input;
    private readonly DirectWorker? direct;
    private readonly Queue<string> lines = new();
    private readonly TaskCompletionSource<string?> verdict = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Channel<string> messages = Channel.CreateBounded<string>(
        new BoundedChannelOptions(MaxLines) { FullMode = BoundedChannelFullMode.DropOldest }
    );
    private readonly Task reading;
    private readonly Task begun = Task.CompletedTask;
    private int worker;
    private int exitCode;
    private bool disposed;
    private bool isBelowJob;

    private ShellProcess(Process process, string? id, string begin, DirectWorker? direct)
    {
        this.process = process;
        input = process.StandardInput;
        this.direct = direct;
        if (direct is not null)
        {
            worker = process.Id;
            answered.SetResult();
        }

        if (begin.Length > 0)
            begun = WriteAsync(stream => stream.WriteAsync(Encoding.UTF8.GetBytes(begin)).AsTask(), isLast: false);
        Id = id;
        reading = ReadAsync();
    }

    /// <summary>
    /// The first line that was meant for the master, without its mark. Null if the shell ended without one.
    /// </summary>
    public Task<string?> Verdict => verdict.Task;

    /// <summary>Completes when the worker's process runs, or there is a <see cref="Verdict"/>.</summary>
    public Task Answered => answered.Task;

    /// <summary>
    /// The way in which the worker ended, once <see cref="Ended"/> has completed. The shell has killed the processes
    /// that the worker had started. Null if the shell did not see the end.
    /// </summary>
    public WorkerEnd? WorkerEnd =>
        verdict.Task is { IsCompletedSuccessfully: true, Result: { } said }
        && said.StartsWith(ShellScript.Ended + " ", StringComparison.Ordinal)
        && int.TryParse(said.AsSpan(ShellScript.Ended.Length + 1), out int code)
            ? WorkerEnd.Of(code, LastLines)
            : null;

    /// <summary>Completes when the shell has ended, and all its output was read.</summary>
    public Task Ended => reading;

    /// <summary>
    /// Identifies all processes that the worker has started on this machine. Null for a shell that starts none here.
    /// </summary>
    public string? Id { get; }

    /// <summary>The process id of the worker, on its host. 0 if it is unknown.</summary>
    public int Worker => Volatile.Read(ref worker);

    /// <summary>The exit code. Set when <see cref="Ended"/> has completed.</summary>
    public int ExitCode => Volatile.Read(ref exitCode);

    /// <summary>The last lines that were not meant for the master.</summary>
    public IReadOnlyList<string> LastLines
    {
        get
        {
            lock (gate)
                return [.. lines];
        }
    }

    public static string FileOf(string program) =>
        ProgramPath.Find(program) ?? Path.Combine(AppContext.BaseDirectory, program);

    /// <summary>Starts a shell.</summary>
    /// <param name="program">The program.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="id">See <see cref="Id"/>.</param>
    /// <param name="begin">The text that it reads first from its standard input.</param>
    /// <param name="endsWithMaster">
    /// Whether the worker ends when this process does. Then other nodes get the locks of this process only when the
    /// shell has ended, too: the worker may do what a lock protects.
    /// </param>
    /// <param name="direct">Set if the program is the worker itself. The result owns it.</param>
    /// <exception cref="PoolException">There is no such program.</exception>
    public static ShellProcess Start(
        string program,
        IEnumerable<string> arguments,
        string? id = null,
        string begin = "",
        bool endsWithMaster = false,
        DirectWorker? direct = null
    )
    {
        string file = FileOf(program);
        ProcessStartInfo info = new(file, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        // On Windows, what never prompts gets a hidden console, and so neither a window nor the master's Ctrl+C.
        info.CreateNoWindow = direct is not null || info.ArgumentList.Contains("BatchMode=yes");
        // The application's environment may contain its cluster's secret, which is not for workers.
        foreach (
            string name in info
                .Environment.Keys.Where(static n =>
                    n.StartsWith("PAXTOR", StringComparison.OrdinalIgnoreCase) || n is "DOTNET_STARTUP_HOOKS"
                )
                .ToArray()
        )
            info.Environment.Remove(name);
        SecretVariables.RemoveFrom(info.Environment);
        if (endsWithMaster)
            info.Environment[WitnessProcess.MarkVariable] = WitnessProcess.Mark;

        try
        {
            return new ShellProcess(direct?.Start(info) ?? Process.Start(info)!, id, begin, direct);
        }
        catch (Win32Exception e)
        {
            string why =
                File.Exists(file) || Path.GetFileName(program) != program
                    ? e.Message
                    : $"it is not in PATH. For a file in this directory, write ./{program}";
            throw new PoolException($"'{program}' cannot be run: {why}", e);
        }
    }

    /// <summary>
    /// Writes the shell's standard input. A shell that has ended does not read it. The way in which it ended says why.
    /// </summary>
    public async Task WriteAsync(Func<Stream, Task> write, bool isLast = true)
    {
        await begun.ConfigureAwait(false);
        try
        {
            await write(input.BaseStream).ConfigureAwait(false);
            await input.BaseStream.FlushAsync().ConfigureAwait(false);
            if (isLast)
                input.Close();
        }
        catch (IOException)
        {
            // The pipe is broken because the shell has ended. Its exit code and its output say why.
        }
    }

    /// <summary>
    /// Returns the lines that were meant for the master, one after another, beginning with the <see cref="Verdict"/>.
    /// Null when the shell has ended. For one reader at a time.
    /// </summary>
    public async Task<string?> NextAsync(CancellationToken cancellationToken) =>
        await messages.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false)
            ? await messages.Reader.ReadAsync(cancellationToken).ConfigureAwait(false)
            : null;

    /// <summary>Kills the shell, and on request also the processes that are still below it.</summary>
    public void Kill(bool withChildren)
    {
        lock (gate)
        {
            try
            {
                if (!disposed && !process.HasExited)
                    process.Kill(withChildren);
            }
            catch (Exception e) when (e is AggregateException or Win32Exception or InvalidOperationException)
            {
                // It has just ended, or a process below it belongs to another user (sudo), and cannot be killed.
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        Kill(withChildren: false);
        await reading.ConfigureAwait(false);
        lock (gate)
        {
            disposed = true;
            process.Dispose();
        }
    }

    private async Task ReadAsync()
    {
        Task said = Task.WhenAll(
            ShellLines.ReadAsync(process.StandardOutput.BaseStream, Take),
            ShellLines.ReadAsync(process.StandardError.BaseStream, Take)
        );
        await process.WaitForExitAsync().ConfigureAwait(false);
        // A program that the shell has left behind may hold its output open (ssh's ControlPersist does).
        await said.WaitAsync(Drain, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Volatile.Write(ref exitCode, process.ExitCode);
        if (direct is not null)
        {
            using (direct)
                await direct.CleanUpAsync(process.Id, Keep).ConfigureAwait(false);
            verdict.TrySetResult($"{ShellScript.Ended} {process.ExitCode}");
        }

        answered.TrySetResult();
        verdict.TrySetResult(null);
        messages.Writer.Complete();
    }

    private void Take(string line)
    {
        if (WorkerEnd is not null || !line.StartsWith(ShellScript.Mark + " ", StringComparison.Ordinal))
            Keep(line);
        else if (
            line.AsSpan(ShellScript.Mark.Length + 1) is var said
            && said.StartsWith(ShellScript.Runs + " ", StringComparison.Ordinal)
            && int.TryParse(said[(ShellScript.Runs.Length + 1)..], out int id)
        )
            Begun(id);
        else
            Tell(said.ToString());
    }

    private void Tell(string message)
    {
        messages.Writer.TryWrite(message);
        answered.TrySetResult();
        verdict.TrySetResult(message);
    }

    // The shell's own lines are of no use from now on. Those that follow are the worker's.
    private void Begun(int id)
    {
        Volatile.Write(ref worker, id);
        answered.TrySetResult();
        lock (gate)
            lines.Clear();
    }

    private void Keep(string line)
    {
        lock (gate)
        {
            // In the stack of a job, the lines below its method are always the same, and would displace others.
            isBelowJob = line.StartsWith(Frame, StringComparison.Ordinal) && (isBelowJob || CallsJob(line));
            if (isBelowJob)
                return;
            if (lines.Count == MaxLines)
                lines.Dequeue();
            lines.Enqueue(line);
        }
    }

    /// <summary>
    /// Whether a stack frame is one of those that call a job's method. The console's writer is in their namespace, but
    /// a job calls it, so its frames stand above the job's.
    /// </summary>
    private static bool CallsJob(string frame)
    {
        if (frame.StartsWith(Frame + "Paxtor.Pool.Jobs.JobWriter.", StringComparison.Ordinal))
            return false;
        return frame.StartsWith(Frame + "System.Reflection.MethodInvoker", StringComparison.Ordinal)
            || frame.StartsWith(Frame + "Paxtor.Pool.Jobs.", StringComparison.Ordinal);
    }
}
