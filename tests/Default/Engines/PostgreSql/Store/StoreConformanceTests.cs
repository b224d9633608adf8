using Paxtor.Tests.Conformance;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>A server for the tests of the store, so that they run beside the others.</summary>
[CollectionDefinition(nameof(StoreServer))]
public sealed class StoreServer : ICollectionFixture<PostgreSqlServer>;

[Collection(nameof(StoreServer))]
public sealed class StoreTransactionTests(PostgreSqlServer server) : TransactionConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => PostgreSqlHarness.StartAsync(server);
}

[Collection(nameof(StoreServer))]
public sealed class StoreCompareTests(PostgreSqlServer server) : CompareConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => PostgreSqlHarness.StartAsync(server);
}

[Collection(nameof(StoreServer))]
public sealed class StoreReadTests(PostgreSqlServer server) : ReadConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => PostgreSqlHarness.StartAsync(server);
}

[Collection(nameof(StoreServer))]
public sealed class StoreLimitTests(PostgreSqlServer server) : LimitConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => PostgreSqlHarness.StartAsync(server);
}

[Collection(nameof(StoreServer))]
public sealed class StoreLeaseTests(PostgreSqlServer server) : LeaseConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => PostgreSqlHarness.StartAsync(server);
}

[Collection(nameof(StoreServer))]
public sealed class StoreWatchTests(PostgreSqlServer server) : WatchConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => PostgreSqlHarness.StartAsync(server);
}

[Collection(nameof(StoreServer))]
[Trait("Run", "Full")]
public sealed class StoreQuorumTests(PostgreSqlServer server) : QuorumConformance
{
    protected override ValueTask<StoreHarness> StartAsync() =>
        PostgreSqlHarness.StartAsync(server, TimeSpan.FromSeconds(8));
}
