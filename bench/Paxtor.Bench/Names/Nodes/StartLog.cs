using System.Collections.Concurrent;

namespace Paxtor.Bench.Names;

/// <summary>Records when actors start.</summary>
internal static class StartLog
{
    private static readonly ConcurrentQueue<(string Key, long At)> Starts = [];

    /// <summary>Records that a process of a name was started.</summary>
    public static void Add(NameTenure tenure) =>
        Starts.Enqueue((tenure.Key.ToString(), TimeProvider.System.GetTimestamp()));

    /// <summary>
    /// Returns the starts on this node since the last call: the key, and a timestamp that is comparable between all
    /// processes of the machine.
    /// </summary>
    public static (string Key, long At)[] TakeStarts()
    {
        List<(string, long)> taken = [];
        while (Starts.TryDequeue(out (string, long) start))
            taken.Add(start);
        return [.. taken];
    }
}
