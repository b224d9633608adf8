using System.Security.Cryptography;
using Paxtor.Coordination;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>Tests a node that stalls in the middle of a write. It must not keep the lock that all writes need.</summary>
[Collection(nameof(EngineServer))]
[Trait("Run", "Full")]
public sealed class PausedClientTests(PostgreSqlServer server)
{
    private static readonly byte[] Marker = "the write that stalls"u8.ToArray();
    private static readonly Operation Marked = Operation.Put(StoreKey.FromText("marked"), Marker);

    /// <summary>Without its last 5 bytes, the Sync message, a request runs, but PostgreSQL does not commit it.</summary>
    [Theory]
    [InlineData(5)]
    [InlineData(20)]
    public Task RequestWithoutItsLastBytes_BlocksNoOne(int withheld) => StallAsync(withheld, Transaction.Of(Marked));

    /// <summary>PostgreSQL sends the rows of a statement before it commits, and these exceed the buffers of a socket.</summary>
    [Fact]
    public Task AnswerThatIsNotRead_BlocksNoOne()
    {
        Operation read = Operation.Get(StoreKey.FromText("large"));
        Transaction large = Transaction.Of(Marked, read, read, read);
        return StallAsync(withheld: 0, large, large, large);
    }

    private async Task StallAsync(int withheld, params Transaction[] batch)
    {
        string database = await server.CreateDatabaseAsync();
        using FaultyLink link = new(server.Port);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode other = await nodes.StartAsync("other", EngineServer.At(server.Port, database));
        // It stands for a paused process, which would not time out and close its connection.
        PaxtorNode stalled = await nodes.StartAsync("stalled", EngineServer.At(link.Port, database), static o =>
            o.Patient()
        );
        await Task.WhenAll(other.PairAsync("k"), stalled.PairAsync("k"));
        Transaction put = Transaction.Of(
            Operation.Put(StoreKey.FromText("large"), RandomNumberGenerator.GetBytes(1 << 20))
        );
        await stalled.OnStoreAsync(store => store.CommitAsync(put));

        Task frozen = link.FreezeAsync(Marker, withheld);
        await stalled.OnStoreAsync(store => new ValueTask<Task[]>([
            .. batch.Select(t => store.CommitAsync(t).AsTask()),
        ]));
        await frozen;
        for (int i = 0; i < 20; i++)
            await other.Locks.AcquireAsync(i, TestOptions.RequestTimeout);
        link.Refuse();
    }
}
