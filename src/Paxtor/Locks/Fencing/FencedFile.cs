using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Paxtor.Foundation.Files;
using Paxtor.Foundation.Unix;
using Paxtor.Locks;

namespace Paxtor;

/// <summary>
/// Writes files that several nodes share, for example over NFS, and rejects writes with a stale fencing token.
/// </summary>
/// <remarks>
/// <para>The file is replaced atomically: readers see the old or the new content, even after a crash. When the task
/// completes, the content is synced to disk.</para>
/// <para>The token is stored next to the file in <c>name.fence</c>, which must not be deleted. That file is locked
/// during the replacement, so the storage must support file locks, as NFS 4 and later do. All writers must use this
/// class and the same lock.</para>
/// <para>Symbolic links are followed and preserved: the target is replaced, keeps its mode, and has the token next to
/// it. Hard links do not share a token, and the other names keep the old content. On Linux, a device, a pipe, or a file
/// that has several names and no token under this one is rejected with an <see cref="IOException"/>.</para>
/// <para>On Windows, a write waits up to 10 s for readers that opened the file without <see cref="FileShare.Delete"/>,
/// as <c>File.OpenRead</c> and <c>File.ReadAllText</c> do. It then throws an <see cref="IOException"/> and keeps the
/// old content.</para>
/// <para>An NFS server revokes the file lock of a silent client, usually after 90 s. A writer that is paused for longer
/// during the replacement can still overwrite a later file.</para>
/// </remarks>
/// <example>
/// <code>
/// await using LockHandle held = await locks.AcquireAsync("report");
/// string json = JsonSerializer.Serialize(invoice);
/// await FencedFile.WriteAllTextAsync("/mnt/reports/today.json", json, held);
/// </code>
/// </example>
public static class FencedFile
{
    private const int TokenDigits = 19;

    private const string FenceSuffix = ".fence";

    /// <summary>LOCK_EX and LOCK_NB.</summary>
    private const int ExclusiveWithoutWaiting = 2 | 4;

    /// <summary>
    /// The longest wait for another writer, which normally takes milliseconds. Only one that is suspended takes longer.
    /// </summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Atomically creates or replaces a file with UTF-8 text.</summary>
    /// <inheritdoc cref="WriteAsync(string, Func{Stream, CancellationToken, Task}, LockHandle, CancellationToken)"
    ///     path="/remarks|/returns|/exception"/>
    /// <param name="path">The file.</param>
    /// <param name="contents">The text.</param>
    /// <param name="held">The lock that guards the file. It must be exclusive.</param>
    /// <param name="cancellationToken">Cancels the write, unless the file has already been replaced.</param>
    public static Task WriteAllTextAsync(
        string path,
        string contents,
        LockHandle held,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(contents);
        return WriteAllBytesAsync(path, Encoding.UTF8.GetBytes(contents), held, cancellationToken);
    }

    /// <summary>Atomically creates or replaces a file with the given bytes.</summary>
    /// <inheritdoc cref="WriteAsync(string, Func{Stream, CancellationToken, Task}, LockHandle, CancellationToken)"
    ///     path="/remarks|/returns|/exception"/>
    /// <param name="path">The file.</param>
    /// <param name="bytes">The bytes.</param>
    /// <param name="held">The lock that guards the file. It must be exclusive.</param>
    /// <param name="cancellationToken">Cancels the write, unless the file has already been replaced.</param>
    public static Task WriteAllBytesAsync(
        string path,
        ReadOnlyMemory<byte> bytes,
        LockHandle held,
        CancellationToken cancellationToken = default
    ) => WriteAsync(path, (file, stop) => file.WriteAsync(bytes, stop).AsTask(), held, cancellationToken);

