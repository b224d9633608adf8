namespace Paxtor.Raft;

/// <summary>The kinds of log entries. The numeric values are part of the wire and disk formats.</summary>
internal enum RaftEntryKind : byte
{
    /// <summary>An entry with the driver's payload: a batch of requests.</summary>
    Normal = 0,

    /// <summary>The no-op entry that a new leader appends first.</summary>
    Empty = 1,

    /// <summary>A new configuration. Its data is read by <see cref="RaftOptions.ReadConfiguration"/>.</summary>
    Configuration = 2,
}

/// <summary>An entry of the replicated log.</summary>
/// <param name="Index">The one-based log index.</param>
/// <param name="Term">The term of the leader that appended it.</param>
/// <param name="Kind">The kind of entry.</param>
/// <param name="Data">The payload. It is opaque to the core, except for the members in a configuration entry.</param>
/// <remarks>
/// <see cref="Data"/> is not copied, so it must not be modified while the Raft core or a <see cref="RaftOutput"/>
/// references the entry.
/// </remarks>
internal readonly record struct RaftEntry(ulong Index, ulong Term, RaftEntryKind Kind, ReadOnlyMemory<byte> Data)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Index}@{Term}{(Kind == RaftEntryKind.Normal ? "" : $" {Kind}")}";
}
