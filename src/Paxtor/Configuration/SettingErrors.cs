using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Checks the settings of a node as its start does, and finds settings that do not exist.</summary>
/// <param name="name">The name of the options.</param>
/// <param name="section">The path of the configuration section.</param>
/// <param name="sections">The sections of all nodes of the application. One can be inside another.</param>
internal sealed class PaxtorOptionsValidator(string name, string section, IReadOnlyList<string> sections)
    : IValidateOptions<PaxtorOptions>
{
    private const string EngineHint =
        " If this section configures an engine, select that engine in code, with the method that its package "
        + "provides, such as UsePaxtorPostgreSql() or UsePaxtorEtcd().";

    public ValidateOptionsResult Validate(string? optionsName, PaxtorOptions options)
    {
        if (!string.Equals(optionsName, name, StringComparison.Ordinal))
            return ValidateOptionsResult.Skip;
        // Here, because the application may still supply the settings in its own PostConfigure.
        if (options.Host == HostKind.Test && options.Engine is null && SettingText.Split(options.Quorum) is [])
            Isolate(options, "the defaults for test hosts");
        if (options.Host != HostKind.DocumentTool)
        {
            ValidateOptionsResult result = Check(options);
            if (!result.Failed || options.Host != HostKind.DatabaseTool)
                return result;
            options.Read.PostponedError = result.FailureMessage;
        }

        Isolate(options, "the defaults for design-time tools");
        options.Cluster = name is "" ? "design-time" : name;
        (options.Strict, options.Read.Connection, options.Read.Warning) = (false, null, null);
        return ValidateOptionsResult.Success;
    }

    /// <summary>Makes the node a cluster by itself, in memory.</summary>
    private static void Isolate(PaxtorOptions options, string source)
    {
        options.ClearDeployment();
        options.QuorumOrigin = new SettingOrigin([PaxtorOptions.SingleQuorum], source).Fill(options.Quorum);
        (options.Durability, options.Found, options.EndsWithItsVoter) = (DurabilityMode.Memory, true, true);
    }

    private ValidateOptionsResult Check(PaxtorOptions options)
    {
        SettingsRead read = options.Read;
        if (read.ConnectionError is { } unusable)
            return ValidateOptionsResult.Fail(unusable);
        // The connection string may select another engine than the one for which the application has settings.
        string?[] known =
        [
            .. sections,
            options.Engine?.Setting,
            read.OtherEngine?.Setting,
            read.Connection is null ? null : $"{section}:{ConnectionString.Etcd}",
        ];
        // The engine's own section can be misspelt too.
        IReadOnlyList<string> names = options.Engine is { IsExclusive: true } chosen
            ? [.. SettingNames.Node, ConfigurationPath.GetSectionKey(chosen.Setting)]
            : SettingNames.Node;
        List<string> problems =
        [
            .. read
                .Unknown.Where(key => !known.Any(other => IsWithin(other, key.Path)))
                .Select(key => SettingNames.Unknown(key, names, key.Value is null ? EngineHint : "")),
            .. read.Problems,
        ];
        try
        {
            NodeSettings.Read(options).Security.Dispose();
        }
        catch (PaxtorConfigurationException e)
        {
            problems.Add(InSection(e.Message, section));
        }

        // What is tolerated may be the cause of another error.
        if (options.Strict || problems.Count > 0)
            problems.AddRange(read.Tolerated);
        if (problems.Count == 0)
            return ValidateOptionsResult.Success;
        if (read.Connection is { } source)
            problems.Add($"The settings include those of {source}.");
        else if (EngineSetting.IgnoredConnection(options) is { } ignored)
            problems.Add(ignored);
        return ValidateOptionsResult.Fail(problems.Select(static problem => Secrets.Redact(problem)));
    }

    /// <summary>
    /// Replaces the section <c>Paxtor</c> in a message by the node's own section. Messages of an engine already contain
    /// the right section.
    /// </summary>
    public static string InSection(string message, string section)
    {
        const string Named = "\0";
        return section == PaxtorOptions.SectionName
            ? message
            : message
                .Replace(section + ":", Named, StringComparison.Ordinal)
                .Replace(PaxtorOptions.SectionName + ":", Named, StringComparison.Ordinal)
                .Replace(Named, section + ":", StringComparison.Ordinal);
    }

    private static bool IsWithin(string? section, string path) =>
        section is not null
        && (
            section.Equals(path, StringComparison.OrdinalIgnoreCase)
            || section.StartsWith(path + ":", StringComparison.OrdinalIgnoreCase)
        );
}
