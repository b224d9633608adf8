using Paxtor.Foundation.Text;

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
        if (earlier is null || (earlier.Name == engine?.Name && !earlier.IsExclusive))
            options.Engine = engine;
        else if (earlier.IsExclusive)
            options.Read.OtherEngine = engine ?? options.Read.OtherEngine;
        else
            (options.Engine, options.Read.OtherEngine) = (engine, engine?.IsExclusive == true ? earlier : null);
    }

    /// <summary>Returns why the node's connection string is ignored. An exclusive engine reads it itself.</summary>
    public static string? IgnoredConnection(PaxtorOptions options) =>
        options.Engine?.IsExclusive == true ? null : options.Read.Warning;

    /// <exception cref="PaxtorConfigurationException">
    /// Another setting contradicts the engine, or a setting of the engine is wrong.
    /// </exception>
    public static void Check(PaxtorOptions options, StoreEngine engine, string cluster)
    {
        if (engine.IsExclusive && options.Read.Connection is { } connection)
            throw new PaxtorConfigurationException(
                $"{connection} selects {options.Read.OtherEngine?.Name ?? "the embedded quorum"}, but the code selects "
                    + $"{engine.Name}. Nodes on different engines share no locks, so remove one of the two."
            );
        if (engine.IsExclusive && options.Read.OtherEngine is { } other)
        {
            string what = other.Name == engine.Name ? $"{engine.Name} twice" : $"both {other.Name} and {engine.Name}";
            throw new PaxtorConfigurationException(
                $"The code selects {what}, but a node has one engine. Remove one of the two calls."
            );
        }

        bool hasVoters = SettingText.Split(options.Quorum).Length > 0;
        if (hasVoters || TypedText.Unpad(options.DataDirectory) is not null)
        {
            string source = SettingOrigin.Of(options.Quorum, options.QuorumOrigin).Source;
            throw new PaxtorConfigurationException(
                $"Paxtor:{(hasVoters ? "Quorum" : "DataDirectory")} and {engine.Setting} conflict: with the engine "
                    + $"{engine.Name}, this node is not a voter and keeps no data. Set only one of them."
                    + (hasVoters && source != SettingOrigin.Code ? $" The voters come from {source}." : "")
            );
        }

        engine.Check(cluster);
    }
}
