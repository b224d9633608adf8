using Paxtor.Foundation.Unix;

namespace Paxtor.Pool.Lifelines;

/// <summary>
/// Proves on a worker of the master's machine that the master's process has ended. The worker, or else its shell, is
/// a child of that process. Linux gives a child another parent only when no thread of its parent can run any more. A
/// closed connection proves nothing. Thread-safe.
/// </summary>
internal sealed class MasterParent
{
    private readonly int worker;
    private readonly int shell;
    private readonly int master;

    private MasterParent(int worker, int shell, int master)
    {
        this.worker = worker;
        this.shell = shell;
        this.master = master;
    }

    /// <summary>Returns null if there can be no proof.</summary>
    /// <param name="worker">The process id of the worker.</param>
    /// <param name="master">The process id of the master. 0 if it runs on another machine.</param>
    public static MasterParent? Find(int worker, int master)
    {
        int parent = ParentOf(worker);
        int child = parent == master ? worker : parent;
        return master != 0 && ParentOf(child) == master ? new MasterParent(worker, child, master) : null;
    }

    /// <summary>Whether the master's process has certainly ended.</summary>
    public bool HasEnded =>
        ParentOf(shell) is var parent
        && parent != 0
        && parent != master
        // Otherwise the shell has ended, and another process may have its number.
        && (shell == worker || ParentOf(worker) == shell);

    /// <summary>Returns the parent of a process. 0 if it is unknown.</summary>
    private static int ParentOf(int process)
    {
        try
        {
            return ProcessStat.Read(process)?.Parent ?? 0;
        }
        catch (OutOfMemoryException)
        {
            // Jobs have taken all memory.
            return 0;
        }
    }
}
