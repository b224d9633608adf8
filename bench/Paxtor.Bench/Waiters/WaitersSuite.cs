using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Waiters;

/// <summary>
/// Measures many callers on one key. The part <c>grants</c> compares the cost of a grant in a long queue with that in a
/// short one, and <c>leaving</c> does so for requests that leave it. <c>--callers</c> gives the two lengths.
/// </summary>
internal sealed class WaitersSuite : ISuite
{
    private static readonly LockMode Five = LockMode.Semaphore(5);

    public string Name => "waiters";

    public IReadOnlyList<string> Parts => ["grants", "leaving"];

    public void Check(BenchOptions options)
    {
        if (options.Callers is { Length: not 2 })
            throw new UsageException("The suite waiters takes two numbers, as in --callers 500,8000.");
    }

    public async Task RunAsync(BenchOptions options, Report report)
    {
        (int few, int many) = options.Callers is [var x, var y] ? (x, y) : (500, 8_000);
        await using NodeCluster cluster = new(options);
        await using PaxtorNode a = await cluster.Target.StartNodeAsync("a", options.Secret);
        await using PaxtorNode b = await cluster.Target.StartNodeAsync("b", options.Secret);
        await using PaxtorNode c = await cluster.Target.StartNodeAsync("c", options.Secret);
        await using PaxtorNode d = await cluster.Target.StartNodeAsync("d", options.Secret);
        ILocks[] one = [a.Locks];
        ILocks[] four = [a.Locks, b.Locks, c.Locks, d.Locks];
        foreach (Crowd.Ask ask in new[] { Waits(Five), Waits(default) })
            await Crowd.RunAsync(one, few, ask, options.Warm / 2);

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

        async Task GrantsAsync(string what, ILocks[] nodes, Crowd.Ask ask)
        {
            if (!options.IsChosen("grants"))
                return;
            double small = await Crowd.RunAsync(nodes, few, ask, options.Duration);
            double large = await Crowd.RunAsync(nodes, many, ask, options.Duration);
            growth.Add(new GrowthRow("grant", what, small, large));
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
    }

    private static Crowd.Ask Waits(LockMode mode) =>
        async (locks, key, stop) => await locks.AcquireAsync(key, mode, cancellationToken: stop);
}
