using System.Globalization;
using System.Text.Json;
using Paxtor.Bench.Locks;
using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Distributed;

/// <summary>One system with its servers and its client processes. Disposal removes all.</summary>
/// <param name="name">Its name in tables.</param>
/// <param name="kind">Its kind, as <see cref="LockSystem.StartAsync"/> knows it.</param>
/// <param name="address">Its address.</param>
/// <param name="secret">The secret of the cluster, or null.</param>
internal sealed class LockClients(string name, string kind, string address, string? secret) : IAsyncDisposable
{
    private readonly List<ChildProcess> processes = [];

    public string Name => name;

    public bool IsPaxtor => kind is "paxtor" or "paxtor-postgres";

    /// <summary>DistributedLock.Postgres has no semaphores.</summary>
    public bool HasSemaphores => kind != "postgres";

    /// <summary>Runs callers for a while, in so many processes.</summary>
    public async Task<LoadAnswer[]> RunAsync(LockUse use, int callers, int count, TimeSpan time)
    {
        await StartAsync(count);
        return await Task.WhenAll(
            processes
                .Take(count)
                .Select(
                    (p, i) =>
                        AskAsync<LoadAnswer>(
                            p,
                            string.Create(
                                CultureInfo.InvariantCulture,
                                $"{use} {Measurement.ShareOf(callers, i, count)} {time.TotalSeconds}"
                            )
                        )
                )
        );
    }

    /// <summary>Runs blocking calls in the first process.</summary>
    public async Task<BlockingAnswer> BlockAsync(int callers)
    {
        await StartAsync(1);
        return await AskAsync<BlockingAnswer>(
            processes[0],
            string.Create(CultureInfo.InvariantCulture, $"{LockProcess.Block} {callers}")
        );
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(processes.Select(static p => p.DisposeAsync().AsTask()));

    private async Task StartAsync(int count)
    {
        while (processes.Count < count)
        {
            ChildProcess process = ChildProcess.StartSelf(secret, LockProcess.Verb, kind, address);
            processes.Add(process);
            await process.ReadAsync();
        }
    }

    private static async Task<T> AskAsync<T>(ChildProcess process, string line) =>
        JsonSerializer.Deserialize<T>(await process.AskAsync(line))!;
}
