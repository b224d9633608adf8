using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Peers;

/// <summary>
/// Runs a measurement for Paxtor, and with <c>--peers</c> for the other systems that are installed. They run one after
/// the other. Each is started for its measurement, and removed afterwards.
/// </summary>
internal static class Systems
{
    /// <summary>Measures the systems of three servers with a quorum.</summary>
    public static async Task ForEachClusterAsync(BenchOptions options, Func<ICluster, Task> measure)
    {
        await using (NodeCluster ours = new(options))
            await measure(ours);
        if (options.Peers && PeerPrograms.OrSay(PeerPrograms.Etcd, PeerPrograms.NoEtcd) is { } etcd)
        {
            await using EtcdCluster peer = new(etcd);
            await measure(peer);
        }
    }

    /// <summary>Measures these systems, and Redis.</summary>
    public static async Task ForEachAsync(BenchOptions options, Func<Target, Task> measure)
    {
        await ForEachClusterAsync(options, c => measure(c.Target));
        if (options.Peers && PeerPrograms.OrSay(PeerPrograms.Redis, PeerPrograms.NoRedis) is { } redis)
        {
            await using RedisServer server = new(redis);
            await measure(server.Target);
        }
    }
}
