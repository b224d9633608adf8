namespace Paxtor;

/// <summary>The treatment of code that goes on after its lock was lost.</summary>
public enum OnLost
{
    /// <summary>
    /// The code gets only the signal <see cref="LockHandle.Lost"/>. The guarded resource must refuse the old fencing
    /// token. The default for locks.
    /// </summary>
    Fence,

    /// <summary>
    /// The node is ended if the lock is not released soon after the signal. The limit is two fifths of the session's
    /// margin, 400 ms by default. So the node ends before another owner is granted the lock. The other three fifths
    /// allow for clocks that drift apart within one time to live. A node that is disposed waits for a whole margin. If
    /// the lock is still not released, it stays held until the program exits or the session expires, and a program that
    /// still holds it at the session's deadline is ended.
    /// </summary>
    FailFast,
}
