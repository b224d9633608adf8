using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Paxtor.Foundation.Text;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// Copies settings from a configuration into the properties of options, and lists those that are wrong. .NET's binder
/// ignores unknown keys, knows no units of time, and does not work in a trimmed program.
/// </summary>
/// <param name="nodes">The paths of the sections of named nodes, which may have the name of a setting.</param>
internal sealed class SettingBinder(IEnumerable<string>? nodes = null)
{
    private const DynamicallyAccessedMemberTypes Properties = DynamicallyAccessedMemberTypes.PublicProperties;

    /// <summary>One message for each wrong setting, with its remedy.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Likewise for each key that is skipped, as .NET's binder skips it.</summary>
    public List<string> Ignored { get; } = [];

    /// <summary>Returns the names of the settings. Some options can only be set by code.</summary>
    public static string[] NamesOf<[DynamicallyAccessedMembers(Properties)] T>() =>
        [.. SettingsOf<T>().Select(static p => p.Name)];

    /// <summary>Binds as <see cref="Bind{T}"/> does, in a section where an unknown key is an error.</summary>
    public void BindAll<[DynamicallyAccessedMembers(Properties)] T>(IConfiguration section, T options)
        where T : class
    {
        foreach (IConfigurationSection unknown in Bind(section, options))
            Problems.Add(SettingNames.Unknown(unknown, NamesOf<T>()));
    }

    /// <summary>Binds the settings that have a single value. The caller reads lists and nested options.</summary>
    /// <returns>The keys that are no settings.</returns>
    public List<IConfigurationSection> Bind<[DynamicallyAccessedMembers(Properties)] T>(
        IConfiguration section,
        T options
    )
        where T : class
    {
        List<IConfigurationSection> unknown = [];
        PropertyInfo[] settings = SettingsOf<T>();
        foreach (IConfigurationSection child in section.GetChildren())
        {
            if (Array.Find(settings, p => p.Name.Equals(child.Key, StringComparison.OrdinalIgnoreCase)) is { } property)
                Bind(child, options, property);
            else
                unknown.Add(child);
        }

        return unknown;
    }

    private static PropertyInfo[] SettingsOf<[DynamicallyAccessedMembers(Properties)] T>() =>
        Array.FindAll(typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance), static p =>
            !p.PropertyType.IsSubclassOf(typeof(Delegate))
            && (!p.PropertyType.IsAbstract || p.PropertyType == typeof(IList<string>))
        );

    private void Bind(IConfigurationSection setting, object options, PropertyInfo property)
    {
        Type type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        IConfigurationSection[] children = [.. setting.GetChildren()];
        if (nodes?.Contains(setting.Path, StringComparer.OrdinalIgnoreCase) == true)
        {
            if (setting.Value is null)
                return;
            children = [];
        }

        if (type == typeof(IList<string>))
        {
            if (Array.Find(children, static item => item.GetChildren().Any()) is { } item)
                Ignored.Add($"{item.Path} is set as a section, but each item of {setting.Path} is a single string.");
        }
        else if (type != typeof(string) && !type.IsValueType)
        {
            if (TypedText.Unpad(setting.Value) is not null)
                Ignored.Add(
                    $"{setting.Path} is a section, and takes no value. Set its settings, as {setting.Path}:NAME."
                );
        }
        else if (children is [var first, ..])
        {
            string kind = type == typeof(string) ? "string" : "value";
            bool hasValue = setting.Value is not null || property.GetValue(options) is not null;
            (hasValue ? Ignored : Problems).Add(
                char.IsAsciiDigit(first.Key.FirstOrDefault())
                    ? $"{setting.Path} is set as a list, but takes a single {kind}."
                    : $"Unknown setting '{first.Path}'. {setting.Path} is no section, and takes a single {kind}."
            );
            if (setting.Value is not null)
                SetValue(setting, options, property, type);
        }
        else
        {
            SetValue(setting, options, property, type);
        }
    }

    private void SetValue(IConfigurationSection setting, object options, PropertyInfo property, Type type)
    {
        string? text = TypedText.Unpad(setting.Value);
        if (type == typeof(string))
        {
            // Texts keep their padding until they are checked, as those from code do.
            property.SetValue(options, setting.Value);
        }
        else if (text is not null)
        {
            if (Parse(TypedText.Clean(text), type) is { } value)
                property.SetValue(options, value);
            else
                Problems.Add($"{setting.Path} is '{SettingText.Show(text)}': expected {Describe(type)}.");
        }
        else if (type != property.PropertyType)
        {
            property.SetValue(options, null);
        }
        else if (type == typeof(bool))
        {
            // As in .NET's binder. With the default instead, Found=${UNSET} would let a voter found a second cluster.
            if (setting.Value is null)
                property.SetValue(options, false);
            else
                Problems.Add($"{setting.Path} is empty: expected {Describe(type)}.");
        }
    }

    private static object? Parse(string text, Type type) =>
        type switch
        {
            { IsEnum: true } => Enum.TryParse(type, text, ignoreCase: true, out object? member) ? member : null,
            _ when type == typeof(bool) => bool.TryParse(text, out bool flag) ? flag : null,
            _ when type == typeof(TimeSpan) => TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time)
                ? time
                : DurationText.Read(text),
            _ when type == typeof(long) => ParseNumber(text),
            _ when type == typeof(int) => ParseNumber(text) is >= int.MinValue and <= int.MaxValue and var number
                ? (int)number
                : null,
            _ => throw new NotSupportedException($"A setting cannot have the type {type}."),
        };

    private static long? ParseNumber(string text)
    {
        // The prefixes for hexadecimal digits that .NET's binder takes.
        int prefix = text switch
        {
            ['#', ..] => 1,
            ['0', 'x' or 'X', ..] or ['&', 'h' or 'H', ..] => 2,
            _ => 0,
        };
        NumberStyles style = prefix > 0 ? NumberStyles.HexNumber : NumberStyles.Integer;
        return long.TryParse(text.AsSpan(prefix), style, CultureInfo.InvariantCulture, out long number) ? number : null;
    }

    private static string Describe(Type type) =>
        type switch
        {
            { IsEnum: true } => string.Join(" or ", Enum.GetNames(type)),
            _ when type == typeof(bool) => "true or false",
            _ when type == typeof(TimeSpan) => "a time with a unit, such as 30s, 500ms or 1m30s, or as 00:00:30",
            _ when type == typeof(int) => "a whole number up to 2147483647, without a unit or separators",
            _ => "a whole number, without a unit or separators",
        };
}
