using System.Globalization;
using Microsoft.Extensions.Configuration;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Reads a setting that is a text or a list. The last provider that sets it wins as a whole.</summary>
/// <remarks>
/// .NET merges providers key by key, and a text and each index of a list are different keys. So <c>single</c> from one
/// file would survive the voters of the next, and a list would keep the tail of a longer one.
/// </remarks>
internal sealed class LayeredList(string setting)
{
    /// <summary>The last list. It counts unless there is a <see cref="text"/>.</summary>
    private readonly SortedDictionary<string, string?> items = new(ConfigurationKeyComparer.Instance);
    private string itemsSource = "";
    private string textSource = "";
    private SettingOrigin? text;

    /// <summary>The value after the layers that were applied so far.</summary>
    private SettingOrigin? result;

    /// <summary>Why the value is ambiguous. A later layer that sets the whole value settles it.</summary>
    private string? error;

    private string[] Entries => [.. items.Values.Where(static v => TypedText.Unpad(v) is not null).OfType<string>()];

    /// <summary>Returns the value with its source, or null if no provider sets it.</summary>
    /// <exception cref="PaxtorConfigurationException">It is not clear which value is meant.</exception>
    public static SettingOrigin? Read(IConfiguration configuration, string key)
    {
        LayeredList list = new(configuration.GetSection(key).Path);
        foreach (ConfigurationLayer layer in ConfigurationLayer.Read(configuration, key))
            list.Apply(layer);
        return list.Settle(configuration.GetSection(key));
    }

    /// <param name="merged">The setting as .NET reads it, where a text hides all items.</param>
    private SettingOrigin? Settle(IConfigurationSection merged)
    {
        if (error is not null)
        {
            // With 'single' beside a list, each of the listed nodes would grant every lock.
            return QuorumSetting.ListsVoters([merged.Value])
                ? new SettingOrigin([merged.Value!], textSource) { Tolerated = error }
                : throw new PaxtorConfigurationException(error);
        }

        string[] all = SettingText.Split(merged.GetChildren().Select(static item => item.Value));
        if (
            result is null
            || TypedText.Unpad(merged.Value) is not null
            || all.Length <= SettingText.Split(result.Entries).Length
        )
            return result;
        string mix =
            $"{setting} from {result.Source} is incomplete without the items of earlier sources, which other nodes "
            + $"may ignore. Set the whole list in one place: {Join(all)}.";
        return result with
        {
            Merged = new SettingOrigin(all, $"{result.Source} and earlier sources") { Tolerated = mix },
        };
    }

    private static string Join(IEnumerable<string?> entries) => string.Join(", ", SettingText.Split(entries));

    /// <summary>
    /// Whether items have the indexes 0, 1, 2 and so on. Otherwise they override items of another list.
    /// </summary>
    private static bool IsWholeList((string Key, string? Value)[] list) =>
        Enumerable
            .Range(0, list.Length)
            .All(i => Array.Exists(list, item => item.Key == i.ToString(CultureInfo.InvariantCulture)))
        && Array.Exists(list, static item => TypedText.Unpad(item.Value) is not null);

    private void Apply(ConfigurationLayer layer)
    {
        string list = Join(layer.Items.Select(static i => i.Value));
        if (layer.Text is not { } value)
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

        if (layer.Values[^1].Key != ConfigurationLayer.TextKey)
            ApplyItems(layer);
        result = result! with { Warning = $"{both}. The one that was set last takes precedence." };
    }

    private void ApplyText(string value, string source)
    {
        textSource = source;
        result = text = new SettingOrigin([value], source);
        error = null;
    }

    private void ApplyItems(ConfigurationLayer layer)
    {
        string source = layer.Source;
        (string Key, string? Value)[] list = layer.Items;
        bool isWhole = IsWholeList(list);
        string[] kept =
        [
            .. SettingText.Split(
                items
                    .Where(old => !list.Any(i => i.Key.Equals(old.Key, StringComparison.OrdinalIgnoreCase)))
                    .Select(static old => old.Value)
            ),
        ];
        string? warning = null;
        if (isWhole || (text is null && kept.Length == 0))
        {
            // A variable for index 0 alone may be meant to override one item.
            if (!layer.IsDocument && text is null && kept.Length > 0)
                warning =
                    $"{setting} from {source} replaces the whole list from {itemsSource}, so the remaining items of "
                    + $"that list are ignored: {Join(kept)}.";
            items.Clear();
            itemsSource = source;
            error = isWhole ? null : error;
        }
        else if (text is not null)
        {
            error =
                $"{source} sets individual items of {setting} ({string.Join(", ", list.Select(static i => i.Key))}), "
                + $"but {text.Source} sets it as a string, which has no items. Set the whole list, starting with "
                + $"{setting}:0.";
        }
        else
        {
            warning =
                $"{setting} is a mix of two lists: {source} sets only the items {string.Join(", ", list.Select(static i => i.Key))}, and {Join(kept)} remain from {itemsSource}. Set the whole list in one place.";
            itemsSource = $"{itemsSource} and {source}";
        }

        foreach ((string key, string? value) in list)
            items[key] = value;
        text = null;
        result = new SettingOrigin(Entries, itemsSource, warning);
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
        text = null;
        error = null;
        result = Entries is { Length: > 0 } entries
            ? new SettingOrigin(
                entries,
                itemsSource,
                $"{setting} is empty in {source}, which does not clear the list from {itemsSource}."
            )
            : new SettingOrigin([], source);
    }
}
