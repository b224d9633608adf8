namespace Paxtor.Cli.Tests.Commands;

/// <summary>Command lines of earlier releases work, with one warning that names the better form.</summary>
public sealed class EarlierLinesTests : IDisposable
{
    private const string Tool = "printf '#!/bin/sh\\necho mine' >tool; chmod +x tool; ";

    private readonly TempFolder folder = TempFolder.OnDisk();

    [Fact]
    public Task Lock_TakesAKeyAfterTheDashes() =>
        Line_Works_WithOneWarning("paxtor lock --timeout 30 -- job printenv PAXTOR_KEY", "job\n", "KEY -- COMMAND");

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("paxtor lock '' -- printenv PAXTOR_KEY", "\n", "not empty")]
    [InlineData("paxtor lock --odd -- printenv PAXTOR_KEY", "--odd\n", "--key=KEY")]
    [InlineData("paxtor lock job echo a --timeout 30", "a\n", "--timeout … KEY -- COMMAND")]
    [InlineData("q=$PAXTOR_QUORUM; PAXTOR_QUORUM= paxtor lock job echo a -q=$q", "a\n", "--quorum … KEY")]
    [InlineData("echo job -t 30 >words; paxtor lock @words -- printenv PAXTOR_KEY", "job\n", "KEY -- COMMAND")]
    [InlineData(Tool + "paxtor lock job -- tool", "mine\n", "./tool")]
    [InlineData(Tool + "paxtor pool run tool", "mine\n", "./tool")]
    [InlineData(
        """
            printf '#!/bin/sh\nfor c; do :; done; exec sh -c "$c"' >my-rsh; chmod +x my-rsh
            paxtor pool run --host 127.0.0.2 --master-host 127.0.0.1 --remote-shell my-rsh echo a
            """,
        "a\n",
        "./my-rsh"
    )]
    [InlineData("paxtor state set cart -x 1 && paxtor state show -- cart -x", "1\n", "after '--'")]
    [InlineData("paxtor locks --odd --json", "[]\n", "after '--'")]
    [InlineData("paxtor state set c ada 1 && paxtor state set c Ada 2 && paxtor state show c Ada", "2\n", "--value")]
    [InlineData("PAXTOR_ENGINE=etcd paxtor status -t 60 >/dev/null", "", "--engine quorum")]
    [InlineData("PAXTOR_ENGINE=raft paxtor lock job -- echo a", "a\n", "expected quorum")]
    [InlineData("PARALLEL=--shuf paxtor pool map -j:2 --resume=false echo ::: a", "a\n", "variable PARALLEL")]
    [InlineData("PARALLEL=-u paxtor pool map --tag echo ::: a", "a\ta\n", "variable PARALLEL")]
    [InlineData("PARALLEL='--timeout 200%' paxtor pool map echo ::: a", "a\n", "variable PARALLEL")]
    [InlineData("PARALLEL='--delay 1auto' paxtor pool map echo ::: a", "a\n", "variable PARALLEL")]
    [InlineData("PARALLEL='-j ./slots' paxtor pool map echo ::: a", "a\n", "variable PARALLEL")]
    [InlineData("PARALLEL='--env _' paxtor pool map echo ::: a", "a\n", "variable PARALLEL")]
    [InlineData("PARALLEL='--results all.csv' paxtor pool map echo ::: a", "a\n", "variable PARALLEL")]
    [InlineData("PARALLEL='--tagstring {=uc=}' paxtor pool map echo ::: a", "a\n", "variable PARALLEL")]
    [InlineData("printf '%17000000s\\n' a b | paxtor pool map -N2 'printf %s {} | wc -c'", "34000000\n", "use --pipe")]
    public async Task Line_Works_WithOneWarning(string line, string output, string better)
    {
        (int code, string printed, string errors) = await RunAsync(line);
        Assert.True((code, printed) == (0, output), $"{code}: {printed}{errors}");
        string warning = Assert.Single(errors.Split('\n'), static l =>
            l.StartsWith("paxtor:", StringComparison.Ordinal)
        );
        Assert.Contains(better, warning, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(Tool + "paxtor lock @tool ./tool", 64, "may be the key or a response file")]
    [InlineData("paxtor locks release", 64, "Specify a key")]
    [InlineData("paxtor state set cart ada --force 1", 64, "unknown option")]
    [InlineData("paxtor backup --dry-run", 64, "unknown option")]
    [InlineData("PARALLEL='--shuf --dry-run' paxtor pool map echo ::: a", 64, "dry run")]
    [InlineData("PARALLEL='--timeout 200% --dry-run' paxtor pool map echo ::: a", 78, "--timeout is '200%'")]
    [InlineData("PARALLEL=-k paxtor pool map --timeout 200% echo ::: a", 78, "--timeout is '200%'")]
    [InlineData("PAXTOR_ENGINE=etdc PAXTOR_ETCD_ENDPOINTS=x paxtor lock job -- true", 78, "PAXTOR_ENGINE is 'etdc'")]
    [InlineData("PAXTOR_ENGINE=etcd paxtor lock job -- true", 78, "conflict")]
    [InlineData("PAXTOR_ETCD_ALLOW_PLAIN_HTTP=never paxtor locks --engine etcd", 78, "Using false")]
    public async Task Line_IsRefused(string line, int code, string reason)
    {
        (int exit, _, string errors) = await RunAsync(line);
        Assert.Contains(reason, errors, StringComparison.Ordinal);
        Assert.Equal(code, exit);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Default_ThatTheLineReplaces_MayHaveAnyValue() =>
        Assert.Equal(
            (0, "a\ta\n", ""),
            await RunAsync("PARALLEL='--tag --timeout 200%' paxtor pool map --timeout 1h echo ::: a")
        );

    /// <summary>Runs alone: it takes half a minute on an idle core, and gets an eighth of one beside others.</summary>
    [Fact]
    [Trait("Run", "Long")]
    [Trait("Run", "Alone")]
    public Task PoolRun_SendsMoreThanOneGiB() =>
        Line_Works_WithOneWarning(
            "head -c 1025M /dev/zero | paxtor pool run --host localhost --input wc -c",
            $"{1025 << 20}\n",
            "--pipe"
        );

    [Fact]
    [Trait("Run", "Full")]
    public async Task Pool_RunsARemoteShellOfTheWorkingDirectory_AndLogsThat()
    {
        (_, _, string errors) = await RunAsync(
            Tool
                + "PAXTOR_QUORUM= PAXTOR_POOLS=$PWD/pools "
                + "paxtor pool start --host 127.0.0.2 --master-host 127.0.0.1 --remote-shell tool"
        );
        Assert.Contains("exited with code 0: mine", errors, StringComparison.Ordinal);
        Assert.Single(errors.Split('\n'), static l => l.Contains("not in PATH", StringComparison.Ordinal));
    }

    public void Dispose() => folder.Dispose();

    private async Task<(int Code, string Output, string Errors)> RunAsync(string line)
    {
        await using SingleNode node = await SingleNode.StartAsync();
        return await node.RunAsync($"cd {folder.Path}; export HOME=$PWD; {line}");
    }
}
