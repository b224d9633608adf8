using Paxtor.Workers;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>
/// Two OS processes: one is killed, stopped and continued while calls, links, monitors and streams are under way.
/// </summary>
[Trait("Run", "Full")]
public sealed class OsProcessTests
{
    private readonly Board board = new();

    [Theory]
    [InlineData(Signals.SIGKILL)]
    [InlineData(Signals.SIGSTOP)]
    public async Task Node_KilledOrStopped_AllThatWasUnderWayEndsOnce(int signal)
    {
        await using Nodes nodes = new();
        await nodes.AddAsync("a");
        await using ChildProcess worker = await StartAsync(nodes);
        Pid far = (await nodes.A.WhereIsAsync(ProcessRef.Named("peer", Nodes.NameOf("w"))))!.Value;
        IPeer peer = nodes.A.Get<IPeer>(far, new CallOptions { Timeout = TimeSpan.FromMinutes(2) });
        Assert.Equal(worker.Id, await peer.OsProcessAsync());
        (_, IWatcher watcher) = await nodes.WatcherAsync("a", board);
        await watcher.LinkAsync(far);
        await watcher.MonitorAsync(far);
        await watcher.MonitorAsync(ProcessRef.Named("peer", Nodes.NameOf("w")));
        Task<ExitReason> waiting = nodes.A.WaitForExitAsync(far);
        Pid hanging = await nodes.A.StartAsync(ProcessSpec.For<Peer>(), new StartOptions { Node = Nodes.NameOf("w") });
        Task call = nodes
            .A.Get<IPeer>(hanging, new CallOptions { Timeout = TimeSpan.FromMinutes(2) })
            .HangAsync(CancellationToken.None);
        long ticks = 0;
        Task stream = Task.Run(async () =>
        {
            await foreach (int tick in peer.TickAsync())
                Assert.Equal(Interlocked.Increment(ref ticks) - 1, tick);
        });
        Task load = Task.Run(() => AddUntilItEndsAsync(peer));
        await Wait.UntilAsync(() => Interlocked.Read(ref ticks) > 1_000);
        worker.Signal(signal);

        CallInterruptedException unknown = await Assert.ThrowsAsync<CallInterruptedException>(() =>
            call.WaitAsync(Wait.Limit)
        );
        Assert.Equal((hanging, ExitReason.NoConnection), (unknown.Pid, unknown.Reason));
        await Assert.ThrowsAsync<CallInterruptedException>(() => stream.WaitAsync(Wait.Limit));
        await load.WaitAsync(Wait.Limit);
        Assert.Equal(ExitReason.NoConnection, await waiting.WaitAsync(Wait.Limit));
        await board.Saw(
            l =>
                l.Count(x => x.StartsWith("down of", StringComparison.Ordinal)) == 2
                && l.Contains($"exit of {far.Number}: no connection"),
            "the monitors and the link"
        );

        if (signal == Signals.SIGSTOP)
        {
            // It goes on and is connected again: the handler of the lost call was cancelled, and the linked process
            // ended with its link.
            worker.Signal(Signals.SIGCONT);
            IPeer again = nodes.A.Get<IPeer>(hanging);
            await Wait.RetryAsync(
                () => again.AddAsync(1).AsTask(),
                static e => e is NodeUnreachableException or CallInterruptedException
            );
            Assert.Equal(worker.Id, await again.OsProcessAsync());
            await Assert.ThrowsAsync<ProcessNotFoundException>(async () => await peer.AddAsync(1));
        }
        else
        {
            NodeUnreachableException error = await Assert.ThrowsAsync<NodeUnreachableException>(async () =>
                await peer.AddAsync(1)
            );
            Assert.Contains(Nodes.NameOf("w"), error.Message, StringComparison.Ordinal);
        }

        await watcher.SelfAsync();
        Assert.Equal(2, board.Lines.Count(static x => x.StartsWith("down of", StringComparison.Ordinal)));
        Assert.Equal(1, board.Lines.Count(static x => x.StartsWith("exit of", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Node_StoppedForAWhile_CallsWaitAndAreAnswered()
    {
        await using Nodes nodes = new();
        await nodes.AddAsync("a");
        await using ChildProcess worker = await StartAsync(nodes);
        IPeer peer = nodes.A.Get<IPeer>(
            ProcessRef.Named("peer", Nodes.NameOf("w")),
            new CallOptions { Timeout = TimeSpan.FromSeconds(60) }
        );
        Assert.Equal(1, await peer.AddAsync(1));
        worker.Signal(Signals.SIGSTOP);
        Task<int>[] calls = [.. Enumerable.Range(0, 1_000).Select(_ => peer.AddAsync(1).AsTask())];
        IPeer hasty = nodes.A.Get<IPeer>(
            ProcessRef.Named("peer", Nodes.NameOf("w")),
            new CallOptions { Timeout = TimeSpan.FromMilliseconds(300) }
        );
        await Assert.ThrowsAsync<TimeoutException>(async () => await hasty.AddAsync(0));
        worker.Signal(Signals.SIGCONT);
        Assert.Equal(Enumerable.Range(2, 1_000), await Task.WhenAll(calls).WaitAsync(Wait.Limit));
    }

    /// <summary>
    /// What was called ends as answered, surely not run, or unknown; nothing else, and each of them in bounds.
    /// </summary>
    private static async Task AddUntilItEndsAsync(IPeer peer)
    {
        while (true)
        {
            try
            {
                await peer.AddAsync(1);
            }
            catch (Exception e) when (e is CallInterruptedException or NodeUnreachableException)
            {
                return;
            }
        }
    }

    private static async Task<ChildProcess> StartAsync(Nodes nodes)
    {
        ChildProcess worker = ChildProcess.Start("TestWorker", "peer", Nodes.NameOf("w"), nodes.Voter);
        Assert.Equal("READY", await worker.LineAsync());
        await Wait.UntilAsync(() => nodes.A.Members.Any(static m => m.Name == Nodes.NameOf("w")));
        return worker;
    }
}
