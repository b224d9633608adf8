using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Foundation.Loop;
using Paxtor.Tests.Differential;

namespace Paxtor.Etcd.Tests.Differential;

/// <summary>
/// Runs the same random steps on both engines, and compares all responses and watch events. PAXTOR_ETCD_OPERATIONS sets
/// the number of steps, PAXTOR_ETCD_SEED the first seed.
/// </summary>
[Trait("Run", "Full")]
public sealed class DifferentialTests(DifferentialTests.Etcd etcd) : IClassFixture<DifferentialTests.Etcd>
{
    [Fact]
    public async Task RandomSteps_AreAnsweredAlikeByBothEngines()
    {
        await using StoreHost host = new();
        await new BesideEtcd(etcd, host).CheckAsync("PAXTOR_ETCD", TestOptions.Scale(200, 1_000), static r => new(r));
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task ADifference_IsFoundAndMadeSmall()
    {
        await using StoreHost host = new();
        BesideEtcd both = new(etcd, host, static store => new ForgetfulStore(store));
        await host.OnLoop(async () =>
        {
            Step[] steps = new RandomSteps(new Random(3)).Make(60);
            Assert.NotNull(await both.RunAsync(steps));
            Step[] smallest = await Shrinker.ShrinkAsync(steps, async s => await both.RunAsync(s) is not null);
            Assert.InRange(smallest.Length, 1, 3);
            Assert.All(smallest, static s => Assert.IsNotType<WatchStep>(s));
        });
    }

    /// <summary>A separate etcd, since revisions are compared.</summary>
    public sealed class Etcd() : EtcdCluster(1);

    private sealed class BesideEtcd(
        EtcdCluster cluster,
        StoreHost host,
        Func<ICoordinationStore, ICoordinationStore>? disguise = null
    ) : SideBySide(host)
    {
        private int runs;

        /// <summary>etcd lets watches catch up every 100 ms, and does not report the end if there was no change.</summary>
        protected override TimeSpan CatchUp => TimeSpan.FromMilliseconds(400);

        private protected override (ICoordinationStore Store, Func<long, ValueTask>? Compact) Open(EventLoop loop)
        {
            EtcdOptions options = cluster.Options($"differential/{loop.Random.Next()}/{++runs}/");
            EtcdStore etcd = new(
                loop,
                EtcdSettings.Read(options, "test", TestOptions.RequestTimeout),
                NullLogger.Instance
            );
            return (disguise?.Invoke(etcd) ?? etcd, etcd.CompactAsync);
        }
    }

    /// <summary>A faulty store: when several keys are deleted, it returns a count that is too low by one.</summary>
    private sealed class ForgetfulStore(ICoordinationStore inner) : ICoordinationStore
    {
        public EventLoop Loop => inner.Loop;

        public StoreLimits Limits => inner.Limits;

        public bool HasQuorum => inner.HasQuorum;

        public IDisposable ObserveQuorum(Action<bool> observer) => inner.ObserveQuorum(observer);

        public async ValueTask<TransactionResult> CommitAsync(Transaction transaction)
        {
            TransactionResult result = await inner.CommitAsync(transaction).ConfigureAwait(false);
            return result with
            {
                Results =
                [
                    .. result.Results.Select(static r =>
                        r is { Kind: OperationKind.Delete, Count: > 1 } ? r with { Count = r.Count - 1 } : r
                    ),
                ],
            };
        }

        public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
            inner.GrantLeaseAsync(lease, timeToLive);

        public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) => inner.KeepAliveAsync(lease);

        public ValueTask RevokeLeaseAsync(LeaseId lease) => inner.RevokeLeaseAsync(lease);

        public IWatch Watch(WatchRequest request, IWatchObserver observer) => inner.Watch(request, observer);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
