using Paxtor.Bench.Reporting;
using Paxtor.Coordination;

namespace Paxtor.Bench.Limits;

/// <summary>
/// Takes nodes to their limits under <c>DOTNET_GCHeapHardLimit</c>, and measures their memory. Fails if a node does not
/// survive. The parts are <c>waiters</c>, <c>actors</c> and <c>store</c>.
/// </summary>
/// <remarks>
/// A voter needs the most memory while it installs a snapshot, because it holds the old store, the snapshot and the new
/// store at once. Smaller entries than those used here need more heap for the same store size.
/// </remarks>
internal sealed class LimitsSuite : ISuite
{
    private const int Count = 100_000;

    // The store takes entries of locks up to 496 MiB, and counts 64 bytes for each besides its key and value.
    private const int EntryBytes = 400;
    private const int Batch = 128;
    private const int Batches = (495 << 20) / EntryBytes / Batch;

    private readonly List<LimitsRow> rows = [];

    public string Name => "limits";

    public IReadOnlyList<string> Parts => ["waiters", "actors", "store"];

    public async Task RunAsync(BenchOptions options, Report report)
    {
        if (options.IsChosen("waiters"))
            await WaitersAsync(options.Heap ?? 512);
        if (options.IsChosen("actors"))
            await ActorsAsync(options.Heap ?? 512);
        if (options.IsChosen("store"))
            await StoreAsync(options.Heap ?? 2_304);
        report.Add(
            Name,
            "Memory at the limits, in MiB",
            rows,
            new("what", static r => r.What),
            new("heap", static r => r.HeapMiB),
            new("peak resident", static r => r.PeakMiB),
            new("hard limit", static r => $"{r.LimitMiB}")
        );
    }

    /// <summary>Each waiter waits for another lock of another node, so each has its own watch on the voter.</summary>
    private async Task WaitersAsync(int heapMiB)
    {
        await using LimitedCluster cluster = new(1, heapMiB);
        cluster.Start("n1");
        await using PaxtorNode driver = await LimitedNode.StartAsync("driver", cluster.Quorum, null);
        await MeasureAsync(cluster, "n1", "idle voter");
        await cluster.Start("holder", votes: false).AskAsync($"hold {Count}");
        await MeasureAsync(cluster, "holder", "client that holds 100,000 locks");
        await cluster.Start("waiter", votes: false).AskAsync($"wait {Count}");
        Transaction count = Transaction.Of(Operation.Get(KeyRange.Prefix(WellKnownKeys.Locks), countOnly: true));
        await cluster.UntilAsync(async () =>
            (await driver.OnStoreAsync(s => s.CommitAsync(count))).Results[0].Count == 2 * Count
        );
        await MeasureAsync(cluster, "waiter", "client with 100,000 waiters");
        await MeasureAsync(cluster, "n1", "voter with 100,000 held locks and a waiter for each");
    }

    private async Task ActorsAsync(int heapMiB)
    {
        await using LimitedCluster cluster = new(1, heapMiB);
        cluster.Start("n1");
        await cluster.Start("host", votes: false).AskAsync($"actors {Count}");
        await MeasureAsync(cluster, "host", "client with 100,000 actors with states");
        await MeasureAsync(cluster, "n1", "voter with their names and states");
    }

    /// <summary>Only two of the three voters run at a time, so that 5 GiB of memory suffice.</summary>
    private async Task StoreAsync(int heapMiB)
    {
        await using LimitedCluster cluster = new(3, heapMiB);
        foreach (string name in (string[])["n1", "n2", "n3"])
            cluster.Start(name);
        await using PaxtorNode driver = await LimitedNode.StartAsync("driver", cluster.Quorum, null);
        await cluster.UntilAsync(async () => (await driver.GetVotersAsync()).All(static v => v.AppliedIndex > 0));
        await cluster.KillAsync("n3");
        await FillAsync(cluster, driver);
        await MeasureAsync(cluster, "n2", "voter with a full store");

        await cluster.KillAsync("n2");
        long missed = await CatchUpAsync(cluster, driver, "n3");
        await MeasureAsync(cluster, "n3", "empty voter that has installed its snapshot");
        // Until the leader has dropped the entries that n2 lacks.
        while ((await StatusAsync(driver, "n1")).FirstIndex <= missed + 1)
            await FillAsync(cluster, driver);

        await cluster.KillAsync("n3");
        await CatchUpAsync(cluster, driver, "n2");
        await MeasureAsync(cluster, "n2", "full voter that has restarted and installed a snapshot");
        await MeasureAsync(cluster, "n1", "leader that has taken and sent these snapshots");
    }

    /// <summary>Starts a voter, and waits until it has applied all that n1 has. Returns that index.</summary>
    private static async Task<long> CatchUpAsync(LimitedCluster cluster, PaxtorNode driver, string name)
    {
        long index = (await StatusAsync(driver, "n1")).LastIndex;
        cluster.Start(name);
        await cluster.UntilAsync(async () =>
            await StatusAsync(driver, name) is { IsReached: true } status && status.AppliedIndex >= index
        );
        return index;
    }

    private static async Task<PaxtorVoterStatus> StatusAsync(PaxtorNode driver, string name) =>
        (await driver.GetVotersAsync()).Single(v => v.Name == $"{name}@127.0.0.1");

    /// <summary>Writes every entry of a full store, whether it exists or not.</summary>
    private static async Task FillAsync(LimitedCluster cluster, PaxtorNode driver)
    {
        byte[] value = new byte[EntryBytes - 64 - KeyOf(0).Length];
        await Parallel.ForAsync(0, Batches, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (batch, _) =>
        {
            Transaction put = Transaction.Of([
                .. Enumerable.Range(batch * Batch, Batch).Select(i => Operation.Put(KeyOf(i), value)),
            ]);
            await cluster.UntilAsync(() => driver.OnStoreAsync(store => TryCommitAsync(store, put)));
        });

        static StoreKey KeyOf(int number) => WellKnownKeys.Locks.Append($"filler/{number:D20}");
    }

    private static async ValueTask<bool> TryCommitAsync(ICoordinationStore store, Transaction put)
    {
        try
        {
            return (await store.CommitAsync(put).ConfigureAwait(false)).Succeeded;
        }
        catch (StoreException e) when (e is NoQuorumException or OutcomeUnknownException)
        {
            Console.Error.WriteLine($"Retrying: {e.Message}");
            return false;
        }
    }

    private async Task MeasureAsync(LimitedCluster cluster, string node, string what)
    {
        string[] sizes = (await cluster[node].AskAsync("memory")).Split(' ');
        rows.Add(new LimitsRow(what, sizes[0], sizes[1], cluster.HeapMiB));
        Console.Error.WriteLine(rows[^1]);
    }

    private sealed record LimitsRow(string What, string HeapMiB, string PeakMiB, long LimitMiB);
}
