namespace Paxtor;

/// <summary>
/// The kind of a name: when its process is started again. A process that a supervisor would restart only after failures
/// is either temporary or permanent here.
/// </summary>
public enum NameRestart
{
    /// <summary>
    /// The first use of the name starts the process. After it has ended, only the next use starts it again. The
    /// default.
    /// </summary>
    Temporary = 0,

    /// <summary>
    /// The first use of the name starts the process. From then on it is restarted whenever it ends, normally or not,
    /// without a use of its name. If its node goes down, it is restarted on another one. It is also restarted after a
    /// restart of the whole cluster. <see cref="INames.RemoveAsync(LockKey, CancellationToken)"/> ends this.
    /// </summary>
    /// <remarks>
    /// The name keeps the start arguments of its first use until it is removed. Failed starts are retried with a
    /// backoff of up to 30 s, on other nodes first. After three in a row, the health check <c>paxtor.ready</c> is
    /// degraded.
    /// </remarks>
    Permanent = 1,
}
