using System.Text;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Unix;

namespace Paxtor.Pool.Workers;

/// <summary>
/// A worker of this machine and all processes that it has started. They are known by an environment variable that each
/// process hands down. Linux only; finds nothing elsewhere.
/// </summary>
internal static class WorkerProcessTree
{
    /// <summary>The environment variable. Its value identifies the worker.</summary>
    public const string Variable = "PAXTOR_WORKER";

    /// <summary>The unit of a process's start in <c>/proc</c>, on all machines.</summary>
    private const int TicksPerSecond = 100;

    /// <summary>
    /// The longest wait for the processes to end. The system cannot end a process that waits for a disk that does not
    /// answer.
    /// </summary>
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Kills all of them, until none is left that could start another.</summary>
    /// <returns>Whether none is left. False also if this is not known.</returns>
    public static bool Kill(string id)
    {
        if (!OperatingSystem.IsLinux())
            return false;
        long began = BootTimeProvider.Instance.GetTimestamp();
        for (bool found = true; found; )
        {
            found = false;
            foreach (int process in Find(id))
            {
                found = true;
                Posix.Kill(process);
            }

            if (found && BootTimeProvider.Instance.GetElapsedTime(began) > ExitTimeout)
                return false;
        }

        return true;
    }

    /// <summary>Kills the processes that one job of this worker has started, with their descendants.</summary>
    /// <param name="id">Identifies this worker.</param>
    /// <param name="mark">The mark of the job's threads.</param>
    /// <param name="since">The time stamp of the job's begin. Older processes are not its own.</param>
    /// <param name="isAlone">Whether no other job can have started the processes without a mark.</param>
    /// <returns>Their number.</returns>
    public static int Kill(string id, int mark, long since, bool isAlone)
    {
        long ticks = since / (BootTimeProvider.Instance.TimestampFrequency / TicksPerSecond);
        HashSet<int> killed = [];
        List<(int Id, int Parent, long Started, int Mark)> all =
        [
            .. Find(id).Where(static p => p != Environment.ProcessId).Select(Read),
        ];
        // A parent may stand behind its children.
        for (int before = -1; before < killed.Count; )
        {
            before = killed.Count;
            foreach ((int process, int parent, long started, int its) in all)
            {
                if (killed.Contains(parent) || (started >= ticks && (its == 0 ? isAlone : its == mark)))
                    killed.Add(process);
            }
        }

        foreach (int process in killed)
            Posix.Kill(process);
        return killed.Count;
    }

    private static (int Id, int Parent, long Started, int Mark) Read(int process)
    {
        try
        {
            return ProcessStat.Read(process) is { } stat
                ? (process, stat.Parent, stat.Started, Posix.ReadMark(File.ReadAllText($"/proc/{process}/personality")))
                : (process, 0, 0, 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is gone.
            return (process, 0, 0, 0);
        }
    }

    private static IEnumerable<int> Find(string id) => ProcessStat.AllIds().Where(p => Has(p, $"{Variable}={id}\0"));

    private static bool Has(int process, string entry)
    {
        try
        {
            // Empty for a process that has ended, and only waits for its parent.
            return File.ReadAllText($"/proc/{process}/environ", Encoding.Latin1)
                .Contains(entry, StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process is gone, or it belongs to another user.
            return false;
        }
    }
}
