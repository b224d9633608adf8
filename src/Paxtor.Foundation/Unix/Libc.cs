using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Paxtor.Foundation.Unix;

/// <summary>
/// The functions of the C library, without any check. Only the wrappers in this folder import others. Numbers are those
/// of Linux.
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

    [LibraryImport("libc", EntryPoint = "personality")]
    public static partial int Personality(int value);

    [LibraryImport("libc", EntryPoint = "getpgid")]
    public static partial int GroupOf(int processId);

    [LibraryImport("libc", EntryPoint = "sigaction")]
    public static partial int ChangeSignalAction(int signal, nint action, Span<nint> previous);

    [LibraryImport("libc", EntryPoint = "sigtimedwait")]
    public static partial int WaitForSignal(ReadOnlySpan<ulong> set, nint about, ReadOnlySpan<long> timeout);

    [LibraryImport("libc", EntryPoint = "signal")]
    public static partial nint SetSignalHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "waitid")]
    public static unsafe partial int WaitAny(int kind, int id, int* about, int options);

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Execute(string program, string?[] arguments);

    [LibraryImport("libc", EntryPoint = "signalfd", SetLastError = true)]
    public static partial int SignalDescriptor(int descriptor, ReadOnlySpan<ulong> set, int flags);

    [LibraryImport("libc", EntryPoint = "__libc_current_sigrtmin")]
    public static partial int FirstRealTimeSignal();

    [LibraryImport("libc", EntryPoint = "tcgetpgrp")]
    public static partial int ForegroundGroup(int terminal);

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

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    public static partial int Fsync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    public static partial int Fdatasync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    public static partial int ControlFile(SafeFileHandle file, int command);

    [LibraryImport("libc", EntryPoint = "fchown")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int ChangeOwner(SafeFileHandle file, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Link(string existing, string added);

    [LibraryImport("libc", EntryPoint = "fallocate")]
    public static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    public static partial int ControlDevice(int descriptor, nuint request);

    [LibraryImport("libc", EntryPoint = "dup")]
    public static partial int Duplicate(int descriptor);

    [LibraryImport("libc", EntryPoint = "dup2")]
    public static partial int DuplicateTo(int from, int to);

    [LibraryImport("libc", EntryPoint = "lseek")]
    public static partial long Seek(SafeFileHandle file, long offset, int from);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true)]
    public static partial int Open(ReadOnlySpan<byte> path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "mkdir", SetLastError = true)]
    public static partial int MakeDirectory(ReadOnlySpan<byte> path, uint mode);

    [LibraryImport("libc", EntryPoint = "pipe2", SetLastError = true)]
    public static partial int CreatePipe(Span<int> ends, int flags);

    [LibraryImport("libc", EntryPoint = "memfd_create", SetLastError = true)]
    public static partial int CreateInMemory(ReadOnlySpan<byte> name, uint flags);

    [LibraryImport("libc", EntryPoint = "fgetxattr")]
    public static partial nint GetAttribute(SafeFileHandle file, ReadOnlySpan<byte> name, out long value, nint size);

    [LibraryImport("libc", EntryPoint = "fsetxattr")]
    public static partial int SetAttribute(
        SafeFileHandle file,
        ReadOnlySpan<byte> name,
        in long value,
        nint size,
        int flags
    );

    [LibraryImport("libc", EntryPoint = "access")]
    public static partial int Access(ReadOnlySpan<byte> path, int mode);

    [LibraryImport("libc", EntryPoint = "open")]
    public static partial int Open(ReadOnlySpan<byte> path, int flags);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    public static partial int LockFile(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "poll")]
    public static partial int Poll(ref PollEntry entries, nuint count, int timeoutMs);

    /// <summary>
    /// Reads a clock. The call is short and does not block, so the transition of the garbage collector can be
    /// suppressed.
    /// </summary>
    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [SuppressGCTransition]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int ReadClock(int clock, out TimeSpec time);

    [LibraryImport("libc", EntryPoint = "eventfd")]
    public static partial int CreateEvent(uint count, int flags);

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    public static partial int EpollCreate(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    public static partial int EpollControl(int port, int operation, SafeHandle socket, ref byte registration);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    public static partial int EpollWait(int port, ref byte events, int maxEvents, int milliseconds);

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

    /// <summary>The C structure <c>timespec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct TimeSpec
    {
        public nint Seconds;
        public nint Nanoseconds;
    }
}
