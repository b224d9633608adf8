using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Runs one command at a time in a shell that stays. So a short command costs no start of a shell, and
/// <c>echo</c> not even a process. What commands print goes to two files without names, which vanish with this process.
/// Not thread-safe.
/// </summary>
internal sealed class ShellSlot : IDisposable
{
    private const int PauseMs = 10;

    /// <summary>The length of an output file at which it is emptied. To empty it each time takes long.</summary>
    private const int KeptBytes = 1 << 20;

    /// <summary>How long a command may clean up after SIGTERM, before SIGKILL.</summary>
    private static readonly TimeSpan Farewell = TimeSpan.FromMilliseconds(500);

    private readonly ManualResetEventSlim never = new();
    private readonly string program;
    private readonly int number;
    private readonly string directory;
    private readonly Action<int, bool>? onGroup;
    private Process? shell;
    private FileStream output = null!;
    private FileStream errors = null!;

    /// <param name="program">The shell.</param>
    /// <param name="number">The number that commands read from <see cref="CommandTemplate.SlotVariable"/>.</param>
    /// <param name="directory">The working directory of commands.</param>
    /// <param name="onGroup">
    /// Called with the id of each process group, and whether the group begins or has ended.
    /// </param>
    public ShellSlot(string program, int number, string directory, Action<int, bool>? onGroup = null)
    {
        this.program = program;
        this.number = number;
        this.directory = directory;
        this.onGroup = onGroup;
    }

    /// <summary>What the last command printed, from the current position.</summary>
    public Stream Output => output;

    /// <summary>What the last command printed to standard error, from the current position.</summary>
    public Stream Errors => errors;

    /// <summary>Runs a command to its end. Blocks.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isSimple">
    /// Whether the shell of the slot can run it directly (<see cref="CommandTemplate.IsSimple"/>).
    /// </param>
    /// <param name="folder">Its working directory. Null for that of the shell.</param>
    /// <param name="timeout">Its maximum time. Then it is ended with its children.</param>
    /// <param name="cancellationToken">Ends the command with its children.</param>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public CommandEnd Run(
        string command,
        bool isSimple,
        string? folder,
        TimeSpan? timeout,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        Process running = shell ??= Start();
        long outputBegin = End(output);
        long errorsBegin = End(errors);
        string line =
            isSimple && folder is null
                ? $"command {command} </dev/null 3>&-\necho $? >&3\n"
                : $"({(folder is null ? "" : $"cd {ByteText.Quote(ByteText.From(folder))} && ")}eval {ByteText.Quote(command)}) </dev/null 3>&-\necho $? >&3\n";
        TimeProvider time = TimeProvider.System;
        DateTimeOffset started = time.GetUtcNow();
        long began = time.GetTimestamp();
        bool timedOut = false;
        string? status;
        // SIGTERM ends the shell, too. Then its output closes, and the read below returns.
        using (cancellationToken.UnsafeRegister(static s => Signal((Process)s!, Libc.SIGTERM), running))
        using (timeout is { } limit ? time.CreateTimer(_ => TimeUp(), null, limit, Timeout.InfiniteTimeSpan) : null)
            status = Ask(running, line);
        TimeSpan ran = time.GetElapsedTime(began);
        int code;
        if (status is null)
        {
            // The command may also have killed the shell by itself: kill -9 $$.
            code = End();
            cancellationToken.ThrowIfCancellationRequested();
        }
        else
        {
            code = int.Parse(status, NumberStyles.None, CultureInfo.InvariantCulture);
        }

        output.Position = outputBegin;
        errors.Position = errorsBegin;
        return new CommandEnd(code, timedOut, started, ran);

        void TimeUp()
        {
            timedOut = true;
            Signal(running, Libc.SIGTERM);
        }
    }

    public void Dispose()
    {
        if (shell is not null)
        {
            // What a command has left in the background goes on, as after any shell.
            shell.StandardInput.Close();
            shell.WaitForExit();
            Forget();
        }

        never.Dispose();
    }

    private static string? Ask(Process shell, string line)
    {
        try
        {
            shell.StandardInput.Write(line);
            shell.StandardInput.Flush();
        }
        catch (IOException)
        {
            // The shell was killed between two commands. The end of its output says the same.
        }

        return shell.StandardOutput.ReadLine();
    }

    /// <summary>Returns the end of a file, where the next output begins. Empties it if it is long.</summary>
    private static long End(FileStream file)
    {
        long length = file.Length;
        if (length < KeptBytes)
            return length;
        file.SetLength(0);
        return 0;
    }

    private static void Signal(Process shell, int signal) => PosixSignals.Send(-shell.Id, signal);

    /// <summary>Ends what is left of the shell and its command.</summary>
    /// <returns>The exit code of the shell.</returns>
    private int End()
    {
        Process ending = shell!;
        Signal(ending, Libc.SIGTERM);
        ending.WaitForExit();
        for (int i = 0; i < Farewell.TotalMilliseconds / PauseMs && PosixSignals.Exists(-ending.Id); i++)
            never.Wait(PauseMs);
        Signal(ending, Libc.SIGKILL);
        int code = ending.ExitCode;
        Forget();
        return code;
    }

    private void Forget()
    {
        onGroup?.Invoke(shell!.Id, false);
        shell!.Dispose();
        shell = null;
    }

    /// <summary>Starts the shell in a new session, so that signals of the terminal do not reach its commands.</summary>
    private Process Start()
    {
        ProcessStartInfo info = new("setsid", [program])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            StandardInputEncoding = Encoding.Latin1,
            StandardOutputEncoding = Encoding.Latin1,
            WorkingDirectory = directory,
        };
        Credentials.RemoveFrom(info);
        info.Environment[CommandTemplate.SlotVariable] = number.ToString(CultureInfo.InvariantCulture);
        output?.Dispose();
        errors?.Dispose();
        string files = Directory.CreateTempSubdirectory("paxtor-").FullName;
        try
        {
            string outputFile = Path.Combine(files, "out");
            string errorsFile = Path.Combine(files, "err");
            output = Open(outputFile);
            errors = Open(errorsFile);
            Process started;
            try
            {
                started = Process.Start(info)!;
            }
            catch (Win32Exception e)
            {
                throw new PaxtorConfigurationException(
                    $"Commands require the programs 'setsid' and '{program}' on this machine: {e.Message}",
                    e
                );
            }

            onGroup?.Invoke(started.Id, true);
            string ready =
                $"exec 3>&1 >>{ByteText.Quote(ByteText.From(outputFile))} 2>>{ByteText.Quote(ByteText.From(errorsFile))}\necho >&3\n";
            if (Ask(started, ready) is null)
            {
                started.WaitForExit();
                throw new PaxtorConfigurationException(
                    $"The shell '{program}' exited with code {started.ExitCode} instead of running a command."
                );
            }

            return started;
        }
        finally
        {
            Directory.Delete(files, recursive: true);
        }
    }

    private static FileStream Open(string path) =>
        new(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
}

/// <summary>How a command ended.</summary>
/// <param name="Code">Its exit code, as a shell reports it: 128 + n for signal n.</param>
/// <param name="TimedOut">Whether it was ended after its time.</param>
/// <param name="Started">The time of its start.</param>
/// <param name="Ran">How long it ran.</param>
internal sealed record CommandEnd(int Code, bool TimedOut, DateTimeOffset Started, TimeSpan Ran)
{
    /// <summary>Whether it succeeded.</summary>
    public bool IsGood => Code == 0 && !TimedOut;
}
