using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Unix;

namespace Paxtor.Pool.Platform;

/// <summary>System calls that .NET does not offer.</summary>
internal static class Posix
{
    /// <summary>The greatest mark of a thread.</summary>
    public const int MarkMax = 0x1FF;

    private const int MarkShift = 8;
    private const int ReadPersonality = -1;
    private const int ReadOnly = 0;
    private const int WriteOnly = 1;
    private const int SetFlags = 4;
    private const int DuplicateUntilExec = 1030;
    private const uint MacCloseOnExec = 0x20006601;
    private const int Append = 0x400;
    private const int MacAppend = 8;
    private const int FromCurrent = 1;
    private const int KeepSize = 1;
    private const int PunchHole = 2;

    /// <summary>
    /// The personality of threads that run no job. This process may have a mark itself, if a job of another pool has
    /// started it.
    /// </summary>
    private static readonly int Unmarked =
        OperatingSystem.IsLinux() && Libc.Personality(ReadPersonality) is not ReadPersonality and var now
            ? now & ~(MarkMax << MarkShift)
            : ReadPersonality;

    private const short PollOut = 4;

    /// <summary>
    /// Makes this process the leader of its own session and process group. So signals that end the shell that started
    /// it do not reach it.
    /// </summary>
    /// <returns>Whether it leads a process group now.</returns>
    public static bool BecomeLeader() => Libc.NewSession() > 0 || Libc.OwnGroup() == Environment.ProcessId;

    /// <summary>
    /// Kills a process, or a process group if the number is negative. It is no error if it is gone already.
    /// </summary>
    public static void Kill(int process)
    {
        // 0 and -1 mean this process's own group and all processes. They must not be killed by accident.
        if (process is 0 or -1)
            throw new InvalidOperationException("Only a process or a group that is named can be killed.");
        _ = Libc.Kill(process, Libc.SIGKILL);
    }

    /// <summary>Whether a process exists, or a process group if the number is negative.</summary>
    public static bool Exists(int process) => Libc.Kill(process, 0) == 0;

    /// <summary>Redirects standard output to standard error.</summary>
    /// <returns>A descriptor of the former standard output, which programs do not inherit.</returns>
    /// <exception cref="IOException">Standard output or standard error is closed.</exception>
    public static int OutputToError()
    {
        // macOS cannot be given the third argument of fcntl (see Libc). FIOCLEX takes none.
        bool isLinux = OperatingSystem.IsLinux();
        int old = isLinux ? Libc.ControlFile(1, DuplicateUntilExec, 3) : Libc.Duplicate(1);
        if (old < 0 || (!isLinux && Libc.ControlDevice(old, MacCloseOnExec) < 0) || Libc.DuplicateTo(2, 1) < 0)
            throw new IOException("Standard output cannot be redirected.");
        return old;
    }

    /// <summary>Redirects standard error to the end of a file that exists.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public static void ErrorTo(string path)
    {
        int file = Libc.Open(path, WriteOnly | (OperatingSystem.IsLinux() ? Append : MacAppend));
        if (file < 0 || Libc.DuplicateTo(file, 2) < 0)
            throw new IOException($"Standard error cannot be redirected to {path}.");
        _ = Libc.Close(file);
    }

    /// <summary>Redirects standard output to the end of a file.</summary>
    /// <exception cref="IOException">Standard output is closed.</exception>
    public static void OutputTo(SafeFileHandle file)
    {
        _ = Libc.ControlFile(file, SetFlags, Append);
        if (Libc.DuplicateTo((int)file.DangerousGetHandle(), 1) < 0)
            throw new IOException("Standard output cannot be redirected.");
    }

    /// <summary>
    /// Frees the space that the beginning of a file takes on the disk. Does nothing on file systems that cannot do it.
    /// </summary>
    public static void FreeSpace(SafeFileHandle file, long length) =>
        _ = Libc.Allocate(file, KeepSize | PunchHole, 0, length);

    /// <summary>Writes to the end of a file that other processes append to as well.</summary>
    /// <returns>The positions where the bytes begin and end.</returns>
    public static (long Start, long End) AppendTo(SafeFileHandle file, byte[] bytes)
    {
        _ = Libc.ControlFile(file, SetFlags, Append);
        nint written = Math.Max(0, Libc.Write(file, bytes, bytes.Length));
        long end = Libc.Seek(file, 0, FromCurrent);
        return (end - written, end);
    }

    /// <summary>
    /// Writes to standard error, without the console. Text that cannot be written at once is lost: a job may have put a
    /// pipe there that no process reads.
    /// </summary>
    public static void WriteError(string text)
    {
        Libc.PollEntry error = new() { Descriptor = 2, Wanted = PollOut };
        if (Libc.Poll(ref error, 1, 0) != 1 || (error.Result & PollOut) == 0)
            return;
        byte[] bytes = System.Text.Encoding.UTF8.GetBytes(text);
        _ = Libc.Write(2, bytes, bytes.Length);
    }

    /// <summary>
    /// Marks the calling thread. The threads and processes that it starts inherit the mark. Linux only.
    /// </summary>
    /// <remarks>
    /// The mark is in bits of the thread's personality that have no meaning. A container may not allow to change them.
    /// Then there are no marks.
    /// </remarks>
    /// <param name="mark">The mark. 0 for none.</param>
    public static void MarkThread(int mark)
    {
        if (Unmarked != ReadPersonality)
            _ = Libc.Personality(Unmarked | (mark << MarkShift));
    }

    /// <summary>Returns the mark in the text of <c>/proc/ID/personality</c>. 0 if there is none.</summary>
    public static int ReadMark(string personality) =>
        int.TryParse(personality, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out int value)
            ? (value >> MarkShift) & MarkMax
            : 0;

    /// <summary>Closes standard input and a descriptor.</summary>
    public static void LetGo(int descriptor)
    {
        int none = Libc.Open("/dev/null", ReadOnly);
        if (none >= 0)
        {
            _ = Libc.DuplicateTo(none, 0);
            _ = Libc.Close(none);
        }

        _ = Libc.Close(descriptor);
    }
}
