using System.Globalization;
using System.IO.Enumeration;
using System.Runtime.Versioning;
using Paxtor.Cli.Files;
using Paxtor.Cli.Running;

namespace Paxtor.Cli.Pools;

/// <summary>Moves the files of commands between the master and this worker. Runs inside jobs.</summary>
[UnsupportedOSPlatform("windows")]
internal static class JobFiles
{
    private static readonly Dictionary<string, Task<string>> Shared = new(StringComparer.Ordinal);

    /// <summary>The files of this worker. <see cref="DeleteFiles"/> deletes them.</summary>
    private static readonly Lazy<string> Files = new(MakeFolder);

    /// <summary>Makes the directory of one command.</summary>
    public static string NewDirectory() =>
        Directory.CreateDirectory(Path.Combine(Files.Value, Path.GetRandomFileName())).FullName;

    /// <summary>
    /// Lists the files below a directory. A link to a directory is not followed, since it may form a loop.
    /// </summary>
    public static IEnumerable<string> Below(string directory) =>
        new FileSystemEnumerable<string>(
            directory,
            static (ref entry) => entry.ToFullPath(),
            new EnumerationOptions
            {
                RecurseSubdirectories = true,
                AttributesToSkip = FileAttributes.None,
                IgnoreInaccessible = false,
            }
        )
        {
            ShouldIncludePredicate = static (ref entry) =>
                !entry.IsDirectory && Descriptor.IsFileOrMissing(entry.ToFullPath()),
            ShouldRecursePredicate = static (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
        };

    /// <summary>Whether a pattern names a file, or a directory above it.</summary>
    public static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false)
        || FileSystemName.MatchesSimpleExpression(pattern + "/*", name, ignoreCase: false);

    /// <summary>Copies a file of a command to the master, and returns its length.</summary>
    public static async Task<long> ReturnAsync(string name, string folder, CancellationToken cancellationToken)
    {
        FileStream source = File.OpenRead(Path.Combine(folder, name));
        await using (source.ConfigureAwait(false))
        {
            PoolFileWriter target = await JobContext
                .Current!.Files.CreateAsync(name, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            await using (target.ConfigureAwait(false))
            {
                await source.CopyToAsync(target, cancellationToken).ConfigureAwait(false);
                await target.CompleteAsync(cancellationToken).ConfigureAwait(false);
            }

            return source.Length;
        }
    }

    /// <summary>Deletes the files of this worker. This is a job, the last one.</summary>
    public static void DeleteFiles()
    {
        if (Files.IsValueCreated)
            Directory.Delete(Files.Value, recursive: true);
    }

    /// <summary>Makes the directory for files, and deletes those of workers that were killed.</summary>
    private static string MakeFolder()
    {
        const string Prefix = "paxtor-files-";
        foreach (string left in Directory.EnumerateDirectories(Path.GetTempPath(), Prefix + "*"))
        {
            string owner = Path.GetFileName(left)[Prefix.Length..].Split('-')[0];
            if (
                !int.TryParse(owner, NumberStyles.None, CultureInfo.InvariantCulture, out int id)
                || PosixSignals.Exists(id)
            )
                continue;
            try
            {
                Directory.Delete(left, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It belongs to another user, or another worker deletes it now.
            }
        }

        return Directory.CreateTempSubdirectory($"{Prefix}{Environment.ProcessId}-").FullName;
    }

    /// <summary>Copies a file from the master into the directory of a command, and returns its length.</summary>
    public static async Task<long> ReceiveAsync(SentFile file, string folder, CancellationToken cancellationToken)
    {
        string path = Path.Combine(folder, file.Path);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (!file.IsShared)
            return await CopyAsync(file, path, cancellationToken).ConfigureAwait(false);
        Task<string> copying;
        lock (Shared)
        {
            // The first command that needs the file begins to fetch it. The others wait.
            if (!Shared.TryGetValue(file.Path, out copying!))
                Shared.Add(file.Path, copying = FetchSharedAsync(file));
        }

        string shared = await copying.WaitAsync(cancellationToken).ConfigureAwait(false);
        File.CreateSymbolicLink(path, shared);
        return 0;
    }

    private static async Task<string> FetchSharedAsync(SentFile file)
    {
        string copy = Path.Combine(Files.Value, Path.GetRandomFileName());
        await CopyAsync(file, copy, CancellationToken.None).ConfigureAwait(false);
        return copy;
    }

    private static async Task<long> CopyAsync(SentFile file, string path, CancellationToken cancellationToken)
    {
        Stream source = await JobContext
            .Current!.Files.OpenReadAsync(file.Path, cancellationToken)
            .ConfigureAwait(false);
        await using (source.ConfigureAwait(false))
        {
            FileStream target = new(
                path,
                new FileStreamOptions
                {
                    Mode = FileMode.CreateNew,
                    Access = FileAccess.Write,
                    UnixCreateMode = file.Mode | UnixFileMode.UserWrite,
                }
            );
            await using (target.ConfigureAwait(false))
            {
                await source.CopyToAsync(target, cancellationToken).ConfigureAwait(false);
                return target.Length;
            }
        }
    }
}
