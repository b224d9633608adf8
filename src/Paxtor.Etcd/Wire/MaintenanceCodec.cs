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
    public static byte[] WriteAuthenticate(string user, string password)
    {
        ProtoWriter writer = new(128);
        writer.String(1, user);
        writer.String(2, password);
        return GrpcFrame.Of(writer);
    }

    /// <summary>Reads a token.</summary>
    public static string ReadToken(ReadOnlySpan<byte> answer)
    {
        string token = "";
        ProtoReader reader = new(answer);
        while (reader.Next(out int field))
        {
            if (field == 2)
                token = reader.String();
            else
                reader.Skip();
        }

        return token;
    }

    /// <summary>A framed request to compact the history up to a revision.</summary>
    public static byte[] WriteCompact(long revision)
    {
        ProtoWriter writer = new(32);
        writer.Int64(1, revision);
        writer.Bool(2, true);
        return GrpcFrame.Of(writer);
    }

    /// <summary>Reads a member's status.</summary>
    public static EtcdMemberStatus ReadStatus(ReadOnlySpan<byte> answer)
    {
        ResponseHeader header = default;
        string version = "";
        ulong leader = 0;
        long committed = 0,
            term = 0,
            applied = 0;
        List<string> errors = [];
        bool isLearner = false;
        ProtoReader reader = new(answer);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    header = ResponseHeader.Read(reader.Bytes());
                    break;
                case 2:
                    version = reader.String();
                    break;
                case 4:
                    leader = reader.UInt64();
                    break;
                case 5:
                    committed = reader.Int64();
                    break;
                case 6:
                    term = reader.Int64();
                    break;
                case 7:
                    applied = reader.Int64();
                    break;
                case 8:
                    errors.Add(reader.String());
                    break;
                case 10:
                    isLearner = reader.Bool();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new EtcdMemberStatus(header, version, leader)
        {
            CommitIndex = committed,
            AppliedIndex = applied,
            Term = term,
            Errors = errors,
            IsLearner = isLearner,
        };
    }

    /// <summary>Reads the list of alarms, and writes them as <see cref="EtcdMemberStatus.Errors"/> has them.</summary>
    public static IReadOnlyList<string> ReadAlarms(ReadOnlySpan<byte> answer)
    {
        List<string> alarms = [];
        ProtoReader reader = new(answer);
        while (reader.Next(out int field))
        {
            if (field == 2)
                alarms.Add(ReadAlarm(reader.Bytes()));
            else
                reader.Skip();
        }

        return alarms;
    }

    /// <summary>Reads the list of members.</summary>
    public static IReadOnlyList<ListedMember> ReadMembers(ReadOnlySpan<byte> answer)
    {
        List<ListedMember> members = [];
        ProtoReader reader = new(answer);
        while (reader.Next(out int field))
        {
            if (field == 2)
                members.Add(ReadMember(reader.Bytes()));
            else
                reader.Skip();
        }

        return members;
    }

    private static string ReadAlarm(ReadOnlySpan<byte> message)
    {
        ulong member = 0;
        long type = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            if (field == 1)
                member = reader.UInt64();
            else if (field == 2)
                type = reader.Int64();
            else
                reader.Skip();
        }

        string name = type switch
        {
            1 => "NOSPACE",
            2 => "CORRUPT",
            _ => type.ToString(CultureInfo.InvariantCulture),
        };
        return string.Create(CultureInfo.InvariantCulture, $"memberID:{member} alarm:{name}");
    }

    private static ListedMember ReadMember(ReadOnlySpan<byte> message)
    {
        ulong id = 0;
        string name = "";
        List<string> clientUrls = [];
        bool isLearner = false;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    id = reader.UInt64();
                    break;
                case 2:
                    name = reader.String();
                    break;
                case 4:
                    clientUrls.Add(reader.String());
                    break;
                case 5:
                    isLearner = reader.Bool();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (name.Length == 0)
            name = id.ToString("x", CultureInfo.InvariantCulture);
        return new ListedMember(id, name, clientUrls, isLearner);
    }
}
