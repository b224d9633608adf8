using System.Globalization;
using Paxtor.Processes;
using Paxtor.Workers;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>Large messages to busy processes are held back or refused, and never take the node's memory.</summary>
public sealed class MailboxBytesTests
{
    private const int MiB = 1 << 20;

    /// <summary>A mailbox has half of it, and is crowded from an eighth.</summary>
    private const int Limit = 8 * MiB;

    private readonly string gate = new Board().Id;

    [Fact]
    [Trait("Run", "Full")]
    public Task NodeWithASmallHeap_Lives() => FloodAsync(heapMiB: 96, remoteMessages: 120);

    [Fact]
    [Trait("Run", "Long")]
    public Task NodeWithAHeapOf512MiB_Lives() => FloodAsync(heapMiB: 512, Flooder.Messages);

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task SenderByName_ThatAwaits_IsSlowedDownAndLosesNothing(string from)
    {
        await using Nodes nodes = await StartAsync();
        IHoarder hoarder = Named(nodes[from]);
        await hoarder.HoldAsync(gate);
        Task pump = Task.Run(async () =>
        {
            for (int i = 0; i < 60; i++)
                await hoarder.PutAsync(new byte[MiB / 4]);
        });
        await Wait.UntilAsync(() => Budget(nodes).Total >= Limit / 8);
        Hoarder.Open(gate);

        await pump.WaitAsync(Wait.Limit);
        Assert.Equal(60, await hoarder.CountAsync());
        Assert.Equal((0, 0), (Budget(nodes).Total, nodes["a"].ProcessRuntime.Metrics.MailboxRefusals));
    }

    [Fact]
    public async Task SenderByName_IsSlowedDownAlsoBehindTheSendQueue()
    {
        await using Nodes nodes = await StartAsync();
        TaskCompletionSource placed = new();
        IHoarder hoarder = Named(nodes["a"], placed.Task);
        Task held = hoarder.HoldAsync(gate).AsTask();
        Task large = hoarder.PutAsync(new byte[2 * MiB]).AsTask();
        placed.SetResult();
        await Wait.UntilAsync(async () =>
            await nodes["a"].Names.LookupAsync("hoard") is { } pid && nodes["a"].ProcessRuntime.Find(pid)!.Bytes > MiB
        );
        await nodes["b"].Names.LookupAsync("hoard");
        bool wasSlowed = !large.IsCompleted;
        Hoarder.Open(gate);

        await Task.WhenAll(held, large).WaitAsync(Wait.Limit);
        Assert.True(wasSlowed);
    }

    [Fact]
    public async Task Sender_ToAProcessThatTakesNothing_WaitsOnce_AndIsThenRefused()
    {
        await using Nodes nodes = await StartAsync();
        IHoarder hoarder = nodes.A.Get<IHoarder>(
            await nodes.A.StartAsync(ProcessSpec.For<Hoarder>()),
            new CallOptions { Timeout = TimeSpan.FromMilliseconds(100) }
        );
        await hoarder.HoldAsync(gate);
        await Wait.UntilAsync(() => nodes["a"].ProcessRuntime.Table.Snapshot().All(static c => c.Waiting == 0));
        await hoarder.PutAsync(new byte[MiB]);
        for (int i = 0; i < 3; i++)
            Assert.True(hoarder.PutAsync(new byte[MiB]).AsTask().IsCompletedSuccessfully);
        await Assert.ThrowsAsync<LimitReachedException>(async () => await hoarder.PutAsync(new byte[MiB]));
        Hoarder.Open(gate);
    }

    [Fact]
    public async Task CallsFromAnotherNode_BeyondTheLimit_AreRefused()
    {
        await using Nodes nodes = await StartAsync();
        Pid pid = await nodes.A.StartAsync(ProcessSpec.For<Hoarder>());
        IHoarder hoarder = nodes.B.Get<IHoarder>(pid, Deadlines.PatientCalls);
        await hoarder.HoldAsync(gate);
        Task[] calls = [.. Enumerable.Range(0, 8).Select(_ => hoarder.TakeAsync(new byte[MiB]))];
        await Assert.ThrowsAsync<LimitReachedException>(() => calls[^1].WaitAsync(Wait.Limit));
        Hoarder.Open(gate);
        await calls[0].WaitAsync(Wait.Limit);
    }

