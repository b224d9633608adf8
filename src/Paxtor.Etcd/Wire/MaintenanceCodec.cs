using System.Globalization;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd.Wire;

/// <summary>The status of a member, as it reports it.</summary>
/// <param name="Header">The header, with the id of the member.</param>
/// <param name="Version">The version of etcd.</param>
/// <param name="Leader">The id of the leader that the member knows. 0 without a leader.</param>
internal readonly record struct EtcdMemberStatus(ResponseHeader Header, string Version, ulong Leader)
{
    /// <summary>The last log entry that the member knows to be committed.</summary>
    public long CommitIndex { get; init; }

    /// <summary>The last log entry that the member has applied.</summary>
    public long AppliedIndex { get; init; }

    public long Term { get; init; }

    /// <summary>Whether the member only gets a copy of the data, and does not vote.</summary>
    public bool IsLearner { get; init; }

    /// <summary>
    /// The errors that the member reports. Each member reports the alarms of all, as <c>memberID:7 alarm:NOSPACE</c>.
    /// </summary>
    public IReadOnlyList<string>? Errors { get; init; }
}

/// <summary>A member, as the list of members has it.</summary>
/// <param name="Id">The id.</param>
/// <param name="Name">The name. The id if the member was added and has not started yet.</param>
/// <param name="ClientUrls">The URLs that it has told the others.</param>
/// <param name="IsLearner">Whether it only gets a copy of the data, and does not vote.</param>
internal sealed record ListedMember(ulong Id, string Name, IReadOnlyList<string> ClientUrls, bool IsLearner);

/// <summary>Writes and reads messages about users' tokens, members' status and compaction.</summary>
internal static class MaintenanceCodec
{
    /// <summary>A framed request without fields.</summary>
    public static byte[] Empty { get; } = GrpcFrame.Of(new ProtoWriter(16));

    /// <summary>A framed request for a token.</summary>
    public static byte[] WriteAuthenticate(string user, string password) =>
        GrpcFrame.Of(new AuthenticateRequestProto(user, password).ToArray());

    /// <summary>Reads a token.</summary>
    public static string ReadToken(ReadOnlySpan<byte> answer) => AuthenticateResponseProto.Read(answer).Token;

    /// <summary>A framed request to compact the history up to a revision.</summary>
    public static byte[] WriteCompact(long revision) =>
        GrpcFrame.Of(new CompactionRequestProto(revision, physical: true).ToArray());

    /// <summary>Reads a member's status.</summary>
    public static EtcdMemberStatus ReadStatus(ReadOnlySpan<byte> answer)
    {
        StatusResponseProto read = StatusResponseProto.Read(answer);
        return new EtcdMemberStatus(ResponseHeader.Read(read.Header), read.Version, read.Leader)
        {
            CommitIndex = (long)read.RaftIndex,
            AppliedIndex = (long)read.RaftAppliedIndex,
            Term = (long)read.RaftTerm,
            Errors = read.Errors.Strings(),
            IsLearner = read.IsLearner,
        };
    }

    /// <summary>Reads the list of alarms, and writes them as <see cref="EtcdMemberStatus.Errors"/> has them.</summary>
    public static IReadOnlyList<string> ReadAlarms(ReadOnlySpan<byte> answer) =>
        AlarmResponseProto.Read(answer).Alarms.Select(ReadAlarm);

    /// <summary>Reads the list of members.</summary>
    public static IReadOnlyList<ListedMember> ReadMembers(ReadOnlySpan<byte> answer) =>
        MemberListResponseProto.Read(answer).Members.Select(ReadMember);

    private static string ReadAlarm(ReadOnlySpan<byte> message)
    {
        AlarmMemberProto read = AlarmMemberProto.Read(message);
        string name = read.Alarm switch
        {
            1 => "NOSPACE",
            2 => "CORRUPT",
            _ => read.Alarm.ToString(CultureInfo.InvariantCulture),
        };
        return string.Create(CultureInfo.InvariantCulture, $"memberID:{read.MemberId} alarm:{name}");
    }

    private static ListedMember ReadMember(ReadOnlySpan<byte> message)
    {
        MemberProto read = MemberProto.Read(message);
        string name = read.Name.Length > 0 ? read.Name : read.Id.ToString("x", CultureInfo.InvariantCulture);
        return new ListedMember(read.Id, name, read.ClientUrls.Strings(), read.IsLearner);
    }
}
