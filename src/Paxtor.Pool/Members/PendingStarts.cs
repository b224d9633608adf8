using System.Collections.Concurrent;

namespace Paxtor.Pool.Members;

/// <summary>
/// The starts of workers that are in progress. Jobs wait longer for a worker whose host has answered. Thread-safe.
/// </summary>
internal sealed class PendingStarts
{
    private readonly ConcurrentDictionary<string, (Task Answered, long At)> starts = new(StringComparer.Ordinal);

    /// <summary>Records a shell that a start runs. Only the first shell of each start counts.</summary>
    /// <param name="worker">The name of the worker's node.</param>
    /// <param name="answered">Completes when the shell has answered.</param>
    /// <param name="at">The timestamp at which the shell was run.</param>
    public void Add(string worker, Task answered, long at) => starts.TryAdd(worker, (answered, at));

    public void Remove(string worker) => starts.TryRemove(worker, out _);

    /// <summary>Whether a task belongs to the first shell of a worker's start.</summary>
    public bool IsFirst(string worker, Task answered) => starts.GetValueOrDefault(worker).Answered == answered;

    /// <summary>
    /// Returns the timestamp at which a worker's start began. Null unless it is in progress, and the shell on its host
    /// has answered.
    /// </summary>
    public long? BeginOfAnswered(string worker)
    {
        if (starts.TryGetValue(worker, out (Task Answered, long At) start) && start.Answered.IsCompleted)
            return start.At;
        return null;
    }
}
