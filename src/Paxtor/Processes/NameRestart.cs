namespace Paxtor;

/// <summary>Specifies when a virtual actor is reactivated after it exits.</summary>
/// <remarks>There is no equivalent of a supervisor's <see cref="Restart.Transient"/>.</remarks>
public enum NameRestart
{
    /// <summary>
    /// The actor is activated on first use, and after an exit only on its next use. This is the default.
    /// </summary>
    Temporary = 0,

    /// <summary>
    /// The actor is activated on first use, and restarts automatically after any exit, node failure or cluster restart,
    /// until it is removed with <see cref="INames.RemoveAsync(LockKey, CancellationToken)"/>.
    /// </summary>
    /// <remarks>
    /// The actor keeps the start arguments of its first use until it is removed. Failed starts are retried with a
    /// backoff of up to 30 s, on other nodes first. After three in a row, the health check <c>paxtor.ready</c> is
    /// degraded.
    /// </remarks>
    Permanent = 1,
}
