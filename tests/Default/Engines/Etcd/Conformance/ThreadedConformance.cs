using Paxtor.Etcd.Tests.Servers;
using Paxtor.Tests.Conformance;

namespace Paxtor.Etcd.Tests.Conformance;

[Collection(nameof(OneMember))]
[Trait("Run", "Long")]
public sealed class TransactionsOnOwnThreads(OneMember cluster) : TransactionConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => EtcdHarness.StartThreadedAsync(cluster);
}

[Collection(nameof(OneMember))]
[Trait("Run", "Long")]
public sealed class ReadsOnOwnThreads(OneMember cluster) : ReadConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => EtcdHarness.StartThreadedAsync(cluster);
}

[Collection(nameof(OneMember))]
public sealed class LimitsOnOwnThreads(OneMember cluster) : LimitConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => EtcdHarness.StartThreadedAsync(cluster);
}

[Collection(nameof(OneMember))]
[Trait("Run", "Long")]
public sealed class LeasesOnOwnThreads(OneMember cluster) : LeaseConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => EtcdHarness.StartThreadedAsync(cluster);
}

[Collection(nameof(OneMember))]
[Trait("Run", "Long")]
public sealed class WatchesOnOwnThreads(OneMember cluster) : WatchConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => EtcdHarness.StartThreadedAsync(cluster);
}

[Collection(nameof(ThreeMembers))]
[Trait("Run", "Long")]
public sealed class QuorumOnOwnThreads(ThreeMembers cluster) : QuorumConformance
{
    protected override ValueTask<StoreHarness> StartAsync() =>
        EtcdHarness.StartThreadedAsync(cluster, EtcdHarness.RefusedAfter);
}
