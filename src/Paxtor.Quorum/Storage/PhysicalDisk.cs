using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Files;
using Paxtor.Foundation.Unix;

namespace Paxtor.Quorum.Storage;

/// <summary>A directory of the file system. Other users cannot read it or its files.</summary>
/// <remarks>
/// Linux: fdatasync, and fsync of the directory. macOS: .NET's flush, which also empties the cache of the drive, and
/// fsync of the directory. Windows: FlushFileBuffers. A directory cannot be synced there; NTFS has a journal for names.
/// </remarks>
internal sealed class PhysicalDisk : IDisk
{
    /// <summary>
    /// The file whose lock is the lock of the directory. It is never deleted, because the next owner may be opening it.
    /// </summary>
    private const string LockName = "LOCK";

    private readonly PosixDirectory? posix;

    /// <summary>
    /// The owner of the directory, if this process runs as root for it, as <c>paxtor backup</c> and <c>recover</c> may.
    /// New files must belong to that user, or the node could not read them.
    /// </summary>
    private readonly FileOwner? owner;
    private FileStream? lockFile;

    private PhysicalDisk(string directory)
    {
        Directory = directory;
        if (!OperatingSystem.IsWindows())
            posix = new PosixDirectory(directory);
        if (Environment.IsPrivilegedProcess)
            owner = posix?.Owner;
    }

    /// <inheritdoc/>
    public string Directory { get; }

    /// <summary>Opens a directory. If it does not exist, it is created durably.</summary>
    public static PhysicalDisk OpenDirectory(string directory)
    {
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        var made = new List<string>();
        for (string? at = full; at is not null && !System.IO.Directory.Exists(at); at = Path.GetDirectoryName(at))
            made.Add(at);
        OwnerOnly.CreateDirectory(full);
        foreach (string child in made)
        {
            if (OperatingSystem.IsWindows() || Path.GetDirectoryName(child) is not { } parent)
                continue;
            using var handle = new PosixDirectory(parent);
            handle.Sync();
        }

        return new PhysicalDisk(full);
    }

