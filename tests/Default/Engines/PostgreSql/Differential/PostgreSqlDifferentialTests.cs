using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.Differential;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Differential;

/// <summary>
/// Runs the same random steps on PostgreSQL and on the embedded engine, and compares all responses and watch events.
/// PAXTOR_POSTGRESQL_OPERATIONS sets the number of steps, PAXTOR_POSTGRESQL_SEED the first seed.
/// </summary>
[Collection(nameof(EngineServer))]
[Trait("Run", "Full")]
public sealed class PostgreSqlDifferentialTests(PostgreSqlServer server)
{
    [Fact]
    public Task RandomSteps_AreAnsweredAlike() => CheckAsync(TestOptions.Scale(400, 8_000), static r => new(r));

    [Fact]
    public Task LongKeys_AreAnsweredAlike() =>
        CheckAsync(TestOptions.Scale(400, 8_000), static r => new LongKeySteps(r));

    [Fact]
    public Task Batches_AreAnsweredAlike() =>
        CheckAsync(TestOptions.Scale(1_600, 40_000), static r => new BatchSteps(r));

    private async Task CheckAsync(int steps, Func<Random, RandomSteps> stepsOf)
    {
        await using LoopHost host = new();
        await new BesidePostgreSql(server, host).CheckAsync("PAXTOR_POSTGRESQL", steps, stepsOf);
    }

    private sealed class BesidePostgreSql(PostgreSqlServer server, LoopHost host) : SideBySide(host)
    {
        protected override TimeSpan CatchUp => TimeSpan.Zero;

        /// <summary>The store compacts only by itself, after more revisions than a run has.</summary>
        private protected override (ICoordinationStore Store, Func<long, ValueTask>? Compact) Open(EventLoop loop)
        {
            EngineSettings settings = EngineSettings.Read(
                new PostgreSqlEngineOptions { ConnectionString = server.ConnectionString },
                EngineServer.NewName("differential"),
                TestOptions.RequestTimeout
            );
            return (new PostgreSqlStore(loop, settings, NullLogger.Instance), null);
        }
    }
}
