using Paxtor.Processes;
using Paxtor.Testing;

namespace Paxtor.Tests.Processes;

public sealed class LinkOrderTests
{
    /// <summary>A linked start sends such a signal, and NoProcess would hide why a short-lived actor exited.</summary>
    [Fact]
    public async Task LinkSignal_DuringAnExit_IsAnsweredAfterTheExitReason()
    {
        await using TestCluster cluster = new();
        PaxtorNode near = await cluster.StartNodeAsync("near");
        PaxtorNode far = await cluster.StartNodeAsync("far");
        await near.WhenMemberAsync(far.Name, default).WaitAsync(Wait.Limit);
        ProcessCell starter = Start(near);
        ProcessCell exiting = Start(far);
        ProcessCell neighbour = Start(far);
        exiting.Link(neighbour.Pid);
        starter.Link(exiting.Pid);
        await Wait.UntilAsync(() => exiting.Links.ContainsKey(starter.Pid));
        Task<ExitReason> end = near.Processes.WaitForExitAsync(starter.Pid);

        // The exit stops where it notifies its first link.
        lock (neighbour)
        {
            far.Processes.Exit(exiting.Pid, ExitReason.Shutdown);
            Assert.True(SpinWait.SpinUntil(() => !exiting.LinkTable.OnLink(starter.Pid), Wait.Limit));
            far.ProcessRuntime.Signals.OnSignal(new ProcessSignal(SignalKind.Link, starter.Pid, exiting.Pid));
        }

        Assert.Equal(ExitKind.Shutdown, (await end.WaitAsync(Wait.Limit)).Kind);
    }

    [Fact]
    public async Task RepeatedLocalLink_DuringAnExit_KeepsTheExitReason()
    {
        await using TestCluster cluster = new();
        PaxtorNode node = await cluster.StartNodeAsync("only");
        ProcessCell linker = Start(node);
        ProcessCell exiting = Start(node);
        ProcessCell neighbour = Start(node);
        exiting.Link(neighbour.Pid);
        linker.Link(exiting.Pid);
        Task<ExitReason> end = node.Processes.WaitForExitAsync(linker.Pid);

        lock (neighbour)
        {
            node.Processes.Exit(exiting.Pid, ExitReason.Shutdown);
            Assert.True(SpinWait.SpinUntil(() => exiting.Links.Count == 0, Wait.Limit));
            linker.Link(exiting.Pid);
        }

        Assert.Equal(ExitKind.Shutdown, (await end.WaitAsync(Wait.Limit)).Kind);
    }

    private static ProcessCell Start(PaxtorNode node) =>
        node.ProcessRuntime.Find(
            node.Processes.Start(static (_, stop) => new TaskCompletionSource().Task.WaitAsync(stop))
        )!;
}
