using System.Security.Cryptography;
using Paxtor.Foundation.Files;

namespace Paxtor.Pool.Code;

/// <summary>
/// Caches the files of masters' applications on this host by their content, so that each file is sent once. The files
/// are in <c>~/.cache/paxtor/code/files/HASH</c>. Each application has a directory of links to them,
/// <c>~/.cache/paxtor/code/apps/HASH</c>. Files that were not used for 30 days are deleted.
/// </summary>
internal sealed class CodeCache
{
    private static readonly TimeSpan KeepFor = TimeSpan.FromDays(30);
    private readonly string files;
    private readonly string apps;
    private readonly CodeCacheLock cacheLock;
    private readonly TimeProvider time;

    /// <param name="directory">The directory. It is created for this user alone if it does not exist.</param>
    /// <param name="time">The clock.</param>
    public CodeCache(string directory, TimeProvider time)
    {
        this.time = time;
        files = Path.Combine(directory, "files");
        apps = Path.Combine(directory, "apps");
        OwnerOnly.CreateDirectory(directory);
        OwnerOnly.CreateDirectory(files);
        OwnerOnly.CreateDirectory(apps);
        cacheLock = new CodeCacheLock(Path.Combine(directory, "lock"));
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

    /// <summary>Fetches the files that are missing, and returns the path of each file.</summary>
    /// <param name="app">The hash of the application.</param>
    /// <param name="wanted">The files.</param>
    /// <param name="fetch">Reads the content of a file, by its hash.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="JobCodeException">The content of a file does not have the requested hash.</exception>
    public async Task<IReadOnlyList<(CodeFile File, string Path)>> BringAsync(
        string app,
        IReadOnlyList<CodeFile> wanted,
        Func<string, CancellationToken, IAsyncEnumerable<ReadOnlyMemory<byte>>> fetch,
        CancellationToken cancellationToken
    )
    {
        await UseAsync(app, wanted, cancellationToken).ConfigureAwait(false);
        // Windows replaces no file that another worker reads or has loaded, so there they take turns.
        using FileStream? turn = OperatingSystem.IsWindows()
            ? await new CodeCacheLock(Path.Combine(apps, app, ".lock"))
                .TakeAsync(cancellationToken)
                .ConfigureAwait(false)
            : null;
        List<(CodeFile, string)> found = [];
        foreach (CodeFile file in wanted)
        {
            string kept = Path.Combine(files, file.Hash);
            if (!await IsWholeAsync(kept, file, cancellationToken).ConfigureAwait(false))
                await FetchAsync(kept, file, fetch, cancellationToken).ConfigureAwait(false);
            found.Add((file, Link(app, file, kept)));
        }

        DeleteOld();
        return found;
    }

    /// <summary>
    /// Marks the application and its files as used, before any file is read. So another worker of this host that
    /// deletes old files keeps them. Files that it has deleted already are fetched again.
    /// </summary>
    private async Task UseAsync(string app, IReadOnlyList<CodeFile> wanted, CancellationToken cancellationToken)
    {
        using FileStream held = await cacheLock.ShareAsync(cancellationToken).ConfigureAwait(false);
        DateTime now = time.GetUtcNow().UtcDateTime;
        OwnerOnly.CreateDirectory(Path.Combine(apps, app));
        Directory.SetLastWriteTimeUtc(Path.Combine(apps, app), now);
        foreach (CodeFile file in wanted)
        {
            string kept = Path.Combine(files, file.Hash);
            if (File.Exists(kept))
                File.SetLastWriteTimeUtc(kept, now);
        }
    }

    // Reads the whole file each time, because it is code that will run.
    private static async Task<bool> IsWholeAsync(string path, CodeFile file, CancellationToken cancellationToken)
    {
        FileInfo info = new(path);
        if (!info.Exists || info.Length != file.Length)
            return false;
        FileStream stream = File.OpenRead(path);
        await using (stream.ConfigureAwait(false))
            return Convert.ToHexStringLower(await SHA256.HashDataAsync(stream, cancellationToken).ConfigureAwait(false))
                == file.Hash;
    }

    private static async Task FetchAsync(
        string path,
        CodeFile file,
        Func<string, CancellationToken, IAsyncEnumerable<ReadOnlyMemory<byte>>> fetch,
        CancellationToken cancellationToken
    )
    {
        // Workers of one host may fetch the same file at the same time.
        string temporary =
            $"{path}.{Environment.ProcessId}.{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4))}.part";
        try
        {
            FileStream stream = OwnerOnly.OpenFile(temporary, FileMode.CreateNew, FileAccess.Write, FileShare.None);
            await using (stream.ConfigureAwait(false))
            {
                using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
                await foreach (ReadOnlyMemory<byte> chunk in fetch(file.Hash, cancellationToken).ConfigureAwait(false))
                {
                    if (stream.Position + chunk.Length > file.Length)
                        throw Changed(file);
                    hash.AppendData(chunk.Span);
                    await stream.WriteAsync(chunk, cancellationToken).ConfigureAwait(false);
                }

                if (Convert.ToHexStringLower(hash.GetHashAndReset()) != file.Hash)
                    throw Changed(file);
            }

            await FileReplacement.MoveAsync(temporary, path, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }

    private static JobCodeException Changed(CodeFile file) =>
        new($"The master's file {file.Path} has changed since the master started. Restart the pool.");

    private string Link(string app, CodeFile file, string kept)
    {
        string path = Path.Combine(apps, app, file.Path.Replace('/', Path.DirectorySeparatorChar));
        OwnerOnly.CreateDirectory(Path.GetDirectoryName(path)!);
        FileInfo info = new(path);
        if (OperatingSystem.IsWindows() ? info.Exists && info.Length == file.Length : info.LinkTarget == kept)
            return path;
        string temporary =
            $"{path}.{Environment.ProcessId}.{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4))}.part";
        // Links need special rights on Windows.
        if (OperatingSystem.IsWindows())
            File.Copy(kept, temporary);
        else
            File.CreateSymbolicLink(temporary, kept);
        File.Move(temporary, path, overwrite: true);
        return path;
    }

    private void DeleteOld()
    {
        // Another worker is about to use files. The next call deletes the old ones.
        using FileStream? held = cacheLock.TryTake();
        if (held is null)
            return;
        DateTime before = time.GetUtcNow().UtcDateTime - KeepFor;
        foreach (
            FileSystemInfo old in new DirectoryInfo(files)
                .EnumerateFiles()
                .Concat<FileSystemInfo>(new DirectoryInfo(apps).EnumerateDirectories())
        )
        {
            if (old.LastWriteTimeUtc >= before)
                continue;
            try
            {
                if (old is DirectoryInfo app)
                    app.Delete(recursive: true);
                else
                    old.Delete();
            }
            catch (Exception e)
                when (e is FileNotFoundException or DirectoryNotFoundException
                    || (OperatingSystem.IsWindows() && e is IOException or UnauthorizedAccessException)
                )
            {
                // The file is gone, because a person emptied the cache. On Windows, a worker may also have loaded the
                // file. Then it stays.
            }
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
            catch (IOException e) when (IsHeld(e) && attempt < attempts)
            {
                await Task.Delay(Again, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Takes the lock alone. Waits for five minutes at most, while others copy a whole application.</summary>
    public Task<FileStream> TakeAsync(CancellationToken cancellationToken) =>
        OpenAsync(FileShare.None, Attempts * 10, cancellationToken);

    /// <summary>Takes the lock alone, to delete files. Null if another worker holds it.</summary>
    public FileStream? TryTake()
    {
        try
        {
            return OwnerOnly.OpenFile(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (IsHeld(e))
        {
            return null;
        }
    }

    // Errors with another cause, such as a missing directory, have a derived type.
    private static bool IsHeld(IOException error) => error.GetType() == typeof(IOException);
}
