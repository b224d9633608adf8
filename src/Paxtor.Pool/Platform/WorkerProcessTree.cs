using System.Diagnostics;
using System.Text;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Unix;

namespace Paxtor.Pool.Platform;

/// <summary>
/// A worker of this machine and all processes that it has started. On Linux they are known by an environment variable
/// that each process hands down, and on Windows by a job object. macOS has only the process group.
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
    public static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Windows may date the start of a process by a clock that ticks this slowly.</summary>
    private static readonly TimeSpan WindowsTick = TimeSpan.FromMilliseconds(16);

    /// <summary>Set in a worker on Windows. Only its exit closes it.</summary>
    private static JobObject? own;

    /// <summary>Makes this process the root of a tree.</summary>
    /// <param name="isStandby">Whether the processes that it starts are workers, which outlive it.</param>
    /// <exception cref="PoolException">The system refuses.</exception>
    public static void BecomeRoot(bool isStandby)
    {
        if (OperatingSystem.IsWindows())
        {
            using Process self = Process.GetCurrentProcess();
            own = new JobObject(self, killsOnClose: !isStandby);
        }
        else if (!Posix.BecomeLeader())
        {
            throw new PoolException("The worker cannot become a process group leader.");
        }
    }

    /// <summary>Kills this worker, and all that it has started.</summary>
    public static void KillOwn()
    {
        try
        {
            // Otherwise its shell kills the processes that have left its group. The group dies at once, so that no job
            // returns a result after its program was killed.
            if (WorkerStreams.OutputFile is not null)
                Kill(Environment.GetEnvironmentVariable(Variable)!, exceptGroup: Environment.ProcessId);
        }
        finally
        {
            if (!OperatingSystem.IsWindows())
                Posix.Kill(-Environment.ProcessId);
            KillRoot();
        }
    }

    /// <summary>Kills this worker or standby.</summary>
    public static void KillRoot()
    {
        if (OperatingSystem.IsWindows())
            JobObject.KillThisProcess();
        else
            Posix.Kill(Environment.ProcessId);
    }

    /// <summary>Kills all of them but this process, until none is left that could start another.</summary>
    /// <returns>Whether none is left. False also if this is not known.</returns>
    public static bool Kill(string id, int exceptGroup = 0)
    {
        if (!OperatingSystem.IsLinux())
            return false;
        long began = BootTimeProvider.Instance.GetTimestamp();
        for (bool found = true; found; )
        {
            found = false;
            foreach (int process in Find(id).Where(p => exceptGroup == 0 || Libc.GroupOf(p) != exceptGroup))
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
        if (OperatingSystem.IsWindows())
        {
            TimeSpan age = BootTimeProvider.Instance.GetElapsedTime(since) + WindowsTick;
            return isAlone && own is not null ? own.KillYounger(TimeProvider.System.GetUtcNow() - age) : 0;
        }

        long ticks = since / (BootTimeProvider.Instance.TimestampFrequency / TicksPerSecond);
        HashSet<int> killed = [];
        List<(int Id, int Parent, long Started, int Mark)> all = [.. Find(id).Select(Read)];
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

    private static IEnumerable<int> Find(string id) =>
        ProcessStat.AllIds().Where(p => p != Environment.ProcessId && Has(p, $"{Variable}={id}\0"));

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
