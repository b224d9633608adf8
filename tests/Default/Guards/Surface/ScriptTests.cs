using System.CommandLine;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Parsing;
using Paxtor.Surface.Tests.Discovery;

namespace Paxtor.Surface.Tests;

/// <summary>Command lines keep their meaning, which a list of names cannot show.</summary>
[Collection(nameof(Tool))]
public sealed class ScriptTests
{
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
    [InlineData("pool start -master-grace", "-master-grace")]
    [InlineData("locks -x", "-x")]
    [InlineData("whereis cart.v1 --odd", "--odd")]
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
    [InlineData("pool start --no-master-jobs", "Omit it")]
    [InlineData("pool start render --hosts-file machines", "Use --hosts FILE")]
    [InlineData("pool start --remote-shell=rsh", "Use --ssh COMMAND")]
    [InlineData("locks --cluster staging release key", "--cluster has no effect before 'release'")]
    [InlineData("quorum --cluster staging set n1", "--cluster has no effect before 'set'")]
    [InlineData("locks order release 42", "'order' has no effect before 'release'")]
    public void WrongWord_GetsItsRemedy(string line, string remedy) =>
        Assert.Contains(remedy, UnknownOptions.Check(Parse(line)));

    [Theory]
    [InlineData("lock key -- ls --all -l")]
    [InlineData("lock key ls --all -l")]
    [InlineData("lock -- --key ls --all")]
    [InlineData("lock -Zk3_x9 -- true")]
    [InlineData("locks --Zk3_x9")]
    [InlineData("locks -- --key")]
    [InlineData("locks -1")]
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
