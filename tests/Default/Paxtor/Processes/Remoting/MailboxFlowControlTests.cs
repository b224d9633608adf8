using Paxtor.Processes;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>
/// A mailbox that fills faster than it is read makes senders on other nodes wait, long before it refuses anything.
/// </summary>
public sealed class MailboxFlowControlTests
{
    private const int Messages = 400_000;

    private static readonly CallOptions NoTimeout = new() { Timeout = Timeout.InfiniteTimeSpan };

    [Fact]
    public async Task Sender_FasterThanTheReader_WaitsForRoomAndLosesNothing()
    {
        await using Nodes nodes = await StartAsync();
        Board board = new();
        (Pid pid, ISink sink, Task held, Task pump) = await FillAsync(nodes, board);
        Assert.False(pump.IsCompleted);
        // Without a task there is nothing to wait with.
        LimitReachedException refused = Assert.Throws<LimitReachedException>(() => sink.Put(-1));
        Assert.Contains("is full", refused.Message, StringComparison.Ordinal);

        board.Open("gate");
        await pump.WaitAsync(Wait.Limit);
        await held.WaitAsync(Wait.Limit);
        Assert.Equal(Messages, await sink.CountAsync());
        // The node polls for room now and then, and may notify the sender after the reply.
        await Wait.UntilAsync(() => !IsBusy(nodes, pid));
    }

    [Fact]
    public async Task Sender_WaitsForRoomInAProcessThatEnds_IsLetGo()
    {
        await using Nodes nodes = await StartAsync();
        Board board = new();
        (Pid pid, _, Task held, Task pump) = await FillAsync(nodes, board);
        nodes.A.Exit(pid, ExitReason.Killed);
        board.Open("gate");
        // A message to a process that has ended does nothing.
        await pump.WaitAsync(Wait.Limit);
        await Task.WhenAny(held).WaitAsync(Wait.Limit);
        await Wait.UntilAsync(() => !IsBusy(nodes, pid));
    }

    [Fact]
    public async Task Sender_WaitsForRoomOnANodeThatDies_IsTold()
    {
        await using Nodes nodes = await StartAsync();
        Board board = new();
        (_, _, Task held, Task pump) = await FillAsync(nodes, board);
        board.Open("gate");
        await nodes.KillAsync("b");
        // Or it was done before the node was.
        if (await Record.ExceptionAsync(() => pump.WaitAsync(Wait.Limit)) is { } error)
            Assert.IsType<NodeUnreachableException>(error);
        await Task.WhenAny(held).WaitAsync(Wait.Limit);
    }

    private static Task<Nodes> StartAsync() => Nodes.StartAsync(static o => o.Processes.Add<Sink>());

    /// <summary>A process of node b that is held at the gate, and a sender on a that has been told to wait.</summary>
    private static async Task<(Pid Pid, ISink Sink, Task Held, Task Pump)> FillAsync(Nodes nodes, Board board)
    {
        Pid pid = await nodes.A.StartAsync(
            ProcessSpec.For<Sink>(board.Id),
            new StartOptions { Node = Nodes.NameOf("b") }
        );
        ISink sink = nodes.A.Get<ISink>(pid, NoTimeout);
        Task held = sink.HoldAsync("gate").AsTask();
        await board.Saw("held");
        Task pump = Task.Run(async () =>
        {
            for (int i = 0; i < Messages; i++)
                await sink.PutAsync(i);
        });
        await Wait.UntilAsync(() => IsBusy(nodes, pid));
        return (pid, sink, held, pump);
    }

    private static bool IsBusy(Nodes nodes, Pid pid) =>
        Assert
            .IsType<Paxtor.Processes.Remoting>(nodes["a"].ProcessRuntime.Remoting)
            .LinkTo(pid.Node)
            .IsBusy(new FlowControlFrame(pid.Number, null));
}
