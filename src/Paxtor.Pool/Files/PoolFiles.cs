using System.Runtime.CompilerServices;
using System.Text;
using Paxtor.Pool.Files;

namespace Paxtor;

/// <summary>Gives jobs on any member access to the master's files.</summary>
/// <remarks>
/// Paths are relative to <see cref="PoolOptions.FilesDirectory"/>, and paths outside it are rejected with an
/// <see cref="UnauthorizedAccessException"/>. An <see cref="IOException"/> is thrown if the master is unreachable, or a
/// written file exceeds <see cref="PoolOptions.FileBytesMax"/>. Other errors are those of <see cref="File"/>.
/// A path may have the separators of the job's system or of the master's, and listings have <c>/</c>. Content is not
/// converted, so a text keeps its line ends.
/// </remarks>
public sealed class PoolFiles
{
    private readonly IProcesses processes;
    private readonly string master;
    private readonly IMasterFiles files;

    /// <param name="processes">The processes of the job, so that an unfinished file is deleted with the job.</param>
    /// <param name="master">The name of the master's node.</param>
    internal PoolFiles(IProcesses processes, string master)
    {
        this.processes = processes;
        this.master = master;
        files = processes.Get<IMasterFiles>(
            ProcessRef.Named(IMasterFiles.Name, master),
            new CallOptions { Timeout = TimeSpan.FromMinutes(1) }
        );
    }

    /// <summary>Checks whether a file exists.</summary>
    /// <param name="path">The file's path, relative to the shared directory.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task<bool> ExistsAsync(string path, CancellationToken cancellationToken = default) =>
        await LengthAsync(path, cancellationToken).ConfigureAwait(false) is not null;

    /// <summary>Returns the length of a file, in bytes.</summary>
    /// <param name="path">The file's path, relative to the shared directory.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    public async Task<long> GetLengthAsync(string path, CancellationToken cancellationToken = default) =>
        await LengthAsync(path, cancellationToken).ConfigureAwait(false)
        ?? throw new FileNotFoundException($"The file '{path}' does not exist on the master.", path);

    /// <summary>
    /// Opens a file for reading. The stream reads a few megabytes ahead, and seeking starts a new request.
    /// </summary>
    /// <param name="path">The file's path, relative to the shared directory.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    public async Task<Stream> OpenReadAsync(string path, CancellationToken cancellationToken = default) =>
        new MasterFileStream(
            (position, token) => ReadAsync(path, position, token),
            await GetLengthAsync(path, cancellationToken).ConfigureAwait(false)
        );

    /// <summary>Reads a whole file.</summary>
    /// <param name="path">The file's path, relative to the shared directory.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    public async Task<byte[]> ReadAllBytesAsync(string path, CancellationToken cancellationToken = default)
    {
        using MemoryStream all = new();
        await foreach (ReadOnlyMemory<byte> chunk in ReadAsync(path, 0, cancellationToken).ConfigureAwait(false))
            all.Write(chunk.Span);
        return all.ToArray();
    }

    /// <summary>Reads a whole text file, in UTF-8 unless a byte order mark says otherwise.</summary>
    /// <param name="path">The file's path, relative to the shared directory.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    public async Task<string> ReadAllTextAsync(string path, CancellationToken cancellationToken = default)
    {
        using StreamReader reader = new(
            new MemoryStream(await ReadAllBytesAsync(path, cancellationToken).ConfigureAwait(false)),
            Encoding.UTF8
        );
        return await reader.ReadToEndAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Opens a file for writing, to create, replace or append to it. Missing directories are created.
    /// </summary>
    /// <remarks>
    /// The file appears atomically on <see cref="PoolFileWriter.CompleteAsync"/>. Without that call, or if the job
    /// exits first, no file changes.
    /// </remarks>
    /// <param name="path">The file's path, relative to the shared directory.</param>
    /// <param name="append">Whether to append to the existing content instead of replacing it.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task<PoolFileWriter> CreateAsync(
        string path,
        bool append = false,
        CancellationToken cancellationToken = default
    )
    {
        StartOptions there = new()
        {
            Node = master,
            Link = true,
            Timeout = TimeSpan.FromMinutes(1),
        };
        ValueTask<Pid> StartAsync() =>
            new(
                processes.StartAsync(
                    ProcessSpec.For<MasterFileWriterProcess>(FileRoot.Portable(path), append),
                    there,
                    cancellationToken
                )
            );
        Pid pid = await MasterFileErrors.CallAsync(path, StartAsync, CancellationToken.None).ConfigureAwait(false);
        return new PoolFileWriter(processes, pid, path);
    }

    /// <summary>Writes a whole file.</summary>
    /// <param name="path">The file's path, relative to the shared directory.</param>
    /// <param name="bytes">The content.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task WriteAllBytesAsync(
        string path,
        ReadOnlyMemory<byte> bytes,
        CancellationToken cancellationToken = default
    )
    {
        PoolFileWriter writer = await CreateAsync(path, append: false, cancellationToken).ConfigureAwait(false);
        await using (writer.ConfigureAwait(false))
        {
            await writer.WriteAsync(bytes, cancellationToken).ConfigureAwait(false);
            await writer.CompleteAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Writes a whole text file, in UTF-8.</summary>
    /// <param name="path">The file's path, relative to the shared directory.</param>
    /// <param name="text">The content.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public Task WriteAllTextAsync(string path, string text, CancellationToken cancellationToken = default) =>
        WriteAllBytesAsync(path, Encoding.UTF8.GetBytes(text), cancellationToken);

    /// <summary>Deletes a file.</summary>
    /// <param name="path">The file's path, relative to the shared directory.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>False if the file did not exist.</returns>
    public Task<bool> DeleteAsync(string path, CancellationToken cancellationToken = default) =>
        MasterFileErrors.CallAsync(path, () => files.DeleteAsync(FileRoot.Portable(path)), cancellationToken);

    /// <summary>Lists the files of a directory, as paths for the other methods.</summary>
    /// <param name="directory">The directory. <c>.</c> is the shared directory itself.</param>
    /// <param name="pattern">
    /// The pattern for file names, as in <see cref="Directory.EnumerateFiles(string, string)"/>.
    /// </param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public async IAsyncEnumerable<string> ListAsync(
        string directory = ".",
        string pattern = "*",
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(directory);
        IAsyncEnumerator<string> listing = files
            .ListAsync(FileRoot.Portable(directory), pattern, cancellationToken)
            .GetAsyncEnumerator(CancellationToken.None);
        await using (listing.ConfigureAwait(false))
        {
            while (await MasterFileErrors.NextAsync(listing, directory).ConfigureAwait(false))
                yield return listing.Current;
        }
    }

    internal async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        string path,
        long offset,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        IAsyncEnumerator<ReadOnlyMemory<byte>> reading = files
            .ReadAsync(FileRoot.Portable(path), offset, cancellationToken)
            .GetAsyncEnumerator(CancellationToken.None);
        await using (reading.ConfigureAwait(false))
        {
            while (await MasterFileErrors.NextAsync(reading, path).ConfigureAwait(false))
                yield return reading.Current;
        }
    }

    private Task<long?> LengthAsync(string path, CancellationToken cancellationToken) =>
        MasterFileErrors.CallAsync(path, () => files.GetLengthAsync(FileRoot.Portable(path)), cancellationToken);
}
