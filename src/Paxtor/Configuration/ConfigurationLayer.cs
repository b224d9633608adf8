using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Memory;
using Paxtor.Foundation.DotNetPrivate;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>What one provider of a configuration says about a setting that is a text or a list.</summary>
/// <param name="Source">The provider, for messages.</param>
/// <param name="IsDocument">Whether it is a file, which spells out whole lists. Variables set single keys.</param>
/// <param name="Values">
/// The text under <see cref="TextKey"/> and the items under their indexes. Code has them in the order of assignment.
/// </param>
internal sealed record ConfigurationLayer(string Source, bool IsDocument, (string Key, string? Value)[] Values)
{
    public const string TextKey = "";

    /// <summary>A section has no public way to its providers. Without this field it counts as a single layer.</summary>
    private static readonly FieldInfo? RootOfSection = PrivateMembers.FindSectionRoot(typeof(ConfigurationSection));

    /// <summary>The text, or null if there is none or it is blank.</summary>
    public string? Text =>
        Array.Find(Values, static v => v.Key == TextKey && TypedText.Unpad(v.Value) is not null).Value;

    /// <summary>The items, with those that are blank.</summary>
    public (string Key, string? Value)[] Items => Array.FindAll(Values, static v => v.Key != TextKey);

    /// <summary>Reads a setting from each provider, the one with the lowest priority first.</summary>
    public static IEnumerable<ConfigurationLayer> Read(IConfiguration configuration, string key) =>
        configuration switch
        {
            ConfigurationManager { Sources: [MemoryConfigurationSource { InitialData: null }, ..] } manager =>
                PlaceAssignments([.. ReadAll(manager, key)]),
            IConfigurationRoot root => ReadAll(root, key),
            IConfigurationSection section when RootOf(section) is { } root => Read(
                root,
                ConfigurationPath.Combine(section.Path, key)
            ),
            _ => [ReadMerged(configuration.GetSection(key))],
        };

    /// <summary>Returns the configuration that a section belongs to, or null if that is not known.</summary>
    public static IConfigurationRoot? RootOf(IConfigurationSection section) =>
        section is ConfigurationSection ? RootOfSection?.GetValue(section) as IConfigurationRoot : null;

    private static IEnumerable<ConfigurationLayer> ReadAll(IConfigurationRoot root, string key) =>
        root.Providers.SelectMany(provider => Read(provider, key));

    /// <summary>
    /// Makes one layer of what code has assigned, and puts it after the providers that existed then.
    /// <c>configuration[key] = value</c> writes to all of them, and a manager's first provider holds nothing else.
    /// </summary>
    private static IEnumerable<ConfigurationLayer> PlaceAssignments(ConfigurationLayer[] layers)
    {
        ConfigurationLayer assigned = layers[0];
        int count = layers.TakeWhile(layer => !assigned.Values.Except(layer.Values).Any()).Count();
        return
        [
            .. layers[..count].Where(layer => layer.Values.Except(assigned.Values).Any()),
            assigned,
            .. layers[count..],
        ];
    }

    private static IEnumerable<ConfigurationLayer> Read(IConfigurationProvider provider, string path)
    {
        if (provider is ChainedConfigurationProvider chained)
            return Read(chained.Configuration, path);
        List<(string Key, string? Value)> values = [];
        foreach (
            string key in provider.GetChildKeys([], path).Distinct(StringComparer.OrdinalIgnoreCase).Append(TextKey)
        )
        {
            if (provider.TryGet(PathOf(key), out string? value) || key != TextKey)
                values.Add((key, value));
        }

        if (provider is not MemoryConfigurationProvider memory)
        {
            (string source, bool isDocument) = Describe(provider);
            return [new ConfigurationLayer(source, isDocument, [.. values])];
        }

        List<string> assigned = [.. memory.Select(static pair => pair.Key)];
        return
        [
            new ConfigurationLayer(
                SettingOrigin.Code,
                IsDocument: false,
                [
                    .. values.OrderBy(v =>
                        assigned.FindIndex(a => a.Equals(PathOf(v.Key), StringComparison.OrdinalIgnoreCase))
                    ),
                ]
            ),
        ];

        string PathOf(string key) => key == TextKey ? path : ConfigurationPath.Combine(path, key);
    }

    private static ConfigurationLayer ReadMerged(IConfigurationSection setting)
    {
        (string, string?)[] items = [.. setting.GetChildren().Select(static item => (item.Key, item.Value))];
        return new ConfigurationLayer(
            "the configuration",
            IsDocument: false,
            setting.Value is { } text ? [.. items, (TextKey, text)] : items
        );
    }

    /// <summary>Names a provider. Paxtor does not reference their packages, so it goes by their descriptions.</summary>
    private static (string Source, bool IsDocument) Describe(IConfigurationProvider provider)
    {
        string type = provider.GetType().Name;
        string description = provider.ToString() ?? type;
        return type switch
        {
            "EnvironmentVariablesConfigurationProvider" => (SettingOrigin.Environment, false),
            "CommandLineConfigurationProvider" => (SettingOrigin.CommandLine, false),
            nameof(ConnectionString) => (description, true),
            "JsonStreamConfigurationProvider" => ("a JSON stream", true),
            _ when description.Split(" for '") is [_, var file] && file.LastIndexOf('\'') is > 0 and var end => (
                file[..end],
                true
            ),
            _ => (description, false),
        };
    }
}
