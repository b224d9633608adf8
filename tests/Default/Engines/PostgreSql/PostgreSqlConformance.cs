using Paxtor.Tests.PostgreSql;
using Paxtor.Tests.States;

namespace Paxtor.PostgreSql.Tests;

/// <summary>The store keeps the rules of its interface.</summary>
[Collection(nameof(PostgreSqlServer))]
public sealed class PostgreSqlConformance(PostgreSqlServer server) : StateStoreConformance
{
    private readonly PostgreSqlStateStore store = new(server.ConnectionString);

    protected override IStateStore Store => store;

    public override ValueTask DisposeAsync()
    {
        store.Dispose();
        return base.DisposeAsync();
    }
}
