using System.ComponentModel;
using System.Runtime.InteropServices;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// Acts as the init process of a container: runs this program again as a child, relays signals to it, and reaps
/// orphans. As process 1, .NET reaps every child by itself, so the exit codes of a user's programs would be lost.
/// </summary>
internal static class FirstProcess
{
    /// <summary>Whether this is process 1 of Linux.</summary>
    public static bool IsThis => OperatingSystem.IsLinux() && Environment.ProcessId == 1;

    /// <summary>Runs this program with the given arguments, and returns its exit code.</summary>
    public static int Run(string[] args)
    {
        TaskCompletionSource<int> child = new();
        using SignalRelay relay = SignalRelay.To(child.Task, CancellationToken.None);
        // The relay has made .NET install its handler, which it does only once.
        PosixSignals.SetDefault(Libc.SIGCHLD);
        string[] words = [.. Self.Words, .. args];
        int own = new ProgramStart(words[0], words, OwnProcess.Variables()).Run(relay.Starting);
        relay.Started();
        child.SetResult(own);
        while (true)
        {
            int reaped = PosixSignals.Reap(-1, waits: true, out int code);
            if (reaped == own)
                return code;
            if (reaped < 0 && Marshal.GetLastPInvokeError() is not Libc.Interrupted and var error)
                throw new Win32Exception(error);
        }
    }
}
