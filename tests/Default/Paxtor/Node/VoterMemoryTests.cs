using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Hosting;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.Storage;
using Paxtor.Transport;

namespace Paxtor.Tests.Node;

public sealed class VoterMemoryTests : IDisposable
{
    private const long MiB = 1 << 20;
    private const string Warning = "is short of memory";
    private const string Remedy = "needs a heap of 2304 MiB, or a container limit of 3072 MiB";

    private readonly TestLog log = new();
    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task StoreThatOutgrowsTheHeap_IsInLogHealthAndMetrics_UntilItShrinks()
    {
        PaxtorOptions options = Single();
        options.Cluster = "small-heap";
        options.HeapLimitBytes = 384 * MiB;
        await using PaxtorNode node = await PaxtorNode.StartAsync(options, log);
        await UntilHealthAsync(node, HealthStatus.Healthy);
        Assert.Equal(LogLevel.Information, Assert.Single(log.Entries, static e => e.Event == "LogSmallHeap").Level);
        Assert.Equal(1, log.CountOf(Remedy));
        Assert.Equal(0, Gauges(options.Cluster)["paxtor.quorum.memory.low"]);

        StoreKey filler = StoreKey.FromText("filler/");
        for (int i = 0; i < 18; i++)
            await CommitAsync(node, Operation.Put(filler.Append($"{i}"), new byte[1_000_000]));
        await log.UntilAsync($"Warning: This voter {Warning}");
        // On a busy machine, the check may report a starved thread pool first.
        HealthCheckResult health = await Wait.ForAsync(
            () => ReadyAsync(node),
            static result => result.Description?.Contains("heap limit of 384 MiB", StringComparison.Ordinal) == true
        );
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains(Remedy, health.Description, StringComparison.Ordinal);
        // The warning may come from a check that saw only a part of the writes.
        await Wait.UntilAsync(() => Gauges(options.Cluster)["paxtor.quorum.memory.needed"] >= 320 * MiB);
        Dictionary<string, long> gauges = Gauges(options.Cluster);
        Assert.Equal(1, gauges["paxtor.quorum.memory.low"]);
        Assert.Equal(384 * MiB, gauges["paxtor.quorum.memory.limit"]);
        Assert.InRange(gauges["paxtor.quorum.memory.needed"], 320 * MiB, 330 * MiB);

        await CommitAsync(node, Operation.Delete(KeyRange.Prefix(filler)));
        await log.UntilAsync("enough memory again");
        await UntilHealthAsync(node, HealthStatus.Healthy);
    }

    [Fact]
    public async Task Store_GrowsOnlyAsFarAsItsSmallestVoterAllows()
    {
        string[] voters = [.. Enumerable.Range(1, 3).Select(static i => $"n{i}@127.0.0.1:{OwnPorts.Take()}")];
        await using PaxtorNode first = await StartAsync(1, heapMiB: 4096);
        await using PaxtorNode second = await StartAsync(2, heapMiB: 4096);
        await using (PaxtorNode small = await StartAsync(3, heapMiB: 96))
        {
            await Task.WhenAll(((PaxtorNode[])[first, second, small]).Select(UntilCapacityIsKnownAsync));
            await FillAsync(first, states: 16);
        }

        // The voter may be down because it has run out of memory.
        await first.Locks.AcquireAsync("has a leader").WaitAsync(Wait.Limit);
        var refusal = await Assert.ThrowsAsync<InvalidStoreRequestException>(() => PutStateAsync(first, 16));
        Assert.Contains("memory of the voter n3@127.0.0.1", refusal.Message, StringComparison.Ordinal);

        Task<PaxtorNode> StartAsync(int number, long heapMiB)
        {
            PaxtorOptions options = Single();
            options.Quorum[0] = string.Join(',', voters);
            (options.Name, options.DataDirectory) = ($"n{number}@127.0.0.1", folder[$"n{number}"]);
            options.HeapLimitBytes = heapMiB * MiB;
            return PaxtorNode.StartAsync(options);
        }

        // All voters tell the share for actors that they would apply as the leader.
        static Task UntilCapacityIsKnownAsync(PaxtorNode node) =>
            Wait.UntilAsync(() =>
                node.OnStoreAsync<bool>(static store =>
                    new(
                        ((QuorumStore)store)
                            .Voters.ToArray()
                            .All(static v => v.Status.NameBytesMax is > 0 and <= 24 * MiB)
                    )
                )
            );
    }

    [Fact]
    public async Task StoreThatIsLargerThanTheHeapAllows_StillOpens_Works_AndShrinks()
    {
        await using (PaxtorNode large = await PaxtorNode.StartAsync(Single()))
        {
            await UntilHealthAsync(large, HealthStatus.Healthy);
            await FillAsync(large, states: 36);
        }

        PaxtorOptions options = Single();
        options.HeapLimitBytes = 96 * MiB;
        options.Processes.Add<NeverReplies>();
        await using PaxtorNode node = await PaxtorNode.StartAsync(options);

        await using LockHandle held = await node.Locks.AcquireAsync("a").WaitAsync(Wait.Limit);
        ProcessRef actor = node.Names.Name("actor", ProcessSpec.For<NeverReplies>());
        using CancellationTokenSource over = new();
        Task call = node.Processes.Get<INeverReplies>(actor).WaitAsync(over.Token).AsTask();
        await Wait.UntilAsync(async () => await node.Names.LookupAsync(actor) is not null);
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        await PutStateAsync(node, 0);
        var refusal = await Assert.ThrowsAsync<InvalidStoreRequestException>(() => PutStateAsync(node, 36));
        Assert.Contains("memory of the voter n1@127.0.0.1", refusal.Message, StringComparison.Ordinal);
        await CommitAsync(node, Operation.Delete(KeyRange.Prefix(WellKnownKeys.NameStatePrefix)));
        await PutStateAsync(node, 36);
    }

