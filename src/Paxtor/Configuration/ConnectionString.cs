using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// A node's connection string, as the last layer of its configuration section: <c>Quorum=…;Secret=…</c>, or
/// <c>Etcd:Endpoints=…</c>. It selects the engine. No message shows a part of it that may be a secret.
/// </summary>
/// <remarks>
/// The syntax is that of ADO.NET. Its parser drops empty values, though an empty etcd prefix differs from none, and
/// takes a secret without a key for a part of the next key, which an error would then show.
/// </remarks>
internal sealed partial class ConnectionString : ConfigurationProvider
{
    public const string Etcd = "Etcd";

    private const string Quorum = nameof(PaxtorOptions.Quorum);
    private const string Example =
        "'Quorum=n1@a:4700,n2@b:4700,n3@c:4700;SecretFile=/run/secret' or 'Etcd:Endpoints=https://a:2379'";
    private const int MaxLength = 16 * 1024;

    private readonly string source;

    private ConnectionString(string source) => this.source = source;

    /// <summary>Returns the key in the configuration, for the name of the node's options.</summary>
    public static string KeyOf(string name) => $"ConnectionStrings:{(name.Length > 0 ? name : "paxtor")}";

    /// <summary>Returns the section with the connection string on top, and sets the engine that it selects.</summary>
    /// <exception cref="PaxtorConfigurationException">The connection string is wrong.</exception>
    public static IConfiguration Apply(string name, IConfiguration configuration, PaxtorOptions options)
    {
        string key = KeyOf(name);
        if (configuration is not IConfigurationSection section || ConfigurationLayer.RootOf(section) is not { } root)
            return configuration;
        string text = TypedText.Unpad(root[key]) ?? "";
        // The application may have a database with the name of its cluster.
        if (!Voters().IsMatch(text) && !Keys().Matches(text).Any(static m => SelectsEngine(m.Groups["key"].Value)))
        {
            if (name.Length == 0 && (text.Length > 0 || root.GetSection(key).GetChildren().Any()))
                options.Read.Warning =
                    $"Paxtor ignores {key}, which sets no engine. It would look like {Example}. If it names a "
                    + $"PostgreSQL database for Paxtor, {EngineSetting.PostgreSqlRemedy}";
            return configuration;
        }

        if (text.Length > MaxLength)
            throw new PaxtorConfigurationException($"{key} has {text.Length} characters; the limit is {MaxLength}.");
        ConnectionString layer = new(key);
        bool isEtcd = layer.Fill(layer.Parse(text), section);
        layer.CheckKeys(section, isEtcd);
        IConfigurationSection merged = new ConfigurationRoot([new Earlier(root), layer]).GetSection(section.Path);
        EngineSetting.Select(options, isEtcd ? CreateEtcd(key, merged.GetSection(Etcd)) : null);
        options.Read.Connection = key;
        return merged;
    }

    /// <summary>
    /// Undoes <c>Quorum.Add(GetConnectionString("paxtor"))</c>, which programs had to write for earlier versions.
    /// </summary>
    public static void DropRepeatedVoters(PaxtorOptions options)
    {
        if (
            options is { Read.Connection: not null, QuorumOrigin: { } read }
            && Sorted(options.Quorum).SequenceEqual(Sorted([.. read.Entries, .. read.Entries]))
        )
            read.Fill(options.Quorum);

        static IEnumerable<string> Sorted(IEnumerable<string> voters) =>
            SettingText.Split(voters).Order(StringComparer.Ordinal);
    }

    /// <summary>
    /// Ignores an unusable string if the section or the code names a cluster: the program may read the string itself.
    /// Not with <c>single</c> or other servers, where a typing error would put one replica in another cluster.
    /// </summary>
    public static void IgnoreIfUnneeded(PaxtorOptions options)
    {
        bool hasCluster = options.Engine is { } engine
            ? !engine.IsExclusive
            : QuorumSetting.ListsVoters(options.Quorum);
        if (options.Strict || !hasCluster || options.Read.ConnectionError is not { } error)
            return;
        string text = ConfigurationLayer.RootOf(options.Read.Section!)![KeyOf(options.Read.Name)] ?? "";
        string[] used = SettingText.Split(options.Quorum);
        if (text.Length > MaxLength || Servers().Matches(text).Any(named => !used.Contains(named.Value)))
            return;
        options.Read.Tolerated.Add(
            $"{error} The node ignores this connection string. If it is not meant for Paxtor, rename it."
        );
        options.Read.ConnectionError = null;
    }

    public override string ToString() => source;

    /// <summary>Also true for a misspelt key, which must be an error rather than be ignored.</summary>
    private static bool SelectsEngine(string key) =>
        Array.Exists(key.Split([":", "__"], StringSplitOptions.None), static part => IsQuorum(part) || IsOfEtcd(part));

    private static bool IsQuorum(string key) => SettingNames.Distance(key.Split(':')[0], Quorum) <= 2;

