using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>Makes PostgreSQL the engine of a node.</summary>
/// <param name="sources">The sources of the settings.</param>
/// <param name="isDevelopment">Whether the host runs in Development. Not known until the options are complete.</param>
internal sealed class PostgreSqlEngine(EngineSources sources, Func<bool> isDevelopment) : StoreEngine
{
    /// <summary>Covers usual TTLs. Supervisors end a program that takes much longer to start.</summary>
    private static readonly TimeSpan LongestStart = TimeSpan.FromSeconds(30);

    public override string Name => "PostgreSQL";

    internal override string Setting => sources.Path;

    internal override bool IsExclusive => true;

    internal override bool SharesServers => true;

    internal override bool HasClockRevisions => true;

    internal override bool ReusesKeys => false;

    internal override long DefaultBacklogBytes => 4L << 30;

    internal override string ServersSetting => "the connection string";

    internal override void Check(string cluster) => sources.Read().ReadPassword();

    internal override ICoordinationStore CreateStore(StoreEngineContext context)
    {
        // A developer's tests recreate the database at any time, also without UsePaxtorPostgreSql.
        if (isDevelopment())
            EnsureCreatedFilter.Shared.Hold();
        ILogger logger = context.LoggerFactory.CreateLogger("Paxtor.PostgreSql");
        return new PostgreSqlStore(
            context.Loop,
            EngineSettings.Read(sources, context.Cluster, context.RequestTimeout, logger) with
            {
                Reset = new(isDevelopment()),
                TimeToLive = context.Node?.Settings.Session.TimeToLive,
            },
            logger
        );
    }

    internal override async Task SettleAsync(PaxtorNode node)
    {
        CallFailure? failure = await node.OnStoreAsync(static store => WaitAsync((PostgreSqlStore)store))
            .ConfigureAwait(false);
        if (failure is { StopsStart: true })
            throw new PaxtorConfigurationException(failure.Message);

        [OnLoop]
        static async ValueTask<CallFailure?> WaitAsync(PostgreSqlStore store)
        {
            await store.ExpireOverdueAsync(LongestStart);
            return store.Condition.Failure;
        }
    }

    internal override SettingOrigin ReadServers()
    {
        EngineChoice choice = sources.Read();
        return new SettingOrigin(
            [$"{choice.Database} (schema {choice.Schema})"],
            choice.Database.Source,
            isDevelopment() ? null : choice.Guess
        );
    }

    internal override ulong IdOf(ICoordinationStore store) => ((PostgreSqlStore)store).Id;

    internal override string[] ReadSilentPeers(ICoordinationStore store) => ((PostgreSqlStore)store).SilentPeers;

    internal override IReadOnlyList<string> ReadHosts() => sources.Read().Database.Hosts;
}
