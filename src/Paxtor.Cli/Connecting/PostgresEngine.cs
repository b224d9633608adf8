using Paxtor.Cli.Printing;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Connecting;

/// <summary>
/// The PostgreSQL engine for the node of one command. Unlike an application's node, it creates no cluster for a
/// mistyped name, and it waits for the sessions of crashed nodes only if they may be in its way.
/// </summary>
internal sealed class PostgresEngine : StoreEngine
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly PostgreSqlEngineOptions options;
    private readonly StoreEngine usual;
    private readonly ClusterUse use;
    private PostgreSqlStore? store;
    private string? absence;

    public PostgresEngine(PostgreSqlEngineOptions options, ClusterUse use)
    {
        this.options = options;
        this.use = use;
        usual = new PaxtorOptions().UsePostgreSql(options).Engine!;
    }

    public override string Name => usual.Name;

    internal override string Setting => "--engine postgres";

    internal override void Check(string cluster) => usual.Check(cluster);

    internal override bool HasClockRevisions => usual.HasClockRevisions;

    internal override bool ReusesKeys => usual.ReusesKeys;

    internal override long DefaultBacklogBytes => usual.DefaultBacklogBytes;

    internal override ICoordinationStore CreateStore(StoreEngineContext context)
    {
        EngineSettings settings = EngineSettings.Read(options, context.Cluster, context.RequestTimeout);
        return store = new PostgreSqlStore(
            context.Loop,
            settings with
            {
                OnAbsent = others => OnAbsent(settings, others),
            },
            context.LoggerFactory.CreateLogger("Paxtor.PostgreSql")
        );
    }

    /// <summary>Connects, and deals with the sessions of crashed nodes. Does nothing with another engine.</summary>
    /// <exception cref="QuorumUnavailableException">The server cannot be used.</exception>
    /// <inheritdoc cref="ConnectAsync"/>
    public static async Task PrepareAsync(PaxtorNode node, PaxtorOptions options, CancellationToken cancellationToken)
    {
        if (options.Engine is not PostgresEngine engine)
            return;
        if (await engine.ConnectAsync(node, options.RequestTimeout, cancellationToken).ConfigureAwait(false) is { } why)
            throw new QuorumUnavailableException(why);
        if (await engine.ReadOverdueAsync(node).ConfigureAwait(false) is not (> 0 and var overdue))
            return;
        string found = $"sessions that are overdue, probably of crashed nodes: {overdue}.";
        if (engine.use == ClusterUse.Reads)
        {
            Output.Warn($"{found} Their locks and actors are listed until a node has run for one session TTL.");
            return;
        }

        Output.Warn($"{found} Waiting one session TTL to end them.");
        await engine.ExpireOverdueAsync(node, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for the server's first answer.</summary>
    /// <returns>Why there was none in time, or null.</returns>
    /// <exception cref="PaxtorConfigurationException">The cluster does not exist, and is not created.</exception>
    /// <exception cref="AccessDeniedException">The server refuses the login, or a privilege is missing.</exception>
    public async Task<string?> ConnectAsync(PaxtorNode node, TimeSpan timeout, CancellationToken cancellationToken)
    {
        long begun = TimeProvider.System.GetTimestamp();
        using PeriodicTimer timer = new(PollInterval);
        while (true)
        {
            StoreCondition now = await ReadAsync(node).ConfigureAwait(false);
            if (now.IsOpen)
                return null;
            if (use != ClusterUse.Creates && Volatile.Read(ref absence) is { } absent)
                throw new PaxtorConfigurationException(absent);
            if (now.Failure is { Kind: FailureKind.Denied } denial)
                throw new AccessDeniedException(denial.Message);
            if (TimeProvider.System.GetElapsedTime(begun) >= timeout)
                return now.Failure?.Message
                    ?? $"PostgreSQL has not answered within {timeout.TotalSeconds} s. Check its host and port.";
            await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits until the sessions that look overdue are renewed or ended, which takes up to their TTL. That includes the
    /// pause after a failover or a restore.
    /// </summary>
    /// <returns>False if the server cannot be used.</returns>
    public Task<bool> ExpireOverdueAsync(PaxtorNode node, CancellationToken cancellationToken) =>
        node.OnStoreAsync(_ => store!.Condition.IsOpen ? store.ExpireOverdueAsync() : ValueTask.FromResult(false))
            .WaitAsync(cancellationToken);

    internal override SettingOrigin? ReadServers() => usual.ReadServers();

    private Task<StoreCondition> ReadAsync(PaxtorNode node) =>
        node.OnStoreAsync(_ => ValueTask.FromResult(store!.Condition));

    private async Task<int> ReadOverdueAsync(PaxtorNode node) => (await ReadAsync(node).ConfigureAwait(false)).Overdue;

    /// <summary>On the thread of each connection.</summary>
    private void OnAbsent(EngineSettings settings, IReadOnlyList<string> others)
    {
        string where = $"in the schema {settings.Schema} of PostgreSQL at {settings.Server}";
        string known =
            others.Count > 0 ? $" The schema has {string.Join(", ", others.Select(static o => $"'{o}'"))}." : "";
        string refusal =
            $"There is no cluster '{settings.Cluster}' {where}.{known} Correct --cluster, --postgres-schema or the "
            + "database, or start the application first, which creates the cluster.";
        bool isFirst = Interlocked.Exchange(ref absence, refusal) is null;
        if (use != ClusterUse.Creates)
            throw new PaxtorConfigurationException(refusal);
        if (isFirst)
            Output.Warn($"creating the new cluster '{settings.Cluster}' {where}.{known}");
    }
}
