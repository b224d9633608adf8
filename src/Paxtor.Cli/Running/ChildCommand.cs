using System.ComponentModel;
using System.Diagnostics;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// Runs a command as a child of this process, and relays signals to it. If its lock is lost, the command gets SIGTERM
/// and then SIGKILL, with its descendants. Linux has <see cref="CommandGuard"/> and <see cref="LocalCommand"/> instead.
/// </summary>
/// <remarks>
/// Without a guard, the command survives if this process is killed or stopped, and its background processes survive its
/// exit. On Windows, a command whose lock is lost is killed immediately.
/// </remarks>
internal sealed class ChildCommand(IReadOnlyList<string> command, IReadOnlyDictionary<string, string> environment)
{
    /// <summary>The result if the lock was lost. It is not 79, which a command may also exit with.</summary>
    public const int Lost = int.MinValue;

    private const int NoSuchFile = 2;

    /// <summary>Runs the command to its end.</summary>
    /// <param name="lost">Cancelled when the lock is lost.</param>
    /// <param name="killAfter">The time from the loss to SIGKILL. It must be shorter than the session's margin.</param>
    /// <param name="time">The clock.</param>
    /// <param name="stop">Cancelled when this program must stop, also before the command can get signals.</param>
    /// <returns>The exit code to end with, or <see cref="Lost"/>.</returns>
    /// <exception cref="OperationCanceledException">
    /// This program had to stop before the command was started.
    /// </exception>
    public async Task<int> RunAsync(
        CancellationToken lost,
        TimeSpan killAfter,
        TimeProvider time,
        CancellationToken stop
    )
    {
        stop.ThrowIfCancellationRequested();
        using Process process = new();
        try
        {
            process.StartInfo = StartInfo();
            process.Start();
        }
        catch (Win32Exception e)
        {
            return CannotRun(command[0], e.NativeErrorCode, e.Message);
        }

        int id = process.Id;
        using SignalRelay relay = SignalRelay.To(Task.FromResult(id), stop);
        relay.Starting();
        using ITimer killer = Detached.CreateTimer(time, _ => KillAll(process), null);
        using CancellationTokenRegistration onLost = lost.UnsafeRegister(
            _ =>
            {
                killer.Change(OperatingSystem.IsWindows() ? TimeSpan.Zero : killAfter, Timeout.InfiniteTimeSpan);
                PosixSignals.Send(id, Libc.SIGTERM);
            },
            null
        );
        await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        if (!lost.IsCancellationRequested)
            return process.ExitCode;

        // It may have ended by SIGTERM and left children behind, which would go on without the lock.
        await onLost.DisposeAsync().ConfigureAwait(false);
        KillAll(process);
        return Lost;
    }

    /// <summary>Says that a command cannot be started, and returns the exit code for that.</summary>
    public static int CannotRun(string program, int error, string reason)
    {
        if (error == NoSuchFile && Path.GetFileName(program) == program && File.Exists(program))
            reason = $"it is not in PATH. For the file in this directory, write ./{program}";
        Console.Error.WriteLine(Output.Diagnostic(CannotRunMessage(program, reason)));
        return CannotRunCode(error);
    }

    public static string CannotRunMessage(string program, string reason) => $"paxtor: cannot run '{program}': {reason}";

    public static int CannotRunCode(int error) => error == NoSuchFile ? ExitCodes.NotFound : ExitCodes.CannotRun;

    /// <summary>
    /// Describes a command with this program's environment: without credentials, and with more variables.
    /// </summary>
    private ProcessStartInfo StartInfo()
    {
        string program = ProgramPath.Find(command[0]) ?? throw new Win32Exception(NoSuchFile);
        ProcessStartInfo info = new(Path.GetFullPath(program), command.Skip(1)) { UseShellExecute = false };
        Credentials.RemoveFrom(info);
        foreach ((string name, string value) in environment)
            info.Environment[name] = value;
        return info;
    }

    /// <summary>Kills the command and all that it has started.</summary>
    private static void KillAll(Process process)
    {
        try
        {
            process.Kill(entireProcessTree: true);
        }
        catch (InvalidOperationException)
        {
            // It has ended by itself in the meantime.
        }
        catch (Exception e) when (e is Win32Exception or AggregateException)
        {
            Console.Error.WriteLine(
                $"paxtor: the lock was lost, but the command or one of its children cannot be killed: {e.Message}"
            );
        }
    }
}