    /// <summary>Atomically creates or replaces a file with the content that a callback writes.</summary>
    /// <param name="path">The file.</param>
    /// <param name="write">Writes the new content. It may dispose the stream.</param>
    /// <param name="held">The lock that guards the file. It must be exclusive.</param>
    /// <param name="cancellationToken">Cancels the write, unless the file has already been replaced.</param>
    /// <exception cref="StaleTokenException">
    /// A later owner of the lock has written the file. It is unchanged.
    /// </exception>
    /// <exception cref="LockLostException">The lock is no longer held. The file is unchanged.</exception>
    /// <exception cref="TimeoutException">
    /// Another process has been replacing the file for 30 s. The file is unchanged.
    /// </exception>
    /// <exception cref="IOException">
    /// The file system rejects the write, or cannot make it durable. The file is unchanged, unless the message says
    /// otherwise.
    /// </exception>
    public static Task WriteAsync(
        string path,
        Func<Stream, CancellationToken, Task> write,
        LockHandle held,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(held);
        if (held.Mode != LockMode.Exclusive)
            throw new ArgumentException(
                $"The lock {held.Key} is held in {held.Mode} mode, so other owners may be using the data. Acquire it "
                    + "exclusively, or upgrade it.",
                nameof(held)
            );
        held.ThrowIfLost();
        return WriteAsync(path, write, held.Token, cancellationToken);
    }

    /// <summary>
    /// Atomically creates or replaces a file, using the fencing token of a virtual actor, a singleton or a remote
    /// owner's <see cref="LockFence"/>.
    /// </summary>
    /// <param name="path">The file.</param>
    /// <param name="write">Writes the new content. It may dispose the stream.</param>
    /// <param name="token">The fencing token of the owner.</param>
    /// <param name="cancellationToken">Cancels the write, unless the file has already been replaced.</param>
    /// <exception cref="StaleTokenException">
    /// A later owner of the lock has written the file. It is unchanged.
    /// </exception>
    /// <exception cref="TimeoutException">
    /// Another process has been replacing the file for 30 s. The file is unchanged.
    /// </exception>
    /// <exception cref="IOException">
    /// The file system rejects the write, or cannot make it durable. The file is unchanged, unless the message says
    /// otherwise.
    /// </exception>
    public static async Task WriteAsync(
        string path,
        Func<Stream, CancellationToken, Task> write,
        long token,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        ArgumentNullException.ThrowIfNull(write);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(token);
        path = Path.GetFullPath(path);
        FencedPath.Inspect(path);
        FencedPath target = FencedPath.Resolve(path);
        string draft = $"{target.File}.{Digits(token)}.{Path.GetRandomFileName()}";
        List<FileStream> fences = [];
        try
        {
            await DraftStream.CreateAsync(draft, target.File, write, cancellationToken).ConfigureAwait(false);

            // The long part is done. A process that is suspended from here on blocks the next owner.
            foreach (string fence in FencesOf(target))
                fences.Add(await LockAsync(fence, cancellationToken).ConfigureAwait(false));
            if (FencedPath.Resolve(path).File != target.File)
                throw new IOException(
                    $"A symbolic link changed during the write, so {path} no longer resolves to {target.File}. No file "
                        + "was replaced. Retry the write."
                );
            RaiseFences(target.File, fences, token);
            await FileReplacement.MoveAsync(draft, target.File, cancellationToken).ConfigureAwait(false);
            SyncReplacement(target.File);
        }
        finally
        {
            fences.ForEach(static f => f.Dispose());
            File.Delete(draft);
        }
    }

