namespace Paxtor;

/// <summary>
/// The exception thrown when the cluster has no scheduled job with the given key. Nothing was changed.
/// </summary>
/// <param name="message">Which key it is, and what to do.</param>
public sealed class ScheduledJobNotFoundException(string message) : PaxtorException(message);
