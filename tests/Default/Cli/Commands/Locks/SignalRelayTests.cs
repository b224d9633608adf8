using System.Globalization;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>On a terminal, a command gets each signal once, whether it was for paxtor or for the group.</summary>
[Trait("Run", "Full")]
public sealed class SignalRelayTests(LocalQuorum quorum) : IClassFixture<LocalQuorum>, IDisposable
{
    private const string Script = """
        $| = 1; $SIG{$_} = sub { print "got $_[0]\n" } for qw(HUP INT QUIT TERM USR1);
        @ARGV ? kill($ARGV[0], 0) : print "got ready\n"; select(undef, undef, undef, 0.05) while 1
        """;

    private int group;

    /// <summary>The command survives the hangup of its terminal.</summary>
    public void Dispose()
    {
        if (group != 0)
            Signals.TrySend(-group, Signals.SIGKILL);
    }

    [Theory]
    [InlineData("lock a --")]
    [InlineData("lock b </dev/null --")]
    [InlineData("lock c -- setsid")]
    [InlineData("pool run </dev/null --")]
    public async Task EachSignal_ArrivesOnce(string words)
    {
        await using ChildProcess terminal = Start(words);
        int paxtor = await ReadyAsync(terminal);
        foreach ((int signal, string name) in new[] { (1, "HUP"), (2, "INT"), (3, "QUIT"), (15, "TERM") })
        {
            foreach (int target in (int[])[-paxtor, paxtor])
            {
                Signals.Send(target, signal);
                await GetsAsync(terminal, paxtor, name);
            }
        }

        await terminal.Input.WriteAsync('\u0003');
        await GetsAsync(terminal, paxtor, "INT");
        await terminal.Input.WriteAsync('\u001c');
        await GetsAsync(terminal, paxtor, "QUIT");
    }

    /// <summary>The command signals its group while strace still holds its parent in a system call.</summary>
    [Theory]
    [InlineData("lock d --", "INT", "setsid", "enter")]
    [InlineData("pool run --", "HUP", "clone,clone3", "exit")]
    public async Task Signal_AsTheCommandStarts_ArrivesOnce(string words, string signal, string calls, string point)
    {
        string slow = $"strace -DDD -fqq -o /dev/null --seccomp-bpf -e {calls} -e inject={calls}:delay_{point}=200ms";
        await using ChildProcess terminal = Start(words, slow, signal);
        await GetsAsync(terminal, await GroupAsync(terminal), signal);
    }

    [Theory]
    [InlineData(Signals.SIGTERM)]
    [InlineData(Signals.SIGKILL)]
    public async Task Terminate_IsRelayed_AfterASignalForPaxtorsChildren(int signal)
    {
        await using ChildProcess terminal = Start($"lock k{signal} --");
        int paxtor = await ReadyAsync(terminal);
        foreach (
            int id in Foundation
                .Unix.ProcessStat.AllIds()
                .Where(id => Foundation.Unix.ProcessStat.Read(id)?.Parent == paxtor)
                .ToArray()
        )
        {
            string name = await File.ReadAllTextAsync($"/proc/{id}/comm");
            if (name == "cat\n" || (name, signal) == ("lock-guard\n", Signals.SIGTERM))
                Signals.Send(id, signal);
        }

        Signals.Send(paxtor, Signals.SIGTERM);
        await GetsAsync(terminal, paxtor, "TERM");
        if (signal == Signals.SIGKILL)
            return;
        Signals.Send(-paxtor, Signals.SIGTERM);
        await GetsAsync(terminal, paxtor, "TERM");
    }

    private async Task<int> GroupAsync(ChildProcess terminal) =>
        group = int.Parse(await terminal.LineAsync(), CultureInfo.InvariantCulture);

    private async Task<int> ReadyAsync(ChildProcess terminal)
    {
        int paxtor = await GroupAsync(terminal);
        await GetsAsync(terminal, paxtor, "ready");
        return paxtor;
    }

    /// <summary>A duplicate would arrive in place of the relayed signal that follows.</summary>
    private static async Task GetsAsync(ChildProcess terminal, int paxtor, string name)
    {
        Assert.Equal(name, await NextAsync());
        Signals.Send(paxtor, 10);
        Assert.Equal("USR1", await NextAsync());

        async Task<string> NextAsync() =>
            (await terminal.LineAsync()).Split("got ") is [_, var got] ? got : await NextAsync();
    }

    private ChildProcess Start(string words, string wrapper = "", string argument = "") =>
        ChildProcess.Start(
            "env",
            "--default-signal",
            "SHELL=/bin/sh",
            $"PAXTOR_QUORUM={quorum.Address}",
            $"PROGRAM={Path.Combine(AppContext.BaseDirectory, Cluster.Program)}",
            $"SCRIPT={Script}",
            "script",
            "-qec",
            $"echo $$; exec {wrapper} \"$PROGRAM\" {words} perl -e \"$SCRIPT\" {argument}",
            "/dev/null"
        );
}
