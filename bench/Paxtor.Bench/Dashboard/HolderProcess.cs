using System.Globalization;

namespace Paxtor.Bench.Dashboard;

/// <summary>
/// A client process that holds many locks in one session: <c>holder KIND ADDRESS</c>. The line <c>hold N</c> makes them
/// N, and gets a reply when this is done. The reply to <c>count</c> is the number of locks that are still held. From
/// <c>pairs N</c> on, it acquires and releases N other locks a second. Leaves in order when its standard input closes.
/// </summary>
internal static class HolderProcess
{
    public const string Verb = "holder";
    private const int Callers = 256;

    public static async Task<int> RunAsync(string[] args)
    {
        await using PaxtorNode node = await new Target("", args[1], args[2]).StartNodeAsync(
            "holder",
            Environment.GetEnvironmentVariable(Target.SecretVariable),
            static o => o.Locks = new LockServiceOptions { MaxRequests = 10_000_000 }
        );
        List<LockHandle> held = [];
        using CancellationTokenSource end = new();
        int rate = 0;
        Task pairs = PairsAsync(node, () => Volatile.Read(ref rate), end.Token);
        while (await Console.In.ReadLineAsync() is { } line)
        {
            if (line.Split(' ') is ["hold", { } wanted])
            {
                int next = held.Count - 1,
                    last = int.Parse(wanted, CultureInfo.InvariantCulture);
                LockHandle[][] added = await Task.WhenAll(
                    Enumerable
                        .Range(0, Callers)
                        .Select(_ =>
                            Task.Run(async () =>
                            {
                                List<LockHandle> mine = [];
                                while (Interlocked.Increment(ref next) is int i && i < last)
                                    mine.Add(
                                        await node.Locks.AcquireAsync(
                                            $"held/{i.ToString("D7", CultureInfo.InvariantCulture)}"
                                        )
                                    );
                                return mine.ToArray();
                            })
                        )
                );
                held.AddRange(added.SelectMany(static a => a));
            }
            else if (line.Split(' ') is ["pairs", { } perSecond])
            {
                Volatile.Write(ref rate, int.Parse(perSecond, CultureInfo.InvariantCulture));
            }

            Console.WriteLine(held.Count(static h => h.IsHeld));
        }

        await end.CancelAsync();
        await pairs;
        return 0;
    }

    /// <summary>Acquires and releases a number of locks a second.</summary>
    private static async Task PairsAsync(PaxtorNode node, Func<int> rate, CancellationToken stop)
    {
        const int BatchesPerSecond = 20;
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1) / BatchesPerSecond);
        while (!stop.IsCancellationRequested)
        {
            await Task.WhenAll(
                Enumerable
                    .Range(0, rate() / BatchesPerSecond)
                    .Select(async i => await (await node.Locks.AcquireAsync($"pair/{i}")).DisposeAsync())
            );
            await timer.WaitForNextTickAsync();
        }
    }
}
