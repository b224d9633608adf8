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
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync("node", EngineServer.At(server.Port, database, user: database));
        await node.GetJobQueue<int>(Queue).EnqueueAsync(1);

        bool wasFirst = await NodeQueues.Of(node).ChangeAsync(Queue, ReadBeforeAWriteAsync, default);

        Assert.True(wasFirst, "The read has waited for a later write.");

        static async ValueTask<bool> ReadBeforeAWriteAsync(QueueClient client)
        {
            QueueStore queue = client.Queue;
            ValueTask<TransactionResult> read = queue.ReadAsync(Operation.Get(queue.Keys.Queue));
            await queue.Store.CommitAsync(Transaction.Of(Operation.Delete(queue.Keys.History))).ConfigureAwait(false);
            bool isAnswered = read.IsCompleted;
            await read.ConfigureAwait(false);
            return isAnswered;
        }
    }
}
