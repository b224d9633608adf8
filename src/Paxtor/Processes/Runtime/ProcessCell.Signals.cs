namespace Paxtor.Processes;

/// <content>Links, monitors and exit signals.</content>
internal sealed partial class ProcessCell
{
    /// <summary>The processes to which this one is linked.</summary>
    public Pid[] Linked
    {
        get
        {
            lock (this)
                return [.. (extras?.Links ?? []).Where(static l => l.Value.IsActive).Select(static l => l.Key)];
        }
    }

    public override void Link(Pid pid)
    {
        if (pid.Node.Length == 0)
            throw new ArgumentException("The default value is not a pid.", nameof(pid));
        // A process of another cluster. Its node may have the same name as a node of this cluster.
        if (pid == Pid || IsLinkedCrossCluster(pid))
            return;
        if (runtime.IsOfThisNode(pid))
        {
            if (runtime.Find(pid) is { } other && TryLink(other))
                return;
            lock (this)
            {
                // An existing link is about to deliver the real reason.
                if (!(Extras.Links ??= []).TryAdd(pid, new LinkState(IsActive: true, 0)))
                    return;
            }

            OnLinkExit(pid, Paxtor.ExitReason.NoProcess);
            return;
        }

        lock (this)
        {
            if (phase == ProcessPhase.Dead)
                return;
            Dictionary<Pid, LinkState> links = Extras.Links ??= [];
            LinkState had = links.GetValueOrDefault(pid);
            if (had.IsActive)
                return;
            links[pid] = had with { IsActive = true };
            // Under the lock, so that the signals of a pair of processes leave in the order in which the link changed.
            runtime.Signals.SendRemote(pid.Node, new ProcessSignal(SignalKind.Link, Pid, pid), this);
        }
    }

    /// <summary>A copy of the links.</summary>
    public Dictionary<Pid, LinkState> Links
    {
        get
        {
            lock (this)
                return extras?.Links is { } links ? new Dictionary<Pid, LinkState>(links) : [];
        }
    }

    public override void Unlink(Pid pid)
    {
        ProcessCell? other = runtime.Find(pid);
        if (other is not null && !ReferenceEquals(other, this))
            DropLink(other);
        CrossClusterLinkEnd? crossCluster;
        lock (this)
        {
            for (ExitMessage? exit = extras?.PendingExits?.GetValueOrDefault(pid); exit is not null; exit = exit.Older)
                exit.IsTakenBack = true;
            extras?.PendingExits?.Remove(pid);
            if (extras?.Links is not { } links || !links.TryGetValue(pid, out LinkState had) || !had.IsActive)
                return;
            crossCluster = had.CrossClusterEnd;
            if (crossCluster is not null || runtime.IsOfThisNode(pid))
            {
                links.Remove(pid);
            }
            else
            {
                long reference = runtime.NextReference();
                links[pid] = new LinkState(IsActive: false, reference);
                runtime.Signals.SendRemote(pid.Node, new ProcessSignal(SignalKind.Unlink, Pid, pid, reference), this);
            }
        }

        crossCluster?.OnUnlink();
    }

    /// <summary>Links two processes of this node. Both change at one moment.</summary>
    /// <returns>False when the other process has ended.</returns>
    public bool TryLink(ProcessCell other)
    {
        (ProcessCell first, ProcessCell second) = Number < other.Number ? (this, other) : (other, this);
        lock (first)
        {
            lock (second)
            {
                if (other.phase == ProcessPhase.Dead)
                    return false;
                if (phase == ProcessPhase.Dead)
                    return true;
                (Extras.Links ??= [])[other.Pid] = new LinkState(IsActive: true, 0);
                (other.Extras.Links ??= [])[Pid] = new LinkState(IsActive: true, 0);
                return true;
            }
        }
    }

    /// <summary>Removes a link between two processes of this node. Both change at one moment.</summary>
    public void DropLink(ProcessCell other)
    {
        (ProcessCell first, ProcessCell second) = Number < other.Number ? (this, other) : (other, this);
        lock (first)
        {
            lock (second)
            {
                extras?.Links?.Remove(other.Pid);
                other.extras?.Links?.Remove(Pid);
            }
        }
    }

    /// <summary>Handles a request to exit.</summary>
    public void OnExitRequest(Pid from, ExitReason reason)
    {
        if (reason.Kind != ExitKind.Killed)
        {
            lock (this)
            {
                if (phase >= ProcessPhase.Exiting)
                    return;
                if (TrapExits)
                {
                    Post(new ExitMessage(from, reason, null));
                    return;
                }
            }
        }

        if (from == Pid)
            Exit(reason);
        else if (reason.Kind != ExitKind.Normal)
            RequestExit(reason);
    }

