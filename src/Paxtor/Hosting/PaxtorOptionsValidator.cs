using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Checks the settings of a node as its start does, and finds settings that do not exist.</summary>
/// <param name="name">The name of the options.</param>
/// <param name="section">The path of the configuration section.</param>
/// <param name="configuration">The configuration section. Null when the settings are made by code.</param>
/// <param name="sections">The sections of all nodes of the application. One can be inside another.</param>
internal sealed class PaxtorOptionsValidator(
    string name,
    string section,
    IConfiguration? configuration,
    IReadOnlyList<string> sections
) : IValidateOptions<PaxtorOptions>
{
    public ValidateOptionsResult Validate(string? optionsName, PaxtorOptions options)
    {
        if (!string.Equals(optionsName, name, StringComparison.Ordinal))
            return ValidateOptionsResult.Skip;
        List<string> problems = [];
        if (configuration is not null)
        {
            FindUnknown(configuration, section, SettingNames.Node, problems, options.Engine?.Setting);
            FindUnknown(
                configuration.GetSection(nameof(PaxtorOptions.Locks)),
                $"{section}:{nameof(PaxtorOptions.Locks)}",
                SettingNames.Locks,
                problems
            );
            problems.AddRange(SettingNames.FindLists(configuration, typeof(PaxtorOptions)));
            problems.AddRange(FindByteOrderMarks());
        }

        try
        {
            NodeSettings.Read(options).Security.Dispose();
        }
        catch (PaxtorConfigurationException e)
        {
            problems.Add(InSection(e.Message, section));
        }

        return problems.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(problems);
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

    /// <summary>
    /// Finds a variable that is ignored because its name begins with the byte order mark of its file.
    /// </summary>
    private IEnumerable<string> FindByteOrderMarks() =>
        configuration is IConfigurationSection own && ConfigurationLayer.RootOf(own) is { } root
            ? root.GetSection("\uFEFF" + own.Path)
                .AsEnumerable()
                .Where(static pair => pair.Value is not null)
                .Select(static pair =>
                    $"The name of {pair.Key[1..]} begins with a byte order mark, so .NET ignores it. Save the environment file as UTF-8 without BOM."
                )
            : [];

    private void FindUnknown(
        IConfiguration from,
        string path,
        IReadOnlyList<string> settings,
        List<string> problems,
        string? engineSection = null
    )
    {
        foreach (IConfigurationSection child in from.GetChildren())
        {
            if (
                settings.Contains(child.Key, StringComparer.OrdinalIgnoreCase)
                || sections.Any(s => IsWithin(s, child.Path))
            )
                continue;
            if (engineSection is not null && IsWithin(engineSection, child.Path))
                continue;
            string remedy = SettingNames.Nearest(child.Key, settings) is { } meant
                ? $"Did you mean '{meant}'?"
                : $"Valid settings: {string.Join(", ", settings)}."
                    + (
                        child.Value is null
                            ? " If this section configures an engine such as etcd, select that engine in code, with "
                                + "the method that its package provides."
                            : ""
                    );
            problems.Add($"Unknown setting '{path}:{child.Key}'. {remedy}");
        }
    }

    private static bool IsWithin(string section, string path) =>
        section.Equals(path, StringComparison.OrdinalIgnoreCase)
        || section.StartsWith(path + ":", StringComparison.OrdinalIgnoreCase);
}

/// <summary>Finds the settings that a configuration can contain. Some options can only be set by code.</summary>
internal static class SettingNames
{
    public static readonly IReadOnlyList<string> Node = NamesOf(typeof(PaxtorOptions));

    public static readonly IReadOnlyList<string> Locks = NamesOf(typeof(LockServiceOptions));

    public static bool IsSetting(string name) => Node.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether a setting of a class of options is a single text.</summary>
    public static bool IsText(Type options, string name) =>
        options.GetProperty(name, BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase)?.PropertyType
        == typeof(string);

    /// <summary>Returns an error for each text that is set as a list, which the binder would ignore.</summary>
    public static IEnumerable<string> FindLists(IConfiguration section, Type options) =>
        section
            .GetChildren()
            .Where(child => IsText(options, child.Key) && child.GetChildren().Any())
            .Select(static child => $"{child.Path} is set as a list, but takes a single string.");

    /// <summary>Returns the most similar setting, or null.</summary>
    public static string? Nearest(string name, IReadOnlyList<string> settings)
    {
        (string? nearest, int distance) = settings.Select(s => (s, Distance(name, s))).MinBy(static p => p.Item2);
        return distance <= Math.Max(2, name.Length / 3) ? nearest : null;
    }

    private static IReadOnlyList<string> NamesOf(Type type) =>
        [
            .. type.GetProperties()
                .Where(static p => p.GetMethod is { IsStatic: false } && IsBindable(p.PropertyType))
                .Select(static p => p.Name),
        ];

    private static bool IsBindable(Type type) =>
        !typeof(Delegate).IsAssignableFrom(type) && type != typeof(StoreEngine);

    /// <summary>
    /// Returns how many letters must be inserted, deleted or replaced to turn one text into the other (Levenshtein
    /// distance).
    /// </summary>
    internal static int Distance(string a, string b)
    {
        int[] row = [.. Enumerable.Range(0, b.Length + 1)];
        for (int i = 1; i <= a.Length; i++)
        {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.Length; j++)
            {
                int same = char.ToUpperInvariant(a[i - 1]) == char.ToUpperInvariant(b[j - 1]) ? 0 : 1;
                (diagonal, row[j]) = (row[j], Math.Min(Math.Min(row[j], row[j - 1]) + 1, diagonal + same));
            }
        }

        return row[^1];
    }
}
