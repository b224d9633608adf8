using System.CommandLine;
using System.Text.Json;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Surface.Tests.Discovery;

namespace Paxtor.Surface.Tests;

/// <summary>Command lines and outputs keep their meaning, which a list of names cannot show.</summary>
[Collection(nameof(Tool))]
public sealed class ScriptTests
{
    [Theory]
    [InlineData("pool start --no-master-jobs", "pool")]
    [InlineData("pool start --no-master-jobs render", "render")]
    [InlineData("pool start render --no-master-jobs", "render")]
    public void NoMasterJobs_IsAnOption(string line, string name)
    {
        ParseResult parsed = Parse(line);
        Assert.Empty(parsed.Errors);
        Assert.Null(UnknownOptions.Check(parsed));
        Assert.Equal(name, parsed.GetValue<string>("name"));
    }

    [Fact]
    public void Holder_IsTheFirstOfTheHolders()
    {
        JsonElement locks = JsonSerializer.SerializeToElement(
            new LocksView(
                [
                    new LockQueue("exclusive", [Entry(1, holds: true), Entry(2, holds: false)]),
                    new LockQueue("shared", [Entry(3, holds: true), Entry(4, holds: true)]),
                    new LockQueue("awaited", [Entry(5, holds: false)]),
                ],
                DateTimeOffset.UnixEpoch
            ).TableAsJson(),
            JsonShape.Original(Output.Format)
        );

        Assert.Equal(1, locks[0].GetProperty("holder").GetProperty("token").GetInt64());
        Assert.True(JsonElement.DeepEquals(locks[1].GetProperty("holders")[0], locks[1].GetProperty("holder")));
        Assert.False(locks[2].TryGetProperty("holder", out _));

        static LockQueueEntry Entry(int token, bool holds) =>
            new(new Pid("n@h", 1, token), token, DateTimeOffset.UnixEpoch, holds, null);
    }

    [Fact]
    public void MistypedOption_IsNoArgumentOfAnyCommand()
    {
        string[] names =
        [
            .. CommandSurface.All().Where(c => c.Command.Arguments.Count > 0).Select(c => c.Name["paxtor ".Length..]),
        ];
        Assert.Contains("pool start", names);
        Assert.All(names, name =>
        {
            ParseResult parsed = Parse($"{name} --hlep word");
            Assert.Contains("'--hlep'", UnknownOptions.Check(parsed) ?? string.Join('\n', parsed.Errors));
        });
    }

    [Theory]
    [InlineData("pool start --no-master-job", "--no-master-job")]
    [InlineData("pool start -no-master-jobs", "-no-master-jobs")]
    [InlineData("pool start --hots=a", "--hots=a")]
    [InlineData("locks -json", "-json")]
    [InlineData("locks ---json", "---json")]
    [InlineData("locks --typo release key", "--typo")]
    [InlineData("whereis cart.v1 ada --vaule", "--vaule")]
    [InlineData("state delete key --stpo", "--stpo")]
    [InlineData("quorum set n1 n2 --froce", "--froce")]
    [InlineData("lock --nowait key -- true", "--nowait")]
    [InlineData("lock key --nowait -- true", "--nowait")]
    [InlineData("lock key --nowait -- true --nowait", "--nowait")]
    public void MistypedOption_IsRefused(string line, string word) =>
        Assert.StartsWith($"unknown option '{word}'.", UnknownOptions.Check(Parse(line)));

    [Theory]
    [InlineData("lock key -- ls --all -l")]
    [InlineData("lock key ls --all -l")]
    [InlineData("lock -- --key ls --all")]
    [InlineData("lock -Zk3_x9 -- true")]
    [InlineData("locks --Zk3_x9")]
    [InlineData("locks -- --key")]
    [InlineData("locks -1")]
    [InlineData("locks -x")]
    [InlineData("whereis cart.v1 --odd")]
    [InlineData("locks --prefix --key")]
    [InlineData("state set key -")]
    [InlineData("state set key -1.5e3")]
    [InlineData("pool start render --arg --gpu --arg -x")]
    [InlineData("pool map -j4 gzip -k --best {} ::: --file")]
    [InlineData("pool run make -j8 --silent")]
    [InlineData("pool start --typo --help")]
    [InlineData("[suggest:9] pool start --ho")]
    public void Dashes_AreAllowedInData(string line)
    {
        ParseResult parsed = Parse(line);
        Assert.Empty(parsed.Errors);
        Assert.Null(UnknownOptions.Check(parsed));
    }

    [Fact]
    public async Task UnknownOption_EndsTheProgramWithAUsageError()
    {
        (int code, string output, string error) = await Tool.RunAsync("pool", "status", "--jsno");
        Assert.Equal((64, ""), (code, output));
        Assert.StartsWith("paxtor: unknown option '--jsno'. See paxtor pool status --help.", error);
    }

    private static ParseResult Parse(string line)
    {
        RootCommand root = CommandTree.Create();
        return root.Parse(CommandWords.Separate(root, line.Split(' ')));
    }
}
