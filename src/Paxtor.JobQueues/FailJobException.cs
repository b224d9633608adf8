using System.Diagnostics.CodeAnalysis;

namespace Paxtor.JobQueues;

/// <summary>Thrown by a job's handler or filter to fail the job at once, because no retry could succeed.</summary>
/// <remarks>
/// The job moves to the failed list with this error, and frees its key. A recurring job keeps the error, and waits for
/// its next due time.
/// </remarks>
/// <param name="message">Why the job has failed.</param>
/// <param name="innerException">The cause, which is stored and logged too.</param>
[SuppressMessage("Design", "CA1032", Justification = "An operator needs the reason.")]
public sealed class FailJobException(string message, Exception? innerException = null)
    : Exception(message, innerException);
