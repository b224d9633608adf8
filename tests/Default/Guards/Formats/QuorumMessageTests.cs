using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;

namespace Paxtor.Formats.Tests;

public sealed class QuorumMessageTests
{
    /// <summary>The file has the bytes of 7d9a7c49. Add a line for a new sample, and change none.</summary>
    [Fact]
    public void Frames_KeepTheirBytes() =>
        Assert.Equal(
            File.ReadLines(Path.Combine(Tree.Root, "tests/Default/Guards/Formats/quorum-frames.txt")),
            CodecSamples.All.Select(Convert.ToHexString)
        );

    /// <summary>If voters of two versions judged a committed command differently, their states could diverge.</summary>
    [Theory]
    [InlineData("1A04 0805 1000", true, false)] // a revocation with a TTL of 0
    [InlineData("1A04 0805 1001", false, true)] // and of 1
    [InlineData("1A04 0800 0805", true, false)] // the last of two leases counts
    [InlineData("1A020805 1A020805", false, false)] // two commands
    [InlineData("0A04 0A00 2001", false, false)] // a comparison without a key, then an unknown field
    [InlineData("0A04 2001 0A00", false, true)] // the other way round
    public void OddCommands_KeepTheirVerdicts(string hex, bool isApplied, bool stopsTheVoter)
    {
        StoreRequestChecker checker = new(limits: null);
        bool passes = checker.Check(Convert.FromHexString(string.Concat(hex.Split(' '))), out _);
        Assert.Equal((isApplied, stopsTheVoter), (passes, checker.IsUnsupported));
    }
}
