using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Locks;

/// <summary>
/// One client of a system. For Paxtor and etcd, it has one connection (or one HTTP/2 client) and one session. For
/// Redis, each caller has a connection.
/// </summary>
internal sealed class Client : IAsyncDisposable
{
    private readonly PaxtorNode? node;
    private readonly RedisCaller? redis;
    private readonly string name;

    private Client(string name, PaxtorNode? node, RedisCaller? redis)
    {
        this.name = name;
        this.node = node;
        this.redis = redis;
    }

    /// <summary>Its locks. Null for Redis.</summary>
    public ILocks? Locks => node?.Locks;

    public static async Task<Client> StartAsync(Target target, string name, string? secret) =>
        target.Kind == "redis"
            ? new Client(name, null, new RedisCaller(int.Parse(target.Address, CultureInfo.InvariantCulture)))
            : new Client(name, await target.StartNodeAsync(name, secret), null);

    /// <summary>Runs a caller with a key of its own.</summary>
    public Task PairsAsync(int caller, long end, Latencies times)
    {
        string key = $"{name}/{caller.ToString(CultureInfo.InvariantCulture)}";
        return node is null ? redis!.PairsAsync(key, end, times) : LockCallers.PairsAsync(node.Locks, key, end, times);
    }

    public ValueTask DisposeAsync()
    {
        redis?.Dispose();
        return node?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
