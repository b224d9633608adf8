using System.Collections.Concurrent;
using Paxtor.Pool.Platform;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Marks the programs that a job starts, so that they can be killed with it. One worker runs several jobs, and the
/// system does not tell which of them has started a program. But a program inherits the mark of the thread that starts
/// it, and hands it down. So a thread has the mark of the job whose code it runs.
/// Only workers on Linux mark what they start. On Windows, all programs count as unmarked.
/// </summary>
internal static class JobMark
{
    private static readonly string? Worker =
        OperatingSystem.IsLinux() || OperatingSystem.IsWindows()
            ? Environment.GetEnvironmentVariable(WorkerProcessTree.Variable)
            : null;

    private static readonly ConcurrentDictionary<int, bool> Taken = new();
    private static int last;

    /// <summary>
    /// The job whose code runs. The value flows to its tasks and threads, and changes with each switch between them.
    /// </summary>
    private static readonly AsyncLocal<int> Current = new(static change => Posix.MarkThread(change.CurrentValue));

    /// <summary>Returns a mark that no other job has. 0 if there is none, or if this node does not mark.</summary>
    public static int Take()
    {
        for (int i = 0; Worker is not null && OperatingSystem.IsLinux() && i < Posix.MarkMax; i++)
        {
            int mark = (int)((uint)Interlocked.Increment(ref last) % Posix.MarkMax) + 1;
            if (Taken.TryAdd(mark, true))
                return mark;
        }

        return 0;
    }

    /// <summary>Lets other jobs have the mark.</summary>
    public static void Return(int mark) => Taken.TryRemove(mark, out _);

    /// <summary>Marks the caller's code, and all that it calls or begins.</summary>
    public static void Set(int mark)
    {
        if (mark != 0)
            Current.Value = mark;
    }

    /// <summary>Kills the programs of a job that run now.</summary>
    /// <param name="mark">The job's mark.</param>
    /// <param name="since">The time stamp of its begin.</param>
    /// <param name="isAlone">Whether no other job runs that must go on.</param>
    /// <returns>Their number.</returns>
    public static int Kill(int mark, long since, bool isAlone) =>
        Worker is null ? 0 : WorkerProcessTree.Kill(Worker, mark, since, isAlone);
}
