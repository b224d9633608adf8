using Paxtor.Pool.Hosts;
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
            new("alpha", 2) { Workers = 2 },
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
        Assert.Equivalent(expected, HostsParser.Parse(text.ReplaceLineEndings("\r\n"), "file"), strict: true);
    }

    [Theory]
    [InlineData("a\nA\na", "a x3")]
    [InlineData("a\na 4", "a 4 x2")]
    [InlineData("a 4\na", "a 4 x2")]
    [InlineData("a 3\nb\na:2", "a 5 x2, b")]
    [InlineData("a\na\na 1\na 1", "a 4 x4")]
    [InlineData("me@a 2\nMe@a 3\na", "me@a 2, Me@a 3, a")]
    [InlineData("a:4\nme@b:22\n4/me@c\nd slots=4", "a 4, me@b 22, me@c 4, d 4")]
    [InlineData("[fd00::9]\n[fd00::8]:4\nme@[::2]:3\nfd00::7:4", "fd00::9, fd00::8 4, me@::2 3, fd00::7:4")]
    [InlineData("4/:", "localhost 4")]
    [InlineData("@gpu+ssd/2/a labels=x", "a 2 gpu ssd x")]
    [InlineData("a,b:2, c,", "a, b 2, c")]
    [InlineData("a 4\rb\r\nc\t2 ", "a 4, b, c 2")]
    [InlineData("a Workers=2 Memory=1KB\nb memory=1kiB", "a x2 1024, b 1024")]
    [InlineData("a.example. 4\nb.example. workers=2\nc.example.", "a.example. 4, b.example x2, c.example")]
    [InlineData("'a'. 'b'.'c'. \"d\".", "a, b, c, d")]
    [InlineData("a. b.example. 'c'.", "a, b.example, c")]
    [InlineData("'a' % one\n\n. 'b'\n.\nc\n.\nd .\ne 4", "a, b, c, d, e 4")]
    [InlineData("['a',\n b].", "a, b")]
    public void Parse_FormsOfOtherTools_GiveTheHostsThatAreMeant(string text, string expected) =>
        Assert.Equal(expected, string.Join(", ", HostsParser.Parse(text, "file").Select(Describe)));

    [Theory]
    [InlineData("a\nssh -p 2222 b", "line 2: 'ssh -p 2222 b' is a login of GNU parallel. Read this file with --ssh")]
    [InlineData("..", "line 1: '..' is a login of GNU parallel")]
    [InlineData("a:2222", "line 1: a number after a colon is a slot count, but 2222 looks like a port")]
    [InlineData("4/a:22", "line 1: a has two slot counts, 22 and 4")]
    [InlineData("a 2 slots=2", "line 1: a has two slot counts")]
    [InlineData("a:", "line 1: '' is not a valid slot count")]
    [InlineData("a:b:c", "line 1: 'a:b:c' is not a valid host name")]
    [InlineData("fe80::1%eth0", "line 1: an IPv6 address with a zone")]
    [InlineData("a,4", "line 1: 'a,4' is not a list of hosts")]
    [InlineData("a,b 4", "line 1: 'a,b 4' is not a list of hosts")]
    [InlineData("a\n'b'\n'c'.", "line 2: ''b'' looks like a line of an Erlang hosts file")]
    [InlineData("{a, 4}.", "line 1: ")]
    [InlineData("a 4\n.", "line 2: ")]
    [InlineData("a workers=600\na workers=600", "line 2: 1200 workers on a")]
    [InlineData("a\u00a04", @"line 1: 'a\u00a04' cannot be read. Its character 2 is U+00A0")]
    [InlineData("a\n\ufeff# more", @"line 2: '\ufeff' cannot be read")]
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
        PoolException error = Assert.Throws<PoolException>(() => HostsParser.Parse(text, "file"));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [NeedsLinux("/dev/zero")]
    public void Read_FileWithoutALength_StopsAtTheLimit() =>
        Assert.Contains(
            "is larger than 1048576 bytes",
            Assert.Throws<PoolException>(() => HostsFile.Read("/dev/zero")).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Slots_ThatDoNotDivideEvenly_AreAllUsed()
    {
        IEnumerable<WorkerLocation> workers = WorkerLocation.Of(
            HostsParser.Parse("me@a 1\na 8 workers=3", "file"),
            "p-1",
            "here"
        );
        Assert.Equal(
            [1, 3, 2, 3],
            workers.Select(static w =>
                WorkerResources.ShareOf(w.Settings, WorkerLocation.NumberOf(w.Node, "p-1")).Slots
            )
        );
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

    private static string Describe(PoolHost host) =>
        string.Join(
            ' ',
            new object?[] { host.Name, host.Slots, host.Workers > 1 ? $"x{host.Workers}" : null, host.MemoryBytes }
                .OfType<object>()
                .Concat(host.Labels)
        );
}
