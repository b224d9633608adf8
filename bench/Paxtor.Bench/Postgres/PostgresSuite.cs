using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Postgres;

/// <summary>
/// Measures what Paxtor costs the PostgreSQL server that is its engine. The parts are <c>idle</c>, <c>growth</c>,
/// <c>fresh</c> (growth with a new key for each pair), <c>transaction</c>, <c>nodes</c> and <c>hot</c>. Each has a new
/// server. The suite <c>distributed</c> measures the throughput.
/// </summary>
internal sealed class PostgresSuite : ISuite
{
    public string Name => "postgres";

    public IReadOnlyList<string> Parts => ["idle", "growth", "fresh", "transaction", "nodes", "hot"];

    public void Check(BenchOptions options)
    {
        if (options.Idle > IdleNodes.MaxNodes)
            throw new UsageException($"--idle takes at most {IdleNodes.MaxNodes}: the server has no more connections.");
    }

    public async Task RunAsync(BenchOptions options, Report report)
    {
        await AddAsync("idle", "Idle nodes on PostgreSQL", IdleRow.Columns, d => IdleNodes.MeasureAsync(d, options));
        await AddAsync("growth", "Tables on PostgreSQL, one key per caller", LoadRow.Columns, d =>
            TableGrowth.MeasureAsync(d, options, freshKeys: false)
        );
        await AddAsync("fresh", "Tables on PostgreSQL, a new key for each pair", LoadRow.Columns, d =>
            TableGrowth.MeasureAsync(d, options, freshKeys: true)
        );
        await AddAsync("transaction", "A steady load while another transaction stays open", LoadRow.Columns, d =>
            OpenTransaction.MeasureAsync(d, options)
        );
        await AddAsync("nodes", "Unrelated locks with commit_delay=5000", LoadRow.Columns, d =>
            SlowCommits.MeasureAsync(d, options)
        );
        if (options.IsChosen("hot"))
        {
            List<HotKeyRow> rows = await HotKey.MeasureAsync().ToListAsync();
            report.Add($"{Name}-hot", "One key while another transaction stays open", rows, HotKeyRow.Columns);
        }

        async Task AddAsync<T>(
            string part,
            string title,
            Column<T>[] columns,
            Func<Database, IAsyncEnumerable<T>> measure
        )
        {
            if (!options.IsChosen(part))
                return;
            await using Database database = await Database.StartAsync();
            List<T> rows = [];
            await foreach (T row in measure(database))
            {
                rows.Add(row);
                Console.Error.WriteLine(row);
            }

            report.Add($"{Name}-{part}", title, rows, columns);
        }
    }
}
