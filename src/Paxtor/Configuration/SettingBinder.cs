using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// Copies settings into the public properties of options, for the host, the engines and the command. .NET's binder
/// ignores unknown keys, knows no units of time, merges lists by index, and does not work in a trimmed program.
/// </summary>
/// <remarks>
/// Nested options, such as <c>Locks</c>, need a call of their own: the trimmer keeps the properties only of a class
/// that is a type argument here.
/// </remarks>
/// <param name="findings">Receives the mistakes.</param>
/// <param name="nodeSections">The paths of the sections of named nodes, which may have the name of a setting.</param>
internal sealed class SettingBinder(SettingFindings findings, IEnumerable<string>? nodeSections = null)
{
    public const DynamicallyAccessedMemberTypes Properties = DynamicallyAccessedMemberTypes.PublicProperties;

    /// <summary>Binds a section in which an unknown key is an error. The hint ends such an error.</summary>
    /// <exception cref="PaxtorConfigurationException">The layers of a list are ambiguous.</exception>
    public void Bind<[DynamicallyAccessedMembers(Properties)] T>(IConfiguration section, T options, string hint = "")
        where T : class
    {
        foreach (IConfigurationSection unknown in BindKnown(section, options))
            findings.Errors.Add(SettingNames.ExplainUnknown<T>(unknown, hint));
    }

    /// <summary>Binds a section, and returns its unknown keys.</summary>
    /// <exception cref="PaxtorConfigurationException">The layers of a list are ambiguous.</exception>
    public List<IConfigurationSection> BindKnown<[DynamicallyAccessedMembers(Properties)] T>(
        IConfiguration section,
        T options
    )
        where T : class
    {
        List<IConfigurationSection> unknown = [];
        PropertyInfo[] settings = SettingNames.PropertiesOf<T>();
        foreach (IConfigurationSection key in section.GetChildren())
        {
            PropertyInfo? property = Array.Find(settings, p =>
                p.Name.Equals(key.Key, StringComparison.OrdinalIgnoreCase)
            );
            if (property is null)
                unknown.Add(key);
            else
                BindKey(key, options, property);
        }

        foreach (PropertyInfo list in settings.Where(IsList))
            SetList(options, list, LayeredList.Read(section, list.Name));
        return unknown;
    }

    /// <summary>Sets a list, whose property must return a <see cref="SettingList"/>. Null changes nothing.</summary>
    public static void SetList(object options, PropertyInfo property, SettingOrigin? value)
    {
        SettingList list = (SettingList)property.GetValue(options)!;
        // An empty setting does not remove what code, or an earlier AddPaxtor, has put into the list.
        if (value is not null && (value.Entries.Count > 0 || list.Count == 0))
            list.Load(value);
    }

    /// <summary>Sets a single value from its text. An error calls the setting <paramref name="path"/>.</summary>
    public void SetValue(object options, PropertyInfo property, string path, string? text)
    {
        Type type = ValueTypeOf(property);
        if (type == typeof(string))
        {
            // The rules remove the padding, since strings from code can have some too.
            property.SetValue(options, text);
            return;
        }

        string? unpadded = TypedText.Unpad(text);
        if (unpadded is null)
        {
            SetBlank(options, property, path, isNull: text is null);
            return;
        }

        object? value = SettingParser.Parse(unpadded, type);
        if (value is null)
            findings.Errors.Add(
                $"{path} is '{SettingText.Show(unpadded)}': expected {SettingParser.Describe(type)}."
                    + TypedText.Hint(unpadded)
            );
        else
            property.SetValue(options, value);
    }

    private static bool IsList(PropertyInfo property) => property.PropertyType == typeof(IList<string>);

    private static Type ValueTypeOf(PropertyInfo property) =>
        Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;

    /// <summary>Checks that a key has the shape of its property, and sets that if it is a single value.</summary>
    private void BindKey(IConfigurationSection key, object options, PropertyInfo property)
    {
        // With AddPaxtor("zone"), the keys below Paxtor:Zone belong to that node, and only its value is the setting.
        bool isNodeSection = nodeSections?.Contains(key.Path, StringComparer.OrdinalIgnoreCase) == true;
        if (isNodeSection && key.Value is null)
            return;
        IConfigurationSection[] children = isNodeSection ? [] : [.. key.GetChildren()];

        bool isSingleValue = property.PropertyType == typeof(string) || property.PropertyType.IsValueType;
        if (isSingleValue)
        {
            if (children.Length > 0)
                findings.Errors.Add(ExplainChildOfValue(key, children[0], property));
            if (children.Length == 0 || key.Value is not null)
                SetValue(options, property, key.Path, key.Value);
        }
        else if (IsList(property))
        {
            IConfigurationSection? item = Array.Find(children, static child => child.GetChildren().Any());
            if (item is not null)
                findings.Errors.Add(
                    $"{item.Path} is set as a section, but each item of {key.Path} is a single string."
                );
        }
        else if (SettingText.IsSet(key.Value))
        {
            findings.Errors.Add($"{key.Path} is a section, and takes no value. Set its settings, as {key.Path}:NAME.");
        }
    }

    private static string ExplainChildOfValue(
        IConfigurationSection key,
        IConfigurationSection child,
        PropertyInfo property
    )
    {
        string kind = property.PropertyType == typeof(string) ? "string" : "value";
        bool isIndex = char.IsAsciiDigit(child.Key.FirstOrDefault());
        return isIndex
            ? $"{key.Path} is set as a list, but takes a single {kind}."
            : $"Unknown setting '{SettingText.Show(child.Path)}'. Remove it: {key.Path} is no section, and takes a "
                + $"single {kind}.";
    }

    /// <summary>A blank value clears a nullable setting, and leaves a time, number or choice unchanged.</summary>
    private void SetBlank(object options, PropertyInfo property, string path, bool isNull)
    {
        if (Nullable.GetUnderlyingType(property.PropertyType) is not null)
        {
            property.SetValue(options, null);
        }
        else if (property.PropertyType == typeof(bool))
        {
            // As in .NET's binder. With the default instead, Found=${UNSET} would bootstrap a second cluster.
            if (isNull)
                property.SetValue(options, false);
            else
                findings.Errors.Add($"{path} is empty: expected {SettingParser.Describe(typeof(bool))}.");
        }
    }
}
