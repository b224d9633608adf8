using System.Globalization;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Dashboard;

/// <summary>
/// Looks at the dashboard's list of locks while a client process holds many, and measures what that costs the voters and
/// the node of the dashboard. The cost is the difference to the same time without a look.
/// </summary>
internal sealed class DashboardSuite : ISuite
{
    /// <summary>How often the page asks for what has changed.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private static readonly RowQuery Window = new(0, 50);

    private static readonly TimeProvider Clock = TimeProvider.System;

    public string Name => "dashboard";

    public async Task RunAsync(BenchOptions options, Report report)
    {
        List<HeldRow> rows = [];
        await using NodeCluster cluster = new(options);
        await cluster.HealthyAsync();
        await using PaxtorNode node = await cluster.Target.StartNodeAsync("dashboard", options.Secret);
        await using ChildProcess holder = ChildProcess.StartSelf(
            options.Secret,
            HolderProcess.Verb,
            cluster.Target.Kind,
            cluster.Target.Address
        );
        foreach (int held in options.Held)
        {
            await holder.AskAsync(string.Create(CultureInfo.InvariantCulture, $"hold {held}"));
            await MeasureAsync(held);
        }

        report.Add(Name, "The dashboard's list of locks", rows, HeldRow.Columns);

        async Task MeasureAsync(int held)
        {
            long memory = GC.GetTotalMemory(forceFullCollection: true);
            using KeyViews views = new(node, Clock);
            (TimeSpan Voters, TimeSpan Node) before = Used();
            long begun = Clock.GetTimestamp();
            await views.GetLocksAsync(Window, CancellationToken.None);
            Add("first rows", Clock.GetElapsedTime(begun).TotalMilliseconds, "ms");
            using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(20));
            while (views.Locks.Read is not null)
                await timer.WaitForNextTickAsync();
            Add("all is read", Clock.GetElapsedTime(begun).TotalSeconds, "s");
            Add("processor time of the voters for that", (Used().Voters - before.Voters).TotalSeconds, "s");
            Add("processor time of the node for that", (Used().Node - before.Node).TotalSeconds, "s");
            Add("memory of the list", (GC.GetTotalMemory(forceFullCollection: true) - memory) / 1e6, "MB");
            await TimeAsync("50 rows", Window with { Offset = held / 2 });
            await TimeAsync("a new search", Window with { Search = "77" });
            await TimeAsync("the same search again", Window with { Search = "77" });

            // Until the voters have compiled their code.
            await holder.AskAsync("pairs 1000");
            await LookAsync(views, options.Warm);
            foreach (int rate in new[] { 0, 100, 1_000 })
            {
                await holder.AskAsync(string.Create(CultureInfo.InvariantCulture, $"pairs {rate}"));
                (double voters, double self) = await ShareAsync(() => LookAsync(views, options.Duration));
                views.Dispose();
                (double votersAlone, double selfAlone) = await ShareAsync(() => Task.Delay(options.Duration));
                Add($"{rate} pairs a second: share of the voters", 100 * (voters - votersAlone), "% of a core");
                Add($"{rate} pairs a second: share of the node", 100 * (self - selfAlone), "% of a core");
                await LookAsync(views, TimeSpan.Zero);
                while (views.Locks.Read is not null)
                    await timer.WaitForNextTickAsync();
            }

            await holder.AskAsync("pairs 0");

            async Task TimeAsync(string what, RowQuery query)
            {
                long start = Clock.GetTimestamp();
                await views.GetLocksAsync(query, CancellationToken.None);
                Add(what, Clock.GetElapsedTime(start).TotalMilliseconds, "ms");
            }

            void Add(string what, double value, string unit)
            {
                rows.Add(new HeldRow(held, what, value, unit));
                Console.Error.WriteLine(
                    string.Create(CultureInfo.InvariantCulture, $"{held}: {what}: {value:0.##} {unit}")
                );
            }
        }

        (TimeSpan Voters, TimeSpan Node) Used() =>
            (cluster.ProcessorTimes().Aggregate(TimeSpan.Zero, static (a, b) => a + b), Environment.CpuUsage.TotalTime);

        async Task<(double Voters, double Node)> ShareAsync(Func<Task> act)
        {
            long begun = Clock.GetTimestamp();
            (TimeSpan Voters, TimeSpan Node) before = Used();
            await act();
            (TimeSpan Voters, TimeSpan Node) after = Used();
            TimeSpan took = Clock.GetElapsedTime(begun);
            return ((after.Voters - before.Voters) / took, (after.Node - before.Node) / took);
        }
    }

    /// <summary>Does what the feed and one page do.</summary>
    private static async Task LookAsync(KeyViews views, TimeSpan duration)
    {
        long begun = Clock.GetTimestamp();
        long seen = -1;
        using PeriodicTimer timer = new(Interval);
        do
        {
            _ = (views.Deadlocks, views.Names, views.ByNode);
            if (views.Locks.Version != seen)
            {
                seen = views.Locks.Version;
                await views.GetLocksAsync(Window, CancellationToken.None);
            }

            await timer.WaitForNextTickAsync();
        } while (Clock.GetElapsedTime(begun) < duration);
    }
}
