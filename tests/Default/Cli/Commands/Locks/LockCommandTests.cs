using System.Globalization;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor lock</c> against three voters, which the tests of the class share.</summary>
[NeedsLinux("sh and signals")]
public sealed class LockCommandTests(LocalQuorum quorum) : IClassFixture<LocalQuorum>
{
    [Fact]
    public async Task Command_FindsItsToken_AndItsExitCodeIsPassedOn()
    {
        (int code, string output, string errors) = await RunAsync(
            "exit-code",
            "--log",
            "Error",
            "--",
            "sh",
            "-c",
            "echo $PAXTOR_KEY $PAXTOR_TOKEN; exit 42"
        );
        Assert.Equal((42, string.Empty), (code, errors));
        string[] words = output.Split(' ');
        Assert.Equal("exit-code", words[0]);
        Assert.True(long.Parse(words[1], CultureInfo.InvariantCulture) > 0);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Command_GetsNoCredential()
    {
        string[] arguments = ["lock", "credentials", "--quorum", quorum.Address, "--", "printenv"];
        // Blank is no secret for paxtor, and these nodes have none.
        await using ChildProcess child = ChildProcess.Start("Paxtor.Cli", arguments, static start =>
            (
                start.Environment["PAXTOR_SECRET"],
                start.Environment["PAXTOR_ETCD_PASSWORD"],
                start.Environment["PAXTOR_CLUSTER"]
            ) = (" ", "hunter2", "paxtor")
        );
        (int code, string output, _) = await child.EndAsync();
        Assert.Equal(0, code);
        Assert.Contains("PAXTOR_CLUSTER=", output, StringComparison.Ordinal);
        Assert.DoesNotContain("PAXTOR_SECRET=", output, StringComparison.Ordinal);
        Assert.DoesNotContain("PAXTOR_ETCD_PASSWORD=", output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Tokens_GrowFromRunToRun()
    {
        long last = 0;
        for (int i = 0; i < 3; i++)
        {
            (_, string output, _) = await RunAsync("growing", "--", "printenv", "PAXTOR_TOKEN");
            long token = long.Parse(output, CultureInfo.InvariantCulture);
            Assert.True(token > last, $"{token} after {last}");
            last = token;
        }
    }

    [Fact]
    public async Task NoWait_WhileHeld_EndsWith75_AndNamesTheHolder()
    {
        await using ChildProcess holder = await HoldAsync("held");
        (int code, _, string errors) = await RunAsync("held", "--no-wait", "--no-quorum", "retry", "--", "true");
        Assert.Equal(75, code);
        Assert.Contains("holder@127.0.0.1", errors, StringComparison.Ordinal);
    }

    /// <summary>The command has 2 s to reach the quorum, which the load of other tests can prevent.</summary>
    [Fact]
    [Trait("Run", "Alone")]
    public async Task Timeout_WhileHeld_EndsWith75_EvenIfItPassesWhileConnecting()
    {
        await using ChildProcess holder = await HoldAsync("slow");
        (int code, _, string errors) = await RunAsync("slow", "--timeout", "0.001", "--", "true");
        Assert.True(code == 75, $"It exits with {code}: {errors}");
        Assert.Contains("0.001 s. It is held by <holder@127.0.0.1#", errors, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Shared_AdmitsReaders_AndAWriterGetsItsConflictCode()
    {
        await using ChildProcess reader = await HoldAsync("read", "-s");
        Assert.Equal((0, "too\n", ""), await RunAsync("read", "-s", "-c", "echo too"));
        Assert.Equal(9, (await RunAsync("read", "-xnE9", "--no-quorum", "retry", "true")).Code);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Wait_EndsWhenTheHolderReleases()
    {
        await using ChildProcess holder = await HoldAsync("handed-over");
        await using ChildProcess waiter = Start("handed-over", "--", "echo", "mine");
        await quorum.UntilAwaitedAsync("handed-over");
        (int code, _, _) = await holder.EndAsync();
        Assert.Equal(0, code);
        Assert.Equal("mine", await waiter.LineAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Signal_IsPassedOnToTheCommand()
    {
        await using ChildProcess run = Start(
            "signalled",
            "--",
            "sh",
            "-c",
            "trap 'echo told; exit 7' TERM; echo ready; while :; do sleep 0.05; done"
        );
        Assert.Equal("ready", await run.LineAsync());
        run.Signal(Signals.SIGTERM);
        (int code, string output, _) = await run.EndAsync();
        Assert.Equal((7, "told\n"), (code, output));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Signal_CommandThatTakesLongToEnd_KeepsTheLockUntilThen()
    {
        await using ChildProcess run = Start(
            "slow-to-end",
            "--",
            "sh",
            "-c",
            "trap 'sleep 11; echo told; cat; exit 7' TERM; echo ready; while :; do sleep 0.05; done"
        );
        Assert.Equal("ready", await run.LineAsync());
        run.Signal(Signals.SIGTERM);
        Assert.Equal("told", await run.LineAsync());
        Assert.Equal(75, (await RunAsync("slow-to-end", "--no-wait", "--no-quorum", "retry", "--", "true")).Code);
        (int code, string output, _) = await run.EndAsync();
        Assert.Equal((7, ""), (code, output));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task OptionsBeforeTheKey_DoNotSwallowIt()
    {
        (int code, string output, _) = await ChildProcess.RunAsync(
            "Paxtor.Cli",
            "lock",
            "--quorum",
            quorum.Address,
            "the-key",
            "--",
            "printenv",
            "PAXTOR_KEY"
        );
        Assert.Equal((0, "the-key\n"), (code, output));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Lost_ChildrenOfACommandThatHeedsTheSignal_AreEndedToo()
    {
        // The second one is nobody's child any more when the brackets close.
        await using ChildProcess run = Start(
            "lost",
            "--session-ttl",
            "10",
            "--session-margin",
            "2",
            "--",
            "sh",
            "-c",
            "trap 'exit 0' TERM; sleep 3600 & echo $!; (trap '' TERM; sleep 3600 & echo $!); wait"
        );
        int child = int.Parse(await run.LineAsync(), CultureInfo.InvariantCulture);
        int helper = int.Parse(await run.LineAsync(), CultureInfo.InvariantCulture);
        run.Signal(Signals.SIGSTOP);
        await (await quorum.AcquireAsync("lost")).DisposeAsync();
        run.Signal(Signals.SIGCONT);
        (int code, _, string errors) = await run.EndAsync();
        Assert.Equal(79, code);
        Assert.Contains("lost", errors, StringComparison.Ordinal);
        // The output, which it has as well, has ended: so has it, though nobody may have waited for it.
        Assert.Equal("", CommandOf(child));
        Assert.Equal("", CommandOf(helper));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Lost_WhatTheCallingShellHadStarted_GoesOn()
    {
        // A shell that becomes paxtor hands on its children, as with "exec > >(tee log)".
        string[] shell =
        [
            "-c",
            "sleep 3600 >/dev/null 2>&1 & echo $!; exec \"$0\" \"$@\"",
            Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli"),
        ];
        await using ChildProcess run = ChildProcess.Start(
            "sh",
            [
                .. shell,
                "lock",
                "inherited",
                "--quorum",
                quorum.Address,
                "--session-ttl",
                "10",
                "--",
                "sh",
                "-c",
                "echo held; sleep 3600",
            ]
        );
        int other = int.Parse(await run.LineAsync(), CultureInfo.InvariantCulture);
        try
        {
            Assert.Equal("held", await run.LineAsync());
            run.Signal(Signals.SIGSTOP);
            await (await quorum.AcquireAsync("inherited")).DisposeAsync();
            run.Signal(Signals.SIGCONT);
            Assert.Equal(79, (await run.EndAsync()).Code);
            Assert.StartsWith("sleep", CommandOf(other), StringComparison.Ordinal);
        }
        finally
        {
            Signals.TrySend(other, Signals.SIGTERM);
        }
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("true")]
    [InlineData("sleep 0.01")]
    public async Task HelperThatEndsBeforeTheCommand_LeavesNothingBehind(string does)
    {
        (int code, string output, _) = await RunAsync(
            "reaped",
            "--",
            "sh",
            "-c",
            $"helper=$( ({does} >/dev/null & echo $!) ); while [ -e /proc/$helper ]; do sleep 0.05; done; echo gone"
        );
        Assert.Equal((0, "gone\n"), (code, output));
    }

    [Fact]
    public async Task Killed_TheNextOneGetsTheLock()
    {
        await using ChildProcess holder = await HoldAsync("orphaned", "--session-ttl", "10");
        await using ChildProcess waiter = Start("orphaned", "--", "echo", "mine");
        await quorum.UntilAwaitedAsync("orphaned");
        await holder.KillAsync();
        Assert.Equal("mine", await waiter.LineAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task UnknownCommand_EndsWith127_AndTheLockIsFree()
    {
        (int code, _, string errors) = await RunAsync("nothing", "--", "/no/such/program");
        Assert.Equal(127, code);
        Assert.Contains("/no/such/program", errors, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("nothing", "--no-wait", "--no-quorum", "retry", "--", "true")).Code);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(64, "cannot be combined", "--no-wait", "--timeout", "1", "--", "true")]
    [InlineData(64, "--no-quorum", "--no-quorum", "perhaps", "--", "true")]
    [InlineData(78, "--timeout", "--timeout", "-1", "--", "true")]
    public async Task WrongUsage_IsNamed(int expected, string named, params string[] arguments)
    {
        (int code, string output, string errors) = await RunAsync("wrong", arguments);
        Assert.Equal(expected, code);
        Assert.Contains(named, output + errors, StringComparison.Ordinal);
    }

    private Task<(int Code, string Output, string Errors)> RunAsync(string key, params string[] arguments) =>
        ChildProcess.RunAsync("Paxtor.Cli", Lock(key, arguments));

    private ChildProcess Start(string key, params string[] arguments) =>
        ChildProcess.Start("Paxtor.Cli", Lock(key, arguments));

    private string[] Lock(string key, string[] arguments)
    {
        string[] session = arguments.Contains("--session-ttl")
            ? []
            : ["--session-ttl", $"{TestOptions.SessionTimeToLive.TotalSeconds}"];
        return ["lock", key, "--quorum", quorum.Address, .. session, .. arguments];
    }

    private static string CommandOf(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/cmdline");
        }
        catch (IOException)
        {
            return "";
        }
    }

    /// <summary>A process that holds a lock until its standard input closes.</summary>
    private async Task<ChildProcess> HoldAsync(string key, params string[] options)
    {
        ChildProcess holder = Start(
            key,
            ["--name", "holder@127.0.0.1", .. options, "--", "sh", "-c", "echo held; cat"]
        );
        Assert.Equal("held", await holder.LineAsync());
        return holder;
    }
}
