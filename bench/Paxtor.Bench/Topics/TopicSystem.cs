using System.Globalization;
using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Topics;

/// <summary>Drives the nodes of one system, each of which runs a <see cref="TopicLoop"/>.</summary>
internal sealed class TopicSystem(ChildProcess[] nodes) : IAsyncDisposable
{
    public const int Subscribers = 1_000;

    /// <summary>The messages that a node publishes in its turn. No subscriber is over two blocks behind.</summary>
    private const int Block = 250;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeProvider Clock = TimeProvider.System;
    private int published;

    public async Task SubscribeAsync()
    {
        await Task.WhenAll(nodes.Select(static node => node.ReadAsync())).WaitAsync(Patience, Clock);
        for (int key = 0; key < Subscribers; key++)
            await AskAsync(nodes[key % nodes.Length], TopicLoop.Subscribe, key, key);
        Console.Error.WriteLine($"  Subscribers on each node: {string.Join(", ", await CountAsync(0))}.");
    }

    /// <summary>Publishes for at least this time, and returns the deliveries a second until the last one.</summary>
    public async Task<double> RunAsync(TimeSpan time)
    {
        long begun = Clock.GetTimestamp();
        int before = published;
        do
        {
            // In turn, since publishing is cheaper on the node that happens to host the topic.
            await AskAsync(
                nodes[published / Block % nodes.Length],
                TopicLoop.Publish,
                published + 1,
                published + Block
            );
            await DeliveredAsync(published);
            published += Block;
        } while (Clock.GetElapsedTime(begun) < time);
        await DeliveredAsync(published);
        return (double)(published - before) * Subscribers / Clock.GetElapsedTime(begun).TotalSeconds;
    }

    public async ValueTask DisposeAsync()
    {
        // A graceful shutdown would move the subscribers from node to node.
        foreach (ChildProcess node in nodes)
            node.Kill();
        foreach (ChildProcess node in nodes)
            await node.DisposeAsync();
    }

    private static async Task<int> AskAsync(ChildProcess node, string verb, int from, int to) =>
        int.Parse(await node.AskAsync($"{verb} {from} {to}"), CultureInfo.InvariantCulture);

    private Task<int[]> CountAsync(int number) =>
        Task.WhenAll(nodes.Select(node => AskAsync(node, TopicLoop.Count, number, number)));

    private async Task DeliveredAsync(int number)
    {
        long begun = Clock.GetTimestamp();
        while ((await CountAsync(number)).Sum() is not Subscribers and var count)
        {
            if (Clock.GetElapsedTime(begun) > Patience)
                throw new TimeoutException($"{count} of {Subscribers} subscribers have received message {number}.");
            await Task.Delay(TimeSpan.FromMilliseconds(10), Clock);
        }
    }
}
