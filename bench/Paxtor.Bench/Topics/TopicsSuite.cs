using Paxtor.Bench.Headline;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Topics;

/// <summary>
/// Measures the deliveries of one topic, and with <c>--peers</c> of one memory stream of Orleans, in alternating rounds
/// of <c>--seconds</c> each. A lost, repeated or reordered message fails the run.
/// </summary>
/// <remarks>
/// A message has a number and 100 characters, and publishers stay at most 500 messages ahead. Orleans has three silos
/// and one queue, and delivers up to 100 messages per grain call, which is faster than its default.
/// </remarks>
internal sealed class TopicsSuite : ISuite
{
    public const string Actors = "actors";

    public string Name => "topics";

    public IReadOnlyList<string> Parts => ["foreach", Actors];

    public async Task RunAsync(BenchOptions options, Report report)
    {
        ActorPeers? peers = options.Peers ? await ActorPeers.BuildAsync() : null;
        string[] parts = [.. Parts.Where(options.IsChosen)];
        DirectoryInfo folder = Directory.CreateTempSubdirectory("paxtor-bench-");
        List<TopicSystem> systems = [];
        try
        {
            foreach (string part in parts)
                await AddAsync((ports, i) => StartVoter(part, ports, i));
            if (peers is not null)
                await AddAsync((ports, i) => peers.Start(["streams", $"{ports[i]}", $"{ports[0]}"]));
            double[][] rounds = await Rounds.InTurnAsync(options.Rounds, systems, s => s.RunAsync(options.Duration));
            double[] theirs = peers is null ? [] : rounds[^1];
            HeadlineRow[] rows =
            [
                .. parts.Select((part, i) => new HeadlineRow($"{part}, deliveries/s", rounds[i], "Orleans", theirs)),
            ];
            report.AddText(
                Name,
                $"One topic with {TopicSystem.Subscribers} subscribers",
                rows,
                HeadlineRow.Table(rows)
            );
        }
        finally
        {
            foreach (TopicSystem system in systems)
                await system.DisposeAsync();
            folder.Delete(recursive: true);
        }

        async Task AddAsync(Func<int[], int, ChildProcess> start)
        {
            int[] ports = FreePorts.Find(TopicLoop.Nodes);
            systems.Add(new TopicSystem([.. ports.Select((_, i) => start(ports, i))]));
            await systems[^1].SubscribeAsync();
            await WarmUp.RunAsync(options.Warm, systems[^1].RunAsync);
        }

        ChildProcess StartVoter(string part, int[] ports, int index) =>
            ChildProcess.StartSelf(
                options.Secret,
                TopicNode.Verb,
                $"n{index}",
                string.Join(',', ports.Select(static (port, i) => $"n{i}@127.0.0.1:{port}")),
                options.Memory ? "memory" : Path.Combine(folder.FullName, $"{part}{index}"),
                part
            );
    }
}