    private static bool IsOfEtcd(string key) => key.StartsWith(Etcd, StringComparison.OrdinalIgnoreCase);

    private static bool IsSecret(string key) =>
        key.Equals(nameof(PaxtorOptions.Secret), StringComparison.OrdinalIgnoreCase)
        || key.Equals($"{Etcd}:Password", StringComparison.OrdinalIgnoreCase);

    /// <summary>The engine's package depends on this one. The trimmer keeps a type that a literal names.</summary>
    private static StoreEngine CreateEtcd(string key, IConfigurationSection section) =>
        (StoreEngine?)
            Type.GetType("Paxtor.Etcd.EtcdEngine, Paxtor.Etcd", throwOnError: false)
                ?.GetConstructor([typeof(IConfigurationSection)])
                ?.Invoke([section])
        ?? throw new PaxtorConfigurationException(
            $"{key} selects etcd, but the application lacks that engine. Add the package Paxtor.Etcd."
        );

    /// <summary>Returns the settings. Of two with the same name, the later one counts.</summary>
    private Dictionary<string, string> Parse(string text)
    {
        Dictionary<string, string> settings = new(StringComparer.OrdinalIgnoreCase);
        string added = Voters().IsMatch(text) ? $"{Quorum}=" : "";
        text = added + text;
        for (int at = 0; at < text.Length; )
        {
            if (Setting().Match(text, at) is not { Success: true } setting)
                throw new PaxtorConfigurationException(
                    $"{source} is malformed at character {at - added.Length + 1}. Write it like {Example}, and quote a "
                        + "value that contains ';'."
                );
            at += setting.Length;
            if (!setting.Groups["key"].Success)
                continue;
            string name = setting.Groups["key"].Value.TrimEnd().Replace("__", ":", StringComparison.Ordinal);
            string value = setting.Groups["value"].Value.TrimEnd();
            bool isQuoted = value is ['"' or '\'', _, ..];
            // The error for such a value would show it, with the secret that follows.
            if ((isQuoted ? IsQuorum(name) : !IsSecret(name)) && FurtherSetting().IsMatch(value))
                throw new PaxtorConfigurationException(
                    $"The value of {name} in {source} contains another setting. Separate settings with ';', "
                        + (isQuoted ? "outside the quotes." : "or quote the value.")
                );
            if (isQuoted)
                value = value[1..^1].Replace($"{value[0]}{value[0]}", $"{value[0]}", StringComparison.Ordinal);
            settings[name] = value;
        }

        return settings;
    }

    /// <summary>Takes over the settings, and returns whether they select etcd.</summary>
    private bool Fill(Dictionary<string, string> settings, IConfigurationSection section)
    {
        bool isEtcd = settings.Keys.Any(IsOfEtcd);
        bool hasVoters = settings.Any(static s => IsQuorum(s.Key) && SettingText.Split([s.Value]).Length > 0);
        if (isEtcd && hasVoters)
            throw new PaxtorConfigurationException($"{source} sets both Quorum and etcd. Remove one of them.");
        // Only the connection string says where the cluster is. A node must not fall back on another one.
        if (!isEtcd && !hasVoters)
            throw new PaxtorConfigurationException($"{source} has no voters. Write it like {Example}.");
        // Aspire turns it on for every project, which could otherwise not turn it off.
        if (TypedText.Unpad(section[nameof(PaxtorOptions.SurvivePauses)]) is not null)
            settings.Remove(nameof(PaxtorOptions.SurvivePauses));
        Set(ConfigurationPath.Combine(section.Path, Quorum), "");
        foreach ((string name, string value) in settings)
            Set(ConfigurationPath.Combine(section.Path, name), value);
        return isEtcd;
    }

    private void CheckKeys(IConfigurationSection section, bool isEtcd)
    {
        string hint = isEtcd ? $" The settings of etcd are in {section.Path}:{Etcd}." : "";
        foreach (string key in GetChildKeys([], section.Path))
        {
            if (!SettingNames.IsSetting(key) && !key.Equals(Etcd, StringComparison.OrdinalIgnoreCase))
                throw new PaxtorConfigurationException(
                    $"{source}: {SettingNames.Unknown(section.GetSection(key), SettingNames.Node, hint)}"
                );
        }
    }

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

    /// <summary>A voter, the key of etcd's members, or the key of voters that an unset variable has omitted.</summary>
    [GeneratedRegex(
        """(?<=^|[\s=,;"'])([\w.-]+@[^/;,@\s]+:[0-9]+|Etcd(:|__)Endpoints|Quorum\s*=\s*(;|$))""",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex Servers();

    /// <summary>The layers below the connection string. The base class takes an empty value for none.</summary>
    private sealed class Earlier(IConfigurationRoot root)
        : ChainedConfigurationProvider(new ChainedConfigurationSource { Configuration = root }),
            IConfigurationProvider
    {
        bool IConfigurationProvider.TryGet(string key, out string? value) => (value = root[key]) is not null;
    }
}
