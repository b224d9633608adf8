namespace Paxtor.Processes;

/// <summary>
/// The links of a process, and the protocol that keeps both sides of each in step. Guarded by the cell's lock, which
/// the members take unless they say otherwise.
/// </summary>
/// <remarks>
/// A link within the node changes under the locks of both cells, taken in the order of their numbers. A link to another
/// node changes by signals; see <see cref="LinkState"/>.
/// </remarks>
internal sealed class LinkTable(ProcessCell cell)
{
    private Dictionary<Pid, LinkState>? links;

    /// <summary>The trapped exits that are in the mailbox: the newest for each linked process.</summary>
    private Dictionary<Pid, ExitMessage>? pendingExits;

    /// <summary>Null while no linked start on another node awaits its reply.</summary>
    private LinkedStarts? starts;

    /// <summary>The process that started this one with a link. Set before this one begins.</summary>
    public Pid? Parent { get; set; }

    /// <summary>Whether there is no link, and none is about to be made by a start. Under the lock.</summary>
    public bool IsEmpty => starts is null && (links is null || links.Count == 0);

    private static LinkState Active => new(IsActive: true, Unlinking: 0);

    private ProcessRuntime Runtime => cell.Runtime;

    private bool IsDead => cell.Phase == ProcessPhase.Dead;

    public Dictionary<Pid, LinkState> Snapshot()
    {
        lock (cell)
            return links is null ? [] : new Dictionary<Pid, LinkState>(links);
    }

    /// <summary>Whether this process is linked to another, or the exit of that link is in its mailbox.</summary>
    public bool HasLinkOrItsExit(Pid pid)
    {
        lock (cell)
            return Find(pid)?.IsActive == true || pendingExits?.ContainsKey(pid) == true;
    }

    /// <inheritdoc cref="ProcessContext.Link"/>
    public void Link(Pid pid)
    {
        if (pid.Node.Length == 0)
            throw new ArgumentException("The default value is not a pid.", nameof(pid));
        // The node of a process in another cluster may have the same name as a node of this one.
        if (pid == cell.Pid || IsLinkedCrossCluster(pid))
            return;
        if (Runtime.IsOfThisNode(pid))
            LinkLocal(pid);
        else
            LinkRemote(pid);
    }

    private void LinkLocal(Pid pid)
    {
        ProcessCell? other = Runtime.Find(pid);
        bool isLinked = other is not null && TryLink(other);
        if (isLinked)
            return;
        lock (cell)
        {
            // An existing link is about to deliver the real reason.
            if (Find(pid) is not null)
                return;
            Set(pid, Active);
        }

        OnLinkExit(pid, ExitReason.NoProcess);
    }

    private void LinkRemote(Pid pid)
    {
        lock (cell)
        {
            LinkState link = Find(pid) ?? default;
            if (IsDead || link.IsActive)
                return;
            Set(pid, link with { IsActive = true });
            Send(SignalKind.Link, pid);
        }
    }

    /// <inheritdoc cref="ProcessContext.Unlink"/>
    public void Unlink(Pid pid)
    {
        ProcessCell? other = Runtime.Find(pid);
        if (other is not null && other != cell)
            DropLink(other);
        LinkState link;
        lock (cell)
        {
            for (ExitMessage? exit = pendingExits?.GetValueOrDefault(pid); exit is not null; exit = exit.Older)
                exit.IsTakenBack = true;
            pendingExits?.Remove(pid);
            link = Find(pid) ?? default;
            if (!link.IsActive)
                return;
            if (link.CrossClusterEnd is not null || Runtime.IsOfThisNode(pid))
            {
                Remove(pid);
            }
            else
            {
                long reference = Runtime.NextReference();
                Set(pid, new LinkState(IsActive: false, Unlinking: reference));
                Send(SignalKind.Unlink, pid, reference);
            }
        }

        link.CrossClusterEnd?.OnUnlink();
    }

    /// <summary>Links two processes of this node atomically.</summary>
    /// <returns>False when the other process has ended.</returns>
    public bool TryLink(ProcessCell other)
    {
        (ProcessCell first, ProcessCell second) = InLockOrder(cell, other);
        lock (first)
        {
            lock (second)
            {
                if (other.Phase == ProcessPhase.Dead)
                    return false;
                if (IsDead)
                    return true;
                Set(other.Pid, Active);
                other.LinkTable.Set(cell.Pid, Active);
                return true;
            }
        }
    }

