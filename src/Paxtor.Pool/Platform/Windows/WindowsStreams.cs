using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Paxtor.Pool.Platform;

/// <summary>
/// The standard streams of a worker on Windows. Native code writes to the descriptors of the C runtime, while .NET and
/// child processes use the standard handles, so both are redirected.
/// </summary>
internal static partial class WindowsStreams
{
    /// <summary>STD_INPUT_HANDLE. Those of descriptors 1 and 2 count down from it.</summary>
    private const int StandardInput = -10;
    private const int Utf8 = 65001;

    /// <summary>Redirects standard output (1) or error (2) to a file, whose handle it takes over.</summary>
    /// <exception cref="IOException">The stream is closed.</exception>
    public static void Redirect(int descriptor, FileStream file)
    {
        SafeFileHandle handle = file.SafeFileHandle;
        int opened = Adopt(handle, flags: 0);
        handle.SetHandleAsInvalid();
        Redirect(descriptor, opened);
        _ = Close(opened);
    }

    /// <summary>Redirects standard output to standard error, and asks programs to print UTF-8.</summary>
    /// <returns>A descriptor of the former standard output.</returns>
    /// <exception cref="IOException">One of them is closed.</exception>
    public static int OutputToError()
    {
        // The console is the worker's own. Without one, programs keep their code page.
        _ = SetConsoleOutputCP(Utf8);
        int old = Duplicate(1);
        Redirect(1, target: 2);
        return old;
    }

    /// <summary>Writes to standard error, without the lock of the console, which a job may hold.</summary>
    public static void WriteError(byte[] bytes)
    {
        try
        {
            using Stream error = Console.OpenStandardError();
            error.Write(bytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // There is no other place to report it, as when the disk is full.
        }
    }

    /// <summary>Writes to standard error, which is this file.</summary>
    /// <returns>The positions of the bytes. The range is empty if a program has written at the same time.</returns>
    public static (long Start, long End) AppendError(SafeFileHandle file, byte[] bytes)
    {
        long start = RandomAccess.GetLength(file);
        WriteError(bytes);
        long end = RandomAccess.GetLength(file);
        return (start, end - start == bytes.Length ? end : start);
    }

    private static void Redirect(int descriptor, int target)
    {
        if (
            target < 0
            || DuplicateTo(target, descriptor) < 0
            || !SetStdHandle(StandardInput - descriptor, HandleOf(descriptor))
        )
            throw new IOException("Standard output or standard error cannot be redirected.");
    }

    [LibraryImport("ucrtbase", EntryPoint = "_get_osfhandle")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    public static partial nint HandleOf(int descriptor);

    [LibraryImport("ucrtbase", EntryPoint = "_close")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    public static partial int Close(int descriptor);

    [LibraryImport("ucrtbase", EntryPoint = "_open_osfhandle")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int Adopt(SafeFileHandle handle, int flags);

    [LibraryImport("ucrtbase", EntryPoint = "_dup")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int Duplicate(int descriptor);

    [LibraryImport("ucrtbase", EntryPoint = "_dup2")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int DuplicateTo(int from, int to);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetStdHandle(int kind, nint handle);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetConsoleOutputCP(int codePage);
}