    /// <summary>Handles the exit of a linked process, or a link that could not be made.</summary>
    public void OnLinkExit(Pid from, ExitReason reason)
    {
        lock (this)
        {
            if (phase >= ProcessPhase.Exiting)
            {
                extras?.Links?.Remove(from);
                return;
            }

            // Otherwise the exit belongs to a link that was removed, or to a process whose start has no reply yet.
            if (extras?.Links is not { } links || !links.TryGetValue(from, out LinkState had) || had.Unlinking != 0)
            {
                if (extras is { LinkedStarts: > 0 })
                    (extras.EarlyExits ??= [])[from] = reason;
                return;
            }

            links.Remove(from);
            if (TrapExits)
            {
                Dictionary<Pid, ExitMessage> exits = extras.PendingExits ??= [];
                ExitMessage message = new(from, reason, exits.GetValueOrDefault(from)) { IsOfLink = true };
                exits[from] = message;
                Post(message);
                return;
            }
        }

        if (reason.Kind != ExitKind.Normal)
            RequestExit(reason);
    }

    /// <summary>
    /// Removes the exit of a link from the list of those in the mailbox, because it will be handled now.
    /// </summary>
    /// <returns>False when the link was removed in between.</returns>
    public bool TakePendingExit(Pid from, ExitMessage message)
    {
        lock (this)
        {
            if (message.IsTakenBack)
                return false;
            // The list contains the newest exit of each pid. Those before it are handled earlier.
            if (ReferenceEquals(extras!.PendingExits?.GetValueOrDefault(from), message))
                extras.PendingExits!.Remove(from);
            return true;
        }
    }

    /// <summary>
    /// Begins the linked start of a process on another node. That process has the link from the beginning, so its exit
    /// may arrive before the reply to the start.
    /// </summary>
    public void BeginLinkedStart()
    {
        lock (this)
            Extras.LinkedStarts++;
    }

    /// <summary>Ends such a start, when its reply has arrived.</summary>
    /// <param name="started">The process. Null when it did not start.</param>
    public void EndLinkedStart(Pid? started)
    {
        ExitReason? early = null;
        bool isDead;
        lock (this)
        {
            isDead = phase == ProcessPhase.Dead;
            bool isEarly = started is { } key && (Extras.EarlyExits?.Remove(key, out early) ?? false);
            // A process that has removed the link must not get it again.
            if (started is { } known && !isDead && (!isEarly || early is not null))
            {
                (Extras.Links ??= [])[known] = new LinkState(IsActive: true, 0);
                // The other process has the link. This signal finds out whether it can still be reached. If it has
                // ended, its exit arrives before the reply to this signal, which then finds no link.
                if (early is null)
                    runtime.Signals.SendRemote(known.Node, new ProcessSignal(SignalKind.Link, Pid, known), this);
            }

            if (--Extras.LinkedStarts == 0)
                Extras.EarlyExits = null;
        }

        if (started is not { } pid)
            return;
        if (early is not null)
            OnLinkExit(pid, early);
        else if (isDead)
            runtime.Signals.SendRemote(
                pid.Node,
                new ProcessSignal(SignalKind.LinkExit, Pid, pid, 0, Paxtor.ExitReason.NoProcess)
            );
    }

    /// <summary>Handles a link from a process of another node.</summary>
    /// <returns>False when this process has ended.</returns>
    public bool OnLink(Pid from)
    {
        lock (this)
        {
            if (phase == ProcessPhase.Dead)
                return false;
            Dictionary<Pid, LinkState> links = Extras.Links ??= [];
            // While an unlink from here is on its way, the other process sent this link before it saw the unlink. It
            // will treat the link as removed.
            if (links.GetValueOrDefault(from).Unlinking == 0)
                links[from] = new LinkState(IsActive: true, 0);
            runtime.Signals.RemoteLinks.Add(from.Node, this);
            return true;
        }
    }

    /// <summary>Handles the removal of a link by a process of another node.</summary>
    public void OnUnlink(Pid from)
    {
        lock (this)
        {
            if (extras?.Links is not { } links || !links.TryGetValue(from, out LinkState had))
            {
                if (extras is { LinkedStarts: > 0 })
                    (extras.EarlyExits ??= [])[from] = null;
                return;
            }

            if (had.Unlinking == 0)
                links.Remove(from);
            else
                links[from] = had with { IsActive = false };
        }
    }

