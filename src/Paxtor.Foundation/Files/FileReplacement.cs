using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Paxtor.Foundation.Files;

/// <summary>Renames a file over another one in the same directory, which other programs may be reading.</summary>
/// <remarks>
/// On Windows, <c>File.Move</c> fails while anyone has the target open. A rename with POSIX semantics (NTFS, since
/// Windows 10 1607) succeeds if all readers allow <see cref="FileShare.Delete"/>. For other readers one can only wait.
/// <c>File.Replace</c> is no alternative: it takes several steps, and between them the name does not exist.
/// </remarks>
internal static partial class FileReplacement
{
    /// <summary>The longest wait for readers on Windows.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Replaces a file without waiting for readers.</summary>
    public static void Move(string from, string to)
    {
        try
        {
            File.Move(from, to, overwrite: true);
        }
        catch (Exception e) when (OperatingSystem.IsWindows() && MayBeOpen(e))
        {
            if (!TryPosixRename(Path.GetFullPath(from), Path.GetFullPath(to)))
                throw;
        }
    }

    /// <summary>Replaces a file. On Windows it waits for readers, up to <see cref="LongestWait"/>.</summary>
    /// <exception cref="IOException">The file stayed open. Both files are unchanged.</exception>
    public static Task MoveAsync(string from, string to, CancellationToken cancellationToken)
    {
        // A read-only file is refused with the same error as an open one.
        if (OperatingSystem.IsWindows() && new FileInfo(to) is not { Exists: true, IsReadOnly: true })
            return RetryAsync(() => Move(from, to), to, TimeProvider.System, cancellationToken);
        Move(from, to);
        return Task.CompletedTask;
    }

    /// <summary>Repeats a move for as long as it fails as it does on Windows for an open file.</summary>
    internal static async Task RetryAsync(
        Action move,
        string to,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        long begun = time.GetTimestamp();
        while (true)
        {
            try
            {
                move();
                return;
            }
            catch (Exception e) when (MayBeOpen(e))
            {
                if (time.GetElapsedTime(begun) >= LongestWait)
                    throw new IOException(
                        $"{to} could not be replaced within {LongestWait.TotalSeconds} s, and is unchanged. "
                            + "Another program has it open, or this user is not permitted to delete it. "
                            + "Close that program, or let it open the file with FileShare.Delete.",
                        e
                    );
            }

            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Windows reports an open target as "access denied", and an open source as a sharing violation.</summary>
    private static bool MayBeOpen(Exception error) =>
        error is UnauthorizedAccessException || (error is IOException io && FileErrors.IsInUse(io));

    private static bool TryPosixRename(string from, string to)
    {
        const uint DeleteAccess = 0x10000;
        const int FileRenameInfoEx = 22;
        const int ReplaceWithPosixSemantics = 0x1 | 0x2;
        using SafeFileHandle file = CreateFile(
            from,
            DeleteAccess,
            FileShare.ReadWrite | FileShare.Delete,
            security: 0,
            FileMode.Open,
            flags: 0,
            template: 0
        );

        // FILE_RENAME_INFO: flags, padded to a pointer; a null handle; the bytes of the name; the name and a NUL.
        int lengthAt = 2 * nint.Size;
        ReadOnlySpan<byte> name = MemoryMarshal.AsBytes(to.AsSpan());
        byte[] info = new byte[lengthAt + sizeof(int) + name.Length + sizeof(char)];
        MemoryMarshal.Write(info, ReplaceWithPosixSemantics);
        MemoryMarshal.Write(info.AsSpan(lengthAt), name.Length);
        name.CopyTo(info.AsSpan(lengthAt + sizeof(int)));
        return !file.IsInvalid && SetFileInformationByHandle(file, FileRenameInfoEx, info, info.Length);
    }

    [LibraryImport("kernel32", EntryPoint = "CreateFileW", StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial SafeFileHandle CreateFile(
        string path,
        uint access,
        FileShare share,
        nint security,
        FileMode mode,
        uint flags,
        nint template
    );

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetFileInformationByHandle(
        SafeFileHandle file,
        int kind,
        ReadOnlySpan<byte> info,
        int length
    );
}
