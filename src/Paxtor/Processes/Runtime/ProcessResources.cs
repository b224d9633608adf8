using Microsoft.Extensions.DependencyInjection;
using Paxtor.Locks;

namespace Paxtor.Processes;

/// <summary>
/// What a process holds on its node and gives up when it exits: local names, locks, timers and its service scope.
/// Guarded by the cell's lock, which the members take unless they say otherwise.
/// </summary>
internal sealed class ProcessResources(ProcessCell cell)
{
    private List<string>? names;
    private HashSet<ProcessTimer>? timers;
    private ILocks? locks;
    private IProcesses? processes;

    /// <summary>The owner of the process's locks. Null until it uses locks. Under the lock.</summary>
    public LockOwnerState? LockOwner { get; private set; }

    /// <summary>The scope of the injected services. Changed only in the turn.</summary>
    public IServiceScope? Scope { get; private set; }

    /// <summary>Under the lock.</summary>
    public IEnumerable<ProcessTimer> Timers => timers ?? Enumerable.Empty<ProcessTimer>();

    /// <summary>Whether a name, timer or lock keeps the process on this node. Under the lock, on the loop.</summary>
    public bool TiesToNode => names?.Count > 0 || Timers.Any(static t => t.KeepsAlive) || LockOwner?.IsEmpty == false;

    /// <summary>Whether the exit has more to release than names. Under the lock.</summary>
    public bool NeedsCleanup => Scope is not null || LockOwner is not null || timers is not null;

    public ILocks Locks
    {
        get
        {
            lock (cell)
                return locks ??= new ProcessLocks(cell);
        }
    }

    public IProcesses Processes
    {
        get
        {
            lock (cell)
                return processes ??= new NodeProcesses(cell.Runtime, cell);
        }
    }

    /// <summary>Under the lock; see <see cref="ProcessCell.OpenOwner"/>.</summary>
    public LockOwnerState OpenLockOwner() => LockOwner ??= new LockOwnerState(cell.Pid) { IsProcess = true };

    /// <summary>Returns the services for the constructor of the process's object. In the turn.</summary>
    public IServiceProvider OpenScope()
    {
        if (Scope is null)
        {
            Scope = cell.Runtime.Services!.CreateScope();
            ScopeOwner.SetActor(Scope.ServiceProvider, cell);
        }

        return Scope.ServiceProvider;
    }

    /// <summary>Takes a local name. If it is in use, <paramref name="holder"/> is the process that has it.</summary>
    /// <returns>False when the name is in use, or the process is exiting.</returns>
    public bool TryTakeName(string name, out ProcessCell? holder)
    {
        lock (cell)
        {
            holder = null;
            if (cell.Phase >= ProcessPhase.Exiting)
                return false;
            if (!cell.Runtime.TryName(name, cell, out holder))
                return false;
            names ??= [];
            if (names.Contains(name))
                return false;
            names.Add(name);
            return true;
        }
    }

    /// <summary>
    /// Releases a local name. The node's table and this process change at one moment, so that the process can take the
    /// name again.
    /// </summary>
    /// <returns>False when the process does not have the name.</returns>
    public bool DropName(string name)
    {
        lock (cell)
        {
            if (!cell.Runtime.TryUnname(name, cell))
                return false;
            names?.Remove(name);
            return true;
        }
    }

    public void ReleaseNames()
    {
        List<string>? released;
        lock (cell)
        {
            released = names;
            names = null;
        }

        if (released is null)
            return;
        foreach (string name in released)
            cell.Runtime.TryUnname(name, cell);
    }

    /// <returns>False when the process is exiting.</returns>
    public bool TryAddTimer(ProcessTimer timer)
    {
        lock (cell)
        {
            if (cell.Phase >= ProcessPhase.Exiting)
                return false;
            timers ??= [];
            timers.Add(timer);
            return true;
        }
    }

    public void RemoveTimer(ProcessTimer timer)
    {
        lock (cell)
            timers?.Remove(timer);
    }

    /// <summary>In the last turn.</summary>
    public void DisposeTimers()
    {
        // A copy, because each timer removes itself, and the application may dispose one on another thread.
        ProcessTimer[] all;
        lock (cell)
            all = [.. Timers];
        foreach (ProcessTimer timer in all)
            timer.Dispose();
    }

    /// <summary>Lets the application's objects be collected while a proxy still has the cell. Under the lock.</summary>
    public void Clear()
    {
        Scope = null;
        timers = null;
    }
}
