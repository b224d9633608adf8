namespace Paxtor.Pool.Members;

/// <summary>
/// Remembers why workers are not running, for the error of a job that finds no member. A program may have no logger,
/// and may never read <see cref="WorkerPool.Report"/>. Thread-safe.
/// </summary>
internal sealed class StartFailures
{
    private const int MaxReasons = 5;
    private const int MaxLines = 5;

    private readonly SortedDictionary<string, PoolStartFailure> failures = new(StringComparer.Ordinal);

    /// <summary>Records the last start of a worker.</summary>
    /// <param name="node">Its name.</param>
    /// <param name="failure">Null if it runs.</param>
    public void Set(string node, PoolStartFailure? failure)
    {
        lock (failures)
        {
            if (failure is null)
                failures.Remove(node);
            else
                failures[node] = failure;
        }
    }

    /// <summary>
    /// Returns a line for each host and reason, each after a line break. Empty if no start has failed.
    /// </summary>
    public string Describe()
    {
        PoolStartFailure[] all;
        // The workers of a host usually fail alike.
        lock (failures)
            all = [.. failures.Values.DistinctBy(static f => (f.Host, f.Reason))];
        IEnumerable<string> lines = all.Take(MaxReasons).Select(Describe);
        if (all.Length > MaxReasons)
            lines = lines.Append($"{all.Length - MaxReasons} more failures are in WorkerPool.Report and the log.");
        return string.Concat(lines.Select(static line => Environment.NewLine + line));
    }

    private static string Describe(PoolStartFailure failure)
    {
        string text = $"A worker could not be started on {failure.Host}: {failure.Reason}";
        // An exception's message stands before its stack.
        string[] output =
        [
            .. failure.LastLines.Where(l =>
                !l.StartsWith("   at ", StringComparison.Ordinal)
                && !failure.Reason.Contains(l, StringComparison.Ordinal)
            ),
        ];
        return failure.OutputFile is null || output.Length == 0
            ? text
            : $"{text} Its output is in {failure.OutputFile} there: {string.Join(" | ", output.Take(MaxLines))}";
    }
}
