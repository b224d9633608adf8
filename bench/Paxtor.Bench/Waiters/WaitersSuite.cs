using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;
using Paxtor.DistributedLock;

namespace Paxtor.Bench.Waiters;

/// <summary>
/// Measures many callers on one key. The part <c>grants</c> compares the cost of a grant in a long queue with that in a
/// short one, and <c>leaving</c> does so for requests that leave it. The part <c>tries</c> compares callers that try in
/// a loop with callers that wait. <c>--callers</c> gives the short queue, the long one, and the callers that try.
/// </summary>
internal sealed class WaitersSuite : ISuite
{
    private static readonly LockMode Five = LockMode.Semaphore(5);
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(1);

    public string Name => "waiters";

    public IReadOnlyList<string> Parts => ["grants", "leaving", "tries"];

    public void Check(BenchOptions options)
    {
        if (options.Callers is { Length: not 3 })
            throw new UsageException("The suite waiters takes three numbers, as in --callers 500,8000,2000.");
    }

    public async Task RunAsync(BenchOptions options, Report report)
    {
        (int few, int many, int trying) = options.Callers is [var x, var y, var z] ? (x, y, z) : (500, 8_000, 2_000);
        await using NodeCluster cluster = new(options);
        await using PaxtorNode a = await cluster.Target.StartNodeAsync("a", options.Secret);
        await using PaxtorNode b = await cluster.Target.StartNodeAsync("b", options.Secret);
        await using PaxtorNode c = await cluster.Target.StartNodeAsync("c", options.Secret);
        await using PaxtorNode d = await cluster.Target.StartNodeAsync("d", options.Secret);
        ILocks[] one = [a.Locks];
        ILocks[] four = [a.Locks, b.Locks, c.Locks, d.Locks];
        foreach (Crowd.Ask ask in new[] { Waits(Five), Waits(default), Tries(default, Short), Tries(default) })
            await Crowd.RunAsync(one, few, ask, options.Warm / 4);

        List<GrowthRow> growth = [];
        await GrantsAsync("exclusive", one, Waits(default));
        await GrantsAsync("semaphore of 5", one, Waits(Five));
        await GrantsAsync("semaphore of 100", one, Waits(LockMode.Semaphore(100)));
        await GrantsAsync("semaphore of 5, 4 nodes", four, Waits(Five));
        await GrantsAsync("two keys", one, static async (l, key, stop) =>
            await l.AcquireAllAsync([key, key + "/2"], cancellationToken: stop)
        );
        await LeavingAsync("cancelled, exclusive", Departures.CancelAsync);
        await LeavingAsync("timed out, semaphore of 20", Departures.TimeOutAsync);
        await LeavingAsync("readers before an upgrade", Departures.UpgradeAsync);
        if (growth.Count > 0)
            report.Add(Name, $"Processor time with {few} and {many} in a queue", growth, GrowthRow.Columns);

        if (!options.IsChosen("tries"))
            return;
        List<TriesRow> tries = [];
        Crowd waits = await CrowdAsync(one, Waits(default));
        await TriesAsync("no timeout", one, waits, Tries(default));
        await TriesAsync("timeout of 1 ms", one, waits, Tries(default, Short));
        await TriesAsync("DistributedLock", one, waits, static async (l, key, stop) =>
            await new PaxtorSynchronizationProvider(l).CreateLock(key).TryAcquireAsync(cancellationToken: stop)
        );
        waits = await CrowdAsync(four, Waits(default));
        await TriesAsync("4 nodes", four, waits, Tries(default));
        waits = await CrowdAsync(one, Waits(Five));
        await TriesAsync("semaphore of 5", one, waits, Tries(Five));
        waits = await CrowdAsync(one, Holds(Waits(default)));
        await TriesAsync("held for 5 ms", one, waits, Holds(Tries(default)));
        await TriesAsync("the same, timeout of 1 ms", one, waits, Holds(Tries(default, Short)));
        report.Add($"{Name} tries", $"{trying} callers that try one key in a loop", tries, TriesRow.Columns);

        async Task GrantsAsync(string what, ILocks[] nodes, Crowd.Ask ask)
        {
            if (!options.IsChosen("grants"))
                return;
            Crowd small = await Crowd.RunAsync(nodes, few, ask, options.Duration);
            Crowd large = await Crowd.RunAsync(nodes, many, ask, options.Duration);
            growth.Add(new GrowthRow("grant", what, small.MicrosecondsEach, large.MicrosecondsEach));
        }

        async Task LeavingAsync(string what, Func<ILocks, int, Task<TimeSpan>> leave)
        {
            if (!options.IsChosen("leaving"))
                return;
            // The first run compiles the code.
            await leave(a.Locks, many);
            TimeSpan large = await leave(a.Locks, many);
            TimeSpan small = await leave(a.Locks, few);
            growth.Add(new GrowthRow("leaving", what, small.TotalMicroseconds / few, large.TotalMicroseconds / many));
        }

        Task<Crowd> CrowdAsync(ILocks[] nodes, Crowd.Ask ask) =>
            Crowd.RunAsync(nodes, trying, ask, options.Duration, hasBystander: true);

        async Task TriesAsync(string what, ILocks[] nodes, Crowd waiting, Crowd.Ask ask)
        {
            Crowd tried = await CrowdAsync(nodes, ask);
            tries.Add(new TriesRow(what, waiting.Grants, tried.Grants, tried.Refusals, tried.BystanderMilliseconds));
        }
    }

    private static Crowd.Ask Waits(LockMode mode) =>
        async (locks, key, stop) => await locks.AcquireAsync(key, mode, cancellationToken: stop);

    private static Crowd.Ask Tries(LockMode mode, TimeSpan timeout = default) =>
        async (locks, key, stop) => await locks.TryAcquireAsync(key, mode, timeout, stop);

    private static Crowd.Ask Holds(Crowd.Ask ask) =>
        async (locks, key, stop) =>
        {
            IAsyncDisposable? held = await ask(locks, key, stop);
            if (held is not null)
                await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, CancellationToken.None);
            return held;
        };
}
