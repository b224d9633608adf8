using Microsoft.Extensions.Logging;
using Paxtor.Processes;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// The checks at the start of a node, before it opens anything. Each logs a warning, or throws to refuse the start.
/// A rule for the value of one setting belongs in <see cref="SettingsValidator"/>.
/// </summary>
internal static partial class StartChecks
{
    /// <exception cref="PaxtorConfigurationException">The node must not start.</exception>
    public static void Run(NodeSettings settings, IServiceProvider? services, ILogger logger)
    {
        LogOrigin(logger, settings);
        RuntimeCheck.Begin(logger);
        foreach (string warning in settings.Warnings)
            LogWarning(logger, warning);
        if (!settings.Options.TakesWork)
        {
            // The remaining checks concern work, whose services a tool may well lack.
            LogTakesNoWork(logger, settings.Name);
            return;
        }

        CheckServices(settings, services, logger);
        CheckDbContexts(settings, logger);
    }

    /// <summary>
    /// Refuses the actor classes whose constructors need a missing service. If this node may never have to host such a
    /// class, it leaves the actors to other nodes instead.
    /// </summary>
    /// <exception cref="PaxtorConfigurationException">A class is refused.</exception>
    private static void CheckServices(NodeSettings settings, IServiceProvider? services, ILogger logger)
    {
        const string Client =
            "A node that only calls an actor needs AddProcessClient or AddClient instead of its class.";
        List<string> errors = [];
        foreach (
            ProcessDeclaration declared in settings.Declarations.All.OrderBy(static d => d.Name, StringComparer.Ordinal)
        )
        {
            // Applications omit services, such as their database, while a tool generates their OpenAPI document.
            bool mayOnlyCall =
                declared.Names.Placement is not null
                || settings.Security.Access.Role == AccessRole.Viewer
                || settings.Options.Host == HostKind.DocumentTool;
            string[] missing = [.. ConstructorServices.OfActor(declared.Info, services, typeof(INames))];
            if (missing is [])
                continue;
            declared.LacksServices = true;
            if (!mayOnlyCall)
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

    /// <summary>Only warns, since queries without tracking are correct.</summary>
    private static void CheckDbContexts(NodeSettings settings, ILogger logger)
    {
        foreach (ProcessDeclaration declared in settings.Declarations.All)
        {
            IEnumerable<Type> injected = declared.Info.Constructor.GetParameters().Select(static p => p.ParameterType);
            foreach (Type context in injected.Where(IsDbContext))
                LogDbContext(logger, declared.Name, context.Name);
        }

        static bool IsDbContext(Type? type) =>
            type is not null
            && (type.FullName == "Microsoft.EntityFrameworkCore.DbContext" || IsDbContext(type.BaseType));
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
        else if (QuorumSetting.IsSingle(settings.Origin.Entries))
            LogVoters(logger, settings.Name, $"{PaxtorOptions.SingleQuorum} (only itself)", settings.Origin.Source);
        else
            LogVoters(logger, settings.Name, listed, settings.Origin.Source);
    }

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
        EventId = 237,
        Level = LogLevel.Information,
        Message = "The node {Node} takes no work, because Paxtor:TakesWork is false: it leaves jobs, singletons, "
            + "reminders and virtual actors to other nodes, and starts no registered supervisor."
    )]
    private static partial void LogTakesNoWork(ILogger logger, string node);

    [LoggerMessage(
        EventId = 376,
        Level = LogLevel.Warning,
        Message = "The actor class {Class} injects a DbContext, which lives as long as the actor and keeps returning "
            + "the old values of the rows that it tracks. Inject IDbContextFactory<{Context}>, and create a context in "
            + "each method."
    )]
    private static partial void LogDbContext(ILogger logger, string @class, string context);

    [LoggerMessage(EventId = 200, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);
}
