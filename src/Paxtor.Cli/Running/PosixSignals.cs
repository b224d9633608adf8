using System.Runtime.InteropServices;

namespace Paxtor.Cli.Running;

/// <summary>Sends signals by number, which .NET cannot do, and adopts orphaned processes.</summary>
internal static partial class PosixSignals
{
    public const int SIGHUP = 1;
    public const int SIGINT = 2;
    public const int SIGQUIT = 3;
    public const int SIGKILL = 9;
    public const int SIGPIPE = 13;
    public const int SIGTERM = 15;

    /// <summary>The number on Linux.</summary>
    public const int SIGCHLD = 17;

    /// <summary>The number on Linux.</summary>
    public const int SIGCONT = 18;

    private const int SetChildSubreaper = 36;
    private const short Readable = 1;
    private const int All = 0;
    private const int NoHang = 1;
    private const int Exited = 4;
    private const int NoWait = 0x01000000;

    /// <summary>Sends a signal. It is no error if the process is gone already.</summary>
    public static void Send(int processId, int signal)
    {
        if (!OperatingSystem.IsWindows())
            _ = Kill(processId, signal);
    }

    /// <summary>Whether a process exists, or a process group for a negative number.</summary>
    public static bool Exists(int processId) => !OperatingSystem.IsWindows() && Kill(processId, 0) == 0;

    /// <summary>
    /// Whether a file descriptor is a pipe that is no longer read. .NET drops what is written there, without an error.
    /// </summary>
    public static bool IsClosed(int descriptor)
    {
        const short Error = 8;
        PollEntry entry = new() { Descriptor = descriptor };
        return !OperatingSystem.IsWindows() && Poll(ref entry, 1, 0) == 1 && (entry.Result & Error) != 0;
    }

    /// <summary>
    /// Makes this process the parent of each descendant whose own parent ends, instead of the machine's first process.
    /// Linux only.
    /// </summary>
    /// <returns>Whether the kernel supports it.</returns>
    public static bool AdoptOrphans() => Control(SetChildSubreaper, 1, 0, 0, 0) == 0;

    /// <summary>
    /// Reads the exit codes of adopted processes that have ended. Otherwise they would stay in the machine's process
    /// table. Linux only.
    /// </summary>
    /// <param name="own">A child that is left alone, so that its process id stays valid; 0 for none.</param>
    public static unsafe void ReapOrphans(int own)
    {
        // The process id follows three numbers, and is aligned like a pointer.
        int* about = stackalloc int[32];
        int at = nint.Size == 8 ? 4 : 3;
        while (true)
        {
            about[at] = 0;
            if (WaitAny(All, 0, about, NoHang | Exited | NoWait) != 0 || about[at] == 0 || about[at] == own)
                return;
            _ = Wait(about[at], null, NoHang);
        }
    }

    /// <summary>Reaps a child that has exited. Linux only.</summary>
    /// <param name="id">The child, or -1 for any.</param>
    /// <param name="waits">Whether to wait until it exits.</param>
    /// <param name="code">Its exit code as a shell reports it.</param>
    /// <returns>Its process id; 0 if it still runs; -1 if there is no such child.</returns>
    public static unsafe int Reap(int id, bool waits, out int code)
    {
        int status = 0;
        int reaped = Wait(id, &status, waits ? 0 : NoHang);
        code = (status & 0x7f) is > 0 and var signal ? ExitCodes.SignalBase + signal : (status >> 8) & 0xff;
        return reaped;
    }

    /// <summary>Returns whether a descriptor has data, or has been closed at its other end.</summary>
    public static bool IsReadable(int descriptor)
    {
        PollEntry entry = new() { Descriptor = descriptor, Wanted = Readable };
        return Poll(ref entry, 1, 0) == 1;
    }

    /// <summary>
    /// Waits until one of two descriptors is readable. A negative one is ignored. May return earlier.
    /// </summary>
    public static void WaitUntilReadable(int first, int second)
    {
        Span<PollEntry> entries =
        [
            new() { Descriptor = first, Wanted = Readable },
            new() { Descriptor = second, Wanted = Readable },
        ];
        _ = Poll(ref entries[0], 2, -1);
    }

    /// <summary>Returns the id of this process's group.</summary>
    [LibraryImport("libc", EntryPoint = "getpgrp")]
    public static partial int OwnGroup();

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nuint value, nuint unused3, nuint unused4, nuint unused5);

    [LibraryImport("libc", EntryPoint = "waitid")]
    private static unsafe partial int WaitAny(int kind, int id, int* about, int options);

    [LibraryImport("libc", EntryPoint = "waitpid")]
    private static unsafe partial int Wait(int id, int* status, int options);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollEntry entry, nuint count, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int pid, int sig);

    private struct PollEntry
    {
        public int Descriptor;
        public short Wanted;
        public short Result;
    }
}
