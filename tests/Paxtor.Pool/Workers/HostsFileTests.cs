using Paxtor.Pool.Tests.Kit;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>The file that names the hosts: where it is looked for, and what it may say.</summary>
public sealed class HostsFileTests
{
    [Fact]
    public void Parse_AllThatALineMayBe()
    {
        const string text = """
            # two kinds of comments
            % Erlang's
            alpha
              beta.example   3   # three workers
            gamma*2
            delta * 2
            user@epsilon.example 2
            'zeta.example'.
            'eta-1'.  % quoted
            theta.
            10.0.0.7
            fe80::1
            alpha 2
            iota 8 workers=2 memory=64G labels=gpu,ssd # and settings
            kappa memory=500m

            """;
        PoolHost[] expected =
        [
            new("alpha") { Workers = 2 },
            new("beta.example", 3),
            new("gamma", 2),
            new("delta", 2),
            new("user@epsilon.example", 2),
            new("zeta.example"),
            new("eta-1"),
            new("theta"),
            new("10.0.0.7"),
            new("fe80::1"),
            new("iota", 8)
            {
                Workers = 2,
                MemoryBytes = 64L << 30,
                Labels = ["gpu", "ssd"],
            },
            new("kappa") { MemoryBytes = 500 << 20 },
        ];
        Assert.Equivalent(expected, HostsFile.Parse(text.ReplaceLineEndings("\r\n"), "file"), strict: true);
    }

    [Theory]
    [InlineData("alpha beta", "line 1: 'beta' is not a valid slot count")]
    [InlineData("alpha\nalpha 2 3", "line 2: 'alpha 2 3' is not a valid host:")]
    [InlineData("alpha*", "line 1: 'alpha*' is not a valid host:")]
    [InlineData("alpha 0", "line 1: 0 slots on alpha")]
    [InlineData("alpha 100001", "line 1: 100001 slots on alpha")]
    [InlineData("alpha workers=1001", "line 1: 1001 workers on alpha")]
    [InlineData("alpha 2 workers=3", "line 1: 3 workers cannot share 2 slots on alpha")]
    [InlineData("alpha memory=much", "line 1: 'memory=much' is not a valid host setting")]
    [InlineData("alpha memory=9000000000G", "line 1: 'memory=9000000000G' is not a valid host setting")]
    [InlineData("alpha gpu=1", "line 1: 'gpu=1' is not a valid host setting")]
    [InlineData("alpha labels=a,,b", "line 1: A label of alpha")]
    [InlineData("alpha workers=2 4", "line 1: '4' is not a valid host setting")]
    [InlineData("alpha -1", "line 1: '-1' is not a valid slot count")]
    [InlineData("-oProxyCommand=x", "line 1: '-oProxyCommand=x' is not a valid host name")]
    [InlineData("x@-oProxyCommand", "line 1: 'x@-oProxyCommand' is not a valid host name")]
    [InlineData("$(reboot)", "line 1: '$(reboot)' is not a valid host name")]
    [InlineData("'alpha'", "line 1: ''alpha'' looks like a line of an Erlang hosts file")]
    [InlineData("'alpha.", "line 1: ''alpha.' looks like a line of an Erlang hosts file")]
    [InlineData("# nothing\n\n", "file lists no hosts")]
    [InlineData("", "file lists no hosts")]
    public void Parse_Malformed_SaysWhichLineAndWhy(string text, string expected)
    {
        PoolException error = Assert.Throws<PoolException>(() => HostsFile.Parse(text, "file"));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Find_TakesTheFirstThereIs()
    {
        using TempFolder root = new();
        string[] directories =
        [
            .. new[] { "work", "home", "beside" }.Select(n => Directory.CreateDirectory(root[n]).FullName),
        ];
        PoolException missing = Assert.Throws<PoolException>(() => HostsFile.Find(null, directories));
        Assert.Contains(
            "looked for .hosts.paxtor or .hosts.erlang in " + string.Join(", then in ", directories),
            missing.Message,
            StringComparison.Ordinal
        );
        for (int i = directories.Length - 1; i >= 0; i--)
        {
            foreach (string name in Enumerable.Reverse(HostsFile.Names))
            {
                string path = Path.Combine(directories[i], name);
                File.WriteAllText(path, "");
                Assert.Equal(path, HostsFile.Find(null, directories));
            }
        }

        Assert.Equal("/set", HostsFile.Find("/set", directories));
    }

    [Fact]
    public async Task Start_WithoutAHostsFile_StartsNothing()
    {
        PoolException error = await Assert.ThrowsAsync<PoolException>(() =>
            WorkerPool.StartAsync(new PoolOptions { HostsFile = Path.Combine(Home.Path, "none") })
        );
        Assert.Contains("cannot be read", error.Message, StringComparison.Ordinal);
        PoolException nowhere = await Assert.ThrowsAsync<PoolException>(() => WorkerPool.StartAsync());
        Assert.Contains("No hosts file found", nowhere.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_ByAHostsFile_StartsWhatItSays()
    {
        WorkerProcesses workers = new();
        string file = Path.Combine(Home.Path, "hosts");
        await File.WriteAllTextAsync(file, "'localhost'.\nlocalhost # one more\n");
        await using (
            WorkerPool pool = await WorkerPool.StartAsync(
                new PoolOptions
                {
                    Name = "filed",
                    HostsFile = file,
                    Arguments = [workers.Tag],
                }
            )
        )
            Assert.Equal(["filed@localhost", "filed-2@localhost"], pool.Report.Started);
        await workers.GoneAsync();
    }
}
