using Paxtor.Locks;

namespace Paxtor.Processes;

/// <summary>The locks of a process. The process is their owner, so it can acquire a lock again that it has.</summary>
/// <param name="cell">The process.</param>
internal sealed class ProcessLocks(ProcessCell cell) : NodeLocks(cell.Runtime.LockService)
{
    protected override LockOwnerState BeginRequest() => cell.OpenOwner();
}
