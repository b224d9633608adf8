using Microsoft.Extensions.Configuration;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Combines the errors of the binder and the validator, so that a host reports them at once.</summary>
internal static class SettingErrors
{
    private const string SectionHint =
        " If this section configures an engine, select that engine in code, with the method that its package "
        + "provides, such as UsePaxtorPostgreSql() or UsePaxtorEtcd(). If it configures a named node, pass that name "
        + "to AddPaxtor.";

    /// <summary>Returns why the node of a section cannot start. Empty if its settings are valid.</summary>
    public static List<string> Collect(PaxtorOptions options, string section, IReadOnlyList<string> nodeSections)
    {
        SettingSources sources = options.Sources;
        // Other errors, such as missing voters, would only follow from this one.
        if (sources.ConnectionError is not null)
            return [sources.ConnectionError];

        List<string> errors = [.. ExplainUnknownKeys(options, section, nodeSections), .. sources.Findings.Errors];
        try
        {
            SettingsValidator.Validate(options).Security.Dispose();
        }
        catch (PaxtorConfigurationException e)
        {
            errors.Add(InSection(e.Message, section));
        }

        string? connectionNote = sources.ConnectionKey is null
            ? EngineSetting.IgnoredConnection(options)
            : $"The settings include those of {sources.ConnectionKey}.";
        if (errors.Count > 0 && connectionNote is not null)
            errors.Add(connectionNote);
        return errors.ConvertAll(static error => Secrets.Redact(error));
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

    /// <summary>Returns an error for each unknown key that belongs to neither an engine nor another node.</summary>
    private static IEnumerable<string> ExplainUnknownKeys(
        PaxtorOptions options,
        string section,
        IReadOnlyList<string> nodeSections
    )
    {
        StoreEngine? engine = options.Engine;
        List<string?> knownSections = [.. nodeSections, engine?.Setting, options.Sources.OtherEngine?.Setting];
        // A connection string may select the embedded quorum in an application that has settings for etcd.
        if (options.Sources.ConnectionKey is not null)
            knownSections.Add($"{section}:{ConnectionStringSyntax.Etcd}");
        // The engine's own section can be misspelt too.
        string[] engineKey = engine?.IsExclusive == true ? [ConfigurationPath.GetSectionKey(engine.Setting)] : [];

        foreach (IConfigurationSection key in options.Sources.UnknownKeys)
        {
            if (!knownSections.Exists(known => IsWithin(known, key.Path)))
                yield return SettingNames.ExplainUnknown<PaxtorOptions>(
                    key,
                    key.Value is null ? SectionHint : "",
                    engineKey
                );
        }
    }

    private static bool IsWithin(string? section, string path) =>
        section is not null
        && (
            section.Equals(path, StringComparison.OrdinalIgnoreCase)
            || section.StartsWith(path + ":", StringComparison.OrdinalIgnoreCase)
        );
}
