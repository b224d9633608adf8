using System.Runtime.CompilerServices;

namespace Paxtor.Pool.Files;

/// <inheritdoc cref="IMasterFiles"/>
[Process("paxtor.pool.masterfiles")]
internal sealed class MasterFilesProcess(FileRoot root) : IMasterFiles
{
    public ValueTask<long?> GetLengthAsync(string path)
    {
        FileInfo file = new(root.Resolve(path));
        return new ValueTask<long?>(file.Exists ? file.Length : null);
    }

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        string path,
        long offset,
        CancellationToken cancellationToken
    ) => FileChunks.ReadAsync(root.Resolve(path), offset, cancellationToken);

    public ValueTask<bool> DeleteAsync(string path)
    {
        string full = root.Resolve(path);
        if (!File.Exists(full))
            return new ValueTask<bool>(false);
        File.Delete(full);
        return new ValueTask<bool>(true);
    }

#pragma warning disable CS1998 // The directory is read as fast as its entries are asked for; there is nothing to await.
    public async IAsyncEnumerable<string> ListAsync(
        string directory,
        string pattern,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
#pragma warning restore CS1998
    {
        string full = root.Resolve(directory);
        if (
            pattern.Contains('/', StringComparison.Ordinal)
            || pattern.Contains(Path.DirectorySeparatorChar, StringComparison.Ordinal)
        )
            throw new ArgumentException(
                $"'{pattern}' is not a valid file name pattern: it contains a directory separator.",
                nameof(pattern)
            );
        foreach (string file in Directory.EnumerateFiles(full, pattern))
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return root.Relative(file);
        }
    }
}

/// <summary>
/// Reads, deletes and lists files on the master. A process there, with the name <see cref="Name"/>. An error comes as
/// the fault of the call, and <see cref="MasterFileErrors"/> turns it into a file exception on the other side.
/// </summary>
[ProcessContract("paxtor.pool.files.v1")]
internal interface IMasterFiles
{
    public const string Name = "paxtor.pool.files";

    /// <summary>Returns the length of a file. Null if the file does not exist.</summary>
    [ContractMethod("length")]
    ValueTask<long?> GetLengthAsync(string path);

    /// <summary>Reads a file from a position on. The file stays open meanwhile.</summary>
    [ContractMethod("read")]
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(string path, long offset, CancellationToken cancellationToken);

    /// <summary>Deletes a file. Returns false if it did not exist.</summary>
    [ContractMethod("delete")]
    ValueTask<bool> DeleteAsync(string path);

    /// <summary>Lists the files of a directory whose names match a pattern, as paths below the root.</summary>
    [ContractMethod("list")]
    IAsyncEnumerable<string> ListAsync(string directory, string pattern, CancellationToken cancellationToken);
}
