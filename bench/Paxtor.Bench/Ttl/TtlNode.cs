using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text.Json;

namespace Paxtor.Bench.Ttl;

/// <summary>
/// A node with a TTL of 2 s: <c>ttl-node KIND ADDRESS</c>. Answers <c>hold</c> when it has the shared lock. After
/// <c>load</c> its callers work under locks, and it forces full collections, until it answers <c>report</c>.
/// </summary>
internal static class TtlNode
{
    public const string Verb = "ttl-node";
    private const int Callers = 4;
    private const int HeapObjects = 500_000;
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CollectionInterval = TimeSpan.FromSeconds(20);

    public static Task<PaxtorNode> StartAsync(Target target) =>
        target.StartNodeAsync(
            string.Create(CultureInfo.InvariantCulture, $"n{Environment.ProcessId}"),
            null,
            static options =>
            {
                options.SessionTimeToLive = TimeSpan.FromSeconds(2);
                options.SessionMargin = TimeSpan.FromMilliseconds(200);
                options.SessionRenewal = TimeSpan.FromMilliseconds(200);
            }
        );

    public static async Task<int> RunAsync(string[] args)
    {
        await using PaxtorNode node = await StartAsync(new Target("", args[1], args[2]));
        bool holds = await Console.In.ReadLineAsync() == "hold";
        await using LockHandle held = await node.Locks.AcquireAsync(holds ? "shared" : node.Name);
        Console.WriteLine("ready");
        Task asked = Task.Factory.StartNew(
            Console.ReadLine,
            default,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        if (!holds)
            Console.WriteLine(JsonSerializer.Serialize(await LoadAsync(node, asked)));
        await asked;
        return 0;
    }

    private static async Task<TtlAnswer> LoadAsync(PaxtorNode node, Task end)
    {
        long locks = 0,
            lost = 0;
        double renewal = 0,
            sent = 0,
            pause = 0;
        Stopwatch clock = Stopwatch.StartNew();
        using MeterListener meter = new()
        {
            InstrumentPublished = static (i, l) =>
            {
                if (i.Name is "paxtor.session.lost" or "paxtor.session.renewal.duration")
                    l.EnableMeasurementEvents(i);
            },
        };
        meter.SetMeasurementEventCallback<long>((_, count, _, _) => Interlocked.Add(ref lost, count));
        meter.SetMeasurementEventCallback<double>(
            (_, seconds, _, _) =>
            {
                double now = clock.Elapsed.TotalSeconds;
                (renewal, sent) = (Math.Max(renewal, now - sent), Math.Max(sent, now - seconds));
            }
        );
        meter.Start();
        Task callers = Task.WhenAll(Enumerable.Range(0, Callers).Select(CallAsync));
        byte[][] heap = [.. Enumerable.Range(0, HeapObjects).Select(static _ => new byte[64])];
        while (await Task.WhenAny(end, Task.Delay(CollectionInterval * 2 * Random.Shared.NextDouble())) != end)
        {
            long begun = Stopwatch.GetTimestamp();
            GC.Collect(2, GCCollectionMode.Forced, blocking: true, compacting: true);
            pause = Math.Max(pause, Stopwatch.GetElapsedTime(begun).TotalSeconds);
        }
        GC.KeepAlive(heap);
        await callers;
        return new TtlAnswer(locks, lost, pause, renewal);

        async Task CallAsync(int caller)
        {
            for (; !end.IsCompleted; Interlocked.Increment(ref locks))
            {
                await using LockHandle held = await node.Locks.AcquireAsync(LockKey.Tuple(node.Name, caller));
                await Task.Delay(Work);
            }
        }
    }
}

/// <summary>What a node has seen under load, with its longest collection and time without a renewal, in s.</summary>
internal sealed record TtlAnswer(long Locks, long LostSessions, double Collection, double Renewal);
