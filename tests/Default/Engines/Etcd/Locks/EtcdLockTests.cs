using Paxtor.Etcd.Tests.Servers;
using Paxtor.Tests.Locks;

namespace Paxtor.Etcd.Tests.Locks;

/// <summary>Tests locks in all modes on etcd.</summary>
[Collection(nameof(LockMembers))]
public sealed class EtcdLockTests(LockMembers cluster) : LockConformance
{
    private static int prefixes;
    private readonly string prefix = $"locks{Interlocked.Increment(ref prefixes)}/";

    protected override void Configure(PaxtorOptions options, string name) => options.UseEtcd(cluster.Options(prefix));
}
