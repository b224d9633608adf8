using System.Text.RegularExpressions;

namespace Paxtor.Hosting;

/// <summary>Splits a node's connection string into settings. No error shows a part that may be a secret.</summary>
/// <remarks>
/// The syntax is that of ADO.NET. Its parser drops empty values, though an empty etcd prefix differs from none, and
/// takes a secret without a key for a part of the next key, which an error would then show.
/// </remarks>
internal static partial class ConnectionStringSyntax
{
    public const string Etcd = "Etcd";
    public const string Example =
        "'Quorum=n1@a:4700,n2@b:4700,n3@c:4700;SecretFile=/run/secret' or 'Etcd:Endpoints=https://a:2379'";

    private const string Quorum = nameof(PaxtorOptions.Quorum);
    private const int MaxLength = 16 * 1024;

    /// <summary>Whether a text is meant to name voters or etcd, even if it is malformed.</summary>
    public static bool SelectsEngine(string text)
    {
        IEnumerable<string> keyParts = Keys()
            .Matches(text)
            .SelectMany(static match => match.Groups["key"].Value.Split([":", "__"], StringSplitOptions.None));
        return Voters().IsMatch(text) || keyParts.Any(static part => IsQuorumKey(part) || IsEtcdKey(part));
    }

    /// <summary>Also true for a misspelt key, which must be an error rather than be ignored.</summary>
    public static bool IsQuorumKey(string key) => SettingNames.Distance(key.Split(':')[0], Quorum) <= 2;

    public static bool IsEtcdKey(string key) => key.StartsWith(Etcd, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the settings. Of two with the same name, the later one counts.</summary>
    /// <exception cref="PaxtorConfigurationException">The text is malformed. The error names the source.</exception>
    public static Dictionary<string, string> Parse(string text, string source)
    {
        if (text.Length > MaxLength)
            throw new PaxtorConfigurationException($"{source} has {text.Length} characters; the limit is {MaxLength}.");
        Dictionary<string, string> settings = new(StringComparer.OrdinalIgnoreCase);
        string impliedKey = Voters().IsMatch(text) ? $"{Quorum}=" : "";
        text = impliedKey + text;
        int position = 0;
        while (position < text.Length)
        {
            Match setting = Setting().Match(text, position);
            if (!setting.Success)
                throw new PaxtorConfigurationException(
                    $"{source} is malformed at character {position - impliedKey.Length + 1}. Write it like {Example}, "
                        + "and quote a value that contains ';'."
                );
            position += setting.Length;
            if (!setting.Groups["key"].Success)
                continue;
            string key = setting.Groups["key"].Value.TrimEnd().Replace("__", ":", StringComparison.Ordinal);
            settings[key] = ReadValue(key, setting.Groups["value"].Value.TrimEnd(), source);
        }

        return settings;
    }

    private static string ReadValue(string key, string value, string source)
    {
        bool isQuoted = value.Length >= 2 && value[0] is '"' or '\'';
        // With 'Quorum=a@b:1 Secret=…', the error about the malformed voter would show the secret.
        bool mayContainAnything = isQuoted ? !IsQuorumKey(key) : IsSecret(key);
        if (!mayContainAnything && FurtherSetting().IsMatch(value))
            throw new PaxtorConfigurationException(
                $"The value of {key} in {source} contains another setting. Separate settings with ';', "
                    + (isQuoted ? "outside the quotes." : "or quote the value.")
            );
        if (!isQuoted)
            return value;
        string quote = value[..1];
        return value[1..^1].Replace(quote + quote, quote, StringComparison.Ordinal);
    }

    private static bool IsSecret(string key) =>
        key.Equals(nameof(PaxtorOptions.Secret), StringComparison.OrdinalIgnoreCase)
        || key.Equals($"{Etcd}:Password", StringComparison.OrdinalIgnoreCase);

    /// <summary>The next setting with its semicolon, or a semicolon alone.</summary>
    [GeneratedRegex(
        """
            \G (?>\s*)
            (
                (?<key>[\w:. -]{1,64}) (?>\s*) = (?>\s*)
                (?<value> "([^"]|"")*" | '([^']|'')*' | (?!["'])(?>[^;]*) ) (?>\s*)
            )?
            (;|\z)
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Setting();

    /// <summary>The keys, also after a wrong separator.</summary>
    [GeneratedRegex(@"(^|[\s;,&])(?<key>[\w:.]{1,64})(?>\s*)=", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Keys();

    [GeneratedRegex(@"[\s,&;][\w:]{1,64}(?>\s*)=", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex FurtherSetting();

    /// <summary>The voters without the key <c>Quorum</c>, at the start.</summary>
    [GeneratedRegex(
        @"^(single|[\w.-]+@[^/;,@]+:[0-9]+)\s*($|[,;])",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex Voters();
}
