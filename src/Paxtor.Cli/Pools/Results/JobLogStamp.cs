using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Says that a job log has every command byte for byte, unlike one of a release that writes a blank for a line break.
/// The format has no room for that, so it is an extended attribute with the time of the last write, which any other
/// writer outdates. A file system or a pipe may refuse it; the log then counts as another program's.
/// </summary>
internal static partial class JobLogStamp
{
    private static ReadOnlySpan<byte> Name => "user.paxtor.exact\0"u8;

    public static bool IsOn(SafeFileHandle log) =>
        Get(log, Name, out long time, sizeof(long)) == sizeof(long) && time == File.GetLastWriteTimeUtc(log).Ticks;

    public static void PutOn(Descriptor log)
    {
        using SafeFileHandle file = new(log.Number, ownsHandle: false);
        _ = Set(file, Name, File.GetLastWriteTimeUtc(file).Ticks, sizeof(long), 0);
    }

    [LibraryImport("libc", EntryPoint = "fgetxattr")]
    private static partial nint Get(SafeFileHandle file, ReadOnlySpan<byte> name, out long value, nint size);

    [LibraryImport("libc", EntryPoint = "fsetxattr")]
    private static partial int Set(SafeFileHandle file, ReadOnlySpan<byte> name, in long value, nint size, int flags);
}
