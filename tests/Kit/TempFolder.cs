namespace Paxtor.Tests;

/// <summary>
/// A private, empty folder that is deleted with this object. It is in memory where that is possible, because one
/// test's writes to a disk delay the syncs of all others. Files there survive a killed process, as on a disk.
/// </summary>
public sealed class TempFolder : IDisposable
{
    private const string Memory = "/dev/shm";

    /// <summary>
    /// The TMPDIR of macOS is behind a symbolic link, and leaves no room in the path of a Unix socket.
    /// </summary>
    private const string MacTemp = "/private/tmp";

    /// <summary>A voter reserves 72 MiB, and dozens of them run at once.</summary>
    private const long MinFreeBytes = 4L << 30;

    /// <summary>test.sh names its run, and removes the folders that a killed test program leaves.</summary>
    private static readonly string Prefix = $"paxtor-test-{Environment.GetEnvironmentVariable("PAXTOR_TEST_RUN")}-";

    /// <summary>Containers mount it with noexec, and tests keep scripts in their folders.</summary>
    private static readonly bool MemoryIsUsable =
        OperatingSystem.IsLinux()
        && File.ReadLines("/proc/mounts").Select(static l => l.Split(' ')).LastOrDefault(static m => m[1] == Memory)
            is { } mount
        && mount[3].Split(',') is var flags
        && flags.Contains("rw")
        && !flags.Contains("noexec");

    public TempFolder()
        : this(MemoryIsUsable && new DriveInfo(Memory).AvailableFreeSpace >= MinFreeBytes) { }

    private TempFolder(bool inMemory) =>
        Path = (
            OperatingSystem.IsMacOS() || (inMemory && OperatingSystem.IsLinux())
                ? Directory.CreateDirectory(
                    $"{(inMemory ? Memory : MacTemp)}/{Prefix}{Guid.NewGuid().ToString("N")[..12]}",
                    UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
                )
                : Directory.CreateTempSubdirectory(Prefix)
        ).FullName;

    public string Path { get; }

    /// <summary>For tests of the real disk.</summary>
    public static TempFolder OnDisk() => new(inMemory: false);

    /// <summary>The path of a file or folder within this one. Nothing is created.</summary>
    public string this[string name] => System.IO.Path.Combine(Path, name);

    public override string ToString() => Path;

    public void Dispose()
    {
        if (Directory.Exists(Path))
            Directory.Delete(Path, recursive: true);
    }
}
