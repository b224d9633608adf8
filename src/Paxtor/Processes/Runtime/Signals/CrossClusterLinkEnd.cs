namespace Paxtor.Processes;

/// <summary>
/// The far end of a link to a process of another cluster. The pid of that process means nothing to this node, so the
/// maker of the link is notified of what becomes of the near end. At most one of the members is called, once, and never
/// while a cell is locked. Implementations are short and do not throw.
/// </summary>
internal abstract class CrossClusterLinkEnd
{
    /// <summary>The process of this node has ended.</summary>
    /// <param name="reason">Why.</param>
    public abstract void OnExit(ExitReason reason);

    /// <summary>The process of this node has removed the link.</summary>
    public abstract void OnUnlink();
}
