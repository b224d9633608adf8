using Paxtor.Foundation.Files;
using Paxtor.Pool.Platform;
using Paxtor.Pool.Programs;

namespace Paxtor.Pool.Launching;

/// <summary>Puts the worker's program into the user's cache on this machine, where workers start from.</summary>
internal static class ProgramCache
{
    /// <summary>Windows renames no directory while a virus scanner has one of its new files open.</summary>
    private static readonly TimeSpan ScanTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The cache of this machine, with a directory for each program.</summary>
    public static string Folder => Path.Combine(UserHome.Cache(), "paxtor", "worker");

    /// <summary>Puts the program into the cache of this machine, if it is not there.</summary>
    /// <exception cref="PoolException">The program cannot be written.</exception>
    public static void Fill(WorkerFiles files)
    {
        string cache = Folder;
        string target = Path.Combine(cache, files.Hash);
        if (File.Exists(Path.Combine(target, WorkerFiles.Program)))
            return;
        string temporary = Path.Combine(cache, $"tmp.{Path.GetRandomFileName()}");
        try
        {
            OwnerOnly.CreateDirectory(cache);
            OwnerOnly.CreateDirectory(temporary);
            foreach ((string name, string path) in files.Files)
                File.Copy(path, Path.Combine(temporary, name));
            File.WriteAllBytes(Path.Combine(temporary, WorkerFiles.RuntimeConfigName), files.RuntimeConfig);
            Publish(temporary, target);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new PoolException(
                $"The worker program cannot be copied to {cache} ({e.Message}). Free space there, or set the "
                    + "environment variable XDG_CACHE_HOME to a writable directory.",
                e
            );
        }
    }

    private static void Publish(string temporary, string target)
    {
        long began = TimeProvider.System.GetTimestamp();
        SpinWait.SpinUntil(() =>
        {
            try
            {
                Directory.Move(temporary, target);
            }
            catch (IOException) when (File.Exists(Path.Combine(target, WorkerFiles.Program)))
            {
                // Another process has put the same program there first.
                Directory.Delete(temporary, recursive: true);
            }
            catch (IOException)
                when (OperatingSystem.IsWindows() && TimeProvider.System.GetElapsedTime(began) < ScanTimeout)
            {
                return false;
            }

            return true;
        });
    }
}
