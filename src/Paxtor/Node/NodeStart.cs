using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>Starts a real node.</summary>
internal static partial class NodeStart
{
    /// <summary>Every node connects to every voter, so this limits the size of a cluster.</summary>
    public const int MaxPeersOfVoter = 8_192;

    /// <summary>Makes a node and starts it.</summary>
    /// <exception cref="PaxtorConfigurationException">The directory or the port cannot be used.</exception>
    public static async Task<NodeRuntime> RunAsync(
        NodeSettings settings,
        ILoggerFactory loggers,
        IServiceProvider? services,
        CancellationToken cancellationToken
    )
    {
        ILogger logger = loggers.CreateLogger("Paxtor.Node");
        LogOrigin(logger, settings);
        foreach (string warning in settings.Warnings)
            LogWarning(logger, warning);
        long incarnation = NewIncarnation();
        NodeFailure failure = new(
            settings.Name,
            settings.OnFatal,
            NodeFailure.PatienceOf(settings.SessionMargin),
            logger
        );
        NodeRuntime? runtime = null;
        SerialLoop? loop = null;
        EmbeddedEngine? embeddedEngine = null;
        PausingClock? pausing = StartPausingClock(settings, logger);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            CheckServices(settings, services, logger);
            CallFilters? filters = CallFilters.Of(services, settings.ServiceKey);
            embeddedEngine = settings.Engine is null ? EmbeddedEngine.Open(settings, failure, loggers) : null;
            loop = new SerialLoop(
                pausing ?? settings.Engine?.Time ?? BootTimeProvider.Instance,
                RandomNumberGenerator.GetInt32(int.MaxValue),
                failure.Report
            )
            {
                StallAllowance = settings.StallAllowance,
            };
            if (settings.OnFatal is null)
                LastResort.Prepare();
            INodeNetwork network = settings.Engine?.CreateNetwork(settings.Name, incarnation, loop)
                ?? new TcpNetwork(
                    loop,
                    NetworkOptions(settings, incarnation),
                    loggers.CreateLogger("Paxtor.Transport")
                );
            runtime = new NodeRuntime(settings, logger, failure, loop, network, embeddedEngine);
            NodeRuntime made = runtime;
            failure.StopAll = made.StopActing;
            cancellationToken.ThrowIfCancellationRequested();
            await loop.RunOnLoopAsync(() => made.Assemble(loggers, incarnation, services, filters))
                .ConfigureAwait(false);
            LogStarted(
                logger,
                settings.Name,
                settings.Voters.Any(v => v.Name == settings.Name) ? "voter"
                    : settings.IsVoter ? "client that can become a voter"
                    : settings.Engine is { } engine ? $"client of {engine.Name}"
                    : "client",
                settings.Cluster
            );
            return made;
        }
        catch (Exception e)
        {
            if (runtime is not null)
            {
                await runtime.KillAsync().ConfigureAwait(false);
            }
            else
            {
                if (embeddedEngine is not null)
                    await embeddedEngine.DisposeAsync().ConfigureAwait(false);
                loop?.Dispose();
                pausing?.Dispose();
                settings.Security.Dispose();
            }

            if (e is TransportException transport)
                throw new PaxtorConfigurationException($"{Subject(settings)}: {transport.Message}", transport);
            throw;
        }
    }

    /// <summary>Leaves the virtual actors whose constructors need a missing service to other nodes.</summary>
    /// <exception cref="PaxtorConfigurationException">There are some, and the settings are strict.</exception>
    private static void CheckServices(NodeSettings settings, IServiceProvider? services, ILogger logger)
    {
        const string Client =
            "A node that only calls an actor needs AddProcessClient or AddClient instead of its class.";
        List<string> errors = [];
        foreach (
            ProcessDeclaration declared in settings.Declarations.All.OrderBy(static d => d.Name, StringComparer.Ordinal)
        )
        {
            // Such a node may never host the class.
            bool mayOnlyCall =
                declared.Names.Placement is not null || settings.Security.Access.Role == AccessRole.Viewer;
            string[] missing = [.. ConstructorServices.OfActor(declared.Info, services)];
            if (missing is [])
                continue;
            declared.LacksServices = true;
            if (settings.IsStrict && !mayOnlyCall)
                errors.AddRange(missing);
            else
                LogWarning(
                    logger,
                    $"{string.Join(' ', missing)} Until then, the actor cannot run on this node. {Client}"
                );
        }

        if (errors.Count > 0)
            throw new PaxtorConfigurationException(string.Join(Environment.NewLine, [.. errors, Client]));
    }

    /// <summary>
    /// Returns the clock of a node that survives pauses. Its session counts by that clock and its lease by real time,
    /// so within one time to live the clock may leave out no more than the lease is longer.
    /// </summary>
    private static PausingClock? StartPausingClock(NodeSettings settings, ILogger logger)
    {
        if (settings.Pauses is not { Reason: { } reason, Allowance: var allowance })
            return null;
        if (allowance > TimeSpan.Zero)
        {
            LogSurvivesPauses(
                logger,
                settings.Name,
                reason,
                $" If its machine fails, other nodes wait {allowance.TotalMinutes:0} minutes for them."
            );
            // etcd may grant a longer time to live than was asked for.
            TimeSpan window = settings.SessionTimeToLive + settings.SessionGrace + TimeSpan.FromMinutes(2);
            // The session's margin covers the drift of clocks within a time to live, but not within hours.
            return new PausingClock(BootTimeProvider.Instance, allowance * 0.999, window).Start();
        }

        LogSurvivesPauses(logger, settings.Name, reason, "");
        PausingClock clock = PausingClock.StartUnlimited();
        clock.SkipsPauses = false; // until its voter is known to be alone
        return clock;
    }

    private static void LogOrigin(ILogger logger, NodeSettings settings)
    {
        string listed = string.Join(", ", SettingText.Split(settings.Origin.Entries));
        if (settings.Engine is { } engine)
            LogEngine(
                logger,
                settings.Name,
                listed.Length > 0 ? $"{engine.Name} at {listed}" : engine.Name,
                settings.Origin.Source
            );
        else if (listed.Equals(PaxtorOptions.SingleQuorum, StringComparison.OrdinalIgnoreCase))
            LogVoters(logger, settings.Name, $"{PaxtorOptions.SingleQuorum} (only itself)", settings.Origin.Source);
        else
            LogVoters(logger, settings.Name, listed, settings.Origin.Source);
    }

    private static string Subject(NodeSettings settings) =>
        settings.Listen is { } listen ? $"Paxtor:Listen '{listen}'" : "Paxtor";

    private static TcpNetworkOptions NetworkOptions(NodeSettings settings, long incarnation)
    {
        TcpNetworkOptions options = new()
        {
            LocalName = settings.Name,
            Incarnation = (ulong)incarnation,
            ClusterName = settings.Cluster,
            ListenEndpoint = settings.Listen,
            Security = settings.Security,
            Tls = settings.LacksTls13 ? TlsPolicy.Platform.WithoutTls13 : TlsPolicy.Platform,
            OperatorNames = settings.Voters.Select(static v => v.Name).ToHashSet(StringComparer.Ordinal),
        };
        if (settings.IsVoter)
            options = options with { MaxPeers = MaxPeersOfVoter };
        return settings.Pauses.AwaitsOthers
            ? options with
            {
                HasPausingPeers = true,
                PingInterval = PausingMembers.PingInterval,
            }
            : options;
    }

    /// <summary>
    /// Returns the time of the start in milliseconds, followed by ten random bits in case the clock is set back.
    /// </summary>
    private static long NewIncarnation() =>
        (BootTimeProvider.Instance.GetUtcNow().ToUnixTimeMilliseconds() << 10)
        | (uint)RandomNumberGenerator.GetInt32(1 << 10);

    [LoggerMessage(
        EventId = 230,
        Level = LogLevel.Information,
        Message = "The node {Node} is starting with the voters {Voters}, from {Source}."
    )]
    private static partial void LogVoters(ILogger logger, string node, string voters, string source);

    [LoggerMessage(
        EventId = 231,
        Level = LogLevel.Information,
        Message = "The node {Node} is starting with the engine {Engine}, from {Source}."
    )]
    private static partial void LogEngine(ILogger logger, string node, string engine, string source);

    [LoggerMessage(
        EventId = 232,
        Level = LogLevel.Information,
        Message = "The node {Node} survives breakpoints, because {Reason}: during a pause, calls do not time out, and "
            + "it keeps its locks and actors.{Price} Paxtor:SurvivePauses=false turns this off."
    )]
    private static partial void LogSurvivesPauses(ILogger logger, string node, string reason, string price);

    [LoggerMessage(EventId = 200, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);

    [LoggerMessage(
        EventId = 201,
        Level = LogLevel.Information,
        Message = "The node {Node} is running as a {Kind} in the cluster {Cluster}."
    )]
    private static partial void LogStarted(ILogger logger, string node, string kind, string cluster);
}
