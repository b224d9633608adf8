using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Unix;

namespace Paxtor.Foundation.Files;

/// <summary>
/// Makes written data durable, or throws an <see cref="IOException"/> whose HResult is the error of the system.
/// <c>RandomAccess.FlushToDisk</c> and <c>FileStream.Flush(true)</c> return normally when fsync fails.
/// </summary>
/// <remarks>
/// After a failure, write the data again or give it up. The kernel may have marked the pages as clean, so a second sync
/// would succeed without writing them.
/// </remarks>
internal static partial class DiskSync
{
    /// <summary>The system calls of Unix that sync a file.</summary>
    internal enum Call
    {
        Fsync,
        Fdatasync,

        /// <summary><c>F_FULLFSYNC</c> of macOS, where fsync leaves the data in the cache of the drive.</summary>
        FullFsync,
    }

    /// <summary>Writes the buffer of a stream, then syncs the content and the metadata of its file.</summary>
    public static void All(FileStream file)
    {
        file.Flush();
        All(file.SafeFileHandle, file.Name);
    }

    /// <summary>Syncs the content and the metadata of a file. The path is for the message.</summary>
    public static void All(SafeFileHandle file, string path) => Sync(file, path, Call.Fsync);

    /// <summary>Syncs the content and the length of a file. The path is for the message.</summary>
    public static void Data(SafeFileHandle file, string path) =>
        Sync(file, path, OperatingSystem.IsLinux() ? Call.Fdatasync : Call.Fsync);

    /// <summary>
    /// Syncs the names in a directory, after a create, rename or delete. Does nothing on Windows, which relies on the
    /// journal of NTFS.
    /// </summary>
    public static void Directory(string path)
    {
        if (OperatingSystem.IsWindows())
            return;
        using PosixDirectory directory = new(path);
        directory.Sync();
    }

    /// <summary>Makes a call until it is not interrupted. Returns its errno, or 0.</summary>
    internal static int Run(SafeFileHandle file, Call call, Func<SafeFileHandle, Call, int> system)
    {
        while (true)
        {
            int error = system(file, call);
            // EINVAL, ENOTTY and ENOTSUP of macOS: WebDAV, ZFS and SMB have no F_FULLFSYNC.
            if (call == Call.FullFsync && error is 22 or 25 or 45)
                call = Call.Fsync;
            else if (error != Libc.Interrupted)
                return error;
        }
    }

    private static void Sync(SafeFileHandle file, string path, Call call)
    {
        int error = OperatingSystem.IsWindows()
            ? ErrorUnless(FlushFileBuffers(file))
            : Run(file, OperatingSystem.IsMacOS() ? Call.FullFsync : call, CallSystem);
        if (error != 0)
            throw new IOException(
                $"{path} cannot be synced to disk: {Marshal.GetPInvokeErrorMessage(error)} (error {error}). "
                    + "Check the disk and its free space.",
                error
            );
    }

    private static int CallSystem(SafeFileHandle file, Call call)
    {
        const int FullFsyncCommand = 51;
        int result = call switch
        {
            Call.Fdatasync => Libc.Fdatasync(file),
            Call.FullFsync => Libc.ControlFile(file, FullFsyncCommand),
            _ => Libc.Fsync(file),
        };
        return ErrorUnless(result != -1);
    }

    private static int ErrorUnless(bool succeeded) => succeeded ? 0 : Marshal.GetLastPInvokeError();

    [LibraryImport("kernel32", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool FlushFileBuffers(SafeFileHandle file);
}
