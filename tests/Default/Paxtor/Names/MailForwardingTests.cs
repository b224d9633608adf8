using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Paxtor.Testing;
using Paxtor.Tests.Processes;
using Paxtor.Tests.Processes.Remoting;
using static Paxtor.Tests.Names.SimulatedNameTests;

namespace Paxtor.Tests.Names;

/// <summary>
/// One-way messages that wait when a named process ends go to the next one, once and in order. Those that cannot are
/// counted and logged.
/// </summary>
public sealed class MailForwardingTests
{
    private const string Host = "c1@sim";
    private const string Other = "c2@sim";

    private static readonly CallOptions Patient = new() { Timeout = TimeSpan.FromSeconds(30) };

    private readonly Board board = new();

    public static TheoryData<string, string> Ends =>
        new MatrixTheoryData<string, string>(["exit", "poison", "kill", "evacuate", "stop"], [Host, Other]);

    [Theory]
    [MemberData(nameof(Ends))]
    public void WaitingMessages_GoToTheNextProcess(string end, string from)
    {
        SimulatedCluster cluster = Start(1);
        SimulatedNode sender = cluster[from];
        IPostbox postbox = PostboxOf(sender);
        Pid first = default;
        Run(cluster, sender, async () =>
        {
            first = await postbox.SignAsync("first");
            await postbox.HoldAsync(end is "exit" or "poison" ? "gate" : null);
            postbox.Note(end == "exit" ? "0!" : "0");
            if (end == "poison")
                postbox.Note("poison");
            Send(postbox, 1, 50);
            await sender.Delay(TimeSpan.FromSeconds(1));
            board.Open("gate");
        });
        End(cluster, end, first);

        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(["first", .. Numbers(50)], board.Lines);
    }

    [Theory]
    [InlineData(Host)]
    [InlineData(Other)]
    public void MessageThatMovesToAnotherNode_KeepsItsTrace(string from)
    {
        ConcurrentQueue<Activity> ended = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = static source => source.Name == "Paxtor",
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStopped = ended.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        SimulatedCluster cluster = Start(1);
        IPostbox postbox = PostboxOf(cluster[from]);
        Pid first = default;
        using Activity request = new Activity("request").AddBaggage("tenant", "ada");
        Run(cluster, cluster[from], async () =>
        {
            first = await postbox.SignAsync("first");
            await postbox.HoldAsync();
            using (request.Start())
                postbox.Note("traced");
            await cluster[from].Delay(TimeSpan.FromSeconds(1));
        });
        End(cluster, "evacuate", first);

        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        Paxtor.Foundation.Boundary.Spans.Flush(Wait.Limit);
        Activity span = Assert.Single(ended, a => a.TraceId == request.TraceId);
        Assert.Equal(
            ("postbox.Note", "ada", true),
            (span.OperationName, span.GetBaggageItem("tenant"), span.HasRemoteParent)
        );
    }