    [Theory]
    [InlineData(96, 12, false)] // A nearly empty store is healthy with any heap.
    [InlineData(384, 12, false)] // A container of 512 MiB.
    [InlineData(384, 13, true)]
    [InlineData(512, 38, false)]
    [InlineData(512, 39, true)] // That heap holds 64 MiB.
    [InlineData(2303, 400, true)]
    [InlineData(2304, 512, false)] // The heap that the message names, and that of the chart.
    public void Check_WarnsBeforeTheHeapIsTooSmall(long heapMiB, long storeMiB, bool warns)
    {
        VoterMemory memory = new(heapMiB * MiB, log);
        memory.Check(storeMiB * MiB, keys: 1000);
        Assert.Equal(warns, memory.Problem is not null);
        Assert.Equal(warns, log.Has(Warning));
    }

    [Fact]
    public void Check_StoreThatHoversAtTheThreshold_WarnsOnce()
    {
        VoterMemory memory = new(512 * MiB, log);
        foreach (long storeMiB in (long[])[39, 37, 39, 37, 60])
            memory.Check(storeMiB * MiB, keys: 1000);
        Assert.Single(log.Entries);
        Assert.Contains(
            "holds 60 MiB, and with a heap limit of 512 MiB, states can grow only up to 64 MiB",
            memory.Problem,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Check_VerySmallStates_NeedMoreThanTheirSizeSuggests()
    {
        VoterMemory memory = new(1536 * MiB, log);
        memory.Check(200 * MiB, keys: 1000);
        Assert.Null(memory.Problem);
        memory.Check(200 * MiB, keys: 2 << 20);
        Assert.Equal((true, 1536 * MiB), (memory.IsLow, memory.NeededBytes));
    }

    [Fact]
    public void ReportLimit_HeapThatHoldsAFullStore_LogsNothing()
    {
        new VoterMemory(2304 * MiB, log).ReportLimit();
        Assert.Empty(log.Entries);
    }

    [Fact]
    public async Task Restart_KeepsNoCopyOfWhatItHasRead()
    {
        await using (PaxtorNode node = await PaxtorNode.StartAsync(Single()))
            await UntilHealthAsync(node, HealthStatus.Healthy);
        NodeSettings settings = NodeSettings.Read(Single());
        NodeFailure failure = new(settings.Name, static _ => { }, TimeSpan.FromSeconds(1), log);
        VoterStorage storage = VoterStorage.Open(
            PhysicalDisk.OpenDirectory(settings.DataDirectory!, settings.Options.DirectIO),
            StorageOptions.Compact,
            VoterIdentity.Configured(settings.Name, settings.Voters)
        );
        WeakReference recovered = Track(storage);
        using SerialLoop loop = new(TimeProvider.System, 1, failure.Report);
        await using TcpNetwork network = new(
            loop,
            new TcpNetworkOptions { LocalName = settings.Name, Incarnation = 1 },
            NullLogger.Instance
        );
        EmbeddedEngine engine = new(settings, storage, failure, log);
        await loop.RunOnLoopAsync(() =>
        {
            engine.CreateStore(loop, network);
            engine.Voter!.Start();
        });

        GC.Collect();
        bool isKept = recovered.IsAlive;
        await loop.RunOnLoopAsync(engine.Voter!.Stop);
        await engine.CloseAsync();
        Assert.False(isKept);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Track(VoterStorage storage) => new(Assert.IsType<RecoveredState>(storage.Recovered));

    private static Task<TransactionResult> CommitAsync(PaxtorNode node, Operation operation) =>
        node.OnStoreAsync(store => store.CommitAsync(Transaction.Of(operation)));

    private static async Task FillAsync(PaxtorNode node, int states)
    {
        for (int i = 0; i < states; i++)
            await PutStateAsync(node, i);
    }

    private static Task<TransactionResult> PutStateAsync(PaxtorNode node, int number) =>
        CommitAsync(node, Operation.Put(WellKnownKeys.NameStatePrefix.Append($"{number}"), new byte[1_000_000]));

    private static Task UntilHealthAsync(PaxtorNode node, HealthStatus status) =>
        Wait.UntilAsync(async () => (await ReadyAsync(node)).Status == status);

    private static Task<HealthCheckResult> ReadyAsync(PaxtorNode node)
    {
        ReadyCheck check = new(node);
        HealthCheckRegistration registration = new("ready", check, HealthStatus.Unhealthy, tags: null);
        return check.CheckHealthAsync(new HealthCheckContext { Registration = registration });
    }

    /// <summary>The meter is that of the whole process, so the cluster's name selects the node.</summary>
    private static Dictionary<string, long> Gauges(string cluster)
    {
        Dictionary<string, long> values = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name.StartsWith("paxtor.quorum.memory.", StringComparison.Ordinal))
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Record(instrument, value, tags));
        listener.SetMeasurementEventCallback<int>((instrument, value, tags, _) => Record(instrument, value, tags));
        listener.Start();
        listener.RecordObservableInstruments();
        return values;

        void Record(Instrument instrument, long value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            if (tags.ToArray().Any(tag => cluster.Equals(tag.Value)))
                values[instrument.Name] = value;
        }
    }

    private PaxtorOptions Single() =>
        new PaxtorOptions
        {
            Name = "n1@127.0.0.1",
            Quorum = { PaxtorOptions.SingleQuorum },
            DataDirectory = folder["data"],
            IsDevelopment = true, // For its small log files.
            SurvivePauses = false,
        }.Patient();
}