    /// <summary>Handles the acknowledgement of an unlink.</summary>
    public void OnUnlinkAck(Pid from, long reference)
    {
        lock (this)
        {
            if (
                extras?.Links is not { } links
                || !links.TryGetValue(from, out LinkState had)
                || had.Unlinking != reference
            )
                return;
            if (had.IsActive)
                links[from] = new LinkState(IsActive: true, 0);
            else
                links.Remove(from);
        }
    }

    private void NotifyRemoteLinks(Dictionary<Pid, LinkState>? links, ExitReason reason)
    {
        if (links is null)
            return;
        foreach ((Pid other, LinkState state) in links)
        {
            if (state is { IsActive: true, CrossClusterEnd: null } && !runtime.IsOfThisNode(other))
                runtime.Signals.SendRemote(other.Node, new ProcessSignal(SignalKind.LinkExit, Pid, other, 0, reason));
        }
    }

    private void NotifyLinks(Dictionary<Pid, LinkState>? links, ExitReason reason)
    {
        if (links is null)
            return;
        Pid self = Pid;
        foreach ((Pid other, LinkState state) in links)
        {
            if (!state.IsActive)
                continue;
            if (state.CrossClusterEnd is { } crossCluster)
                crossCluster.OnExit(reason);
            else
                runtime.Find(other)?.OnLinkExit(self, reason);
        }
    }

    // Monitors, on both sides.

    /// <summary>The number of monitors that the process has, and of those on it.</summary>
    public (int Own, int Others) MonitorCounts
    {
        get
        {
            lock (this)
                return (extras?.OutgoingMonitors?.Count ?? 0, extras?.IncomingMonitors?.Count ?? 0);
        }
    }

    public override MonitorRef Monitor(ProcessRef process)
    {
        ArgumentNullException.ThrowIfNull(process);
        if (!kind.HandlesDowns)
        {
            throw new InvalidOperationException(
                kind.IsBody
                    ? $"{kind.Name} runs a single task and handles no messages, so it cannot monitor other actors: "
                        + $"await {nameof(IProcesses.WaitForExitAsync)}."
                    : $"{kind.Name} cannot monitor others: it does not implement {nameof(IDownHandler)}."
            );
        }

        long reference = runtime.NextReference();
        OutgoingMonitor monitor = new(process);
        if (process.Registry is not null)
        {
            lock (this)
            {
                if (phase != ProcessPhase.Dead)
                    (Extras.OutgoingMonitors ??= []).Add(reference, monitor);
            }

            _ = FindAndMonitorAsync(reference, monitor);
            return new MonitorRef(reference);
        }

        string? node = runtime.RemoteNodeOf(process);
        ProcessCell? watched = node is null ? runtime.FindLocal(process) : null;
        monitor.Cell = watched;
        monitor.Node = node;
        lock (this)
        {
            if (phase == ProcessPhase.Dead)
                return new MonitorRef(reference);
            (Extras.OutgoingMonitors ??= []).Add(reference, monitor);
            if (node is not null)
                runtime.Signals.SendRemote(
                    node,
                    new ProcessSignal(SignalKind.Monitor, Pid, process.Pid ?? default, reference, null, process.Name),
                    this
                );
        }

        if (node is null)
            TryMonitorLocal(watched, reference);
        return new MonitorRef(reference);
    }

    /// <summary>
    /// Finds the process of a key, and monitors it unless the monitor was removed meanwhile. An exception of the
    /// registry is reported as the exit reason.
    /// </summary>
    private async Task FindAndMonitorAsync(long reference, OutgoingMonitor monitor)
    {
        Pid? found;
        try
        {
            // Continues on the caller's context, if there is one. In the simulator that keeps the code on the loop.
            found = await runtime.Processes.WhereIsAsync(monitor.Target).ConfigureAwait(OwnContext.IsCurrent);
        }
#pragma warning disable CA1031 // A registry may throw anything. It is reported as the exit reason.
        catch (Exception e)
#pragma warning restore CA1031
        {
            OnDown(reference, Paxtor.ExitReason.Error(runtime.FaultOf(e)));
            return;
        }

        ProcessCell? watched = null;
        lock (this)
        {
            if (extras?.OutgoingMonitors?.ContainsKey(reference) != true)
                return;
            if (found is { } pid)
            {
                monitor.Found = pid;
                monitor.Node = runtime.RemoteNodeOf(pid);
                monitor.Cell = watched = monitor.Node is null ? runtime.Find(pid) : null;
                if (monitor.Node is { } node)
                {
                    runtime.Signals.SendRemote(node, new ProcessSignal(SignalKind.Monitor, Pid, pid, reference), this);
                    return;
                }
            }
        }

        if (!TryMonitorLocal(watched, reference))
            return;

        // The monitor may have been removed here before it was added to the monitored process. Then only this code
        // removes it there.
        lock (this)
        {
            if (extras?.OutgoingMonitors?.ContainsKey(reference) == true)
                return;
        }

        watched!.RemoveMonitor(new IncomingMonitorKey(Pid, reference));
    }

