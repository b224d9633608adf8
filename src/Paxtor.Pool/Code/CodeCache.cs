using System.Security.Cryptography;
using Paxtor.Foundation.Files;
using Paxtor.Pool.Members;
using Paxtor.Pool.Programs;
using Paxtor.Transport;

namespace Paxtor.Pool.Code;

/// <summary>
/// Caches the files of masters' applications on this host by their content, so that each file is sent once. The files
/// are in <c>~/.cache/paxtor/code/files/HASH</c>. Each application has a directory of links to them,
/// <c>~/.cache/paxtor/code/apps/HASH</c>. Files that were not used for 30 days are deleted.
/// </summary>
internal sealed class CodeCache
{
    private const string Part = ".part";
    private const int LongestPauseMilliseconds = 200;
    private static readonly TimeSpan KeepFor = TimeSpan.FromDays(30);

    /// <summary>A partial file that has not grown for so long was left by a worker that was killed.</summary>
    private static readonly TimeSpan KeepPartsFor = TimeSpan.FromHours(1);

    private readonly string directory;
    private readonly string host;
    private readonly string files;
    private readonly string apps;
    private readonly CodeCacheLock cacheLock;
    private readonly TimeProvider time;

    /// <param name="directory">The directory. It is created for this user alone if it does not exist.</param>
    /// <param name="time">The clock.</param>
    /// <param name="host">The name of this host, for messages.</param>
    /// <exception cref="JobCodeException">The directory cannot be created.</exception>
    public CodeCache(string directory, TimeProvider time, string host = "this host")
    {
        (this.directory, this.time, this.host) = (directory, time, host);
        files = Path.Combine(directory, "files");
        apps = Path.Combine(directory, "apps");
        cacheLock = new CodeCacheLock(Path.Combine(directory, "lock"));
        try
        {
            OwnerOnly.CreateDirectory(directory);
            OwnerOnly.CreateDirectory(files);
            OwnerOnly.CreateDirectory(apps);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unusable(e);
        }
    }

