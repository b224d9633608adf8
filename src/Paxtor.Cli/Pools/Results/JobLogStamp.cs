using Microsoft.Win32.SafeHandles;
using Paxtor.Cli.Files;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Says that a job log has every command byte for byte, unlike one of a release that writes a blank for a line break.
/// The format has no room for that, so it is an extended attribute with the time of the last write, which any other
/// writer outdates. A file system or a pipe may refuse it; the log then counts as another program's.
/// </summary>
internal static class JobLogStamp
{
    private static ReadOnlySpan<byte> Name => "user.paxtor.exact\0"u8;

    public static bool IsOn(SafeFileHandle log) =>
        Libc.GetAttribute(log, Name, out long time, sizeof(long)) == sizeof(long)
        && time == File.GetLastWriteTimeUtc(log).Ticks;

    public static void PutOn(Descriptor log)
    {
        using SafeFileHandle file = new(log.Number, ownsHandle: false);
        _ = Libc.SetAttribute(file, Name, File.GetLastWriteTimeUtc(file).Ticks, sizeof(long), 0);
    }
}
