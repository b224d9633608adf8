namespace Paxtor;

/// <summary>Thrown when no member can run a job. The job did not run.</summary>
/// <remarks>
/// The job's code could not be sent or is a different build, the remaining members accept only
/// <see cref="PoolJobAttribute"/> methods, or no host has the required slots, memory or labels.
/// </remarks>
/// <param name="message">The missing code, and what to do.</param>
/// <param name="innerException">The cause, if known.</param>
public sealed class JobCodeException(string message, Exception? innerException = null)
    : PoolException(message, innerException);
