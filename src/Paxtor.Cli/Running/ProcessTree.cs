using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// The descendants of this process, as <c>/proc</c> shows them. Linux only. This process must be a subreaper
/// (<see cref="PosixSignals.AdoptOrphans"/>), so that no process leaves the tree when its parent exits.
/// </summary>
/// <remarks>
/// Zombies count as members: a process whose main thread has exited looks like one, and its other threads still run.
/// </remarks>
internal sealed class ProcessTree
{
    /// <summary>The number of processes that a search reads before it looks at the newest one again.</summary>
    private const int NewestEvery = 8;

    private readonly HashSet<int> others = [];

    /// <summary>
    /// Whether <c>/proc</c> is that of this PID namespace. Otherwise its numbers mean other processes, and the tree
    /// appears empty.
    /// </summary>
    public static bool IsVisible => ProcessStat.IsOfThisNamespace;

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
            PosixSignals.Send(id, Libc.SIGKILL);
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
        foreach (int id in ProcessStat.AllIds())
        {
            // A process that forks and exits in a loop has another id long before a list of all has been read.
            if (count++ % NewestEvery == 0)
                _ = IsMember(ProcessStat.NewestId());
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

    /// <summary>Returns 0 for a process that is gone, and for a thread: the newest id may be one of ours.</summary>
    private static int ParentOf(int id) => ProcessStat.Read(id) is { IsThread: false } stat ? stat.Parent : 0;
}
