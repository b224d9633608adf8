namespace Paxtor.Quorum.Storage;

/// <summary>
/// The exception that is thrown when a voter's durable data is corrupt or missing. The data is left unchanged, and the
/// voter must not use it.
/// </summary>
internal sealed class StorageDamagedException : StorageException
{
    /// <summary>Creates an exception with a default message.</summary>
    public StorageDamagedException() { }

    /// <summary>Creates an exception with the specified message.</summary>
    public StorageDamagedException(string message)
        : base(message) { }

    /// <summary>Creates an exception with the specified message and inner exception.</summary>
    public StorageDamagedException(string message, Exception innerException)
        : base(message, innerException) { }

    internal StorageDamagedException(string directory, string file, long offset, string problem)
        : base($"Damaged storage in {directory}: file {file}, offset {offset}: {problem}. {VoterRefusals.Damaged}")
    {
        File = file;
        Offset = offset;
    }

    /// <summary>The name of the damaged file without its directory, or null if unknown.</summary>
    public string? File { get; internal init; }

    /// <summary>The offset in the file at which the damage was found, in bytes.</summary>
    public long Offset { get; }
}
