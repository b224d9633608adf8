namespace Paxtor.Node;

/// <summary>
/// Checks that <see cref="PaxtorOptions.Engine"/> is not used together with settings of the embedded quorum, or with
/// another engine. Nodes that settled such a conflict differently would each grant every lock.
/// </summary>
internal static class EngineSetting
{
    /// <summary>The end of a sentence, for a program that may have meant that engine.</summary>
    public const string PostgreSqlRemedy = "add the package Paxtor.PostgreSql and call UsePaxtorPostgreSql().";

    /// <summary>Sets the engine, or null for the embedded quorum, and notes a conflict for the check.</summary>
    public static void Select(PaxtorOptions options, StoreEngine? engine)
    {
        StoreEngine? earlier = options.Engine;
        if (earlier?.IsExclusive == true)
        {
            options.Sources.OtherEngine = engine ?? options.Sources.OtherEngine;
            return;
        }

        options.Engine = engine;
        if (earlier is not null && earlier.Name != engine?.Name)
            options.Sources.OtherEngine = engine?.IsExclusive == true ? earlier : null;
    }

    /// <summary>Returns why the node's connection string is ignored. An exclusive engine reads it itself.</summary>
    public static string? IgnoredConnection(PaxtorOptions options) =>
        options.Engine?.IsExclusive == true ? null : options.Sources.ConnectionWarning;

    public static void WarnOfIgnoredConnection(PaxtorOptions options, SettingFindings findings)
    {
        string? warning = IgnoredConnection(options);
        if (warning is not null)
            findings.Warnings.Add(warning);
    }

    /// <exception cref="PaxtorConfigurationException">
    /// Another setting contradicts the engine, or a setting of the engine is wrong.
    /// </exception>
    public static void Check(PaxtorOptions options, string cluster)
    {
        StoreEngine? engine = options.Engine;
        if (engine is null)
            return;
        if (engine.IsExclusive)
            RefuseSecondEngine(options.Sources, engine);
        RefuseVoterSettings(options, engine);
        engine.Check(cluster);
    }

    /// <summary>Returns the engine's servers or the voters, and adds what was found when they were read.</summary>
    public static SettingOrigin ReadServers(PaxtorOptions options, SettingFindings findings)
    {
        SettingOrigin origin = options.Engine?.ReadServers() ?? options.QuorumList.FindOrigin();
        if (origin.Warning is not null)
            findings.Warnings.Add(origin.Warning);
        return origin;
    }

    private static void RefuseSecondEngine(SettingSources sources, StoreEngine engine)
    {
        string? other = sources.OtherEngine?.Name;
        if (sources.ConnectionKey is not null)
            throw new PaxtorConfigurationException(
                $"{sources.ConnectionKey} selects {other ?? "the embedded quorum"}, but the code selects "
                    + $"{engine.Name}. Nodes on different engines share no locks, so remove one of the two."
            );
        if (other is null)
            return;
        string selected = other == engine.Name ? $"{engine.Name} twice" : $"both {other} and {engine.Name}";
        throw new PaxtorConfigurationException(
            $"The code selects {selected}, but a node has one engine. Remove one of the two calls."
        );
    }

    private static void RefuseVoterSettings(PaxtorOptions options, StoreEngine engine)
    {
        bool hasVoters = !options.QuorumList.IsBlank;
        if (!hasVoters && !SettingText.IsSet(options.DataDirectory))
            return;
        string source = options.QuorumList.FindOrigin().Source;
        throw new PaxtorConfigurationException(
            $"Paxtor:{(hasVoters ? "Quorum" : "DataDirectory")} and {engine.Setting} conflict: with the engine "
                + $"{engine.Name}, this node is not a voter and keeps no data. Set only one of them."
                + (hasVoters && source != SettingOrigin.Code ? $" The voters come from {source}." : "")
        );
    }
}
