namespace Paxtor;

/// <summary>Specifies when a <see cref="Supervisor"/> restarts a child.</summary>
public enum Restart
{
    /// <summary>The child is always restarted, even after a normal exit.</summary>
    Permanent = 0,

    /// <summary>
    /// The child is restarted only after a failure, when <see cref="ExitReason.IsOrderly"/> is false. Otherwise it
    /// stays stopped, and <see cref="ISupervisor.RestartChildAsync"/> can restart it.
    /// </summary>
    Transient = 1,

    /// <summary>The child is never restarted, not even with its siblings, and is removed when it exits.</summary>
    Temporary = 2,
}
