namespace Paxtor.Processes;

/// <summary>The links that a process had when it died.</summary>
internal readonly struct ClosedLinks(ProcessCell cell, Dictionary<Pid, LinkState> links)
{
    public void NotifyOtherNodes(ExitReason reason)
    {
        foreach ((Pid other, LinkState link) in links)
        {
            if (!link.IsActive || link.CrossClusterEnd is not null || cell.Runtime.IsOfThisNode(other))
                continue;
            ProcessSignal exit = new(SignalKind.LinkExit, cell.Pid, other, Reason: reason);
            cell.Runtime.Signals.SendRemote(other.Node, exit);
        }
    }

    /// <summary>
    /// Notifies local processes, and the local ends of links to other clusters. It takes their locks, so the caller
    /// must hold none.
    /// </summary>
    public void NotifyThisNode(ExitReason reason)
    {
        foreach ((Pid other, LinkState link) in links)
        {
            if (!link.IsActive)
                continue;
            if (link.CrossClusterEnd is not null)
                link.CrossClusterEnd.OnExit(reason);
            else
                cell.Runtime.Find(other)?.LinkTable.OnLinkExit(cell.Pid, reason);
        }
    }
}
