using Paxtor.Cli.Printing;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>Sends signals by number, which .NET cannot do, and adopts orphaned processes.</summary>
internal static class PosixSignals
{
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
            _ = Libc.Kill(processId, signal);
    }

    /// <summary>Whether a process exists, or a process group for a negative number.</summary>
    public static bool Exists(int processId) => !OperatingSystem.IsWindows() && Libc.Kill(processId, 0) == 0;

    /// <summary>
    /// Makes this process the parent of each descendant whose own parent ends, instead of the machine's first process.
    /// Linux only.
    /// </summary>
    /// <returns>Whether the kernel supports it.</returns>
    public static bool AdoptOrphans() => Libc.ControlProcess(SetChildSubreaper, 1, 0, 0, 0) == 0;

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
            if (Libc.WaitAny(All, 0, about, NoHang | Exited | NoWait) != 0 || about[at] == 0 || about[at] == own)
                return;
            _ = Libc.WaitForChild(about[at], out _, NoHang);
        }
    }

    /// <summary>Reaps a child that has exited. Linux only.</summary>
    /// <param name="id">The child, or -1 for any.</param>
    /// <param name="waits">Whether to wait until it exits.</param>
    /// <param name="code">Its exit code as a shell reports it.</param>
    /// <returns>Its process id; 0 if it still runs; -1 if there is no such child.</returns>
    public static int Reap(int id, bool waits, out int code)
    {
        int reaped = Libc.WaitForChild(id, out int status, waits ? 0 : NoHang);
        code = ExitCodeOf(status);
        return reaped;
    }

    /// <summary>Converts a status of <c>waitpid</c> to the exit code that a shell reports.</summary>
    public static int ExitCodeOf(int status) =>
        (status & 0x7f) is > 0 and var signal ? ExitCodes.SignalBase + signal : (status >> 8) & 0xff;

    /// <summary>
    /// Stops ignoring SIGCHLD if the caller did, since the kernel then discards the exit codes of children. For
    /// <c>Process</c> to work, this must precede the first use of it, of <c>Console</c> and of signals.
    /// </summary>
    public static void KeepExitCodes()
    {
        const nint Ignored = 1;
        // In struct sigaction, the handler comes first.
        Span<nint> action = stackalloc nint[64];
        if (OperatingSystem.IsLinux() && Libc.ChangeSignalAction(Libc.SIGCHLD, 0, action) == 0 && action[0] == Ignored)
            SetDefault(Libc.SIGCHLD);
    }

    /// <summary>Gives a signal its default action.</summary>
    public static void SetDefault(int signal) => _ = Libc.SetSignalHandler(signal, 0);

    /// <summary>Removes those of a set of blocked signals that are pending, and returns them. Linux only.</summary>
    public static ulong TakePending(ulong set)
    {
        ulong taken = 0;
        while (Libc.WaitForSignal([set, .. new ulong[15]], 0, [0, 0]) is > 0 and var signal)
            taken |= ProgramStart.SetOf(signal);
        return taken;
    }

    /// <summary>Returns whether a descriptor has data, or has been closed at its other end.</summary>
    public static bool IsReadable(int descriptor)
    {
        Libc.PollEntry entry = new() { Descriptor = descriptor, Wanted = Readable };
        return Libc.Poll(ref entry, 1, 0) == 1;
    }

    /// <summary>
    /// Waits until one of two descriptors is readable. A negative one is ignored. May return earlier.
    /// </summary>
    public static void WaitUntilReadable(int first, int second)
    {
        Span<Libc.PollEntry> entries =
        [
            new() { Descriptor = first, Wanted = Readable },
            new() { Descriptor = second, Wanted = Readable },
        ];
        _ = Libc.Poll(ref entries[0], 2, -1);
    }
}
