using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Paxtor.Bench.Clients;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Cloud;

/// <summary>Drives the <see cref="CloudClient"/>s of one system. Disposal kills them.</summary>
internal sealed class CloudCallers(ChildProcess[] clients) : IAsyncDisposable
{
    /// <summary>Long enough for a release to reach the disk, or for a waiter to get in line.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public static async Task<CloudCallers> StartAsync(int count, Func<ChildProcess> start)
    {
        ChildProcess[] clients = [.. Enumerable.Range(0, count).Select(_ => start())];
        await Task.WhenAll(clients.Select(static c => c.ReadAsync()));
        return new CloudCallers(clients);
    }

    /// <summary>The clients take turns, so no operation waits for another.</summary>
    public async Task<Latencies> InTurnAsync(string operation, TimeSpan time)
    {
        if (operation == CloudClient.Handover)
            return await HandOverAsync(clients, time);
        Latencies times = new();
        long begun = Stopwatch.GetTimestamp();
        for (int i = 0; Stopwatch.GetElapsedTime(begun) < time; i++)
        {
            await Task.Delay(Pause);
            times.Add((await RunAsync([clients[i % clients.Length]], operation, TimeSpan.Zero)).Times);
        }
        return times;
    }

    /// <summary>All clients work without a pause. For handovers, two do that, and the others acquire.</summary>
    public async Task<(Latencies Times, double? PerSecond)> AtOnceAsync(string operation, TimeSpan time)
    {
        if (operation != CloudClient.Handover)
            return await RunAsync(clients, operation, time);
        Task others = RunAsync(clients[2..], CloudClient.Acquire, time);
        Latencies times = await HandOverAsync(clients[..2], time);
        await others;
        return (times, null);
    }

    /// <summary>Runs all code of an operation in all clients, as often as they can.</summary>
    public Task WarmAsync(string operation, TimeSpan time)
    {
        long begun = Stopwatch.GetTimestamp();
        return operation != CloudClient.Handover
            ? RunAsync(clients, operation, time)
            : Task.WhenAll(
                clients.Select(async client =>
                {
                    while (Stopwatch.GetElapsedTime(begun) < time)
                    {
                        await client.AskAsync("hold");
                        await client.AskAsync("release");
                    }
                })
            );
    }

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(clients, static c => c.Kill());
        await Task.WhenAll(clients.Select(static c => c.DisposeAsync().AsTask()));
    }

    private static async Task<(Latencies Times, double PerSecond)> RunAsync(
        ChildProcess[] some,
        string operation,
        TimeSpan time
    )
    {
        string line = string.Create(CultureInfo.InvariantCulture, $"{operation} {time.TotalSeconds}");
        ClientAnswer[] answers = await Task.WhenAll(some.Select(c => AskAsync<ClientAnswer>(c, line)));
        Latencies times = new();
        Array.ForEach(answers, a => times.Add(a.Times));
        return (times, answers.Sum(static a => a.PerSecond));
    }

    private static async Task<Latencies> HandOverAsync(ChildProcess[] some, TimeSpan time)
    {
        Latencies times = new();
        int owner = 0;
        await some[owner].AskAsync("hold");
        for (long begun = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(begun) < time; )
        {
            int next = (owner + 1) % some.Length;
            Task<long> granted = AskAsync<long>(some[next], "hold");
            await Task.Delay(Pause);
            long released = await AskAsync<long>(some[owner], "release");
            times.Add(
                await granted > released
                    ? await granted - released
                    : throw new UnreachableException("A lock had two owners.")
            );
            owner = next;
        }
        await some[owner].AskAsync("release");
        return times;
    }

    private static async Task<T> AskAsync<T>(ChildProcess client, string line) =>
        JsonSerializer.Deserialize<T>(await client.AskAsync(line))!;
}
