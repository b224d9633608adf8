using Microsoft.Extensions.Configuration;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Knows the settings of a node, and suggests one for a name that is unknown.</summary>
internal static class SettingNames
{
    public static readonly IReadOnlyList<string> Node = SettingBinder.NamesOf<PaxtorOptions>();

    private static readonly string[] OnlyInCode =
    [
        nameof(PaxtorOptions.Engine),
        nameof(PaxtorOptions.OnFatal),
        nameof(ProcessOptions.Serializer),
    ];

    /// <summary>The settings of the first release. A later one must not take a name that a node may have.</summary>
    private static readonly string[] Reserved = (
        "Name Cluster Listen Advertise Quorum DataDirectory Durability Secret SecretFile CertificateFile "
        + "CertificateKeyFile AuthorityFile SessionTimeToLive SessionRenewal SessionMargin Heartbeat ElectionTimeout "
        + "RequestTimeout Locks Processes StopTimeout"
    ).Split(' ');

    public static bool IsReserved(string name) => Reserved.Contains(name, StringComparer.OrdinalIgnoreCase);

    public static bool IsSetting(string name) => Node.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the error for a key that is no setting.</summary>
    /// <param name="key">The key.</param>
    /// <param name="settings">The settings of its section.</param>
    /// <param name="otherwise">Is added if no setting is similar.</param>
    public static string Unknown(IConfigurationSection key, IReadOnlyList<string> settings, string otherwise = "")
    {
        string remedy =
            OnlyInCode.Contains(key.Key, StringComparer.OrdinalIgnoreCase) ? "It can be set only in code."
            : Nearest(key.Key, settings) is { } meant ? $"Did you mean '{meant}'?"
            : Misplaced(key.Key) is { } place ? $"Did you mean '{place}'?"
            : $"Valid settings: {string.Join(", ", settings)}.{otherwise}";
        return $"Unknown setting '{SettingText.Show(key.Path)}'. {remedy}";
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
                int same = char.ToUpperInvariant(a[i - 1]) == char.ToUpperInvariant(b[j - 1]) ? 0 : 1;
                (diagonal, row[j]) = (row[j], Math.Min(Math.Min(row[j], row[j - 1]) + 1, diagonal + same));
            }
        }

        return row[^1];
    }

    /// <summary>Returns the path of a setting that is in another section, or has a wrong separator.</summary>
    private static string? Misplaced(string name)
    {
        string[] paths =
        [
            .. Node,
            .. SettingBinder.NamesOf<LockServiceOptions>().Select(static n => $"{nameof(PaxtorOptions.Locks)}:{n}"),
            .. SettingBinder.NamesOf<ProcessOptions>().Select(static n => $"{nameof(PaxtorOptions.Processes)}:{n}"),
        ];
        string last = name.Split('.', '_')[^1];
        if (last.StartsWith(nameof(ConnectionString), StringComparison.OrdinalIgnoreCase))
            return ConnectionString.KeyOf("");
        return Array.Find(paths, p => p.Split(':')[^1].Equals(last, StringComparison.OrdinalIgnoreCase)) is { } path
            ? $"{PaxtorOptions.SectionName}:{path}"
            : null;
    }
}
