namespace Platforms;

/// <summary>What must work on every platform. docs/deploy/deployment.md lists what these tests show.</summary>
[Trait("Run", "Long")]
public abstract class PlatformTests(Platform platform) : IDisposable
{
    private const string Listening = "Now listening on";

    protected Platform Platform => platform;

    /// <summary>The working directory of the programs.</summary>
    protected TempFolder Here { get; } = TempFolder.OnDisk();

    public void Dispose()
    {
        Here.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task ReadmeLock_KeepsOutASecondCopy_AndItsTokenGrowsAfterACrash()
    {
        await using ChildProcess first = platform.Start(Here, "Lock", []);
        long token = TokenOf(await first.LineAsync());

        (int code, string text) = await platform.RunAsync(Here, "Lock");
        Assert.NotEqual(0, code);
        Assert.Contains("is in use by another process", text, StringComparison.Ordinal);

        await first.KillAsync();
        (code, text) = await platform.RunAsync(Here, "Lock");
        Assert.True(code == 0 && TokenOf(text) > token, text);

        static long TokenOf(string line) =>
            line.Split("owns \"nightly-report\", token ") is [_, var rest]
                ? long.Parse(rest.Split('.')[0])
                : throw new InvalidOperationException($"It has printed: {line}");
    }

    [Fact]
    public async Task ReadmeJob_WritesItsReport()
    {
        string endpoint = $"127.0.0.1:{OwnPorts.Take()}";
        await using ChildProcess job = StartWeb(
            "Job",
            OwnPorts.Take(),
            ["--environment=Development", "--Paxtor:Name=job@localhost", $"--Paxtor:Listen={endpoint}"]
        );
        await UntilSaidAsync(job, Listening);

        await CommandOfThisMachineAsync("jobs", "run", "report", "--quorum", $"job@localhost={endpoint}");

        await Wait.UntilAsync(() =>
            Directory.GetFiles(Here.Path, "report-*.txt").Any(static f => File.ReadAllText(f) == "All is well.")
        );
    }

    [Fact]
    public async Task ReadmeQueue_WritesItsExport()
    {
        int port = OwnPorts.Take();
        await using ChildProcess web = StartWeb("Queue", port, ["--environment=Development"]);
        await UntilSaidAsync(web, Listening);

        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        using HttpResponseMessage response = await client.PostAsync(
            new Uri($"http://127.0.0.1:{port}/exports/acme"),
            null,
            TestContext.Current.CancellationToken
        );
        response.EnsureSuccessStatusCode();

        await Wait.UntilAsync(() =>
            Directory.GetFiles(Here.Path, "export-*.csv").Any(static f => File.ReadAllText(f) == "acme")
        );
    }

    [Fact]
    public async Task ReadmePool_Computes()
    {
        (int code, string text) = await platform.RunAsync(Here, "Pool");

        Assert.True(code == 0 && text.Contains("Fibonacci(39) is 63245986, from pool", StringComparison.Ordinal), text);
        Assert.DoesNotContain("master", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pool_UsesALinuxHost_WithItsOwnLibraries()
    {
        await using Sshd sshd = await Sshd.StartAsync();
        // As Notepad saves it.
        await File.WriteAllTextAsync(Here[".hosts.paxtor"], $"\uFEFFlocalhost\r\n{Sshd.HostA} 2\r\n");
        string program = await platform.BuildMixedAsync();

        (int code, string text) = await platform.RunInstalledAsync(
            Here,
            program,
            ["127.0.0.1", .. SshTo(sshd, program)]
        );
        await sshd.WhenIdleAsync();

        Assert.True(code == 0, text);
        Assert.Equal($"pool@127.0.0.1 runs {platform.Runtime}\npool@{Sshd.HostA} runs linux-x64\n", text);
    }

    [Fact]
    public async Task Pool_OfAProgramForThisPlatformOnly_ReportsTheOtherHost()
    {
        await using Sshd sshd = await Sshd.StartAsync();
        await File.WriteAllTextAsync(Here[".hosts.paxtor"], $"localhost\n{Sshd.HostA}");
        string program = await platform.BuildMixedAsync(isPortable: false);

        (int code, string text) = await platform.RunInstalledAsync(
            Here,
            program,
            ["127.0.0.1", .. SshTo(sshd, program)]
        );
        await sshd.WhenIdleAsync();

        Assert.True(code == 0, text);
        Assert.Matches($"^{Sshd.HostA} failed: .*linux-x64. Build or publish the program without a runtime", text);
        Assert.EndsWith($"\npool@127.0.0.1 runs {platform.Runtime}\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task FencedFile_IsReplaced_ExceptWithAStaleToken()
    {
        await File.WriteAllTextAsync(Here["shared"], "old", TestContext.Current.CancellationToken);

        Assert.Equal((0, "written\n"), await platform.RunAsync(Here, "Checks", "fence", "shared", "2"));
        (_, string refusal) = await platform.RunAsync(Here, "Checks", "fence", "shared", "1");

        Assert.StartsWith("StaleTokenException", refusal, StringComparison.Ordinal);
        Assert.Equal("new", await File.ReadAllTextAsync(Here["shared"], TestContext.Current.CancellationToken));
    }

    /// <summary>Returns the remote shell of Published/Mixed.cs, and its arguments.</summary>
    protected virtual string[] SshTo(Sshd sshd, string program) =>
        ["env", "-u", "LD_LIBRARY_PATH", "ssh", .. sshd.Arguments];

    /// <summary>Runs the README's cart on three voters, kills the one that hosts it, and starts that again.</summary>
    /// <param name="settings">More settings of the voters.</param>
    /// <param name="credential">The same credential, as options of the command.</param>
    /// <param name="beforeCrash">What the host of the cart must have logged before it is killed.</param>
    protected async Task CartSurvivesACrashAsync(string[] settings, string[] credential, string beforeCrash)
    {
        string quorum = string.Join(',', OwnPorts.Take(3).Select(static (port, i) => $"n{i}@127.0.0.1:{port}"));
        int[] ports = OwnPorts.Take(3);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Wait.Limit };
        await using ChildProcess n0 = StartVoter(0),
            n1 = StartVoter(1),
            n2 = StartVoter(2);
        ChildProcess[] voters = [n0, n1, n2];
        await Task.WhenAll(voters.Select(static v => UntilSaidAsync(v, Listening)));
        int before = await AddAsync(0);
        string pid = await CommandOfThisMachineAsync(["whereis", "cart.v1", "ada", "--quorum", quorum, .. credential]);
        int host = Enumerable.Range(0, 3).Single(i => pid.Contains($"n{i}@", StringComparison.Ordinal));
        await UntilSaidAsync(voters[host], beforeCrash);

        await voters[host].KillAsync();

        // A call that has failed may have added its item all the same.
        int after = await AddAsync((host + 1) % 3);
        Assert.True(after > before, $"The cart has {after} items, and had {before} before the crash.");
        await using ChildProcess again = StartVoter(host);
        await UntilSaidAsync(again, Listening);
        Assert.True(await AddAsync(host) > after);

        ChildProcess StartVoter(int i) =>
            StartWeb(
                "Cart",
                ports[i],
                [
                    $"--Paxtor:Name=n{i}@127.0.0.1",
                    $"--Paxtor:Quorum={quorum}",
                    $"--Paxtor:DataDirectory=n{i}",
                    "--Paxtor:Heartbeat=500ms",
                    "--Paxtor:ElectionTimeout=5s",
                    "--Logging:LogLevel:Paxtor.Session=Debug",
                    .. settings,
                ]
            );

        Task<int> AddAsync(int voter) =>
            Wait.RetryAsync(
                async () =>
                {
                    using HttpResponseMessage reply = await http.PostAsync(
                        $"http://127.0.0.1:{ports[voter]}/carts/ada/tea",
                        null
                    );
                    return int.Parse(await reply.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
                },
                static e => e is HttpRequestException { StatusCode: not null }
            );
    }

    /// <summary>Runs the command for Linux x64 until it succeeds, and returns its output.</summary>
    protected static async Task<string> CommandOfThisMachineAsync(params string[] arguments) =>
        (
            await Wait.ForAsync(
                () => ChildProcess.RunAsync($"{Programs.Built}/{Programs.Command}", arguments),
                static result => result.Code == 0
            )
        ).Output;

    protected static async Task UntilSaidAsync(ChildProcess program, string text)
    {
        await Wait.UntilAsync(() => program.HasSaid(text) || program.HasExited, () => $"the log has '{text}'");
        if (program.HasExited)
            Assert.Fail($"It has exited with {await program.ExitAsync()}.");
    }

    private ChildProcess StartWeb(string program, int port, string[] settings) =>
        platform.Start(
            Here,
            program,
            [
                $"--urls=http://127.0.0.1:{port}",
                $"--Paxtor:RequestTimeout={TestOptions.RequestTimeout}",
                $"--Paxtor:Processes:CallTimeout={TestOptions.RequestTimeout}",
                "--Logging:LogLevel:Microsoft.AspNetCore=Warning",
                .. settings,
            ]
        );
}
