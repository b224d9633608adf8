namespace Paxtor.Quorum.Storage;

/// <summary>
/// A directory of files for durable storage. All methods block. <see cref="PhysicalDisk"/> implements it; the simulator
/// has another implementation.
/// </summary>
/// <remarks>
/// Fault model: a write may be lost until a later <see cref="IDiskFile.DataSync"/> has succeeded. It may be lost in
/// part: each sector of 512 bytes is then old or new. A create, rename or delete may be lost until a later
/// <see cref="SyncDirectory"/> has succeeded. Errors are an <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/> with the text of the operating system. After an error, the state of all
/// unsynced data is unknown. So the log never repeats such a write: the node ends. A file that is written from its
/// beginning, such as a snapshot or the next segment, may be tried again.
/// <para>Synced data must never be lost or rolled back. A disk that returns to an older state, such as a restored VM
/// image, is outside this model: its voter would contradict votes and entries that it has acknowledged.</para>
/// </remarks>
internal interface IDisk : IDisposable
{
    /// <summary>The directory, for messages.</summary>
    string Directory { get; }

    /// <summary>
    /// The free space in bytes; <see cref="long.MaxValue"/> if there is no limit, or if it is not known. Thread-safe.
    /// </summary>
    long FreeBytes { get; }

    /// <summary>Whether <see cref="Lock"/> would create a file. Then no process has the lock.</summary>
    bool LockAddsFile => false;

    /// <summary>Locks the directory until <see cref="IDisposable.Dispose"/>.</summary>
    /// <exception cref="StorageInUseException">This or another process uses the directory.</exception>
    void Lock();

    /// <summary>Returns the names of the files, in ordinal order.</summary>
    IReadOnlyList<string> List();

    /// <summary>Whether a file with this name exists.</summary>
    bool Exists(string name);

    /// <summary>
    /// Whether another program has deleted a file, or has replaced one that is open. False if that is not certain.
    /// </summary>
    bool HasLost(string name, IDiskFile? open = null) => false;

    /// <summary>Creates an empty file. The name must not exist.</summary>
    IDiskFile Create(string name);

    /// <summary>Opens an existing file for reading and writing.</summary>
    IDiskFile Open(string name);

    /// <summary>Deletes an existing file.</summary>
    void Delete(string name);

    /// <summary>Renames a file, and replaces a file that has the new name. Open files stay open.</summary>
    void Rename(string from, string to);

    /// <summary>Makes all earlier creates, renames and deletes durable.</summary>
    void SyncDirectory();
}

/// <summary>An open file of an <see cref="IDisk"/>. See there for its fault model and errors.</summary>
internal interface IDiskFile : IDisposable
{
    /// <summary>The length in bytes.</summary>
    long Length { get; }

    /// <summary>Writes bytes at an offset. The file grows if necessary.</summary>
    void Write(long offset, ReadOnlySpan<byte> bytes);

    /// <summary>
    /// Writes like <see cref="Write"/>, into a file that has only zeros from the offset to its end, and does not grow.
    /// After the first call, the file is only appended to, each time where the last call ended, and synced.
    /// </summary>
    void Append(long offset, ReadOnlySpan<byte> bytes) => Write(offset, bytes);

    /// <summary>Reads bytes at an offset. It fills the buffer unless the file ends before.</summary>
    /// <returns>The number of bytes read.</returns>
    int Read(long offset, Span<byte> bytes);

    /// <summary>
    /// Makes the content and the length of the file durable (fdatasync). For the name of the file, call
    /// <see cref="IDisk.SyncDirectory"/>.
    /// </summary>
    void DataSync();
}
