using Paxtor.Bench.Names;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.State;

/// <summary>
/// Measures named processes that have a durable state. With <c>--peers</c>, also grains of Orleans that have theirs in
/// PostgreSQL.
/// </summary>
internal sealed class StateSuite : ISuite
{
    private static readonly TimeSpan RestartsLimit = TimeSpan.FromSeconds(15);

    public string Name => "state";

    public IReadOnlyList<string> Parts => ["saves", "take-over", "starts", "reminders", "permanent", "memory"];

    public async Task RunAsync(BenchOptions options, Report report)
    {
        Environment.SetEnvironmentVariable(Target.SecretVariable, options.Secret);
        List<StateRow> rows = [];
        // First calls leave many processes on the hosts, so they follow the deaths of hosts.
        if (((string[])["saves", "take-over", "starts", "reminders"]).Any(options.IsChosen))
        {
            await using OrleansSystem? orleans = options.Peers ? await OrleansSystem.StartAsync(options) : null;
            await using PaxtorSystem paxtor = await PaxtorSystem.StartAsync(options);
            StateMeasures measures = new(options, paxtor, orleans);
            await AddAsync("saves", rows, measures.SavesAsync());
            await AddAsync("take-over", rows, measures.TakeOversAsync());
            await AddAsync("starts", rows, measures.StartsAsync());
            await AddAsync("reminders", rows, measures.RemindersAsync());
            report.Add(Name, "States of named processes", rows, StateRow.Columns);
        }

        List<NameRow> names = [];
        await AddAsync("permanent", names, RestartMeasures.RunAsync(options, ProcessSpec.For<Keeper>(), RestartsLimit));
        await AddAsync("memory", names, MemoryMeasures.RunAsync(options));
        if (names.Count > 0)
            report.Add("state-names", "Permanent names with state, and names without", names, NameRow.Columns);

        async Task AddAsync<T>(string part, List<T> to, IAsyncEnumerable<T> measured)
        {
            if (!options.IsChosen(part))
                return;
            await foreach (T row in measured)
            {
                to.Add(row);
                Console.Error.WriteLine(row);
            }
        }
    }
}
