using System.Threading.Channels;
using Npgsql;
using Paxtor.JobQueues;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>What a job queue asks of the server while another transaction stays open.</summary>
[Trait("Run", "Full")]
public sealed class QueueBesideATransactionTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    private const string Queue = "work";

    [Fact]
    public async Task Jobs_ReadFewDeadRows()
    {
        const int Jobs = 1_000;
        string database = await server.CreateDatabaseAsync();
        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create());
        using NpgsqlConnection dump = server.Begin(database, "SELECT 1");
        await using (EngineNodes nodes = new())
        {
            Channel<string> started = Channel.CreateUnbounded<string>();
            PaxtorNode producer = await nodes.StartAsync("producer", EngineServer.At(server.Port, database));
            await StartWorkerAsync(await nodes.StartAsync("worker", EngineServer.At(server.Port, database)), started);
            for (int i = 0; i < Jobs; i++)
            {
                await producer.GetJobQueue<int>(Queue).EnqueueAsync(i);
                await started.Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit);
            }

            await Wait.ForAsync(
                () => producer.GetJobQueues().GetAsync(Queue),
                static queue => queue!.BacklogBytes == 0
            );
        }

        // A server process publishes its counts when it exits.
        string others =
            $"SELECT count(*)::int FROM pg_stat_activity WHERE datname = '{database}' AND usename IS NOT NULL";
        await Wait.UntilAsync(async () => await server.ExecuteAsync(others) is 1);
        string isCounted = $"SELECT n_tup_del >= {Jobs} FROM pg_stat_user_tables WHERE relname = 'paxtor_kv'";
        await Wait.UntilAsync(async () => await server.ExecuteAsync(database, isCounted) is true);
        const string Entries =
            "SELECT idx_tup_read::int FROM pg_stat_user_indexes WHERE indexrelname = 'paxtor_kv_pkey'";
        int perJob = (int)(await server.ExecuteAsync(database, Entries))! / Jobs;
        Assert.True(perJob is > 0 and < 200, $"Each job has read {perJob} entries of the index.");
    }

    private static Task<bool> StartWorkerAsync(PaxtorNode node, Channel<string> started) =>
        NodeQueues
            .Of(node)
            .ChangeAsync(
                Queue,
                client =>
                {
                    JobBinder binder = _ => attempt => started.Writer.WriteAsync(attempt.Info.Id).AsTask();
                    new QueueWorkers(client.Queue, new JobQueueOptions { Workers = 1 }, binder).Start();
                    return ValueTask.FromResult(true);
                },
                default
            );
}
