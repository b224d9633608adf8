using System.Buffers.Text;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Paxtor.Cli.Running;

/// <summary>
/// The descendants of this process, as <c>/proc</c> shows them. Linux only. This process must be a subreaper
/// (<see cref="PosixSignals.AdoptOrphans"/>), so that no process leaves the tree when its parent exits.
/// </summary>
/// <remarks>
/// Zombies count as members: a process whose main thread has exited looks like one, and its other threads still run.
/// </remarks>
internal sealed partial class ProcessTree
{
    private const int CloseOnExec = 0x80000;

    /// <summary>The number of processes that a search reads before it looks at the newest one again.</summary>
    private const int NewestEvery = 8;

    private readonly HashSet<int> others = [];

    /// <summary>
    /// Whether <c>/proc</c> is that of this PID namespace. Otherwise its numbers mean other processes, and the tree
    /// appears empty.
    /// </summary>
    public static bool IsVisible =>
        Read("/proc/self/stat", stackalloc byte[16]) is var line
        && Utf8Parser.TryParse(line, out int id, out _)
        && id == Environment.ProcessId;

    /// <summary>
    /// Leaves out the present descendants, and what they start. A shell passes its children on when it becomes this
    /// program: <c>exec &gt; &gt;(tee log); exec paxtor lock …</c>. They have nothing to do with the lock.
    /// </summary>
    /// <param name="except">A child that stays a member.</param>
    public void ExcludePresent(int except)
    {
        others.UnionWith(Members());
        others.Remove(except);
    }

    /// <summary>Sends a signal to each member once. Processes that they start in response do not get it.</summary>
    /// <returns>The number of members.</returns>
    public int Signal(int signal)
    {
        List<int> members = Members();
        foreach (int id in members)
            PosixSignals.Send(id, signal);
        return members.Count;
    }

    /// <summary>
    /// Kills each member as soon as it is found. They may have started others meanwhile, so call it until none is left.
    /// </summary>
    /// <returns>Whether there was a member.</returns>
    public bool Kill()
    {
        bool found = false;
        Search(id =>
        {
            PosixSignals.Send(id, PosixSignals.SIGKILL);
            found = true;
        });
        return found;
    }

    private List<int> Members()
    {
        List<int> members = [];
        Search(members.Add);
        return members;
    }

    /// <summary>
    /// Finds the members, parents first. So a script cannot answer the end of a step with the next one.
    /// </summary>
    private void Search(Action<int> found)
    {
        if (!IsVisible)
            return;
        Dictionary<int, bool> known = new() { [Environment.ProcessId] = true };
        int count = 0;
        foreach (string directory in Directory.EnumerateDirectories("/proc"))
        {
            // A process that forks and exits in a loop has another id long before a list of all has been read.
            if (count++ % NewestEvery == 0)
                _ = IsMember(Newest());
            if (
                int.TryParse(
                    Path.GetFileName(directory.AsSpan()),
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out int id
                )
            )
                _ = IsMember(id);
        }

        bool IsMember(int id)
        {
            if (id <= 0 || others.Contains(id))
                return false;
            if (!known.TryAdd(id, false))
                return known[id];
            int parent = ParentOf(id);
            // If the parent has just exited, the process has another one now.
            if (!IsMember(parent) && (PosixSignals.Exists(parent) || !IsMember(ParentOf(id))))
                return false;
            found(id);
            return known[id] = true;
        }
    }

    /// <summary>
    /// Reads field 4 of a process, see proc(5). Returns 0 if it is gone, or is only a further thread.
    /// </summary>
    private static int ParentOf(int id)
    {
        ReadOnlySpan<byte> line = Read(
            $"/proc/{id.ToString(CultureInfo.InvariantCulture)}/stat",
            stackalloc byte[1024]
        );
        // The name, field 2, is in brackets, and may itself contain blanks and brackets.
        int at = line.LastIndexOf((byte)')');
        if (at < 0)
            return 0;
        line = line[(at + ") S ".Length)..];
        _ = Utf8Parser.TryParse(line, out int parent, out _);
        // Field 38, the signal for the parent, is -1 for threads. The newest id may be one, also of this process.
        for (int field = 4; field < 38; field++)
            line = line[(line.IndexOf((byte)' ') + 1)..];
        return line.StartsWith("-1"u8) ? 0 : parent;
    }

    /// <summary>Returns the id that the kernel has given out last: the last field of <c>/proc/loadavg</c>.</summary>
    private static int Newest()
    {
        ReadOnlySpan<byte> line = Read("/proc/loadavg", stackalloc byte[128]);
        return Utf8Parser.TryParse(line[(line.LastIndexOf((byte)' ') + 1)..], out int id, out _) ? id : 0;
    }

    /// <summary>Reads the start of a file; nothing if it is gone. An exception would take longer than a fork.</summary>
    private static ReadOnlySpan<byte> Read(string path, Span<byte> buffer)
    {
        int file = Open(path, CloseOnExec);
        if (file < 0)
            return [];
        nint count = Read(file, buffer, buffer.Length);
        Sessions.ProgramStart.Close(file);
        return buffer[..(int)Math.Max(count, 0)];
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int descriptor, Span<byte> buffer, nint count);
}
