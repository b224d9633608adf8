using System.Buffers.Text;
using System.Globalization;

namespace Paxtor.Foundation.Unix;

/// <summary>What <c>/proc/ID/stat</c> says of a process; see proc(5).</summary>
/// <param name="Parent">The id of its parent.</param>
/// <param name="Started">The time of its start, in hundredths of a second since the boot.</param>
/// <param name="IsThread">Whether the id is that of a further thread of a process.</param>
internal readonly record struct ProcessStat(int Parent, long Started, bool IsThread)
{
    /// <summary>Whether all its threads have exited, and it only waits for its parent to notice (a zombie).</summary>
    public bool HasExited { get; init; }

    /// <summary>
    /// Whether <c>/proc</c> is that of this PID namespace. Otherwise its numbers mean other processes.
    /// </summary>
    public static bool IsOfThisNamespace =>
        Utf8Parser.TryParse(ReadStart("/proc/self/stat", stackalloc byte[16]), out int id, out _)
        && id == Environment.ProcessId;

    /// <summary>Reads a process. Returns null if it is gone, or the system is not Linux.</summary>
    public static ProcessStat? Read(int id) =>
        Parse(ReadStart($"/proc/{id.ToString(CultureInfo.InvariantCulture)}/stat", stackalloc byte[1024]));

    /// <summary>Reads the content of the file. Returns null if it is empty.</summary>
    public static ProcessStat? Parse(ReadOnlySpan<byte> line)
    {
        // The name, field 2, is in brackets, and may itself contain blanks and brackets.
        int at = line.LastIndexOf((byte)')');
        if (at < 0)
            return null;
        ReadOnlySpan<byte> field4 = line[(at + ") S ".Length)..];
        ReadOnlySpan<byte> field22 = Skip(field4, 22 - 4);
        _ = Utf8Parser.TryParse(field4, out int parent, out _);
        _ = Utf8Parser.TryParse(field22, out long started, out _);
        // Field 38, the signal for the parent, is -1 for threads.
        return new ProcessStat(parent, started, Skip(field22, 38 - 22).StartsWith("-1"u8))
        {
            // The state is that of the first thread. Field 20 counts the threads.
            HasExited =
                line[at + ") ".Length] is (byte)'Z' or (byte)'X'
                && Skip(field4, 20 - 4) is [<= (byte)'1', (byte)' ', ..],
        };
    }

    /// <summary>Returns the signals that wait for a process, with signal 1 in bit 0. Null if it is gone.</summary>
    public static ulong? PendingSignals(int id)
    {
        ReadOnlySpan<byte> text = ReadStart($"/proc/{(uint)id}/status", stackalloc byte[8192]);
        int at = text.IndexOf("ShdPnd:\t"u8);
        return at >= 0 && Utf8Parser.TryParse(text[(at + 8)..], out ulong set, out _, 'x') ? set : null;
    }

    /// <summary>Lists the ids of all processes, while it reads the directory. Linux only.</summary>
    public static IEnumerable<int> AllIds()
    {
        foreach (string directory in Directory.EnumerateDirectories("/proc"))
        {
            if (
                int.TryParse(
                    Path.GetFileName(directory.AsSpan()),
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out int id
                )
            )
                yield return id;
        }
    }

    /// <summary>Returns the id that the kernel has given out last, to a process or a thread. 0 if unknown.</summary>
    public static int NewestId()
    {
        ReadOnlySpan<byte> line = ReadStart("/proc/loadavg", stackalloc byte[128]);
        return Utf8Parser.TryParse(line[(line.LastIndexOf((byte)' ') + 1)..], out int id, out _) ? id : 0;
    }

    private static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> line, int fields)
    {
        for (int i = 0; i < fields; i++)
            line = line[(line.IndexOf((byte)' ') + 1)..];
        return line;
    }

    /// <summary>Reads the start of a file; nothing if it is gone. An exception would take longer than a fork.</summary>
    private static ReadOnlySpan<byte> ReadStart(string path, Span<byte> buffer)
    {
        int file = OperatingSystem.IsLinux() ? Libc.Open(path, Libc.CloseOnExec) : -1;
        if (file < 0)
            return [];
        nint count = Libc.Read(file, buffer, buffer.Length);
        _ = Libc.Close(file);
        return buffer[..(int)Math.Max(count, 0)];
    }
}