    /// <summary>The sender goes on while the process ends, so messages are on their way in every phase.</summary>
    [Theory]
    [Trait("Run", "Full")]
    [InlineData("exit", Host)]
    [InlineData("exit", Other)]
    [InlineData("each", Host)]
    [InlineData("each", Other)]
    [InlineData("evacuate", Host)]
    [InlineData("evacuate", Other)]
    [InlineData("stop", Other)]
    [InlineData("each, stop", Other)]
    public void MessagesAndCalls_DuringTheEnd_KeepTheirOrder(string end, string from)
    {
        for (int seed = 0; seed < TestOptions.Scale(4, 60); seed++)
        {
            Board lines = new();
            SimulatedCluster cluster = Start(seed);
            SimulatedNode sender = cluster[from];
            Run(cluster, sender, async () =>
            {
                Pid first = await PostboxOf(sender, lines).SignAsync("first");
                if (end == "evacuate")
                {
                    // A process that is never idle is moved after 5 s.
                    await PostboxOf(sender, lines).HoldAsync();
                    End(cluster, end, first);
                    await sender.Delay(TimeSpan.FromSeconds(4.98));
                }

                for (int i = 0; i < 200; i++)
                {
                    // A new proxy knows only what the node knows.
                    IPostbox postbox = PostboxOf(sender, lines);
                    string line =
                        end.StartsWith("each", StringComparison.Ordinal) || (end == "exit" && i % 37 == 20)
                            ? $"{i}!"
                            : $"{i}";
                    if (end.EndsWith("stop", StringComparison.Ordinal) && i == 20 + seed)
                        End(cluster, "stop", first);
                    if (i % (23 + seed) == 22 + seed)
                        await postbox.SignAsync(line);
                    else
                        postbox.Note(line);
                    await sender.Delay(TimeSpan.FromMilliseconds(i % 3 == 0 ? 1 : 0));
                }
            });
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
            Assert.Equal($"{seed}: first {string.Join(' ', Numbers(200))}", $"{seed}: {string.Join(' ', lines.Lines)}");
        }
    }

    [Theory]
    [InlineData(NameRestart.Temporary)]
    [InlineData(NameRestart.Permanent)]
    public void NextProcess_BeginsWithTheSavedState(NameRestart restart)
    {
        SimulatedCluster cluster = SimulatedNameTests.Start(
            6,
            new ProcessOptions().Add<Till>(o => o.Restart = restart)
        );
        Run(cluster, cluster[Other], async () =>
        {
            ITill till = cluster[Other].Names.Get<ITill>("till", Patient);
            for (int i = 0; i < 50; i++)
                await till.AddAndExitAsync();
            Assert.Equal(50, await till.SumAsync());
        });
    }

    [Fact]
    public void Messages_OfANodeThatStopsWhileTheNameStarts_OutliveIt()
    {
        SimulatedCluster cluster = Start(2);
        Run(cluster, cluster[Other], () =>
        {
            Send(PostboxOf(cluster[Other]), 0, 50);
            cluster[Other].Leave();
            return Task.CompletedTask;
        });
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(Numbers(50), board.Lines);
    }

