namespace Paxtor;

/// <summary>Specifies what happens to code that keeps running after its ownership is lost.</summary>
public enum OnLost
{
    /// <summary>
    /// Only cancels <see cref="LockHandle.Lost"/>, and relies on the resource to reject the stale fencing token. It is
    /// for code that passes that token with each write, and is the default for locks.
    /// </summary>
    Fence,

    /// <summary>
    /// Also terminates the process if the owner does not stop in time, so that it never overlaps with its successor
    /// unless the process was paused. This is the default for singletons, virtual actors, and queued jobs that have a
    /// key or recur, unless <see cref="PaxtorOptions.OnLost"/> changes it.
    /// </summary>
    /// <remarks>
    /// <para>After <see cref="LockHandle.Lost"/> is cancelled, the owner has <see cref="PaxtorOptions.SessionGrace"/>
    /// plus 40% of <see cref="PaxtorOptions.SessionMargin"/> (400 ms by default) to release the lock. The rest of the
    /// margin allows for clock drift. A process that resumes from a long pause is already late, and may be terminated
    /// even if it reacts promptly.</para>
    /// <para>Dispose the handle before its node. A node that is being disposed waits one full margin; after that, the
    /// lock stays held until the process exits or the session expires, which terminates a process that still holds
    /// it.</para>
    /// </remarks>
    FailFast,
}
