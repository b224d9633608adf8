using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>The reads of a job queue have batches of their own.</summary>
[Collection(nameof(EngineServer))]
[Trait("Run", "Full")]
public sealed class QueueReadTests(PostgreSqlServer server)
{
    private const string Queue = "work";

    [Fact]
    public async Task Read_DoesNotJoinABatchThatWaitsForTheClustersLock()
    {
        string database = await server.CreateDatabaseAsync();
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync("node", EngineServer.At(server.Port, database));
        await node.GetJobQueue<int>(Queue).EnqueueAsync(1);
        using NpgsqlConnection writer = server.Begin(
            database,
            "SELECT paxtor.paxtor_lock(cluster) FROM paxtor.paxtor_head"
        );

        Task<long> ready = NodeQueues.Of(node).ChangeAsync(Queue, ReadBehindAWriteAsync, default);

        Assert.Equal(1, await ready.WaitAsync(Wait.Limit));

        static async ValueTask<long> ReadBehindAWriteAsync(QueueClient client)
        {
            Transaction write = Transaction.Of(Operation.Delete(client.Queue.Keys.History));
            _ = client.Queue.Store.CommitAsync(write).AsTask();
            return (await QueueSummary.ReadAsync(client.Queue).ConfigureAwait(false)).Info.Ready;
        }
    }

    [Fact]
    public async Task Read_GoesBeforeALaterWrite_OnTheOnlyConnection()
    {
        string database = await server.CreateDatabaseAsync();
        await server.ExecuteAsync($"CREATE ROLE {database} LOGIN CONNECTION LIMIT 1");
        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create(user: database));
        PostgreSqlEngineOptions options = new()
        {
            ConnectionString = EngineServer.At(server.Port, database, user: database),
        };
        EngineSettings settings = EngineSettings.Read(options, "cluster", Wait.Limit);
        await using LoopHost host = new();
        await host.OnLoop(async () =>
        {
            // Without a node, no other request can be older than these.
            PostgreSqlStore store = host.Own(new PostgreSqlStore(host.Loop, settings, NullLogger.Instance));
            StoreKey key = StoreKey.FromText("key");
            Transaction write = Transaction.Of(Operation.Delete(key));
            await store.CommitAsync(write);

            ValueTask<TransactionResult> read = store.CommitAsync(
                Transaction.Of(Operation.Get(key)) with
                {
                    MayOvertake = true,
                }
            );
            await store.CommitAsync(write);

            Assert.True(read.IsCompletedSuccessfully, "The read has waited for a later write.");
        });
    }
}
