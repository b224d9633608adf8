using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Paxtor.Bench.Cloud;

/// <summary>The calls of Linux with which <see cref="CloudMachine"/> injects its delays.</summary>
internal static partial class Kernel
{
    /// <summary>Returns the result of a call, unless it has failed.</summary>
    public static int Check(long result) =>
        result >= 0 ? (int)result : throw new Win32Exception(Marshal.GetLastPInvokeError());

    [LibraryImport("libc", EntryPoint = "unshare", SetLastError = true)]
    public static partial int Unshare(int flags);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    public static partial int Control(int file, nuint request, Span<byte> argument);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    public static partial nint Read(int file, Span<byte> bytes, nint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    public static partial nint Write(int file, ReadOnlySpan<byte> bytes, nint count);

    /// <summary>Takes one descriptor and its events, and a timeout in seconds and nanoseconds.</summary>
    [LibraryImport("libc", EntryPoint = "ppoll", SetLastError = true)]
    public static partial int Poll(Span<int> file, nint count, ReadOnlySpan<long> timeout, nint signals);

    [LibraryImport("libc", EntryPoint = "sched_setscheduler", SetLastError = true)]
    public static partial int SetScheduler(int thread, int policy, in int priority);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    public static partial nint Call(nint number, nint operation, nint flags, ReadOnlySpan<nint> argument);
}