    private void DropLink(ProcessCell other)
    {
        (ProcessCell first, ProcessCell second) = InLockOrder(cell, other);
        lock (first)
        {
            lock (second)
            {
                Remove(other.Pid);
                other.LinkTableIfAny?.Remove(cell.Pid);
            }
        }
    }

    private static (ProcessCell First, ProcessCell Second) InLockOrder(ProcessCell a, ProcessCell b) =>
        a.Number < b.Number ? (a, b) : (b, a);

    /// <summary>Unlinks the starter after a failed start, so that it gets only the exception, and no exit.</summary>
    public void DropStarter(Pid starter)
    {
        ProcessCell? local = Runtime.Find(starter);
        if (local is not null)
            DropLink(local);
        lock (cell)
            Remove(starter);
    }

    /// <summary>Handles the exit of a linked process, or a link that could not be made.</summary>
    public void OnLinkExit(Pid from, ExitReason reason)
    {
        lock (cell)
        {
            if (cell.Phase >= ProcessPhase.Exiting)
            {
                Remove(from);
                return;
            }

            LinkState? link = Find(from);
            if (link is null || link.Value.Unlinking != 0)
            {
                // The exit belongs to a link that was removed, or to a process whose start has no reply yet.
                starts?.EarlyExits[from] = reason;
                return;
            }

            Remove(from);
            if (cell.TrapExits)
            {
                pendingExits ??= [];
                ExitMessage message = new(from, reason, pendingExits.GetValueOrDefault(from)) { IsOfLink = true };
                pendingExits[from] = message;
                cell.Post(message);
                return;
            }
        }

        if (reason.Kind != ExitKind.Normal)
            cell.RequestExit(reason);
    }

    /// <summary>
    /// Removes the exit of a link from the list of those in the mailbox, because it will be handled now.
    /// </summary>
    /// <returns>False when the link was removed in between.</returns>
    public bool TakePendingExit(Pid from, ExitMessage message)
    {
        lock (cell)
        {
            if (message.IsTakenBack)
                return false;
            // The list contains the newest exit of each pid. Those before it are handled earlier.
            if (ReferenceEquals(pendingExits?.GetValueOrDefault(from), message))
                pendingExits!.Remove(from);
            return true;
        }
    }

    /// <summary>Empties the table of a dead process. Under the lock.</summary>
    public ClosedLinks? Close()
    {
        ClosedLinks? closed = links is null ? null : new ClosedLinks(cell, links);
        links = null;
        pendingExits = null;
        return closed;
    }

    // Links with processes of other nodes.

    /// <summary>
    /// Begins the linked start of a process on another node. That process has the link from the beginning, so its exit
    /// may arrive before the reply to the start.
    /// </summary>
    public void BeginLinkedStart()
    {
        lock (cell)
        {
            starts ??= new LinkedStarts();
            starts.Count++;
        }
    }

    /// <summary>Ends such a start, when its reply has arrived.</summary>
    /// <param name="started">The process. Null when it did not start.</param>
    public void EndLinkedStart(Pid? started)
    {
        ExitReason? earlyExit = null;
        bool isDead;
        lock (cell)
        {
            isDead = IsDead;
            if (started is not null)
                earlyExit = LinkStarted(started.Value);
            starts!.Count--;
            if (starts.Count == 0)
                starts = null;
        }

        if (started is null)
            return;
        Pid pid = started.Value;
        if (earlyExit is not null)
            OnLinkExit(pid, earlyExit);
        else if (isDead)
            Runtime.Signals.SendRemote(
                pid.Node,
                new ProcessSignal(SignalKind.LinkExit, cell.Pid, pid, Reason: ExitReason.NoProcess)
            );
    }

    /// <summary>Adds this side of the link to a process that has started. Under the lock.</summary>
    /// <returns>The reason of its exit, if that has arrived before the reply.</returns>
    private ExitReason? LinkStarted(Pid started)
    {
        bool hasSignalled = starts!.EarlyExits.Remove(started, out ExitReason? earlyExit);
        bool hasUnlinked = hasSignalled && earlyExit is null;
        if (IsDead || hasUnlinked)
            return earlyExit;
        Set(started, Active);
        // The other process has the link. This signal finds out whether it can still be reached. If it has ended, its
        // exit arrives before the reply to this signal, which then finds no link.
        if (earlyExit is null)
            Send(SignalKind.Link, started);
        return earlyExit;
    }