    /// <summary>
    /// Returns the files that have the token, in one order for all writers. Programs that do not follow links keep it
    /// beside the link, so a file there counts too.
    /// </summary>
    private static IEnumerable<string> FencesOf(FencedPath target) =>
        target
            .Links.Select(static link => link + FenceSuffix)
            .Where(File.Exists)
            .Append(target.File + FenceSuffix)
            .Select(static fence => FencedPath.Resolve(fence).File)
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal);

    /// <summary>Stores the token durably, or throws if it is stale.</summary>
    private static void RaiseFences(string path, List<FileStream> fences, long token)
    {
        long[] tokens = [.. fences.Select(ReadToken)];
        long last = tokens.Max();
        // With a token here, the other names are taken for backups, which keep the old content.
        if (last == 0 && FencedPath.Inspect(path) > 1)
            throw new IOException(
                $"{path} has other hard links and no {FenceSuffix} file, so its token may be kept under another name. Write to that name, or use a symbolic link. If there is no such name, replace the file with a copy of itself."
            );
        if (token > last)
            DeleteDraftsBefore(path, token);
        // Also for a refused write, so that a token beside a link counts for the file's other names.
        long greatest = Math.Max(token, last);
        for (int i = 0; i < fences.Count; i++)
        {
            // An accepted token is written even if it stands there: an earlier write may have failed to sync it.
            if (token < last && tokens[i] == last)
                continue;
            // The name first, so that a fence with a token is known to have a durable name.
            if (tokens[i] == 0)
                DiskSync.Directory(Path.GetDirectoryName(fences[i].Name)!);
            fences[i].Position = 0;
            fences[i].Write(Encoding.ASCII.GetBytes(Digits(greatest)));
            // Before the file changes. Otherwise an earlier owner could replace it after a crash of the machine.
            DiskSync.All(fences[i]);
        }

        if (token < last)
            throw new StaleTokenException(
                $"The file {path} was written with token {last}, so a write with the stale token {token} is rejected: "
                    + "another owner has acquired the lock.",
                token
            );
    }

    private static void SyncReplacement(string path)
    {
        try
        {
            DiskSync.Directory(Path.GetDirectoryName(path)!);
        }
        catch (IOException e)
        {
            throw new IOException(
                $"{path} has the new content, but a machine crash may restore the old content. Retry the write. "
                    + $"{e.Message}",
                e
            );
        }
    }

    /// <summary>Opens the file of the token, and locks it until it is closed.</summary>
    private static async Task<FileStream> LockAsync(string path, CancellationToken cancellationToken)
    {
        long begun = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                return OpenLocked(path);
            }
            catch (IOException e) when (FileErrors.IsInUse(e))
            {
                if (TimeProvider.System.GetElapsedTime(begun) > LongestWait)
                    throw new TimeoutException(
                        $"Another process has held a file lock on {path} for {LongestWait.TotalSeconds} s. It may be "
                            + "suspended: terminate or resume it.",
                        e
                    );
            }

            await Task.Delay(Pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    private static FileStream OpenLocked(string path)
    {
        FileStream file = new(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        // FileShare.None locks the file too, but goes on without a lock if the storage refuses to give one.
        if (OperatingSystem.IsWindows() || Libc.LockFile(file.SafeFileHandle, ExclusiveWithoutWaiting) == 0)
            return file;
        int code = Marshal.GetLastPInvokeError();
        file.Dispose();
        throw new IOException(
            $"{path} cannot be locked: {Marshal.GetPInvokeErrorMessage(code)} (errno {code}). Use a file system that "
                + "supports file locks.",
            code
        );
    }

    /// <summary>Returns the token of the last write. 0 if there was none.</summary>
    private static long ReadToken(FileStream fence)
    {
        Span<byte> digits = stackalloc byte[TokenDigits];
        int count = fence.ReadAtLeast(digits, TokenDigits, throwOnEndOfStream: false);
        // Zeros: the machine crashed while the first token was written, so the file itself was not written yet.
        if (digits[..count].IndexOfAnyExcept((byte)0) < 0)
            return 0;
        return
            count == TokenDigits
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long token)
            ? token
            : throw new InvalidDataException(
                $"{fence.Name} does not contain the fencing token of the last write. Delete it once no former owner of "
                    + "the lock can still be running."
            );
    }

    /// <summary>Deletes what crashed writers with smaller tokens have left.</summary>
    private static void DeleteDraftsBefore(string path, long token)
    {
        string prefix = Path.GetFileName(path) + ".";
        foreach (string left in Directory.EnumerateFiles(Path.GetDirectoryName(path)!, prefix + "*"))
        {
            // The pattern also finds the file itself.
            ReadOnlySpan<char> name = Path.GetFileName(left.AsSpan());
            ReadOnlySpan<char> rest = name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..] : [];
            if (
                rest.Length > TokenDigits
                && rest[TokenDigits] == '.'
                && IsRandomName(rest[(TokenDigits + 1)..])
                && long.TryParse(rest[..TokenDigits], NumberStyles.None, CultureInfo.InvariantCulture, out long old)
                && old < token
            )
                File.Delete(left);
        }
    }

    /// <summary>Whether a text has the form of <see cref="Path.GetRandomFileName"/>.</summary>
    private static bool IsRandomName(ReadOnlySpan<char> text)
    {
        const string Letters = "abcdefghijklmnopqrstuvwxyz012345";
        return text.Length == 12
            && text[8] == '.'
            && text[..8].TrimStart(Letters).IsEmpty
            && text[9..].TrimStart(Letters).IsEmpty;
    }

    /// <summary>A text of fixed length. So the next token replaces it in place, also if the machine crashes.</summary>
    private static string Digits(long token) => token.ToString("D19", CultureInfo.InvariantCulture);
}
