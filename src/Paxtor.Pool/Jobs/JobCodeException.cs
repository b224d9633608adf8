namespace Paxtor;

/// <summary>
/// No member runs a job. Its code could not be sent there, or it is another version. Or only members are left that run
/// marked methods (<see cref="PoolJobAttribute"/>). Or no host has the slots, the memory or the labels that
/// it needs. The job did not run.
/// </summary>
/// <param name="message">The missing code, and what to do.</param>
/// <param name="innerException">The cause, if known.</param>
public sealed class JobCodeException(string message, Exception? innerException = null)
    : PoolException(message, innerException);
