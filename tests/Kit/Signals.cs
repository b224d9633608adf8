using System.Runtime.InteropServices;

namespace Paxtor.Tests;

/// <summary>Sends Linux signals to processes.</summary>
public static partial class Signals
{
    public const int SIGHUP = 1;
    public const int SIGINT = 2;
    public const int SIGQUIT = 3;
    public const int SIGKILL = 9;
    public const int SIGUSR1 = 10;
    public const int SIGTERM = 15;
    public const int SIGCONT = 18;
    public const int SIGSTOP = 19;

    /// <summary>
    /// Sends a signal to a process that must exist, or to the group of a negative id. After <see cref="SIGSTOP"/> to a
    /// process, it waits until that has stopped: its threads run on until the one that got the signal is scheduled.
    /// </summary>
    public static void Send(int process, int signal)
    {
        if (!TrySend(process, signal))
            throw new InvalidOperationException(
                $"Signal {signal} was not sent to process {process}: {Marshal.GetLastPInvokeErrorMessage()}."
            );
        if (signal == SIGSTOP && process > 0 && !SpinWait.SpinUntil(() => HasStopped(process), Wait.Limit))
            throw new TimeoutException($"Process {process} does not stop.");
    }

    /// <summary>Sends a signal to a process that may have exited.</summary>
    /// <returns>Whether the signal was sent.</returns>
    public static bool TrySend(int process, int signal)
    {
        // macOS has other numbers: this SIGSTOP is its SIGCONT.
        Linux.Require("signals");
        // These two mean the tests' own group, and every process of the user.
        return process is 0 or -1
            ? throw new ArgumentOutOfRangeException(nameof(process), process, "This is not the id of a process.")
            : Kill(process, signal) == 0;
    }

    /// <summary>Whether all threads have stopped or exited: the letter after the name in parentheses.</summary>
    private static bool HasStopped(int process)
    {
        try
        {
            return Directory
                .GetDirectories($"/proc/{process}/task")
                .Select(static thread => File.ReadAllText(Path.Combine(thread, "stat")))
                .All(static stat => stat[stat.LastIndexOf(')') + 2] is 'T' or 'Z' or 'X');
        }
        catch (IOException)
        {
            return !Directory.Exists($"/proc/{process}"); // Otherwise only a thread has exited.
        }
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int pid, int signal);
}
