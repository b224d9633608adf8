namespace Repository;

/// <summary>What a real systemd does to the crash witness.</summary>
[Collection(nameof(ContainerImage))]
[Trait("Run", "Long")]
public sealed class SystemdWitnessTests(ContainerImage image)
{
    private const string NoSystemd = "A systemd of the test's own needs root and a writable cgroup2.";
    private const string Crash = "kill -KILL $$";
    private const string Watchdog = "WatchdogSec=1h\nNotifyAccess=all";
    private const string Hang = "systemd-notify WATCHDOG=trigger";

    /// <param name="settings">Those of the service.</param>
    /// <param name="command">What the node does.</param>
    /// <param name="control">What systemctl does then.</param>
    /// <param name="isReported">Whether the witness sends its notice.</param>
    [Theory]
    [InlineData("", Crash, null, true)]
    [InlineData("", ":", "stop", true)]
    [InlineData("KillSignal=SIGINT\nSendSIGHUP=yes", ":", "stop", true)]
    [InlineData("KillSignal=SIGUSR2", ":", "stop", true)]
    [InlineData(Watchdog, Hang, null, true)]
    // The first child ends with SIGTERM. The second inherits the trap, and so lasts until SIGKILL.
    [InlineData("TimeoutStopSec=100ms", "trap '' TERM; " + WatchedShell.StartChild, "stop", false)]
    [InlineData("", ":", "kill --signal=KILL", false)]
    [InlineData("", ":", "kill --signal=KILL --kill-who=main", true)]
    [InlineData("KillMode=mixed", Crash, null, false)]
    [InlineData("KillMode=mixed", ":", "stop", false)]
    [InlineData("KillMode=mixed\n" + Watchdog, Hang, null, false)]
    [InlineData("KillMode=mixed\nTimeoutStopSec=100ms", "trap '' TERM", "stop", false)]
    [InlineData("KillMode=process", "kill $!; " + Crash, null, true)]
    [InlineData("KillMode=process", "kill $!", "stop", true)]
    [InlineData("KillMode=process\n" + Watchdog, "kill $!; " + Hang, null, true)]
    [InlineData("KillMode=process\nTimeoutStopSec=100ms", "kill $!; trap '' TERM", "stop", true)]
    public async Task NodeEnds(string settings, string command, string? control, bool isReported)
    {
        await using UserSystemd? systemd = await UserSystemd.TryStartAsync();
        Assert.SkipWhen(systemd is null, NoSystemd);
        using WatchedShell node = new();
        await systemd.StartServiceAsync($"ExecStart={string.Join(' ', node.Command)}\n{settings}");
        await node.UntilWatchedAsync();
        // Without a child, the witness is sometimes faster than systemd's SIGKILL.
        await node.RunAsync(WatchedShell.StartChild);
        await node.RunAsync(command);
        if (control is not null)
            await systemd.ControlAsync(control);
        Assert.Equal(isReported, await node.IsReportedAsync());
    }

    [Fact]
    public async Task OwnerWithKillModeMixed_IsWarned()
    {
        await using UserSystemd? systemd = await UserSystemd.TryStartAsync();
        Assert.SkipWhen(systemd is null, NoSystemd);
        using TempFolder folder = new();
        string quorum = string.Join(',', OwnPorts.Take(3).Select(static (port, i) => $"n{i}@127.0.0.1:{port}"));
        string paxtor = Path.Combine(image.Root, "usr/local/bin/paxtor");
        await using ChildProcess first = StartVoter(0);
        await using ChildProcess second = StartVoter(1);
        await using ChildProcess third = StartVoter(2);
        await systemd.StartServiceAsync(
            $"""
            KillMode=mixed
            Restart=always
            Environment=DOTNET_ROOT={Environment.GetEnvironmentVariable("DOTNET_ROOT")}
            ExecStart={paxtor} lock --quorum {quorum} key -- sleep 3000
            StandardError=append:{folder["log"]}
            """
        );
        await Wait.ForAsync(
            async () => File.Exists(folder["log"]) ? await File.ReadAllTextAsync(folder["log"]) : "",
            static log => log.Contains("node.service has KillMode=mixed", StringComparison.Ordinal)
        );

        ChildProcess StartVoter(int i) =>
            ChildProcess.Start(
                paxtor,
                "node",
                "--name",
                $"n{i}@127.0.0.1",
                "--quorum",
                quorum,
                "--data",
                folder[$"n{i}"]
            );
    }
}
