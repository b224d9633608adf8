using Paxtor.Bench.Processes;

namespace Paxtor.Bench.Headline;

/// <summary>
/// A node that runs a <see cref="CallLoop"/>: <c>caller-node [VOTER]</c>. It calls an actor of that
/// <see cref="CounterProcess"/>, or else one of its own.
/// </summary>
internal static class CallerProcess
{
    public const string Verb = "caller-node";

    public static async Task<int> RunAsync(string[] args)
    {
        string? voter = args.ElementAtOrDefault(1);
        await using PaxtorNode node = await CounterNode.StartAsync("callers", voter);
        ICounter one = (await CounterNode.CountersAsync(node, 1, voter is null ? null : CounterProcess.Node))[0];
        await CallLoop.RunAsync(Console.Out, lap => Callers.AddAsync(one, lap));
        return 0;
    }
}