    [Fact]
    public void Messages_WhoseSenderIsGone_GoToTheNextProcess()
    {
        SimulatedCluster cluster = Start(3);
        Run(cluster, cluster[Other], async () =>
        {
            IPostbox postbox = PostboxOf(cluster[Other]);
            await postbox.HoldAsync();
            Send(postbox, 0, 50);
            await cluster[Other].Delay(TimeSpan.FromSeconds(1));
        });
        cluster[Other].Kill();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(15));
        cluster[Host].Leave();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(Numbers(50), board.Lines);
    }

    [Fact]
    public void Messages_OfANodeThatLostItsSession_DoNotFollowNewerOnes()
    {
        SimulatedCluster cluster = Start(8);
        SimulatedNode sender = cluster[Other];
        Run(cluster, sender, async () =>
        {
            await PostboxOf(sender).HoldAsync();
            Send(PostboxOf(sender), 0, 50);
            await sender.Delay(TimeSpan.FromSeconds(1));
        });
        cluster.Partition([Host], [.. cluster.Nodes.Select(static n => n.Name).Where(static n => n != Host)]);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(12));
        Run(cluster, sender, () => PostboxOf(sender).SignAsync("newer"));
        cluster.Heal();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(["newer"], board.Lines);
        Assert.Equal(50, cluster[Host].ProcessRuntime!.Lost.Total);
    }

    [Fact]
    public void LocalMessage_TooLargeForAnotherNode_IsNotWrittenWhole()
    {
        SimulatedCluster cluster = Start(9);
        Paxtor.Processes.RemoteEndpoint endpoint = null!;
        Run(cluster, cluster[Host], async () =>
        {
            Pid remote = await cluster[Host]
                .Processes.StartAsync(ProcessSpec.For<Postbox>(board.Id), new StartOptions { Node = Other });
            endpoint = (Paxtor.Processes.RemoteEndpoint)cluster[Host].ProcessRuntime!.EndpointOf(remote, Patient);
        });
        Huge message = new();
        Assert.IsType<LimitReachedException>(endpoint.ForwardAsync(message).AsTask().Exception?.InnerException);
        Assert.InRange(message.WrittenMiB, 1, 17);
    }

    [Theory]
    [InlineData("start fails")]
    [InlineData("removed")]
    public void Messages_ThatNoProcessCanGet_AreCountedOnce_AndStartNoMore(string why)
    {
        NameRestart restart = why == "removed" ? NameRestart.Permanent : NameRestart.Temporary;
        SimulatedCluster cluster = SimulatedNameTests.Start(
            4,
            new ProcessOptions().Add<Postbox>(o => o.Restart = restart)
        );
        SimulatedNode node = cluster[Host];
        Run(cluster, node, async () =>
        {
            IPostbox postbox = node.Names.Get<IPostbox>(board.Id);
            Pid pid = await postbox.SignAsync("first");
            await postbox.HoldAsync();
            Send(postbox, 0, 50);
            await node.Delay(TimeSpan.FromSeconds(1));
            board.Break("postbox", why == "removed" ? 0 : 2);
            if (why == "removed")
                await node.Names.RemoveAsync<IPostbox>(board.Id);
            else
                node.Processes.Exit(pid, ExitReason.Shutdown);
        });
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(["first"], board.Lines);
        Assert.Equal(50, cluster.Nodes.Sum(static n => n.ProcessRuntime!.Lost.Total));
        Assert.Equal(0, cluster.Nodes.Sum(static n => n.ProcessRuntime!.Table.Count));
        Assert.Equal(why != "removed", board.IsBroken("postbox"));
    }

    [Theory]
    [InlineData(Host)]
    [InlineData(Other)]
    public void Messages_ToThePidOfANamedProcess_AreCounted_AndDoNotStartItAgain(string from)
    {
        SimulatedCluster cluster = Start(7);
        SimulatedNode sender = cluster[from];
        Run(cluster, sender, async () =>
        {
            IPostbox postbox = sender.Processes.Get<IPostbox>(await PostboxOf(sender).SignAsync("first"));
            postbox.Note("last!");
            Send(postbox, 0, 50);
            await sender.Delay(TimeSpan.FromSeconds(5));
        });
        Assert.Equal(["first", "last"], board.Lines);
        Assert.Equal(50, cluster[Host].ProcessRuntime!.Lost.Total);
    }

    [Fact]
    public void Messages_ToANodeThatCannotBeReached_AreCounted()
    {
        SimulatedCluster cluster = Start(5);
        SimulatedNode sender = cluster[Other];
        Pid pid = default;
        Run(cluster, cluster[Host], async () =>
            pid = await cluster[Host].Processes.StartAsync(ProcessSpec.For<Postbox>(board.Id))
        );
        cluster[Host].Kill();
        Run(cluster, sender, async () =>
        {
            Send(sender.Processes.Get<IPostbox>(pid), 0, 50);
            await sender.Delay(TimeSpan.FromSeconds(10));
        });
        Assert.Equal(50, sender.ProcessRuntime!.Lost.Total);
    }

    [Fact]
    public async Task LastNode_LogsAndCountsWhatItLoses_InOneLineForEachProcess()
    {
        long counted = 0;
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, l) =>
        {
            if (instrument.Name == "paxtor.process.messages.lost")
                l.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (_, count, tags, _) => Interlocked.Add(ref counted, tags[0].Value is "last@localhost" ? count : 0)
        );
        listener.Start();
        await using Nodes nodes = new();
        PaxtorNode node = await nodes.AddAsync("a", configure: static o =>
        {
            o.Name = "last@localhost";
            o.Processes.Add<Postbox>();
        });
        ProcessSpec spec = ProcessSpec.For<Postbox>(board.Id);
        Pid unnamed = await node.Processes.StartAsync(spec);
        foreach (ProcessRef process in new[] { node.Names.Name("ada", spec), unnamed })
        {
            IPostbox postbox = node.Processes.Get<IPostbox>(process, Deadlines.PatientCalls);
            await postbox.HoldAsync();
            Send(postbox, 0, 45);
        }

        await Wait.UntilAsync(() => ((Paxtor.Names.NameService)node.ProcessRuntime.ClusterNames!).SendQueues.IsEmpty);
        await Wait.UntilAsync(() => node.ProcessRuntime.Table.Snapshot().Count(static c => c.Waiting == 45) == 2);
        Send(node.Processes.Get<IPostbox>(ProcessRef.Named("nobody")), 0, 7);
        await node.DisposeAsync();

        await Wait.UntilAsync(() => Volatile.Read(ref counted) == 97);
        Assert.Equal(
            1,
            nodes.Log.CountOf(
                "45 one-way messages to the actor \"ada\" (postbox) are lost: no other node accepts the actor."
            )
        );
        Assert.Equal(1, nodes.Log.CountOf($"45 one-way messages to {unnamed} (postbox) are lost"));
        Assert.True(nodes.Log.Has("one-way messages to nobody on last@localhost are lost"), nodes.Log.ToString());
    }

    private static NameOptions OnHost =>
        new() { Placement = static all => all.OrderBy(static c => c.Member.Name != Host).First() };

    private static string[] Numbers(int count) => [.. Enumerable.Range(0, count).Select(static i => $"{i}")];

    private static void Send(IPostbox postbox, int from, int to)
    {
        for (int i = from; i < to; i++)
            postbox.Note($"{i}");
    }

    private static void End(SimulatedCluster cluster, string end, Pid pid)
    {
        SimulatedNode host = cluster[Host];
        if (end == "stop")
            host.Leave();
        else if (end == "evacuate")
            host.Loop!.Post(static h => h.NameService!.Evacuation.Begin(), host);
        else if (end == "kill")
            Run(cluster, host, () => Task.FromResult(host.ProcessRuntime!.Find(pid)!.RequestExit(ExitReason.Killed)));
    }

    private static SimulatedCluster Start(int seed) =>
        SimulatedNameTests.Start(seed, new ProcessOptions().Add<Postbox>());

    private IPostbox PostboxOf(SimulatedNode node, Board? lines = null) =>
        node.Processes.Get<IPostbox>(
            node.Names.Name("postbox", ProcessSpec.For<Postbox>((lines ?? board).Id), options: OnHost),
            Patient
        );

    [ProcessContract("till")]
    internal interface ITill
    {
        [OneWay]
        Task AddAndExitAsync();

        Task<int> SumAsync();
    }

    private sealed class Huge : Paxtor.Processes.OneWayMessage
    {
        public int WrittenMiB { get; private set; }

        public override Paxtor.Processes.ContractMethod Method =>
            Paxtor.Processes.ContractCatalog.Get(typeof(IPostbox)).Methods[0];

        public override bool FollowsName => true;

        public override void WriteArguments(Paxtor.Foundation.Wire.ProtoWriter writer, IPayloadSerializer serializer)
        {
            for (byte[] part = new byte[1 << 20]; WrittenMiB < 64; WrittenMiB++)
                writer.Bytes(1, part);
        }

        protected override ValueTask Handle(Paxtor.Processes.ProcessCell cell) => throw new NotSupportedException();
    }

    internal sealed record Takings(int Sum = 0);

    [Process("till")]
    internal sealed class Till(ProcessContext context, DurableState<Takings> state) : ITill
    {
        public async Task AddAndExitAsync()
        {
            await state.SaveAsync(new Takings(await SumAsync() + 1));
            context.Exit();
        }

        public Task<int> SumAsync() => Task.FromResult(state.Value?.Sum ?? 0);
    }
}
