using Paxtor.Coordination;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Tests.Voter;

public sealed class QuorumVoterOptionsTests
{
    private static readonly QuorumVoterOptions Good = new()
    {
        Name = "b@h",
        Voters = [new("c@h", "h:3"), new("a@h", "h:1"), new("b@h", "h:2")],
    };

    [Fact]
    public void Defaults_AreValid() => Good.Validate();

    [Fact]
    public void WrongOrContradictorySettings_AreNamed()
    {
        Check(
            Good with
            {
                Voters = [.. Good.Voters, new VoterAddress("a@h", "h:9")],
            },
            nameof(QuorumVoterOptions.Voters)
        );
        Check(
            Good with
            {
                ElectionTimeout = TimeSpan.FromMilliseconds(150),
            },
            nameof(QuorumVoterOptions.ElectionTimeout)
        );
        Check(Good with { HeartbeatInterval = TimeSpan.Zero }, nameof(QuorumVoterOptions.HeartbeatInterval));
        Check(Good with { MaxBatchBytes = 0 }, nameof(QuorumVoterOptions.MaxBatchBytes));
        Check(Good with { EntryBytesMax = 1 << 20 }, nameof(QuorumVoterOptions.EntryBytesMax));
        Check(
            Good with
            {
                Limits = new StoreLimits { MaxRequestBytes = 32 << 20 },
            },
            nameof(QuorumVoterOptions.EntryBytesMax)
        );
    }

    [Fact]
    public void Ids_FollowTheNames_WhateverTheOrder()
    {
        var one = VoterIdentity.Configured("b@h", Good.Voters);
        var other = VoterIdentity.Configured("b@h", [.. Good.Voters.Reverse()]);
        Assert.Equal(2UL, one.NodeId);
        Assert.Equal(one.Voters, other.Voters);
        Assert.Equal(["a@h", "b@h", "c@h"], one.Voters.Select(static v => v.Name));
        Assert.Equal(0UL, VoterIdentity.Configured("x@h", Good.Voters).NodeId);
    }

    private static void Check(QuorumVoterOptions options, string setting) =>
        Assert.Contains(
            $"{nameof(QuorumVoterOptions)}.{setting} ",
            Assert.Throws<ArgumentException>(options.Validate).Message,
            StringComparison.Ordinal
        );
}