    /// <summary>Monitors a process of this node, or fires the monitor if there is none.</summary>
    private bool TryMonitorLocal(ProcessCell? watched, long reference)
    {
        if (watched?.TryAddMonitor(new IncomingMonitorKey(Pid, reference), new IncomingMonitor.Local(this)) == true)
            return true;
        OnDown(reference, Paxtor.ExitReason.NoProcess);
        return false;
    }

    public override void Demonitor(MonitorRef monitor)
    {
        if (TakeMonitor(monitor.Number) is { HasFired: false } taken)
            Drop(monitor.Number, taken);
    }

    /// <summary>Adds a monitor, which is notified when this process ends.</summary>
    /// <returns>False when this process has ended.</returns>
    public bool TryAddMonitor(IncomingMonitorKey key, IncomingMonitor monitor)
    {
        lock (this)
        {
            if (phase == ProcessPhase.Dead)
                return false;
            (Extras.IncomingMonitors ??= [])[key] = monitor;
            if (!runtime.IsOfThisNode(key.Watcher))
                runtime.Signals.RemoteLinks.Add(key.Watcher.Node, this);
            return true;
        }
    }

    public void RemoveMonitor(IncomingMonitorKey key)
    {
        lock (this)
            extras?.IncomingMonitors?.Remove(key);
    }

    /// <summary>Handles the end of a monitored process. It may also not exist or be unreachable.</summary>
    public void OnDown(long reference, ExitReason reason)
    {
        lock (this)
        {
            if (extras?.OutgoingMonitors?.GetValueOrDefault(reference) is not { HasFired: false } monitor)
                return;
            monitor.HasFired = true;
            Post(new DownMessage(reference, reason));
        }
    }

    /// <summary>Removes a monitor, because its message is handled or the process removes it.</summary>
    /// <returns>Null when it was removed before.</returns>
    public OutgoingMonitor? TakeMonitor(long reference)
    {
        lock (this)
        {
            OutgoingMonitor? monitor = null;
            extras?.OutgoingMonitors?.Remove(reference, out monitor);
            return monitor;
        }
    }

    /// <summary>Handles the loss of a node. Links and monitors with its processes end.</summary>
    public void OnNodeLost(string node, long incarnation)
    {
        List<Pid> linked;
        List<long> monitored = [];
        IncomingMonitorKey[] over;
        lock (this)
        {
            if (extras is null || phase == ProcessPhase.Dead)
                return;
            linked = [.. extras.Links?.Keys.Where(IsLost) ?? []];
            foreach (Pid other in linked.ToArray())
            {
                if (extras.Links![other].IsActive)
                    extras.Links[other] = new LinkState(IsActive: true, 0);
                else if (extras.Links.Remove(other))
                    linked.Remove(other);
            }

            foreach ((long reference, OutgoingMonitor monitor) in extras.OutgoingMonitors ?? [])
            {
                if (monitor.Node == node && (monitor.Found is not { } pid || pid.Incarnation == incarnation))
                    monitored.Add(reference);
            }

            over = [.. extras.IncomingMonitors?.Keys.Where(k => IsLost(k.Watcher)) ?? []];
            foreach (IncomingMonitorKey key in over)
                extras.IncomingMonitors!.Remove(key);
        }

        foreach (IncomingMonitorKey key in over)
            runtime.Signals.ForgetMonitor(key);
        foreach (Pid other in linked)
            OnLinkExit(other, Paxtor.ExitReason.NoConnection);
        foreach (long reference in monitored)
            OnDown(reference, Paxtor.ExitReason.NoConnection);
        ForgetNodeUnlessTied(node);

        bool IsLost(Pid pid) => pid.Node == node && pid.Incarnation == incarnation;
    }

    /// <summary>
    /// Removes the process from the list of a node with which it has no links or monitors any more. Nodes come and go
    /// while a process lives.
    /// </summary>
    public void ForgetNodeUnlessTied(string node)
    {
        lock (this)
        {
            bool isTied =
                (extras?.Links?.Keys.Any(p => p.Node == node) ?? false)
                || (extras?.OutgoingMonitors?.Values.Any(m => m.Node == node && !m.HasFired) ?? false)
                || (extras?.IncomingMonitors?.Keys.Any(k => k.Watcher.Node == node) ?? false);
            if (!isTied)
                runtime.Signals.RemoteLinks.Remove(node, this);
        }
    }