    /// <summary>Handles a link from a process of another node.</summary>
    /// <returns>False when this process has ended.</returns>
    public bool OnLink(Pid from)
    {
        lock (cell)
        {
            if (IsDead)
                return false;
            // While an unlink from here is on its way, the other process sent this link before it saw the unlink. It
            // will treat the link as removed.
            LinkState link = Find(from) ?? default;
            if (link.Unlinking == 0)
                Set(from, Active);
            Runtime.Signals.RemoteLinks.Add(from.Node, cell);
            return true;
        }
    }

    /// <summary>Handles the removal of a link by a process of another node.</summary>
    public void OnUnlink(Pid from)
    {
        lock (cell)
        {
            LinkState? link = Find(from);
            if (link is null)
                starts?.EarlyExits[from] = null;
            else if (link.Value.Unlinking == 0)
                Remove(from);
            else
                Set(from, link.Value with { IsActive = false });
        }
    }

    /// <summary>Handles the acknowledgement of an unlink.</summary>
    public void OnUnlinkAck(Pid from, long reference)
    {
        lock (cell)
        {
            if (Find(from)?.Unlinking == reference)
                CompleteUnlink(from);
        }
    }

    /// <summary>Stops waiting for an acknowledgement. A link that was made again in the meantime stays.</summary>
    private void CompleteUnlink(Pid pid)
    {
        if (links![pid].IsActive)
            Set(pid, Active);
        else
            Remove(pid);
    }

    /// <summary>Completes the unlinks that a lost node will never acknowledge. Under the lock.</summary>
    /// <returns>The processes of that node that are still linked.</returns>
    public Pid[] OnNodeLost(string node, long incarnation)
    {
        if (links is null)
            return [];
        Pid[] lost = [.. links.Keys.Where(pid => pid.Node == node && pid.Incarnation == incarnation)];
        foreach (Pid pid in lost)
            CompleteUnlink(pid);
        return [.. lost.Where(links.ContainsKey)];
    }

    /// <summary>Under the lock.</summary>
    public bool Involves(string node) => links is not null && links.Keys.Any(pid => pid.Node == node);

    // Links with processes of other clusters. Code in this program transfers them, and reports the exit of the other
    // process by OnLinkExit.

    /// <summary>Adds such a link. Its other end is notified when this process exits or unlinks.</summary>
    /// <returns>False when this process has ended.</returns>
    public bool TryLinkCrossCluster(Pid pid, CrossClusterLinkEnd otherEnd)
    {
        lock (cell)
        {
            if (IsDead)
                return false;
            Set(pid, Active with { CrossClusterEnd = otherEnd });
            return true;
        }
    }

    /// <summary>Replaces the temporary pid of the other process by its own, unless the link was removed.</summary>
    public void SetCrossClusterPid(Pid temporary, Pid pid)
    {
        lock (cell)
        {
            LinkState? link = Find(temporary);
            if (link is null)
                return;
            Remove(temporary);
            Set(pid, link.Value);
        }
    }

    /// <summary>Removes such a link without an exit, because the other process does not exist.</summary>
    public void ForgetCrossClusterLink(Pid pid)
    {
        lock (cell)
            Remove(pid);
    }

    private bool IsLinkedCrossCluster(Pid pid)
    {
        lock (cell)
            return Find(pid)?.CrossClusterEnd is not null;
    }

    // The caller of these holds the lock.

    private LinkState? Find(Pid pid) => links is not null && links.TryGetValue(pid, out LinkState link) ? link : null;

    private void Set(Pid pid, LinkState link)
    {
        links ??= [];
        links[pid] = link;
    }

    private void Remove(Pid pid) => links?.Remove(pid);

    /// <summary>The lock makes the signals of a pair leave in the order in which their link changed.</summary>
    private void Send(SignalKind kind, Pid to, long reference = 0) =>
        Runtime.Signals.SendRemote(to.Node, new ProcessSignal(kind, cell.Pid, to, reference), cell);

    private sealed class LinkedStarts
    {
        public int Count { get; set; }

        /// <summary>The exits of processes that these starts may have started. Null for one that unlinked.</summary>
        public Dictionary<Pid, ExitReason?> EarlyExits { get; } = [];
    }
}
