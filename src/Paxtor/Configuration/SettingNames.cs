using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Derives the settings from the properties of options, and explains keys that match none.</summary>
internal static class SettingNames
{
    /// <summary>The settings of the first release. A later one must not take a name that a node may have.</summary>
    private static readonly string[] Reserved = (
        "Name Cluster Listen Advertise Quorum DataDirectory Durability Secret SecretFile CertificateFile "
        + "CertificateKeyFile AuthorityFile SessionTimeToLive SessionRenewal SessionMargin Heartbeat ElectionTimeout "
        + "RequestTimeout Locks Processes StopTimeout"
    ).Split(' ');

    public static bool IsReserved(string name) => Reserved.Contains(name, StringComparer.OrdinalIgnoreCase);

    public static string[] Of<[DynamicallyAccessedMembers(SettingBinder.Properties)] T>() =>
        Array.ConvertAll(PropertiesOf<T>(), static property => property.Name);

    /// <summary>Returns the properties that are settings.</summary>
    public static PropertyInfo[] PropertiesOf<[DynamicallyAccessedMembers(SettingBinder.Properties)] T>() =>
        Array.FindAll(typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance), IsSetting);

    /// <summary>Returns the error for an unknown key in the section of <typeparamref name="T"/>.</summary>
    /// <param name="key">The key that matches no setting.</param>
    /// <param name="hint">Ends the error if no setting is similar.</param>
    /// <param name="otherKeys">Further keys that are valid in that section.</param>
    public static string ExplainUnknown<[DynamicallyAccessedMembers(SettingBinder.Properties)] T>(
        IConfigurationSection key,
        string hint,
        params string[] otherKeys
    )
    {
        string error = $"Unknown setting '{SettingText.Show(key.Path)}'.";
        // The key may also be in the wrong section, as Paxtor:Serializer is.
        if (
            IsOnlyForCode<T>(key.Key)
            || IsOnlyForCode<PaxtorOptions>(key.Key)
            || IsOnlyForCode<ProcessOptions>(key.Key)
        )
            return $"{error} It can be set only in code.";
        string[] valid = [.. Of<T>(), .. otherKeys];
        string? meant = Nearest(key.Key, valid) ?? FindElsewhere(key.Key);
        return meant is null
            ? $"{error} Remove it, or correct its name. Valid settings: {string.Join(", ", valid)}.{hint}"
            : $"{error} Did you mean '{meant}'?";
    }

    /// <summary>Returns the most similar setting, or null.</summary>
    public static string? Nearest(string name, IReadOnlyList<string> settings)
    {
        (string? nearest, int distance) = settings.Select(s => (s, Distance(name, s))).MinBy(static p => p.Item2);
        return distance <= Math.Max(2, name.Length / 3) ? nearest : null;
    }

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
                int cost = char.ToUpperInvariant(a[i - 1]) == char.ToUpperInvariant(b[j - 1]) ? 0 : 1;
                int above = row[j];
                row[j] = Math.Min(Math.Min(above, row[j - 1]) + 1, diagonal + cost);
                diagonal = above;
            }
        }

        return row[^1];
    }

    /// <summary>Returns the path of a setting that is in another section, or has a wrong separator.</summary>
    private static string? FindElsewhere(string name)
    {
        string[] paths =
        [
            .. Of<PaxtorOptions>(),
            .. Of<LockServiceOptions>().Select(static n => $"{nameof(PaxtorOptions.Locks)}:{n}"),
            .. Of<ProcessOptions>().Select(static n => $"{nameof(PaxtorOptions.Processes)}:{n}"),
        ];
        string last = name.Split('.', '_')[^1];
        if (last.StartsWith(nameof(ConnectionString), StringComparison.OrdinalIgnoreCase))
            return ConnectionString.KeyOf("");
        string? path = Array.Find(paths, p => p.Split(':')[^1].Equals(last, StringComparison.OrdinalIgnoreCase));
        return path is null ? null : $"{PaxtorOptions.SectionName}:{path}";
    }

    /// <summary>No text can stand for a callback, or for an abstract type such as an engine or a serializer.</summary>
    private static bool IsSetting(PropertyInfo property)
    {
        Type type = property.PropertyType;
        return type == typeof(IList<string>) || !(type.IsAbstract || type.IsSubclassOf(typeof(Delegate)));
    }

    private static bool IsOnlyForCode<[DynamicallyAccessedMembers(SettingBinder.Properties)] T>(string name) =>
        Array.Exists(typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance), property =>
            !IsSetting(property) && property.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
        );
}
