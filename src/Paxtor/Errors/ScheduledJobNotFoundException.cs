namespace Paxtor;

/// <summary>The cluster has no scheduled job with a key. Nothing was changed.</summary>
/// <param name="message">Which key it is, and what to do.</param>
public sealed class ScheduledJobNotFoundException(string message) : PaxtorException(message);
