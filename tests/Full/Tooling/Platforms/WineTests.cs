namespace Platforms;

/// <summary>These run alone: under Wine, starting processes is so slow that a busy machine exceeds the limit.</summary>
[Trait("Run", "Alone")]
public sealed class WineTests(Wine platform) : PlatformTests(platform), IClassFixture<Wine>
{
    [Fact]
    public Task ReadmeCart_OnThreeVoters_FailsOverWhenTheSessionExpires() =>
        CartSurvivesACrashAsync(
            ["--Paxtor:SessionTimeToLive=30s"],
            [],
            beforeCrash: "No crash witness can report the crash earlier"
        );

    [Fact]
    public async Task Lock_RunsAProgram_WithAVoterOnLinux()
    {
        string endpoint = $"127.0.0.1:{OwnPorts.Take()}";
        await using ChildProcess voter = ChildProcess.Start(
            $"{Programs.Built}/{Programs.Command}",
            ["node", "--name", "n@127.0.0.1", "--quorum", "single", "--listen", endpoint, "--data", Here["data"]]
        );
        await UntilSaidAsync(voter, "is listening");

        (int code, string text) = await Platform.RunAsync(
            Here,
            Programs.Command,
            ["lock", "--quorum", $"n@{endpoint}", "--session-ttl", "60", "key", "--", "cmd", "/c", "exit 3"]
        );

        Assert.True(code == 3, $"{code}: {text}");
    }

    [Fact]
    public async Task Pool_PassesTheLocalTour()
    {
        (int code, string text) = await Platform.RunInstalledAsync(
            Here,
            await Platform.BuildMixedAsync(),
            "local-tour"
        );

        Assert.True((code, text) == (0, "passed\n"), text);
    }

    /// <summary>Without TLS, master and worker listen only on loopback addresses, each in its own namespace.</summary>
    [Fact]
    public async Task Pool_ThatItsHostCannotCall_UsesATunnel()
    {
        await using PodNetwork? network = await PodNetwork.TryMakeAsync();
        Assert.SkipWhen(network is null, "Network namespaces need root and iproute2.");
        await network.AddAsync("laptop");
        await network.AddAsync("host");
        string address = network.AddressOf("host");
        await using Sshd sshd = await Sshd.StartAsync("", [address, Sshd.HostB], network.SpaceOf("host"));
        await File.WriteAllTextAsync(Here[".hosts.paxtor"], Sshd.HostA);
        string program = await Platform.BuildMixedAsync();

        (int code, string text) = await ((Wine)Platform).InNamespaceAsync(network.SpaceOf("laptop"), () =>
            Platform.RunInstalledAsync(Here, program, ["127.0.0.1", .. SshAt(address, sshd, program)])
        );
        await sshd.WhenIdleAsync();

        Assert.True((code, text) == (0, $"pool@{Sshd.HostA} runs linux-x64\n"), text);
    }

    [Fact]
    public async Task Pool_JobThatLacksALibraryForLinux_NamesTheRemedy()
    {
        await using Sshd sshd = await Sshd.StartAsync();
        await File.WriteAllTextAsync(Here[".hosts.paxtor"], Sshd.HostA);
        string program = await Platform.BuildMixedAsync();
        // The next build copies it again.
        File.Delete($"{Path.GetDirectoryName(program)}/runtimes/linux-x64/native/libe_sqlite3.so");

        (_, string text) = await Platform.RunInstalledAsync(Here, program, ["127.0.0.1", .. SshTo(sshd, program)]);
        await sshd.WhenIdleAsync();

        Assert.Matches("JobFaultedException.*e_sqlite3.dll targets win-x64.*linux-x64. Reference the package", text);
    }

    [Fact]
    public async Task Demo_RunsThePool_AndPasses()
    {
        (int code, string text) = await Platform.RunAsync(Here, Programs.Command, "demo");

        Assert.True(code == 0 && text.Contains("the total is exact", StringComparison.Ordinal), text);
    }

    [Theory]
    [InlineData(78, "Commands require Linux", "pool", "map", "echo", ":::", "a")]
    [InlineData(127, "cmd /c LINE", "pool", "run", "-S", ":", "echo a")]
    [InlineData(127, "cmd /c LINE", "lock", "--quorum", "single", "key", "-c", "echo a")]
    public async Task CommandThatNeedsUnix_SaysSo(int expected, string message, params string[] arguments)
    {
        (int code, string text) = await Platform.RunAsync(Here, Programs.Command, arguments);

        Assert.True(code == expected && text.Contains(message, StringComparison.Ordinal), $"{code}: {text}");
    }

    protected override string[] SshTo(Sshd sshd, string program) => SshAt(Sshd.HostA, sshd, program);

    private string[] SshAt(string address, Sshd sshd, string program) =>
        [
            $"Z:{Platform.Installation}/dotnet.exe",
            program,
            "ssh",
            address,
            $"{sshd.Port}",
            Environment.UserName,
            sshd.KeyFile,
        ];
}
