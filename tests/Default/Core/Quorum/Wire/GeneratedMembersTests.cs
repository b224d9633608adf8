using Google.Protobuf;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Proto = Paxtor.Frames.V1;

namespace Paxtor.Quorum.Tests.Wire;

/// <summary>Holds the messages about the members of the quorum to quorum.proto.</summary>
public sealed class GeneratedMembersTests
{
    private static readonly QuorumMembers List = new()
    {
        Level = 1,
        Goal = ["n1@h", "n2@h"],
        IsForced = true,
        ReadmitAfter = TimeSpan.FromMinutes(5),
        ReplaceAfter = TimeSpan.FromMinutes(30),
        Members =
        [
            new QuorumMember(1, "n1@h", "h:1") { IsVoter = true, PublicKey = new byte[] { 1, 2 } },
            new QuorumMember(1UL << 62, "n2@h", "h:2") { Zone = "b", IsLeaving = true },
        ],
    };

    [Fact]
    public void Members_ReadAsGeneratedAndBack()
    {
        Proto.Members read = Proto.Members.Parser.ParseFrom(List.ToBytes());
        Assert.Equal(
            (1UL, "n1@h n2@h", true, 300UL, 1800UL),
            (read.Level, string.Join(' ', read.Goal), read.Forced, read.ReadmitAfterS, read.ReplaceAfterS)
        );
        Assert.Equal(
            [(1UL, "n1@h", "h:1", "0102", "", true, false), (1UL << 62, "n2@h", "h:2", "", "b", false, true)],
            read.Members_.Select(static m =>
                (m.Id, m.Name, m.Endpoint, Convert.ToHexString(m.PublicKey.Span), m.Zone, m.Votes, m.Leaves)
            )
        );
        Assert.Equal(List.ToBytes(), QuorumMembers.Read(read.ToByteArray()).ToBytes());
        RaftConfiguration core = QuorumMembers.ReadConfiguration(read.ToByteArray());
        Assert.Equal([1UL], core.Voters.ToArray());
        Assert.Equal([1UL << 62], core.Learners.ToArray());
    }

    [Fact]
    public void Command_ReadsAsGeneratedAndBack_AndNoPartOfItCanBeChanged()
    {
        MembershipCommand command = new()
        {
            SeenIndex = 7,
            Voters = ["n1@h"],
            Replaced = "n2@h",
            Replacement = "n3@h",
            IsForced = true,
            ReadmitAfter = TimeSpan.Zero,
            ReplaceAfter = TimeSpan.FromSeconds(9),
            Signer = 4,
            Signature = new byte[] { 5 },
        };
        Proto.MembershipCommand read = Proto.MembershipCommand.Parser.ParseFrom(command.ToBytes());
        Assert.Equal(
            (7UL, true, "n1@h", "n2@h", "n3@h", true),
            (read.SeenIndex, read.HasVoters, Assert.Single(read.Voters), read.Replaced, read.Replacement, read.Forced)
        );
        Assert.Equal(
            (1UL, 10UL, 4UL, "05"),
            (read.ReadmitAfterSPlus1, read.ReplaceAfterSPlus1, read.Signer, Convert.ToHexString(read.Signature.Span))
        );
        Assert.Equal(command.ToBytes(), MembershipCommand.Read(read.ToByteArray()).ToBytes());

        // The signature is over all that the command says.
        MembershipCommand[] changed =
        [
            command with
            {
                SeenIndex = 8,
            },
            command with
            {
                Voters = null,
            },
            command with
            {
                Voters = ["n4@h"],
            },
            command with
            {
                Replaced = "n1@h",
            },
            command with
            {
                Replacement = "",
            },
            command with
            {
                IsForced = false,
            },
            command with
            {
                ReadmitAfter = null,
            },
            command with
            {
                ReplaceAfter = TimeSpan.FromSeconds(1),
            },
            command with
            {
                Signer = 5,
            },
        ];
        Assert.All(changed, c => Assert.NotEqual(MemberProof.Of(1, command), MemberProof.Of(1, c)));
        Assert.NotEqual(MemberProof.Of(1, command), MemberProof.Of(2, command));
    }

    [Fact]
    public void View_ReadsAsGeneratedAndBack()
    {
        MembershipView view = new()
        {
            Index = 11,
            List = List,
            States = [new MemberState(true, TimeSpan.Zero, 10), new MemberState(false, TimeSpan.FromSeconds(3), 4)],
            Willing = [new QuorumMember(3, "n3@h", "h:3")],
            IsReached = true,
            WaitsFor = "n2@h",
            Spare = 2,
            Leader = 1,
        };
        ProtoWriter writer = new(256);
        view.Write(writer);
        Proto.MembershipView read = Proto.MembershipView.Parser.ParseFrom(writer.Written);
        Assert.Equal(
            (11UL, "n3@h", true, "n2@h", 2, 1UL),
            (read.Index, Assert.Single(read.Willing).Name, read.Reached, read.WaitsFor, read.Spare, read.Leader)
        );
        Assert.Equal(
            [(true, 0UL, 10UL), (false, 3000UL, 4UL)],
            read.States.Select(static s => (s.Heard, s.SilenceMs, s.MatchIndex))
        );
        MembershipView back = MembershipView.Read(read.ToByteArray());
        writer.Clear();
        back.Write(writer);
        Assert.Equal(read, Proto.MembershipView.Parser.ParseFrom(writer.Written));
    }
}
