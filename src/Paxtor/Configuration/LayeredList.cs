using System.Globalization;
using Microsoft.Extensions.Configuration;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Reads a setting that is a text or a list. The last provider that sets it wins as a whole.</summary>
/// <remarks>
/// .NET merges providers key by key, and a text and each index of a list are different keys. So <c>single</c> from one
/// file would survive the voters of the next, and a list would keep the tail of a longer one. Nodes whose lists differ
/// in that way can each grant the same lock, so a provider that sets only a part of the value is refused.
/// </remarks>
internal sealed class LayeredList(string setting)
{
    /// <summary>The last list. It counts unless <see cref="isText"/>.</summary>
    private readonly SortedDictionary<string, string?> items = new(ConfigurationKeyComparer.Instance);
    private string itemsSource = "";
    private string textSource = "";

    /// <summary>Whether the last layer with a value has set a text.</summary>
    private bool isText;

    /// <summary>The value after the layers that were applied so far.</summary>
    private SettingOrigin? result;

    /// <summary>Why the value is ambiguous. A later layer that sets the whole value settles it.</summary>
    private string? error;

    private string[] Entries => [.. items.Values.Where(SettingText.IsSet).OfType<string>()];

    /// <summary>Returns the value with its source, or null if no provider sets it.</summary>
    /// <exception cref="PaxtorConfigurationException">It is not clear which value is meant.</exception>
    public static SettingOrigin? Read(IConfiguration configuration, string key)
    {
        LayeredList list = new(configuration.GetSection(key).Path);
        foreach (ConfigurationLayer layer in ConfigurationLayer.Read(configuration, key))
            list.Apply(layer);
        return list.error is null ? list.result : throw new PaxtorConfigurationException(list.error);
    }

    private static string Join(IEnumerable<string?> entries) => string.Join(", ", SettingText.Split(entries));

    /// <summary>
    /// Whether items have the indexes 0, 1, 2 and so on. Otherwise they may be a part of another list.
    /// </summary>
    private static bool IsWholeList((string Key, string? Value)[] list) =>
        Enumerable
            .Range(0, list.Length)
            .All(i => Array.Exists(list, item => item.Key == i.ToString(CultureInfo.InvariantCulture)))
        && Array.Exists(list, static item => SettingText.IsSet(item.Value));

    private void Apply(ConfigurationLayer layer)
    {
        string list = Join(layer.Items.Select(static i => i.Value));
        string? value = layer.Text;
        if (value is null)
        {
            if (layer.Items.Length > 0)
                ApplyItems(layer);
            else if (layer.Values.Length > 0)
                ApplyEmpty(layer);
            return;
        }

        ApplyText(value, layer.Source);
        if (list.Length == 0 || list == Join([value]))
            return;
        string both = $"{setting} is both the string '{Join([value])}' and the list '{list}' in {layer.Source}";
        if (layer.Source != SettingOrigin.Code)
        {
            error = $"{both}, and it is unknown which was set last. Remove one of them.";
            return;
        }

        bool itemsWereSetLast = layer.Values[^1].Key != ConfigurationLayer.TextKey;
        if (itemsWereSetLast)
            ApplyItems(layer);
        result = result! with { Warning = $"{both}. The one that was set last takes precedence." };
    }

    private void ApplyText(string value, string source)
    {
        textSource = source;
        isText = true;
        result = new SettingOrigin([value], source);
        error = null;
    }

    private void ApplyItems(ConfigurationLayer layer)
    {
        string[] indexes = Array.ConvertAll(layer.Items, static item => item.Key);
        // The items of earlier layers for whose indexes this one has no value.
        string[] remaining = SettingText.Split(
            items.Keys.Except(indexes, StringComparer.OrdinalIgnoreCase).Select(index => items[index])
        );
        bool isWhole = IsWholeList(layer.Items);
        if (!isWhole && (isText || remaining.Length > 0))
        {
            string earlier = isText
                ? $"{textSource} sets it as a string, which has no items"
                : $"{Join(remaining)} would remain from {itemsSource}";
            error =
                $"{layer.Source} sets individual items of {setting} ({string.Join(", ", indexes)}), but {earlier}. "
                + $"Set the whole list in one place, starting with {setting}:0.";
            return;
        }

        // A variable for index 0 alone may be meant to override one item.
        string? warning =
            !layer.IsDocument && !isText && remaining.Length > 0
                ? $"{setting} from {layer.Source} replaces the whole list from {itemsSource}, so the remaining items "
                    + $"of that list are ignored: {Join(remaining)}."
                : null;
        items.Clear();
        foreach ((string index, string? value) in layer.Items)
            items[index] = value;
        itemsSource = layer.Source;
        isText = false;
        result = new SettingOrigin(Entries, itemsSource, warning);
        if (isWhole)
            error = null;
    }

    /// <summary>
    /// An empty value in a file clears the setting. An empty variable removes only a text: templates of deployments
    /// leave variables empty that they do not use.
    /// </summary>
    private void ApplyEmpty(ConfigurationLayer layer)
    {
        string source = layer.Source;
        if (layer.IsDocument)
            items.Clear();
        // A list that stays is still in doubt.
        if (items.Count == 0)
            error = null;
        isText = false;
        string[] entries = Entries;
        result =
            entries.Length > 0
                ? new SettingOrigin(
                    entries,
                    itemsSource,
                    $"{setting} is empty in {source}, which does not clear the list from {itemsSource}."
                )
                : new SettingOrigin([], source);
    }
}
