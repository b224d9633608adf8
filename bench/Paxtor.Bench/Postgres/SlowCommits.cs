using Npgsql;
using Paxtor.Bench.Locks;

namespace Paxtor.Bench.Postgres;

/// <summary>
/// Acquires and releases unrelated locks on one node, then on ten, with one caller on each. Every flush takes 5 ms
/// longer, as with a standby in another zone.
/// </summary>
internal static class SlowCommits
{
    public static async IAsyncEnumerable<LoadRow> MeasureAsync(Database database, BenchOptions options)
    {
        await using (NpgsqlConnection connection = await database.ConnectAsync())
        {
            await using NpgsqlCommand delay = new(
                "ALTER ROLE ALL SET commit_delay = 5000; ALTER ROLE ALL SET commit_siblings = 0",
                connection
            );
            await delay.ExecuteNonQueryAsync();
        }
        List<PaxtorNode> nodes = [];
        foreach (int count in (int[])[1, 10])
        {
            while (nodes.Count < count)
                nodes.Add(await database.StartNodeAsync(nodes.Count));
            await StepAsync(options.Warm / 2);
            yield return await StepAsync(options.Duration);
        }
        await Task.WhenAll(nodes.Select(static n => n.DisposeAsync().AsTask()));

        Task<LoadRow> StepAsync(TimeSpan time) =>
            new LoadStep(database, nodes[0].Locks).MeasureAsync($"nodes: {nodes.Count}", step =>
                Measurement.RunAsync(nodes.Count, time, async (caller, end, _) =>
                {
                    while (TimeProvider.System.GetTimestamp() < end)
                        await step.PairAsync(caller, nodes[caller].Locks);
                })
            );
    }
}
