using System.Collections;
using System.Runtime.Versioning;
using Paxtor.Cli.Files;

namespace Paxtor.Cli.Pools;

/// <summary>Reads all rows of a source, so that they can be counted and repeated without filling the memory.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class StoredRows : IReadOnlyCollection<string[]>, IDisposable
{
    private readonly Spool spool = new(4 << 20);

    /// <exception cref="IOException">The temporary directory is full.</exception>
    public StoredRows(IEnumerable<string[]> rows)
    {
        foreach (string[] row in rows)
        {
            // No value contains a null byte.
            byte[] bytes = ByteText.ToBytes(string.Concat(row.Select(static value => value + '\0')));
            spool.Append([.. BitConverter.GetBytes(bytes.Length), .. bytes]);
            Count++;
        }
    }

    public int Count { get; }

    public IEnumerator<string[]> GetEnumerator()
    {
        byte[] length = new byte[sizeof(int)];
        for (long at = 0; at < spool.Length; )
        {
            spool.Read(at, length);
            byte[] bytes = new byte[BitConverter.ToInt32(length)];
            spool.Read(at + length.Length, bytes);
            at += length.Length + bytes.Length;
            yield return ByteText.Of(bytes).Split('\0')[..^1];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public void Dispose() => spool.Dispose();
}
