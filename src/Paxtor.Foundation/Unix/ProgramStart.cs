using System.Buffers;
using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Paxtor.Foundation.Unix;

/// <summary>
/// Starts a program with <c>posix_spawn</c>. Unlike <see cref="System.Diagnostics.Process"/>, it can pass descriptors
/// and set the signal mask, and the caller reaps the process itself. Linux only. Strings are <see cref="OsText"/>.
/// </summary>
/// <param name="file">The program. A name without a slash is searched in this process's path.</param>
/// <param name="arguments">All arguments, beginning with the name that the program sees as its own.</param>
/// <param name="environment">All variables, as <c>NAME=value</c>.</param>
internal sealed partial class ProgramStart(
    string file,
    IReadOnlyList<string> arguments,
    IReadOnlyList<string> environment
)
{
    /// <summary>Stands for <c>/dev/null</c> in <see cref="Descriptors"/>.</summary>
    public const int Null = -1;

    private const string ChangeDirectoryFunction = "posix_spawn_file_actions_addchdir_np";
    private const int UnixFamily = 1;
    private const int StreamType = 1;
    private const int DuplicateAbove = 1030;
    private const int ReadWrite = 2;
    private const int InvalidArgument = 22;
    private const short SetsSignals = 0x04 | 0x08;
    private const short SetsSession = 0x80;

    /// <summary>More than the size of the C structures and signal sets, which .NET does not know.</summary>
    private const int StructureBytes = 1024;

    /// <summary>Signals 32 and 33 belong to glibc, whose <c>posix_spawn</c> would leave them ignored.</summary>
    private const ulong LibrarySignals = 3UL << 31;

    /// <summary>
    /// Descriptors of this process, with their numbers in the program. It also inherits all that are not closed on
    /// exec.
    /// </summary>
    public (int From, int To)[] Descriptors { get; init; } = [];

    /// <summary>The signals that are blocked in the program. See <see cref="SetOf"/>.</summary>
    public ulong BlockedSignals { get; init; }

    /// <summary>The signals that get their default action even if this process ignores them.</summary>
    public ulong DefaultSignals { get; init; }

    /// <summary>Whether <see cref="Directory"/> may be set. It needs glibc 2.29.</summary>
    public static bool CanChangeDirectory =>
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), ChangeDirectoryFunction, out _);

    /// <summary>The program's working directory. Null for that of this process.</summary>
    public string? Directory { get; init; }

    /// <summary>Whether the program leads a new session.</summary>
    public bool LeadsSession { get; init; }

    /// <summary>Returns a set of signals in the kernel's form: bit 0 is signal 1.</summary>
    public static ulong SetOf(params ReadOnlySpan<int> signals)
    {
        ulong set = 0;
        foreach (int signal in signals)
            set |= 1UL << (signal - 1);
        return set;
    }

    /// <summary>Returns two connected stream sockets, which are closed on exec.</summary>
    /// <exception cref="Win32Exception">There is no room for more descriptors.</exception>
    public static unsafe (int Near, int Far) SocketPair()
    {
        int* pair = stackalloc int[2];
        Check(SocketPair(UnixFamily, StreamType | Libc.CloseOnExec, 0, pair) == 0 ? 0 : Marshal.GetLastPInvokeError());
        return (pair[0], pair[1]);
    }

    /// <summary>Starts the program.</summary>
    /// <param name="starting">Called at the last moment at which the process does not exist.</param>
    /// <returns>Its process id.</returns>
    /// <exception cref="Win32Exception">The program cannot be started.</exception>
    public unsafe int Run(Action? starting = null)
    {
        byte[] path = Text(file);
        byte[] texts = Join([.. arguments, .. environment], out int[] starts);
        List<int> copies = [];
        byte* actions = (byte*)NativeMemory.AllocZeroed(StructureBytes);
        byte* attributes = (byte*)NativeMemory.AllocZeroed(StructureBytes);
        byte* signals = (byte*)NativeMemory.AllocZeroed(StructureBytes);
        try
        {
            Check(InitActions(actions));
            Check(InitAttributes(attributes));
            // Copies with higher numbers. Otherwise a descriptor could have a number that another one is moved to.
            int above = 0;
            foreach ((_, int to) in Descriptors)
                above = Math.Max(above, to + 1);
            foreach ((int from, int to) in Descriptors)
            {
                if (from != Null)
                    copies.Add(Copy(from, above));
                Check(
                    from == Null
                        ? AddOpen(actions, to, "/dev/null", ReadWrite, 0)
                        : AddDuplicate(actions, copies[^1], to)
                );
            }

            if (Directory is not null)
                Check(AddChangeDirectory(actions, Text(Directory)));
            *(ulong*)signals = BlockedSignals;
            Check(SetMask(attributes, signals));
            *(ulong*)signals = DefaultSignals | LibrarySignals;
            Check(SetDefault(attributes, signals));
            int flags = SetsSignals | (LeadsSession ? SetsSession : 0);
            Check(SetFlags(attributes, (short)flags));
            int id = 0;
            // Both lists end with null.
            fixed (nint* pointers = new nint[starts.Length + 2])
            fixed (byte* first = texts)
            {
                for (int i = 0; i < starts.Length; i++)
                    pointers[i < arguments.Count ? i : i + 1] = (nint)(first + starts[i]);
                starting?.Invoke();
                Check(Spawn(&id, path, actions, attributes, pointers, pointers + arguments.Count + 1));
            }

            return id;
        }
        finally
        {
            _ = DestroyActions(actions);
            _ = DestroyAttributes(attributes);
            ArrayPool<byte>.Shared.Return(texts);
            NativeMemory.Free(actions);
            NativeMemory.Free(attributes);
            NativeMemory.Free(signals);
            foreach (int copy in copies)
                _ = Libc.Close(copy);
        }
    }

    private static byte[] Text(string text) =>
        text.Contains('\0', StringComparison.Ordinal)
            ? throw new Win32Exception(InvalidArgument)
            : OsText.Encode(text + '\0');

    /// <summary>Returns C strings in one block. A string that contains a zero is refused: it would be cut.</summary>
    private static byte[] Join(string[] texts, out int[] starts)
    {
        int room = 0;
        foreach (string text in texts)
            room += (3 * text.Length) + 1;
        // Rented, because fresh memory for each environment would slow a map of short commands.
        byte[] block = ArrayPool<byte>.Shared.Rent(room);
        starts = new int[texts.Length];
        for (int i = 0, at = 0; i < texts.Length; i++)
        {
            starts[i] = at;
            at += OsText.Encode(texts[i], block.AsSpan(at));
            Check(block.AsSpan(starts[i]..at).Contains((byte)0) ? InvalidArgument : 0);
            block[at++] = 0;
        }

        return block;
    }

    private static int Copy(int descriptor, int above)
    {
        int copy = Libc.ControlFile(descriptor, DuplicateAbove, above);
        Check(copy < 0 ? Marshal.GetLastPInvokeError() : 0);
        return copy;
    }

    private static void Check(int error)
    {
        if (error != 0)
            throw new Win32Exception(error);
    }

    [LibraryImport("libc", EntryPoint = "socketpair", SetLastError = true)]
    private static unsafe partial int SocketPair(int family, int type, int protocol, int* pair);

    [LibraryImport("libc", EntryPoint = "posix_spawnp")]
    private static unsafe partial int Spawn(
        int* process,
        ReadOnlySpan<byte> file,
        byte* actions,
        byte* attributes,
        nint* argv,
        nint* envp
    );

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    private static unsafe partial int InitActions(byte* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    private static unsafe partial int DestroyActions(byte* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_adddup2")]
    private static unsafe partial int AddDuplicate(byte* actions, int from, int to);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_addopen", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial int AddOpen(byte* actions, int descriptor, string path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = ChangeDirectoryFunction)]
    private static unsafe partial int AddChangeDirectory(byte* actions, ReadOnlySpan<byte> path);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    private static unsafe partial int InitAttributes(byte* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_destroy")]
    private static unsafe partial int DestroyAttributes(byte* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    private static unsafe partial int SetFlags(byte* attributes, short flags);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigmask")]
    private static unsafe partial int SetMask(byte* attributes, byte* signals);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    private static unsafe partial int SetDefault(byte* attributes, byte* signals);
}
