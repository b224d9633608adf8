using System.ComponentModel;

namespace Paxtor.Raft;

/// <summary>The kinds of log entries. The numbers are part of the wire and disk formats.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum RaftEntryKind : byte
{
    /// <summary>Data of the driver: a batch of requests.</summary>
    Normal = 0,

    /// <summary>No data: the first entry of a new leader.</summary>
    Empty = 1,

    /// <summary>A new configuration. Its data is read by <see cref="RaftOptions.ReadConfiguration"/>.</summary>
    Configuration = 2,
}

/// <summary>
/// One entry of the replicated log. <see cref="Data"/> is not copied. So its bytes must not change as long as the core
/// or a <see cref="RaftOutput"/> refers to the entry.
/// </summary>
/// <param name="Index">The index in the log, from 1.</param>
/// <param name="Term">The term of the leader that appended it.</param>
/// <param name="Kind">The kind of entry.</param>
/// <param name="Data">The data. The core reads only the members in a configuration.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct RaftEntry(ulong Index, ulong Term, RaftEntryKind Kind, ReadOnlyMemory<byte> Data)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Index}@{Term}{(Kind == RaftEntryKind.Normal ? "" : $" {Kind}")}";
}