    /// <inheritdoc/>
    public long FreeBytes
    {
        get
        {
            try
            {
                return new DriveInfo(Directory).AvailableFreeSpace;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
            {
                // Some file systems and Windows shares do not report it. A refused write is noticed without it.
                return long.MaxValue;
            }
        }
    }

    /// <inheritdoc/>
    public void Lock()
    {
        if (lockFile is not null)
            throw new StorageInUseException($"The data directory {Directory} is in use by this process.");
        string path = PathOf(LockName);
        try
        {
            // FileShare.None is an advisory flock on Unix, and a share mode on Windows. Both end with the process.
            lockFile = OwnerOnly.OpenFile(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            owner?.Take(lockFile.SafeFileHandle);
        }
        catch (IOException e)
            when (e is not (FileNotFoundException or DirectoryNotFoundException or PathTooLongException))
        {
            throw new StorageInUseException(
                $"The data directory {Directory} is in use by another process{Owner(path)} ({e.Message}). Each node needs a data directory of its own.",
                e
            );
        }

        try
        {
            lockFile.SetLength(0);
            lockFile.Write(
                System.Text.Encoding.ASCII.GetBytes(Environment.ProcessId.ToString(CultureInfo.InvariantCulture) + "\n")
            );
            lockFile.Flush();
        }
        catch (IOException)
        {
            // The id is only for people. The node must also start if a full disk has no space for it.
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List()
    {
        var names = new List<string>();
        foreach (string path in System.IO.Directory.EnumerateFiles(Directory))
        {
            string name = Path.GetFileName(path);
            if (name != LockName)
                names.Add(name);
        }

        names.Sort(StringComparer.Ordinal);
        return names;
    }

    /// <inheritdoc/>
    public bool Exists(string name) => File.Exists(PathOf(name));

    /// <inheritdoc/>
    public IDiskFile Create(string name)
    {
        const FileShare share = FileShare.ReadWrite | FileShare.Delete;
        using (FileStream made = OwnerOnly.OpenFile(PathOf(name), FileMode.CreateNew, FileAccess.Write, share))
            owner?.Take(made.SafeFileHandle);
        return Open(name);
    }

    /// <inheritdoc/>
    public IDiskFile Open(string name) =>
        new PhysicalFile(
            File.OpenHandle(PathOf(name), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete)
        );

    /// <inheritdoc/>
    public void Delete(string name)
    {
        string path = PathOf(name);
        if (!File.Exists(path))
            throw new FileNotFoundException($"There is no file {path} to delete.", path);
        File.Delete(path);
    }

    /// <inheritdoc/>
    public void Rename(string from, string to) => File.Move(PathOf(from), PathOf(to), overwrite: true);

    /// <inheritdoc/>
    public void SyncDirectory() => posix?.Sync();

    /// <inheritdoc/>
    public void Dispose()
    {
        lockFile?.Dispose();
        lockFile = null;
        posix?.Dispose();
    }

    private string PathOf(string name) => Path.Combine(Directory, name);

    /// <summary>Returns the process id in the lock file, if it can be read. On Windows it cannot.</summary>
    private static string Owner(string path)
    {
        try
        {
            using SafeFileHandle handle = File.OpenHandle(
                path,
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete
            );
            Span<byte> bytes = stackalloc byte[16];
            int count = RandomAccess.Read(handle, bytes, 0);
            return int.TryParse(bytes[..count].TrimEnd((byte)'\n'), CultureInfo.InvariantCulture, out int id)
                ? $" (process {id})"
                : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private sealed class PhysicalFile(SafeFileHandle handle) : IDiskFile
    {
        public long Length => RandomAccess.GetLength(handle);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => RandomAccess.Write(handle, bytes, offset);

        public int Read(long offset, Span<byte> bytes)
        {
            int total = 0;
            while (total < bytes.Length)
            {
                int read = RandomAccess.Read(handle, bytes[total..], offset + total);
                if (read == 0)
                    break;
                total += read;
            }

            return total;
        }

        public void DataSync()
        {
            if (OperatingSystem.IsLinux())
                PosixDirectory.DataSync(handle);
            else
                RandomAccess.FlushToDisk(handle);
        }

        public void Dispose() => handle.Dispose();
    }
}

/// <summary>The system calls that .NET does not have: fdatasync, and fsync of a directory.</summary>
internal sealed partial class PosixDirectory : IDisposable
{
    private const int ReadOnly = 0;

    private readonly SafeFileHandle handle;
    private readonly string directory;

    public PosixDirectory(string directory)
    {
        this.directory = directory;
        int closeOnExec =
            OperatingSystem.IsLinux() ? 0x80000
            : OperatingSystem.IsMacOS() ? 0x1000000
            : 0;
        int descriptor = Libc.Open(directory, ReadOnly | closeOnExec);
        if (descriptor < 0)
            throw Error($"The directory {directory} cannot be opened");
        handle = new SafeFileHandle(descriptor, ownsHandle: true);
    }

    /// <summary>The owner of the directory.</summary>
    public FileOwner? Owner => FileOwner.Of(handle);

    public void Sync()
    {
        if (NativeSync(handle) != 0)
            throw Error($"fsync of the directory {directory} failed");
    }

    public static void DataSync(SafeFileHandle file)
    {
        // Never repeated: after a failure the kernel may have marked the pages as clean.
        if (NativeDataSync(file) != 0)
            throw Error("fdatasync failed");
    }

    public void Dispose() => handle.Dispose();

    private static IOException Error(string what)
    {
        int code = Marshal.GetLastPInvokeError();
        return new IOException($"{what}: {Marshal.GetPInvokeErrorMessage(code)} (errno {code}).");
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int NativeSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int NativeDataSync(SafeFileHandle file);
}
