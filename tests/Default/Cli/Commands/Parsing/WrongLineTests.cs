namespace Paxtor.Cli.Tests.Commands;

/// <summary>A wrong command line runs nothing, and its error shows the right form.</summary>
public sealed class WrongLineTests : IDisposable
{
    private const string Tool = "printf '#!/bin/sh\\necho mine' >tool; chmod +x tool; ";

    private readonly TempFolder folder = TempFolder.OnDisk();

    [Fact]
    public Task Lock_TakesNoKeyAfterTheDashes() =>
        Line_IsRefused("paxtor lock --timeout 30 -- job printenv PAXTOR_KEY", 64, "KEY -- COMMAND");

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("paxtor lock '' -- echo a", 64, "the key is empty")]
    [InlineData("q=$PAXTOR_QUORUM; PAXTOR_QUORUM= paxtor lock job echo a -q=$q", 64, "KEY -- COMMAND")]
    [InlineData(Tool + "paxtor lock @tool ./tool", 64, "may be the key or a response file")]
    [InlineData(Tool + "paxtor lock job -- tool", 127, "write ./tool")]
    [InlineData(Tool + "paxtor pool run tool", 127, "write ./tool")]
    [InlineData(Tool + "paxtor pool run --host 127.0.0.2 --master-host 127.0.0.1 --ssh tool true", 78, "write ./tool")]
    [InlineData("paxtor pool map --hosts-file machines echo ::: a", 64, "Use --hosts FILE")]
    [InlineData("paxtor pool run --remote-shell rsh true", 64, "Use --ssh COMMAND")]
    [InlineData("paxtor locks release", 64, "Specify a key")]
    [InlineData("paxtor state set cart -x 1", 64, "after '--'")]
    [InlineData("paxtor state set cart ada --force 1", 64, "unknown option")]
    [InlineData("paxtor backup --dry-run", 64, "unknown option")]
    [InlineData("paxtor status --timeout 0,5", 64, "such as 2.5")]
    [InlineData("paxtor lock job --etcd-prefix a/ -- echo a", 78, "add --engine etcd")]
    [InlineData("PARALLEL=--shuf paxtor pool map echo ::: a", 64, "In the variable PARALLEL: --shuf")]
    [InlineData("PARALLEL=-u paxtor pool map --tag echo ::: a", 64, "PARALLEL adds these options: -u")]
    [InlineData("PARALLEL='--timeout 200%' paxtor pool map echo ::: a", 78, "PARALLEL adds these options")]
    [InlineData("PARALLEL=-k paxtor pool map --timeout 200% echo ::: a", 78, "--timeout is '200%'")]
    [InlineData("PAXTOR_ENGINE=raft paxtor lock job -- echo a", 78, "expected quorum, etcd or postgres")]
    [InlineData("PAXTOR_ENGINE=etcd paxtor lock job -- echo a", 78, "conflict")]
    [InlineData("PAXTOR_ENGINE=etcd paxtor status", 78, "conflict")]
    [InlineData("PAXTOR_ETCD_ALLOW_PLAIN_HTTP=never paxtor locks --engine etcd", 78, "expected true or false")]
    public async Task Line_IsRefused(string line, int code, string remedy)
    {
        await using SingleNode node = await SingleNode.StartAsync();
        string output = await node.ExpectAsync(code, $"cd {folder.Path}; export HOME=$PWD; {line}", remedy);
        Assert.DoesNotContain(output.Split('\n'), static printed => printed is "a" or "a\ta" or "mine" or "job");
    }

    public void Dispose() => folder.Dispose();
}
