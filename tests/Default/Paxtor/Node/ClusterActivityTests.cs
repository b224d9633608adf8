using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Google.Protobuf;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Store;
using Paxtor.Testing;
using Paxtor.Transport;
using Wired = Paxtor.Processes.V1;

namespace Paxtor.Tests.Node;

/// <summary>The data of the dashboard's charts: what all nodes have done in the last minutes.</summary>
public sealed class ClusterActivityTests
{
    [Fact]
    public async Task Viewer_SeesAClientThatDoesNotListen_AndNamesASilentVoter()
    {
        ClusterSecret secret = ClusterSecret.New();
        await using LoopbackCluster cluster = new() { Secret = secret.Reveal() };
        await cluster.StartAsync();
        PaxtorNode silent = cluster.Nodes[0]!;
        await silent.OnStoreAsync(_ => ValueTask.FromResult(((Remoting)silent.NameService.Remoting).Activity = null));
        PaxtorNode client = await cluster.ClientAsync();
        for (int i = 0; i < 10; i++)
            await (await client.Locks.AcquireAsync("a", Wait.Limit)).DisposeAsync();
        PaxtorNode viewer = await cluster.ClientAsync(secret.Derive(new PeerAccess(AccessRole.Viewer)).Reveal());

        ClusterActivity activity = await Wait.ForAsync(
            () => viewer.Admin.GetActivityAsync(CancellationToken.None),
            read => read.Missing.SequenceEqual([silent.Name]) && Total(read, read.Locks) > 0
        );
        Assert.Equal(10, Total(activity, activity.Locks), 0.1);
        Assert.Contains(activity.CommitMs, static ms => ms > 0);
    }

    [Fact]
    public async Task Wait_IsThatOfTheWaiter_AndNotOfAStandby_WhichOnlyTheMetricHas()
    {
        ConcurrentQueue<double> waits = [];
        using MeterListener meter = new()
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Name is "paxtor.lock.wait.duration")
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        meter.SetMeasurementEventCallback<double>((_, seconds, _, _) => waits.Enqueue(seconds));
        meter.Start();
        await using TestCluster cluster = new();
        PaxtorNode a = await cluster.StartNodeAsync("a@x");
        PaxtorNode b = await cluster.StartNodeAsync("b@x");
        LockHandle held = await a.Locks.AcquireAllAsync(["singleton", "order"]);
        Task<LockResult> standby = b.Locks.LockAsync("singleton", new LockOptions { IsStandby = true });
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        Task<LockHandle> waiter = b.Locks.AcquireAsync("order");
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        await held.DisposeAsync();
        await Task.WhenAll(standby, waiter).WaitAsync(Wait.Limit);

        ClusterActivity activity = await Wait.ForAsync(
            () => a.Admin.GetActivityAsync(CancellationToken.None),
            static read => read.Missing.Length == 0
        );
        Assert.InRange(activity.WaitMs.Max() ?? 0, 60_000, 600_000);
        await Wait.UntilAsync(() => waits.Any(static seconds => seconds >= 3_660));
    }

    [Fact]
    public void Reports_AreAlignedByTheirAge_AndMeansAreWeighted()
    {
        ClusterActivity activity = ClusterActivity.Of(
            [
                (TimeSpan.Zero, [new(5_000, 10, 10_000, 0, 0, 0), new(10_000, 0, 0, 100, 1, 8_000)]),
                (TimeSpan.FromMilliseconds(2_500), [new(5_000, 60, 300_000, 0, 0, 0)]),
                (TimeSpan.FromDays(30), [new(long.MaxValue, 1, 1, 1, 1, 1)]),
            ],
            []
        );
        Assert.Equal([null, 0, 6, 8], activity.Locks[^4..]);
        Assert.Equal([null, null, 5, 4], activity.WaitMs[^4..]);
        Assert.Equal([null, 10, 10, 0], activity.Calls[^4..]);
        Assert.Equal([null, 8, 8, null], activity.CommitMs[^4..]);
    }

    [Fact]
    public void Frame_ReadsAsGeneratedAndBack_WithinItsLimits()
    {
        ActivityFrame frame = new("a@x", "b@x", [new(1, 2, 3, 4, 5, 6)]);
        Wired.Activity read = Wired.Activity.Parser.ParseFrom(frame.Encode()[1..]);
        Wired.ActivitySample sample = Assert.Single(read.Samples);
        Assert.Equal(
            ("a@x", "b@x", frame.Samples[0]),
            (
                read.From,
                read.To,
                new ActivitySample(
                    sample.DurationMs,
                    sample.Locks,
                    sample.WaitUs,
                    sample.Calls,
                    sample.Commits,
                    sample.CommitUs
                )
            )
        );
        read.Samples.AddRange(Enumerable.Repeat(sample, 100));
        Assert.Equal(
            Enumerable.Repeat(frame.Samples[0], ActivityFrame.MaxSamples),
            ActivityFrame.Read(read.ToByteArray()).Samples
        );
        read.Samples.AddRange(Enumerable.Repeat(sample, 2_000));
        Assert.Throws<WireFormatException>(() => ActivityFrame.Read(read.ToByteArray()));
        Assert.Throws<WireFormatException>(static () => ActivityFrame.Read([]));
    }

    private static double Total(ClusterActivity activity, double?[] rates) => rates.Sum()!.Value * activity.StepSeconds;
}