    /// <summary>Concurrent calls that look up a name arrive in any order.</summary>
    [Fact]
    public async Task CallsByName_BeyondTheLimit_AreRefused()
    {
        await using Nodes nodes = await StartAsync();
        IHoarder hoarder = Named(nodes["b"]);
        await hoarder.HoldAsync(gate);
        Task[] calls = [.. Enumerable.Range(0, 8).Select(_ => hoarder.TakeAsync(new byte[MiB]))];
        await Assert.ThrowsAsync<LimitReachedException>(() => Task.WhenAny(calls).Unwrap().WaitAsync(Wait.Limit));
        Hoarder.Open(gate);
        await Assert.ThrowsAsync<LimitReachedException>(() => Task.WhenAll(calls).WaitAsync(Wait.Limit));
        Assert.Contains(calls, static call => call.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task OneMessageAboveTheLimit_Passes()
    {
        await using Nodes nodes = await StartAsync();
        IHoarder hoarder = Named(nodes["a"]);
        await hoarder.HoldAsync(gate);
        Task call = hoarder.TakeAsync(new byte[Limit + MiB]);
        Hoarder.Open(gate);
        await call.WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task SmallMessages_CountToo()
    {
        await using Nodes nodes = await StartAsync();
        IHoarder hoarder = Named(nodes["a"]);
        await hoarder.HoldAsync(gate);
        Hoard small = new([new string('a', 200)]);
        Assert.Throws<LimitReachedException>(() =>
        {
            for (int i = 0; i < Limit / 400; i++)
                hoarder.Put(small);
        });
        Hoarder.Open(gate);
    }

    [Fact]
    public async Task MessagesAndCalls_ForANameThatHasNoProcessYet_AreLimited()
    {
        await using Nodes nodes = await StartAsync();
        TaskCompletionSource placed = new();
        IHoarder hoarder = Named(nodes["b"], placed.Task);
        Assert.Throws<LimitReachedException>(() =>
        {
            for (int i = 0; i < 8; i++)
                hoarder.Put(new Hoard([new string('a', MiB / 2)]));
        });
        Task[] calls = [.. Enumerable.Range(0, 8).Select(_ => hoarder.TakeAsync(new byte[MiB]))];
        Assert.IsType<LimitReachedException>(calls[^1].Exception?.InnerException);
        placed.SetResult();
        await Wait.UntilAsync(() => nodes["b"].ProcessRuntime.Budget.Total == 0);
    }

    [Fact]
    public async Task ManyBusyProcesses_WithOneMessageEach_HoldBackAnotherNode()
    {
        await using Nodes nodes = await StartAsync();
        NodeLink link = ((Paxtor.Processes.Remoting)nodes["b"].ProcessRuntime.Remoting!).LinkTo(Nodes.NameOf("a"));
        for (int i = 0; i < Limit / MiB; i++)
        {
            IHoarder hoarder = nodes.B.Get<IHoarder>(await nodes.A.StartAsync(ProcessSpec.For<Hoarder>()));
            await hoarder.HoldAsync(gate);
            await hoarder.PutAsync(new byte[MiB]);
        }

        FlowControlFrame another = new(1_000_000, null);
        await Wait.UntilAsync(() => link.IsBusy(another, MiB));
        Assert.False(link.IsBusy(another, 100));
        Hoarder.Open(gate);
        await Wait.UntilAsync(() => !link.IsBusy(another, MiB));
    }

    [Fact]
    public void SmallMessage_WaitsBehindALargeOneToTheSameProcess()
    {
        (FlowControlFrame process, FlowControlFrame other) = (new(1, null), new(2, null));
        HeldBackFrames held = new();
        held.OnBusy(FlowControlFrame.WholeNode);
        Assert.True(held.MustWait(process, MiB));
        held.QueueOf(process).Enqueue(default);
        held.QueueOf(other).Enqueue(default);
        Assert.Equal((true, false), (held.MustWait(process, 1), held.MustWait(new(3, null), 1)));

        held.OnBusy(other);
        Assert.Single(held.OnRoom(FlowControlFrame.WholeNode));
        Assert.Equal((false, true), (held.MustWait(process, MiB), held.MustWait(other, 1)));
        Assert.Single(held.OnRoom(other));
        Assert.True(held.IsEmpty);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task StreamOfLargeItems_IsAFewItemsAhead(string from)
    {
        await using Nodes nodes = await Nodes.StartAsync(static o => o.Processes.Add<Fountain>());
        IFountain fountain = nodes[from]
            .Processes.Get<IFountain>(await nodes.A.StartAsync(ProcessSpec.For<Fountain>()), Deadlines.PatientCalls);
        int taken = 0;
        await foreach (byte[] _ in fountain.PourAsync(12))
        {
            // The call comes after all that the producer may do.
            Assert.InRange(await fountain.CountAsync(), ++taken, taken + 4);
        }

        Assert.Equal(12, taken);
    }

    [Fact]
    public async Task LimitBelowOneMiB_IsRefusedAtTheStart()
    {
        PaxtorConfigurationException error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            TestNode.StartAsync(static o => o.Processes.MaxWaitingBytes = 512)
        );
        Assert.Contains("Paxtor:Processes:MaxWaitingBytes", error.Message, StringComparison.Ordinal);
    }

    private async Task FloodAsync(int heapMiB, int remoteMessages)
    {
        await using Nodes nodes = new();
        await nodes.AddAsync("a");
        await using ChildProcess worker = ChildProcess.Start(
            "TestWorker",
            ["peer", Nodes.NameOf("w"), nodes.Voter],
            start => start.Environment["DOTNET_GCHeapHardLimit"] = $"0x{heapMiB * MiB:X}"
        );
        Assert.Equal("READY", await worker.LineAsync());
        await Wait.UntilAsync(() => nodes.A.Members.Any(static m => m.Name == Nodes.NameOf("w")));
        StartOptions there = new() { Node = Nodes.NameOf("w"), Timeout = Wait.Limit };
        CallOptions patient = new() { Timeout = Wait.Limit };
        IFlooder flooder = nodes.A.Get<IFlooder>(await nodes.A.StartAsync(ProcessSpec.For<Flooder>(), there), patient);
        foreach ((string how, int receivers) in new[] { ("void", 1), ("task", 1), ("call", 1), ("void", 40) })
        {
            string[] result = await flooder.FloodAsync(how, receivers);
            Assert.InRange(int.Parse(result[0], CultureInfo.InvariantCulture), heapMiB / 8, heapMiB / 4 + receivers);
            Assert.Equal(result[0], result[1]);
            Assert.Contains("MaxWaitingBytes", result[2], StringComparison.Ordinal);
        }

        Pid pid = await nodes.A.StartAsync(ProcessSpec.For<Hoarder>(), there);
        IHoarder hoarder = nodes.A.Get<IHoarder>(pid, patient);
        await hoarder.HoldAsync(gate);
        Task pump = Task.Run(async () =>
        {
            byte[] data = new byte[MiB];
            for (int i = 0; i < remoteMessages; i++)
                await hoarder.PutAsync(data);
        });
        NodeLink link = ((Paxtor.Processes.Remoting)nodes["a"].ProcessRuntime.Remoting!).LinkTo(pid.Node);
        await Wait.UntilAsync(() => link.IsBusy(new FlowControlFrame(pid.Number, null)) || pump.IsCompleted);
        await flooder.OpenAsync(gate);
        await pump.WaitAsync(Wait.Limit);
        Assert.Equal(remoteMessages, await hoarder.CountAsync());
    }

    private static Task<Nodes> StartAsync() =>
        Nodes.StartAsync(static o => o.Processes.Add<Hoarder>().MaxWaitingBytes = Limit);

    private static MailboxBudget Budget(Nodes nodes) => nodes["a"].ProcessRuntime.Budget;

    /// <summary>A name whose process starts on node a, once a task has completed.</summary>
    private static IHoarder Named(PaxtorNode node, Task? placed = null)
    {
        NameOptions options = new()
        {
            Placement = all =>
            {
                placed?.Wait(Wait.Limit);
                return all.First(static c => c.Member.Name == Nodes.NameOf("a"));
            },
        };
        return node.Processes.Get<IHoarder>(
            node.Names.Name("hoard", ProcessSpec.For<Hoarder>(), options: options),
            Deadlines.PatientCalls
        );
    }

    [ProcessContract("fountain")]
    internal interface IFountain
    {
        IAsyncEnumerable<byte[]> PourAsync(int items);

        Task<int> CountAsync();
    }

    [Process("fountain")]
    internal sealed class Fountain : IFountain
    {
        private int count;

        public IAsyncEnumerable<byte[]> PourAsync(int items) =>
            Enumerable.Range(1, items).Select(Make).ToAsyncEnumerable();

        public Task<int> CountAsync() => Task.FromResult(count);

        private byte[] Make(int number)
        {
            count = number;
            return new byte[2 * MiB];
        }
    }
}