    /// <summary>The cache directory of this user.</summary>
    public static string DefaultDirectory =>
        Path.Combine(
            Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } cache
                ? cache
                : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache"),
            "paxtor",
            "code"
        );

    /// <summary>Opens the cache of this user for a member.</summary>
    /// <exception cref="JobCodeException">The cache cannot be created.</exception>
    public static CodeCache Of(PoolNode node) => new(DefaultDirectory, TimeProvider.System, NodeName.HostOf(node.Name));

    /// <summary>Fetches the files that are missing, each with a request of its own.</summary>
    public Task<IReadOnlyList<(CodeFile File, string Path)>> BringAsync(
        string app,
        IReadOnlyList<CodeFile> wanted,
        Func<string, CancellationToken, IAsyncEnumerable<ReadOnlyMemory<byte>>> fetch,
        CancellationToken cancellationToken
    )
    {
        return BringTogetherAsync(app, wanted, FetchAll, cancellationToken);

        IAsyncEnumerable<ReadOnlyMemory<byte>> FetchAll(string[] hashes, CancellationToken token) =>
            hashes.ToAsyncEnumerable().SelectMany(hash => fetch(hash, token));
    }

    /// <summary>
    /// Fetches the files that are missing, or waits for another worker that does. Returns the path of each file.
    /// </summary>
    /// <param name="app">The hash of the application.</param>
    /// <param name="wanted">The files.</param>
    /// <param name="fetch">Reads the contents of the files with these hashes, one after another.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="JobCodeException">
    /// The content of a file does not have the requested hash, or the cache cannot be written.
    /// </exception>
    public async Task<IReadOnlyList<(CodeFile File, string Path)>> BringTogetherAsync(
        string app,
        IReadOnlyList<CodeFile> wanted,
        Func<string[], CancellationToken, IAsyncEnumerable<ReadOnlyMemory<byte>>> fetch,
        CancellationToken cancellationToken
    )
    {
        try
        {
            bool isWritable = await TryUseAsync(app, wanted, cancellationToken).ConfigureAwait(false);
            // First, because old files may take the room that the new ones need.
            isWritable = isWritable && TryChange(DeleteOld);
            OwnerOnly.CreateDirectory(Path.Combine(apps, app));
            await FillAsync(app, [.. wanted.DistinctBy(static f => f.Hash)], fetch, cancellationToken)
                .ConfigureAwait(false);
            // Windows replaces no file that another worker reads or has loaded, so there they take turns.
            using FileStream? linking =
                OperatingSystem.IsWindows() && isWritable
                    ? await new CodeCacheLock(Path.Combine(apps, app, ".lock"))
                        .TakeAsync(cancellationToken)
                        .ConfigureAwait(false)
                    : null;
            return [.. wanted.Select(file => (file, Link(app, file, PathOf(file))))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unusable(e);
        }
    }

    private JobCodeException Unusable(Exception cause) =>
        new(
            $"The code cache {directory} on {host} cannot be used: {cause.Message.TrimEnd('.')}. Free some space or "
                + "make it writable, or set XDG_CACHE_HOME to another directory, on that host or in "
                + "PoolOptions.Environment.",
            cause
        );

    private string PathOf(CodeFile file) => Path.Combine(files, file.Hash);

    /// <summary>
    /// Marks the application and its files as used, before any file is read. So another worker of this host that
    /// deletes old files keeps them. Files that it has deleted already are fetched again.
    /// </summary>
    /// <returns>False if the cache is read-only, but may have all files.</returns>
    private async Task<bool> TryUseAsync(
        string app,
        IReadOnlyList<CodeFile> wanted,
        CancellationToken cancellationToken
    )
    {
        using FileStream held = await cacheLock.ShareAsync(cancellationToken).ConfigureAwait(false);
        DateTime now = time.GetUtcNow().UtcDateTime;
        string links = Path.Combine(apps, app);
        bool isWritable = !Directory.Exists(links) || TryChange(() => Directory.SetLastWriteTimeUtc(links, now));
        foreach (string kept in wanted.Select(PathOf).Where(File.Exists))
            isWritable &= TryChange(() => File.SetLastWriteTimeUtc(kept, now));
        return isWritable;
    }

    /// <summary>
    /// Makes a change that jobs can do without. It fails in a read-only cache, if a person has just emptied the cache,
    /// and on Windows for a file that a worker has loaded. A write that jobs do need reports the cause.
    /// </summary>
    private static bool TryChange(Action change)
    {
        try
        {
            change();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private async Task FillAsync(
        string app,
        CodeFile[] missing,
        Func<string[], CancellationToken, IAsyncEnumerable<ReadOnlyMemory<byte>>> fetch,
        CancellationToken cancellationToken
    )
    {
        FetchTurns turns = new(Path.Combine(apps, app), time);
        for (int looks = 1; ; looks++)
        {
            missing = await MissingAsync(missing, cancellationToken).ConfigureAwait(false);
            if (missing.Length == 0)
                return;
            using FetchTurns.Turn? turn = turns.TryTake();
            if (turn is null)
            {
                // Often at first, because a local pool has its files within milliseconds.
                TimeSpan pause = TimeSpan.FromMilliseconds(Math.Min(looks, LongestPauseMilliseconds));
                await Task.Delay(pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
                continue;
            }

            // The previous holder may have added files since the last look.
            missing = await MissingAsync(missing, cancellationToken).ConfigureAwait(false);
            if (missing.Length == 0)
                return;
            IAsyncEnumerator<ReadOnlyMemory<byte>> chunks = fetch(
                    [.. missing.Select(static f => f.Hash)],
                    cancellationToken
                )
                .GetAsyncEnumerator(cancellationToken);
            await using (chunks.ConfigureAwait(false))
            {
                ReadOnlyMemory<byte> rest = default;
                foreach (CodeFile file in missing)
                    rest = await WriteAsync(file, rest, chunks, turn, cancellationToken).ConfigureAwait(false);
            }

            return;
        }
    }

    private async Task<CodeFile[]> MissingAsync(CodeFile[] wanted, CancellationToken cancellationToken)
    {
        List<CodeFile> missing = [];
        foreach (CodeFile file in wanted)
        {
            if (!await IsWholeAsync(PathOf(file), file, cancellationToken).ConfigureAwait(false))
                missing.Add(file);
        }

        return [.. missing];
    }

    // Reads the whole file each time, because it is code that will run.
    private static async Task<bool> IsWholeAsync(string path, CodeFile file, CancellationToken cancellationToken)
    {
        FileInfo info = new(path);
        if (!info.Exists || info.Length != file.Length)
            return false;
        FileStream stream = new(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);
        await using (stream.ConfigureAwait(false))
            return Convert.ToHexStringLower(await SHA256.HashDataAsync(stream, cancellationToken).ConfigureAwait(false))
                == file.Hash;
    }

    /// <summary>Writes a file from the rest of a chunk and the next chunks. Returns the rest of the last one.</summary>
    private async Task<ReadOnlyMemory<byte>> WriteAsync(
        CodeFile file,
        ReadOnlyMemory<byte> rest,
        IAsyncEnumerator<ReadOnlyMemory<byte>> chunks,
        FetchTurns.Turn turn,
        CancellationToken cancellationToken
    )
    {
        string temporary = PartOf(PathOf(file));
        try
        {
            // With its room reserved, a full disk fails before the file has used the uplink.
            FileStream stream = OwnerOnly.OpenFile(
                temporary,
                FileMode.CreateNew,
                FileAccess.Write,
                FileShare.None,
                file.Length
            );
            await using (stream.ConfigureAwait(false))
            {
                using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
                while (stream.Position < file.Length)
                {
                    if (rest.IsEmpty)
                        rest = await chunks.MoveNextAsync().ConfigureAwait(false)
                            ? chunks.Current
                            : throw file.Changed();
                    turn.Advance();
                    int count = (int)Math.Min(rest.Length, file.Length - stream.Position);
                    hash.AppendData(rest.Span[..count]);
                    await stream.WriteAsync(rest[..count], cancellationToken).ConfigureAwait(false);
                    rest = rest[count..];
                }

                if (Convert.ToHexStringLower(hash.GetHashAndReset()) != file.Hash)
                    throw file.Changed();
            }

            // On a network file system, replacing a file would break another host that has loaded it meanwhile.
            if (await IsWholeAsync(PathOf(file), file, cancellationToken).ConfigureAwait(false))
                File.Delete(temporary);
            else
                await FileReplacement.MoveAsync(temporary, PathOf(file), cancellationToken).ConfigureAwait(false);
            return rest;
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }

    // Unique, because the workers of other applications may write the same file at the same time.
    private static string PartOf(string path) =>
        $"{path}.{Environment.ProcessId}.{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4))}{Part}";

    private string Link(string app, CodeFile file, string kept)
    {
        string path = Path.Combine(apps, app, file.Path.Replace('/', Path.DirectorySeparatorChar));
        OwnerOnly.CreateDirectory(Path.GetDirectoryName(path)!);
        FileInfo info = new(path);
        if (OperatingSystem.IsWindows() ? info.Exists && info.Length == file.Length : info.LinkTarget == kept)
            return path;
        string temporary = PartOf(path);
        try
        {
            // Links need special rights on Windows.
            if (OperatingSystem.IsWindows())
                File.Copy(kept, temporary);
            else
                File.CreateSymbolicLink(temporary, kept);
            File.Move(temporary, path, overwrite: true);
            return path;
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }

    private void DeleteOld()
    {
        // Another worker is about to use files. The next call deletes the old ones.
        using FileStream? held = cacheLock.TryTake();
        if (held is null)
            return;
        DateTime now = time.GetUtcNow().UtcDateTime;
        foreach (
            FileSystemInfo old in new DirectoryInfo(files)
                .EnumerateFiles()
                .Concat<FileSystemInfo>(new DirectoryInfo(apps).EnumerateDirectories())
        )
        {
            if (now - old.LastWriteTimeUtc <= (old.Extension == Part ? KeepPartsFor : KeepFor))
                continue;
            _ = TryChange(old is DirectoryInfo app ? () => app.Delete(recursive: true) : old.Delete);
        }
    }
}

/// <summary>
/// The lock of the code cache that the workers of a host share. A worker shares the lock while it marks the files that
/// it is about to use. A worker that deletes old files holds the lock alone. So no worker deletes what another is about
/// to use. Either takes milliseconds. The system releases the lock when the process that holds it ends.
/// </summary>
/// <param name="path">The file that is locked.</param>
internal sealed class CodeCacheLock(string path)
{
    private const int Attempts = 3_000;
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Shares the lock. Waits while another worker deletes. Dispose of the result to release the lock.
    /// </summary>
    /// <exception cref="IOException">
    /// Another worker has been deleting for 30 s, or the file cannot be created.
    /// </exception>
    public Task<FileStream> ShareAsync(CancellationToken cancellationToken) =>
        OpenAsync(FileShare.Read, Attempts, cancellationToken);

    private async Task<FileStream> OpenAsync(FileShare share, int attempts, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return OwnerOnly.OpenFile(path, FileMode.OpenOrCreate, FileAccess.Read, share);
            }
            catch (IOException e) when (FileErrors.IsInUse(e) && attempt < attempts)
            {
                await Task.Delay(Again, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Takes the lock alone. Waits for five minutes at most, while others copy a whole application.</summary>
    public Task<FileStream> TakeAsync(CancellationToken cancellationToken) =>
        OpenAsync(FileShare.None, Attempts * 10, cancellationToken);

    /// <summary>Takes the lock alone. Null if another worker holds it.</summary>
    public FileStream? TryTake()
    {
        try
        {
            return OwnerOnly.OpenFile(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (FileErrors.IsInUse(e))
        {
            return null;
        }
    }
}
