using System.Globalization;
using Paxtor.Cli.Tests.Names;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>
/// However <c>paxtor lock</c> or its lock ends, the command's tree is gone before the next owner begins.
/// </summary>
public sealed class LockGuardTests(LocalQuorum quorum) : IClassFixture<LocalQuorum>
{
    /// <summary>
    /// A script that ignores signals, and waits for a daemon that neither a group nor a variable leads to.
    /// </summary>
    private const string Hidden = "trap '' HUP INT QUIT TERM; (env -i setsid ./stubborn &); ./step >/dev/null";

    private string Quorum => quorum.Address;

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(Signals.SIGTERM)]
    [InlineData(Signals.SIGHUP, Traits = ["Run", "Long"])]
    [InlineData(Signals.SIGINT, Traits = ["Run", "Long"])]
    [InlineData(Signals.SIGQUIT, Traits = ["Run", "Long"])]
    public async Task Signal_EndsAScriptThatWaitsForItsStep(int signal)
    {
        await using LockedJob job = new(
            Quorum,
            "trap 'exit 7' HUP INT QUIT TERM; ./step & wait",
            LockedJob.LongSession
        );
        await job.ReadyAsync();
        await AssertNextIsAloneAsync(job, () => job.Wrapper.Signal(signal));
        Assert.Equal(7, await job.Wrapper.ExitAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Terminated_ScriptWithAStepInTheForeground()
    {
        await using LockedJob job = new(Quorum, "./step; echo done", LockedJob.LongSession);
        await job.ReadyAsync();
        await AssertNextIsAloneAsync(job, () => job.Wrapper.Signal(Signals.SIGTERM));
        Assert.Equal(143, await job.Wrapper.ExitAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Signals_AreRelayed_AndACommandThatSurvivesThemKeepsTheLock()
    {
        int[] signals = [1, 2, 3, 6, 10, 12, 14, 15, 16, 24, 25, 26, 27, 29, 30, 31, 40, 64];
        await using LockedJob job = new(
            Quorum,
            $"for s in {string.Join(' ', signals)}; do trap \"echo got $s\" $s; done; . ./step",
            LockedJob.LongSession
        );
        await job.ReadyAsync();
        Task exited = job.Wrapper.ExitAsync();
        foreach (int signal in signals)
        {
            job.Wrapper.Signal(signal);
            Assert.NotSame(exited, await Task.WhenAny(exited, job.PrintsAsync($"got {signal}")));
        }

        Assert.Equal(75, (await RunAsync("lock", job.Key, "--no-wait", "--no-quorum", "retry", "--", "true")).Code);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("./step &")]
    [InlineData("(env -i setsid ./stubborn &)")]
    public async Task CommandExits_WhatItLeavesIsTerminated(string start)
    {
        await using LockedJob job = new(Quorum, $"{start}\nread -r line; exit 5", LockedJob.LongSession);
        await job.ReadyAsync();
        await AssertNextIsAloneAsync(job, job.Wrapper.Input.Close);
        (int code, string output, _) = await job.Wrapper.EndAsync();
        Assert.Equal(5, code);
        Assert.Contains("left running", output, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(false, Traits = ["Run", "Long"])]
    [InlineData(true)]
    public async Task WrapperKilled_TheWitnessReportsItWhenTheTreeIsGone(bool wholeGroup)
    {
        await using LockedJob job = new(Quorum, $"exec env -i sh -c \"{Hidden}\"", LockedJob.LongSession);
        await job.ReadyAsync(witnessed: true);
        await AssertNextIsAloneAsync(job, () =>
            Signals.Send(wholeGroup ? -job.Wrapper.Id : job.Wrapper.Id, Signals.SIGKILL)
        );
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("./hopper")]
    [InlineData("trap '' TERM; echo ready; while [ -e step ]; do (setsid sleep 2 &); done", Traits = ["Run", "Long"])]
    public async Task WrapperKilled_TreeThatForksWhileItIsKilled(string script)
    {
        await using LockedJob job = new(Quorum, $"{script}; ./stubborn >/dev/null", LockedJob.LongSession);
        await job.ReadyAsync(witnessed: true);
        await AssertNextIsAloneAsync(job, () => job.Wrapper.Signal(Signals.SIGKILL));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task GuardKilled_TheWrapperKillsTheTree()
    {
        await using LockedJob job = new(Quorum, Hidden, LockedJob.LongSession);
        await job.ReadyAsync();
        Assert.NotEqual(job.Wrapper.Id, job.Guard);
        Assert.Equal(
            "lock-guard\n",
            await File.ReadAllTextAsync($"/proc/{job.Guard}/comm", TestContext.Current.CancellationToken)
        );
        await AssertNextIsAloneAsync(job, () => Signals.Send(job.Guard, Signals.SIGKILL));
        Assert.Equal(137, await job.Wrapper.ExitAsync());
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(false, false, Traits = ["Run", "Long"])]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task WrapperStopped_PastItsSession(bool wholeGroup, bool guardToo)
    {
        await using LockedJob job = new(Quorum, Hidden, LockedJob.ShortSession);
        await job.ReadyAsync();
        int stopped = wholeGroup ? -job.Wrapper.Id : job.Wrapper.Id;
        await AssertNextIsAloneAsync(job, () =>
        {
            Signals.Send(stopped, Signals.SIGSTOP);
            if (guardToo)
                Signals.Send(job.Guard, Signals.SIGSTOP);
        });
        Signals.Send(stopped, Signals.SIGCONT);
        Assert.Equal(79, await job.Wrapper.ExitAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Partition()
    {
        await using Cut cut = new();
        await using LockedJob job = new(cut.To(Quorum), Hidden, LockedJob.ShortSession);
        await job.ReadyAsync();
        await AssertNextIsAloneAsync(job, () => cut.Silent = true);
        Assert.Equal(79, await job.Wrapper.ExitAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task ReleasedByAnOperator()
    {
        await using LockedJob job = new(
            Quorum,
            $"(trap 'echo told; exit' TERM; . ./step) & read -r line; {Hidden}",
            LockedJob.LongSession
        );
        await job.ReadyAsync();
        job.Wrapper.Input.Close();
        await job.ReadyAsync();
        await AssertNextIsAloneAsync(job, async () =>
            Assert.Equal(0, (await RunAsync("locks", "release", job.Key)).Code)
        );
        await job.PrintsAsync("told");
        Assert.Equal(79, await job.Wrapper.ExitAsync());
    }

    [Fact]
    public async Task TokensRaised()
    {
        await using LockedJob job = new(Quorum, Hidden, ["--session-ttl", "20", "--session-margin", "10"]);
        await job.ReadyAsync();
        await AssertNextIsAloneAsync(job, async () =>
            Assert.Equal(0, (await RunAsync("tokens", "raise", "--above", $"{1L << 50}")).Code)
        );
        Assert.Equal(79, await job.Wrapper.ExitAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Command_InheritsDescriptors_AndNothingOfTheGuard()
    {
        const string Show = "ls /proc/$$/fd; grep ^SigBlk /proc/self/status; echo ${DOTNET_EnableDiagnostics-unset}";
        (int code, string output, _) = await ChildProcess.RunAsync(
            "sh",
            "-c",
            "exec 3</dev/null 7</dev/null; sh -c \"$2\"; echo and; \"$0\" lock inherits --quorum \"$1\" -- sh -c \"$2\"",
            Path.Combine(AppContext.BaseDirectory, Cluster.Program),
            Quorum,
            Show
        );
        Assert.Equal(0, code);
        string[] both = output.Split("and\n");
        Assert.Equal(both[0], both[1]);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task OnATerminal_TheCommandReadsIt_AndGetsCtrlCOnce()
    {
        const string Script = """
            read -r word </dev/tty; n=0
            trap 'n=$((n + 1)); echo interrupted' INT; trap 'exit $n' TERM
            echo "read $word"; while :; do sleep 0.1; done
            """;
        await using ChildProcess terminal = ChildProcess.Start(
            "env",
            [
                "--default-signal",
                "SHELL=/bin/sh",
                $"PROGRAM={Path.Combine(AppContext.BaseDirectory, Cluster.Program)}",
                $"SCRIPT={Script}",
                "script",
                "-qec",
                $"echo $$; exec \"$PROGRAM\" lock terminal --quorum {Quorum} -- sh -c \"$SCRIPT\"",
                "/dev/null",
            ]
        );
        int wrapper = int.Parse(await terminal.LineAsync(), CultureInfo.InvariantCulture);
        await TypeAsync("hello\n", "read hello");
        // No shell could resume this orphaned process group, so the kernel must ignore Ctrl-Z.
        await TypeAsync("\u001a\u0003", "interrupted");
        Signals.Send(wrapper, Signals.SIGTERM);
        Assert.Equal(1, await terminal.ExitAsync());

        async Task TypeAsync(string keys, string answer)
        {
            await terminal.Input.WriteAsync(keys);
            while (!(await terminal.LineAsync()).EndsWith(answer, StringComparison.Ordinal)) { }
        }
    }

    private Task<(int Code, string Output, string Errors)> RunAsync(
        string command,
        string second,
        params string[] more
    ) => ChildProcess.RunAsync(Cluster.Program, [command, second, "--quorum", Quorum, .. more]);

    private Task AssertNextIsAloneAsync(LockedJob job, Action fault) => AssertNextIsAloneAsync(job, () =>
        {
            fault();
            return Task.CompletedTask;
        });

    /// <summary>
    /// Asks for the job's lock, causes a fault, and looks at the job's tree as soon as the lock is granted.
    /// </summary>
    private async Task AssertNextIsAloneAsync(LockedJob job, Func<Task> fault)
    {
        Task<bool> overlaps = OverlapsAsync();
        await fault();
        Assert.False(await overlaps.WaitAsync(Wait.Limit), "The command runs while the next owner has the lock.");

        async Task<bool> OverlapsAsync()
        {
            await using LockHandle held = await quorum.AcquireAsync(job.Key);
            return job.Runs;
        }
    }
}
