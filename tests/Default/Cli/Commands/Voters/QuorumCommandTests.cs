using System.Text.Json;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor quorum</c> and its commands, with real nodes and without.</summary>
public sealed class QuorumCommandTests
{
    private static readonly QuorumStatus Three = Status([Voter(1, leads: true), Voter(2), Voter(3)], spare: 1);

    [Fact]
    public void HelpOfReplaceAfter_NamesTheZone() =>
        Assert.Contains(
            "same zone",
            QuorumChangeCommands.CreatePolicy().Options.Single(static o => o.Name == "--replace-after").Description,
            StringComparison.Ordinal
        );

    [Fact]
    [Trait("Run", "Full")]
    public async Task Replace_VoterThatLostItsDisk_WithTheDataOfAnother()
    {
        await using Cluster cluster = new();
        string[] here = ["--data", cluster.DataOf(0)]; // which knows the voters too
        await cluster.UntilHealthyAsync();
        (int code, string output, string errors) = await RunAsync("quorum", "--quorum", cluster.Quorum);
        Assert.Equal((0, string.Empty), (code, errors));
        Assert.StartsWith("3 voters: 1 more can fail", output, StringComparison.Ordinal);

        (code, _, errors) = await RunAsync("quorum", "replace", "n2", "--quorum", cluster.Quorum);
        Assert.Equal(78, code);
        Assert.Contains("--data", errors, StringComparison.Ordinal);
        (code, _, errors) = await RunAsync(["quorum", "replace", "n2", .. here]);
        Assert.Equal(65, code);
        // Any voter can be the leader.
        Assert.Matches("n2@127.0.0.1 is (connected|the leader)", errors);

        await cluster.KillAsync(1);
        Directory.Delete(cluster.DataOf(1), recursive: true);
        cluster.Start(1);
        await Wait.UntilAsync(async () =>
        {
            (code, output, _) = await RunAsync("quorum", "--json", "--quorum", cluster.Quorum);
            Assert.Equal(0, code);
            using JsonDocument status = JsonDocument.Parse(output);
            return status.RootElement.GetProperty("willing").GetArrayLength() == 1;
        });

        (code, output, errors) = await RunAsync(["quorum", "replace", "n2", .. here]);
        Assert.True(code == 0, errors);
        Assert.Contains("n2@127.0.0.1 is now a voter.", errors, StringComparison.Ordinal);
        Assert.Contains(
            "n2@127.0.0.1, with its old data directory, is no longer a voter.",
            errors,
            StringComparison.Ordinal
        );
        Assert.StartsWith("3 voters: 1 more can fail", output, StringComparison.Ordinal);
    }

    [Fact]
    public void Describe_WarnsOfWhatWeakensTheQuorum()
    {
        Assert.DoesNotContain("cluster unavailable", QuorumCommand.Describe(Three), StringComparison.Ordinal);
        Assert.Contains(
            "One more failure will make the cluster unavailable. Start n4@h and n5@h",
            QuorumCommand.Describe(
                Status(
                    [Voter(1, leads: true), Voter(2), Voter(3), Voter(4, silent: 90), Voter(5, silent: 90)],
                    spare: 0
                )
            ),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "n3@h is back with an empty data directory. To readmit it: paxtor quorum replace n3@h",
            QuorumCommand.Describe(
                Status([Voter(1, leads: true), Voter(2), Voter(3, silent: 90)], spare: 0) with
                {
                    Willing = [Voter(3) with { Id = "9" }],
                }
            ),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "2 voters tolerate no more failures than 1",
            QuorumCommand.Describe(Status([Voter(1, leads: true), Voter(2)], spare: 0)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Steps_EachIsOneLine()
    {
        using StringWriter output = new() { NewLine = "\n" };
        QuorumSteps steps = new(output);
        steps.Report(Three);
        QuorumMemberStatus learner = Voter(4) with { IsVoter = false };
        QuorumStatus copying = Three with
        {
            Members = [.. Three.Members, learner],
            IsReached = false,
            WaitsFor = "n4@h, which gets a copy of the data",
        };
        steps.Report(copying);
        steps.Report(copying);
        steps.Report(null);
        steps.Report(Status([.. Three.Members, Voter(4)], spare: 1));
        steps.Report(Status([Voter(2, leads: true), Voter(3), Voter(4)], spare: 1));
        Assert.Equal(
            """
            n4@h is receiving a copy of the data.
            Waiting for n4@h, which gets a copy of the data.
            No quorum; the change will resume when there is one.
            n4@h is now a voter.
            n2@h is now the leader.
            n1@h is no longer a voter.

            """,
            output.ToString()
        );
    }

    [Fact]
    public void Steps_AdviseOnlyTheVotersThatGo()
    {
        QuorumSteps steps = new(TextWriter.Null);
        steps.Report(Three);
        Assert.Null(steps.AdviseRemoved());
        steps.Report(Status([Voter(3, leads: true), Voter(4) with { Endpoint = "10.1.0.4:4" }], spare: 0));
        string? advice = steps.AdviseRemoved();
        Assert.StartsWith("Before restarting n1@h, n2@h, apply", advice, StringComparison.Ordinal);
        Assert.Contains("Paxtor:Found=false", advice, StringComparison.Ordinal);
        Assert.Contains("Paxtor:Quorum=n3@h:3,n4@h=10.1.0.4:4 ", advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("90s", 90)]
    [InlineData("5m", 300)]
    [InlineData("2h", 7200)]
    [InlineData("1d", 86400)]
    [InlineData("0s", null)]
    [InlineData("5", null)]
    [InlineData("5 m", null)]
    [InlineData("-5m", null)]
    [InlineData("9999d", null)]
    [InlineData("", null)]
    public void Times_AreANumberAndAUnit(string text, int? seconds) =>
        Assert.Equal(seconds, (int?)QuorumChangeCommands.ReadTime(text)?.TotalSeconds);

    private static Task<(int Code, string Output, string Errors)> RunAsync(params string[] arguments) =>
        ChildProcess.RunAsync("Paxtor.Cli", arguments);

    private static QuorumStatus Status(QuorumMemberStatus[] members, int spare) =>
        new()
        {
            Members = members,
            Willing = [],
            Goal = [.. members.Select(static m => m.Name)],
            IsReached = true,
            Spare = spare,
            Policy = new QuorumPolicy(),
        };

    private static QuorumMemberStatus Voter(int number, bool leads = false, int silent = 0) =>
        new()
        {
            Name = $"n{number}@h",
            Endpoint = $"h:{number}",
            Id = $"{number:x16}",
            IsVoter = true,
            IsLeader = leads,
            IsLeaving = false,
            IsHeard = silent == 0,
            Silence = TimeSpan.FromSeconds(silent),
        };
}
