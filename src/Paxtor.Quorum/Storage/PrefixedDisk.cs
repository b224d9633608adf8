namespace Paxtor.Quorum.Storage;

/// <summary>
/// The files of another disk whose names begin with a prefix. Here they have their names without it. So a second data
/// directory can be written beside the files of the first one. The owner of the other disk locks and disposes that.
/// </summary>
/// <param name="inner">The other disk.</param>
/// <param name="prefix">The prefix.</param>
internal sealed class PrefixedDisk(IDisk inner, string prefix) : IDisk
{
    /// <inheritdoc/>
    public string Directory => inner.Directory;

    /// <inheritdoc/>
    public long FreeBytes => inner.FreeBytes;

    /// <summary>Does nothing, because the other disk is locked.</summary>
    public void Lock() { }

    /// <inheritdoc/>
    public IReadOnlyList<string> List() =>
        [
            .. inner
                .List()
                .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
                .Select(name => name[prefix.Length..]),
        ];

    /// <inheritdoc/>
    public bool Exists(string name) => inner.Exists(prefix + name);

    /// <inheritdoc/>
    public IDiskFile Create(string name) => inner.Create(prefix + name);

    /// <inheritdoc/>
    public IDiskFile Open(string name) => inner.Open(prefix + name);

    /// <inheritdoc/>
    public void Delete(string name) => inner.Delete(prefix + name);

    /// <inheritdoc/>
    public void Rename(string from, string to) => inner.Rename(prefix + from, prefix + to);

    /// <inheritdoc/>
    public void SyncDirectory() => inner.SyncDirectory();

    /// <summary>Does nothing, because the other disk has an owner.</summary>
    public void Dispose() { }
}
