using Paxtor.Foundation.Loop;

namespace Paxtor.Processes;

/// <summary>
/// Records whether anything has read a <see cref="MemberList"/>. Until then the list may be suspended, and the first
/// read resumes it for good. Thread-safe.
/// </summary>
/// <param name="loop">The node's loop.</param>
/// <param name="resume">Called on the loop, at most once, when a suspended list is needed.</param>
internal sealed class MemberDemand(EventLoop loop, Action resume)
{
    /// <summary>Longer than an election. Without a quorum the list cannot be loaded, and stays empty.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    private readonly object gate = new();
    private volatile bool isNeeded;

    /// <summary>Whether the list was suspended, and readers must wait until it is loaded again.</summary>
    private volatile bool isBehind;

    public bool IsNeeded => isNeeded;

    /// <summary>Marks the list as suspended. Returns false if it is needed.</summary>
    public bool TrySuspend()
    {
        lock (gate)
            return !isNeeded && (isBehind = true);
    }

    /// <summary>For readers that handle a list that is not loaded, as they must after the node's start.</summary>
    public void Need()
    {
        if (isNeeded)
            return;
        lock (gate)
        {
            bool isSuspended = isBehind && !isNeeded;
            isNeeded = true;
            if (isSuspended)
                loop.Post(static r => r(), resume);
        }
    }

    /// <summary>
    /// For the application, whose synchronous read must not find the list empty only because it is the first. Blocks
    /// until a suspended list is loaded, unless the caller is on the loop or in the simulator.
    /// </summary>
    public void NeedNow()
    {
        Need();
        if (!isBehind || loop is not SerialLoop { IsCurrent: false })
            return;
        lock (gate)
        {
            if (isBehind && !Monitor.Wait(gate, MaxWait + loop.StallAllowance))
                EndWaits();
        }
    }

    /// <summary>Lets all present and later readers continue.</summary>
    public void EndWaits()
    {
        lock (gate)
        {
            isBehind = false;
            Monitor.PulseAll(gate);
        }
    }
}
