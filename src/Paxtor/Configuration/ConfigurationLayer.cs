using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Memory;
using Paxtor.Foundation.DotNetPrivate;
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
    public string? Text => Array.Find(Values, static v => v.Key == TextKey && SettingText.IsSet(v.Value)).Value;

    /// <summary>The items, with those that are blank.</summary>
    public (string Key, string? Value)[] Items => Array.FindAll(Values, static v => v.Key != TextKey);

    /// <summary>Reads a setting from each provider, the one with the lowest priority first.</summary>
    public static IEnumerable<ConfigurationLayer> Read(IConfiguration configuration, string key)
    {
        if (configuration is IConfigurationRoot root)
        {
            ConfigurationLayer[] layers = [.. root.Providers.SelectMany(provider => Read(provider, key))];
            return RecordsAssignments(root) ? PlaceAssignments(layers) : layers;
        }

        IConfigurationSection setting = configuration.GetSection(key);
        IConfigurationRoot? owner = RootOf(configuration as IConfigurationSection);
        return owner is null ? [ReadMerged(setting)] : Read(owner, setting.Path);
    }

    /// <summary>Returns the configuration that a section belongs to, or null if that is not known.</summary>
    public static IConfigurationRoot? RootOf(IConfigurationSection? section) =>
        section is ConfigurationSection ? RootOfSection?.GetValue(section) as IConfigurationRoot : null;

    /// <summary>Whether the first provider is the empty one with which a manager starts.</summary>
    private static bool RecordsAssignments(IConfigurationRoot root) =>
        root is ConfigurationManager manager
        && manager.Sources.FirstOrDefault() is MemoryConfigurationSource first
        && first.InitialData is null;

    /// <summary>
    /// Makes one layer of what code has assigned, and puts it after the providers that existed then.
    /// <c>configuration[key] = value</c> writes to all of them, and a manager's first provider holds nothing else.
    /// </summary>
    private static ConfigurationLayer[] PlaceAssignments(ConfigurationLayer[] layers)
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
        foreach (string key in provider.GetChildKeys([], path).Distinct(StringComparer.OrdinalIgnoreCase))
        {
            // An item that is a section has no value, but still takes up its index.
            bool hasValue = provider.TryGet(PathOf(key), out string? item);
            if (hasValue || key != TextKey)
                values.Add((key, item));
        }

        if (provider.TryGet(path, out string? text))
            values.Add((TextKey, text));

        if (provider is not MemoryConfigurationProvider memory)
        {
            (string source, bool isDocument) = Describe(provider);
            return [new ConfigurationLayer(source, isDocument, [.. values])];
        }

        List<string> assigned = [.. memory.Select(static pair => pair.Key)];
        return [new ConfigurationLayer(SettingOrigin.Code, IsDocument: false, [.. values.OrderBy(OrderOfAssignment)])];

        int OrderOfAssignment((string Key, string? Value) value) =>
            assigned.FindIndex(key => key.Equals(PathOf(value.Key), StringComparison.OrdinalIgnoreCase));

        string PathOf(string key) => key == TextKey ? path : ConfigurationPath.Combine(path, key);
    }

    private static ConfigurationLayer ReadMerged(IConfigurationSection setting)
    {
        (string, string?)[] items = [.. setting.GetChildren().Select(static item => (item.Key, item.Value))];
        return new ConfigurationLayer(
            "the configuration",
            IsDocument: false,
            setting.Value is null ? items : [.. items, (TextKey, setting.Value)]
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
            _ => DescribeOther(description),
        };
    }

    /// <summary>A file provider describes itself as <c>JsonConfigurationProvider for 'a.json' (Optional)</c>.</summary>
    private static (string Source, bool IsDocument) DescribeOther(string description)
    {
        string[] parts = description.Split(" for '");
        int nameLength = parts.Length == 2 ? parts[1].LastIndexOf('\'') : 0;
        return nameLength > 0 ? (parts[1][..nameLength], true) : (description, false);
    }
}
