using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Paxtor.Foundation.Unix;

/// <summary>
/// The functions of the C library that several classes call, without any check. A function with one caller is imported
/// there. Numbers are those of Linux.
/// </summary>
/// <remarks>
/// <c>open</c>, <c>fcntl</c>, <c>ioctl</c>, <c>prctl</c> and <c>syscall</c> are variadic. Linux passes their optional
/// arguments like any others, but macOS on arm64 expects them on the stack, so there they must be called without.
/// </remarks>
internal static partial class Libc
{
    public const int SIGHUP = 1;
    public const int SIGINT = 2;
    public const int SIGQUIT = 3;
    public const int SIGKILL = 9;
    public const int SIGUSR1 = 10;
    public const int SIGPIPE = 13;
    public const int SIGTERM = 15;
    public const int SIGCHLD = 17;
    public const int SIGCONT = 18;

    /// <summary>The error <c>ESRCH</c>.</summary>
    public const int NoSuchProcess = 3;

    /// <summary>The error <c>EINTR</c>.</summary>
    public const int Interrupted = 4;

    /// <summary><c>O_CLOEXEC</c>, and the same flag of sockets, epoll and signalfd.</summary>
    public const int CloseOnExec = 0x80000;

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    public static partial int Kill(int process, int signal);

    [LibraryImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    public static partial int WaitForChild(int process, out int status, int options);

    [LibraryImport("libc", EntryPoint = "setsid")]
    public static partial int NewSession();

    [LibraryImport("libc", EntryPoint = "getpgrp")]
    public static partial int OwnGroup();

    [LibraryImport("libc", EntryPoint = "prctl")]
    public static partial int ControlProcess(int option, nuint value, nuint unused3, nuint unused4, nuint unused5);

    [LibraryImport("libc", EntryPoint = "prctl", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int ControlProcess(int option, string value, nuint unused3, nuint unused4, nuint unused5);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    public static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    public static partial nint Read(int descriptor, Span<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    public static partial nint Write(int descriptor, ReadOnlySpan<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write")]
    public static partial nint Write(SafeFileHandle file, ReadOnlySpan<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    public static partial int ControlFile(int descriptor, int command, int argument);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    public static partial int ControlFile(SafeFileHandle file, int command, int argument);

    [LibraryImport("libc", EntryPoint = "poll")]
    public static partial int Poll(ref PollEntry entries, nuint count, int timeoutMs);

    /// <summary>Returns the most descriptors that this process may have, <c>ulimit -n</c>. Also on macOS.</summary>
    public static int MaxOpenFiles()
    {
        int resource = OperatingSystem.IsLinux() ? 7 : 8; // RLIMIT_NOFILE
        // Two limits, which have 64 bits each in a 32-bit musl too.
        Span<nuint> limits = stackalloc nuint[4];
        return GetLimit(resource, limits) == 0 ? (int)Math.Min(limits[0], int.MaxValue) : 1024;
    }

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, Span<nuint> limits);

    /// <summary><c>struct pollfd</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct PollEntry
    {
        public int Descriptor;
        public short Wanted;
        public short Result;
    }
}
