using Paxtor.Foundation.Wire;
using Paxtor.Store;

namespace Paxtor.State;

/// <summary>
/// The last run of a singleton that has a schedule, as <see cref="StateRecord.Run"/> holds it. Protobuf, so that fields
/// can be added.
/// </summary>
/// <param name="Schedule">The schedule.</param>
/// <param name="Due">
/// The due time of the run, from which the next ones are counted. Before the first run, the time at which the schedule
/// was first seen.
/// </param>
internal sealed record RunRecord(Schedule Schedule, DateTimeOffset Due)
{
    /// <summary>The time at which the run began, by the clock of its node. Null before the first run.</summary>
    public DateTimeOffset? Begun { get; init; }

    /// <summary>The time at which it returned. Null while it runs, and when it never returned.</summary>
    public DateTimeOffset? Ended { get; init; }

    /// <summary>Whether a run has begun and not returned.</summary>
    public bool IsOpen => Begun is not null && Ended is null;

    /// <summary>The earliest due time without a complete run; null when there is none.</summary>
    public DateTimeOffset? Next => IsOpen ? Due : Following;

    /// <summary>
    /// The first due time after this run; null when there is none. The time of <see cref="Schedule.At"/> counts even if
    /// it had passed when the schedule was first seen.
    /// </summary>
    public DateTimeOffset? Following =>
        Schedule.Once is not { } once ? Schedule.Next(Due)
        : Due == once || MayHaveRunFor(once) ? null
        : once;

    /// <summary>Whether a run has begun for a time, or may have before the one that is recorded.</summary>
    /// <remarks>
    /// Only the last run is known. After a rollback, or in a rolling upgrade from <see cref="Schedule.At"/> to another
    /// schedule, a node with the old program must not take its time for one that never had a run.
    /// </remarks>
    public bool MayHaveRunFor(DateTimeOffset time) => Begun >= time && Due >= time;

    public byte[] Encode() =>
        new RunProto(
            Schedule.Encode(),
            StoredTime.Write(Due),
            StoredTime.Write(Begun),
            StoredTime.Write(Ended)
        ).ToArray();

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static RunRecord Decode(ReadOnlySpan<byte> bytes)
    {
        RunProto read = RunProto.Read(bytes);
        if (!read.HasSchedule)
            throw new WireFormatException("a run has no schedule");
        return new RunRecord(Schedule.Decode(read.Schedule), StoredTime.Read(read.Due))
        {
            Begun = StoredTime.ReadOrNull(read.Begun),
            Ended = StoredTime.ReadOrNull(read.Ended),
        };
    }
}
