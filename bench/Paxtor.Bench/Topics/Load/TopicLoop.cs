using System.Globalization;

namespace Paxtor.Bench.Topics;

/// <summary>
/// The main loop of a node of the suite <c>topics</c>, for Paxtor and for Orleans in bench/Actors. Prints <c>ready</c>.
/// Each line has a verb and a range of numbers, and the reply is <see cref="Tally.CountAt"/> for the last of them.
/// </summary>
internal static class TopicLoop
{
    public const int Nodes = 3;

    public const string Subscribe = "subscribe",
        Publish = "publish",
        Count = "count";

    /// <summary>What each message carries besides its number.</summary>
    public static string Text { get; } = new('x', 100);

    public static async Task RunAsync(Func<int> countNodes, Func<int, Task> subscribe, Func<int, Task> publish)
    {
        // Otherwise the first nodes would get all actors.
        while (countNodes() < Nodes)
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        Console.WriteLine("ready");
        // Reading the console blocks, and must not take one of the pool's few threads from the subscribers.
        ThreadPool.GetMinThreads(out int workers, out int ports);
        ThreadPool.SetMinThreads(workers + 1, ports);
        while ((await Console.In.ReadLineAsync())?.Split(' ') is [var verb, var from, var to])
        {
            int last = int.Parse(to, CultureInfo.InvariantCulture);
            for (int i = int.Parse(from, CultureInfo.InvariantCulture); verb != Count && i <= last; i++)
                await (verb == Subscribe ? subscribe(i) : publish(i));
            Console.WriteLine(Tally.CountAt(last));
        }
    }
}
