using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Files;

/// <summary>
/// A file descriptor. Unlike .NET's files, it opens paths that are not UTF-8, and reports a write to a closed pipe. All
/// that it opens are closed on exec. Linux only.
/// </summary>
/// <param name="Number">Its number.</param>
/// <param name="Name">What it is, for messages.</param>
internal readonly record struct Descriptor(int Number, string Name) : IDisposable
{
    public const int TryAgain = 11;
    public const int BrokenPipe = 32;
    public const short Readable = 1;
    public const short Writable = 4;

    private const int Exists = 17;
    private const int WriteOnly = 0x1;
    private const int Create = 0x40;
    private const int Empty = 0x200;
    private const int Append = 0x400;
    private const int NonBlocking = 0x800;
    private const int SetFlags = 4;
    private const uint ForEveryone = 0x1b6;

    public static Descriptor Output => new(1, "standard output");

    public static Descriptor Errors => new(2, "standard error");

    /// <summary>The length of its file.</summary>
    public long Length
    {
        get
        {
            using SafeFileHandle file = new(Number, ownsHandle: false);
            return RandomAccess.GetLength(file);
        }
    }

    /// <summary>Opens a file, a pipe or a device for reading.</summary>
    /// <param name="path">The path, as <see cref="OsText"/>.</param>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public static FileStream OpenRead(string path) =>
        new(new SafeFileHandle(Open(path, 0).Number, ownsHandle: true), FileAccess.Read, 0);

    /// <summary>Opens a file for writing at its end, and creates it if necessary.</summary>
    /// <param name="path">The path, as <see cref="OsText"/>.</param>
    /// <param name="keeps">Whether its content stays.</param>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public static Descriptor OpenWrite(string path, bool keeps) =>
        Open(path, WriteOnly | Create | Append | (keeps ? 0 : Empty));

    /// <summary>Whether a path is no pipe, device or directory. To open a pipe could block.</summary>
    public static bool IsFileOrMissing(string path) =>
        LinuxFileStatus.Read(path, out LinuxFileStatus status) != 0 || status.IsRegularFile;

    /// <summary>Creates the directories above a file.</summary>
    /// <exception cref="IOException">One cannot be created.</exception>
    public static void CreateParents(string path)
    {
        for (int end = path.IndexOf('/', 1); end > 0; end = path.IndexOf('/', end + 1))
        {
            if (
                Libc.MakeDirectory(OsText.Encode(path[..end] + '\0'), 0x1ff) != 0
                && Marshal.GetLastPInvokeError() != Exists
            )
                throw Failure(path[..end]);
        }
    }

    /// <summary>Creates a file in memory.</summary>
    public static Descriptor InMemory(string name) => Checked(Libc.CreateInMemory("paxtor\0"u8, 1), name);

    public static (Descriptor Read, Descriptor Write) Pipe()
    {
        const string What = "a pipe for a command";
        Span<int> ends = stackalloc int[2];
        _ = Checked(Libc.CreatePipe(ends, Libc.CloseOnExec), What);
        return (new Descriptor(ends[0], What), new Descriptor(ends[1], What));
    }

    /// <summary>Shortens a file, if it is longer.</summary>
    public void Truncate(long length)
    {
        using SafeFileHandle file = new(Number, ownsHandle: false);
        if (RandomAccess.GetLength(file) > length)
            RandomAccess.SetLength(file, length);
    }

    public void StopBlocking() => _ = Checked(Libc.ControlFile(Number, SetFlags, NonBlocking), Name);

    /// <summary>Waits for data, and returns its length. 0 at the end.</summary>
    public int Read(Span<byte> buffer)
    {
        nint count;
        while ((count = Libc.Read(Number, buffer, buffer.Length)) < 0)
            WaitOrThrow(Readable);
        return (int)count;
    }

    /// <summary>Writes all bytes.</summary>
    /// <exception cref="IOException">It failed. The <c>HResult</c> is the number of the error.</exception>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (Libc.Write(Number, bytes, bytes.Length) is >= 0 and var count)
                bytes = bytes[(int)count..];
            else
                WaitOrThrow(Writable);
        }
    }

    /// <summary>Closes it, unless it is a standard stream.</summary>
    public void Dispose()
    {
        if (Number > 2)
            _ = Libc.Close(Number);
    }

    private static Descriptor Open(string path, int flags) =>
        Checked(Libc.Open(OsText.Encode(path + '\0'), flags | Libc.CloseOnExec, ForEveryone), path);

    private static Descriptor Checked(int result, string name) =>
        result >= 0 ? new Descriptor(result, name) : throw Failure(name);

    private static IOException Failure(string name)
    {
        int error = Marshal.GetLastPInvokeError();
        return new IOException($"{name}: {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    private void WaitOrThrow(short wanted)
    {
        if (Marshal.GetLastPInvokeError() is not (TryAgain or Libc.Interrupted))
            throw Failure(Name);
        Libc.PollEntry entry = new() { Descriptor = Number, Wanted = wanted };
        _ = Libc.Poll(ref entry, 1, -1);
    }
}