    private void DropMonitors(Dictionary<long, OutgoingMonitor>? monitors)
    {
        if (monitors is null)
            return;
        foreach ((long reference, OutgoingMonitor monitor) in monitors)
        {
            if (!monitor.HasFired)
                Drop(reference, monitor);
        }
    }

    /// <summary>Removes a monitor from the process that it monitors.</summary>
    private void Drop(long reference, OutgoingMonitor monitor)
    {
        if (monitor.Node is { } node)
            runtime.Signals.SendRemote(
                node,
                new ProcessSignal(
                    SignalKind.Demonitor,
                    Pid,
                    monitor.Found ?? default,
                    reference,
                    null,
                    monitor.Target.Name
                )
            );
        else
            monitor.Cell?.RemoveMonitor(new IncomingMonitorKey(Pid, reference));
    }

    /// <summary>
    /// Notifies the monitors on this process: first those of processes, then those of code on other nodes.
    /// </summary>
    private void NotifyMonitors(Dictionary<IncomingMonitorKey, IncomingMonitor>? incomingMonitors, ExitReason reason)
    {
        if (incomingMonitors is null)
            return;
        Pid self = Pid;
        foreach ((IncomingMonitorKey key, IncomingMonitor monitor) in incomingMonitors)
        {
            if (!key.IsOfCode)
                monitor.Notify(self, key.Reference, reason);
        }

        foreach ((IncomingMonitorKey key, IncomingMonitor monitor) in incomingMonitors)
        {
            if (key.IsOfCode && key.Watcher != runtime.NodePid)
                monitor.Notify(self, key.Reference, reason);
        }
    }

    /// <summary>
    /// Notifies code of this node that waits for the exit, after all others. That code continues at once on another
    /// thread. It must find that the process is removed, and that links and monitors were notified. Otherwise it could
    /// call a linked or monitoring process, and its call could arrive before the notification.
    /// </summary>
    private void NotifyWaiters(Dictionary<IncomingMonitorKey, IncomingMonitor>? incomingMonitors, ExitReason reason)
    {
        if (incomingMonitors is null)
            return;
        Pid self = Pid;
        foreach ((IncomingMonitorKey key, IncomingMonitor monitor) in incomingMonitors)
        {
            if (key.Watcher == runtime.NodePid)
                monitor.Notify(self, key.Reference, reason);
        }
    }

    // Links with processes of other clusters. Code in this program transfers them, and reports the exit of the other
    // process by OnLinkExit.

    /// <summary>Adds a link with a process of another cluster.</summary>
    /// <param name="pid">The other process.</param>
    /// <param name="link">
    /// The other end of the link, which is notified when this process ends or removes the link.
    /// </param>
    /// <returns>False when this process has ended.</returns>
    public bool TryLinkCrossCluster(Pid pid, CrossClusterLinkEnd link)
    {
        lock (this)
        {
            if (phase == ProcessPhase.Dead)
                return false;
            (Extras.Links ??= [])[pid] = new LinkState(IsActive: true, 0, link);
            return true;
        }
    }

    /// <summary>
    /// Replaces the temporary pid of the other process when its own pid is known. Does nothing when the link was
    /// removed.
    /// </summary>
    /// <param name="before">The temporary pid.</param>
    /// <param name="pid">The pid of the other process.</param>
    public void SetCrossClusterPid(Pid before, Pid pid)
    {
        lock (this)
        {
            if (extras?.Links is { } links && links.Remove(before, out LinkState link))
                links[pid] = link;
        }
    }

    /// <summary>Removes such a link without an exit, because the other process does not exist.</summary>
    public void ForgetCrossClusterLink(Pid pid)
    {
        lock (this)
            extras?.Links?.Remove(pid);
    }

    /// <summary>Whether this process is linked to another, or the exit of that link is in its mailbox.</summary>
    public bool HasLinkOrItsExit(Pid pid)
    {
        lock (this)
            return extras?.Links?.GetValueOrDefault(pid).IsActive == true
                || extras?.PendingExits?.ContainsKey(pid) == true;
    }

    private bool IsLinkedCrossCluster(Pid pid)
    {
        lock (this)
            return extras?.Links is { } links && links.GetValueOrDefault(pid).CrossClusterEnd is not null;
    }
}
