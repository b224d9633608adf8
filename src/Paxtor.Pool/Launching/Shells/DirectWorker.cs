using System.Diagnostics;
using Paxtor.Foundation.Files;
using Paxtor.Foundation.Unix;
using Paxtor.Pool.Platform;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Launching;

/// <summary>
/// A local worker that is a child of its master. The master does what <see cref="ShellScript.Start"/> would: it chooses
/// the output file, and after the worker's exit kills what is left and reads the last lines.
/// </summary>
/// <remarks>
/// Unix has nothing like a job object, so only a third process can kill the programs of jobs when master and worker are
/// killed together, as by <c>pkill dotnet</c>. That is why a shell is used wherever Unix has one.
/// </remarks>
internal sealed class DirectWorker : IDisposable
{
    private const int TailBytes = 64 * 1024;

    private readonly WorkerLocation location;
    private readonly PoolOptions options;
    private readonly string id;
    private readonly (FileStream Lock, string Path, long Start) output;
    private JobObject? job;

    /// <exception cref="PoolException">
    /// The working directory is missing, or the output file cannot be opened.
    /// </exception>
    public DirectWorker(WorkerLocation location, string id, PoolOptions options)
    {
        if (options.WorkingDirectory is { } directory && !Directory.Exists(directory))
            throw new PoolException($"the directory {directory} (PoolOptions.WorkingDirectory) cannot be entered");
        (this.location, this.id, this.options) = (location, id, options);
        output = ReserveOutput(location.FileHost);
    }

    /// <summary>Whether this machine lacks a shell that could guard its workers.</summary>
    public static bool IsNeeded => OperatingSystem.IsWindows() || ProgramPath.Find("sh") is null;

    /// <summary>Starts the process. It does nothing until it has read its settings.</summary>
    public Process Start(ProcessStartInfo info)
    {
        foreach ((string name, string value) in options.Environment)
            info.Environment[name] = value;
        info.Environment[WorkerProcessTree.Variable] = id;
        info.Environment[WorkerStreams.OutputVariable] = output.Path;
        info.WorkingDirectory = options.WorkingDirectory;
        Process process = Process.Start(info)!;
        try
        {
            if (OperatingSystem.IsWindows())
                job = new JobObject(process, killsOnClose: !options.MasterFailover);
            return process;
        }
        catch (PoolException)
        {
            process.Kill();
            process.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Kills what the worker has left behind, and reads the end of its output. Call it after its exit.
    /// </summary>
    public async Task CleanUpAsync(int process, Action<string> take)
    {
        // If a standby has become the master, the processes that it has started are workers, and go on without it.
        if (!location.IsStandby)
            KillRest(process);
        try
        {
            using FileStream file = new(output.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            file.Position = Math.Max(output.Start, file.Length - TailBytes);
            await ShellLines.ReadAsync(file, take).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            take($"The worker's output cannot be read: {e.Message}");
        }
    }

    public void Dispose()
    {
        job?.Dispose();
        output.Lock.Dispose();
    }

    private void KillRest(int process)
    {
        if (job is not null)
        {
            SpinWait.SpinUntil(() => !job.Kill(), WorkerProcessTree.ExitTimeout);
            return;
        }

        Posix.Kill(-process);
        WorkerProcessTree.Kill(id);
    }

    /// <summary>Takes the first output file that no other worker has, with the same locks as the shells.</summary>
    private static (FileStream Lock, string Path, long Start) ReserveOutput(string host)
    {
        for (int i = 1; ; i++)
        {
            string path = Path.Combine(UserHome.Directory(), $".paxtor.worker.out.{host}{(i == 1 ? "" : $".{i}")}");
            string lockPath = Path.Combine(UserHome.Cache(), "paxtor", $"out.{host}.{i}");
            FileStream? held = null;
            try
            {
                held = OwnerOnly.OpenFile(lockPath, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
                using FileStream file = OwnerOnly.OpenFile(path, FileMode.Append, FileAccess.Write, FileShare.Read);
                return (held, path, file.Length);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                held?.Dispose();
                bool isTaken = e is IOException && File.Exists(held is null ? lockPath : path);
                if (!isTaken)
                    throw new PoolException(
                        $"The worker's output file cannot be opened: {e.Message} Set HOME to a writable directory.",
                        e
                    );
            }
        }
    }
}
