using System.Data.Common;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// A node's connection string, as the last layer of its configuration section: <c>Quorum=…;Secret=…</c>, or
/// <c>Etcd:Endpoints=…</c>. It selects the engine.
/// </summary>
internal sealed partial class ConnectionString : ConfigurationProvider, IConfigurationSource
{
    public const string Etcd = "Etcd";

    private const string Quorum = nameof(PaxtorOptions.Quorum);
    private const string Example =
        "'Quorum=n1@a:4700,n2@b:4700,n3@c:4700;SecretFile=/run/secret' or 'Etcd:Endpoints=https://a:2379'";
    private const int MaxLength = 16 * 1024;

    private readonly string origin;

    private ConnectionString(string key) => origin = key;

    /// <summary>Returns the key in the configuration, for the name of the node's options.</summary>
    public static string KeyOf(string name) => $"ConnectionStrings:{(name.Length > 0 ? name : "paxtor")}";

    /// <summary>Returns the section with the connection string on top, and sets the engine that it selects.</summary>
    /// <exception cref="PaxtorConfigurationException">The connection string is wrong.</exception>
    public static IConfiguration Apply(string name, IConfiguration configuration, PaxtorOptions options)
    {
        string key = KeyOf(name);
        if (
            configuration is not IConfigurationSection section
            || ConfigurationLayer.RootOf(section) is not { } root
            || SettingText.Clean(root[key]) is not { } text
        )
            return configuration;
        if (text.Length > MaxLength)
            throw new PaxtorConfigurationException($"{key} has {text.Length} characters; the limit is {MaxLength}.");
        if (Voters().IsMatch(text))
            text = $"{Quorum}={text}";
        // The application may have a database with the name of its cluster.
        if (!Keys().Matches(text).Any(static m => SelectsEngine(m.Groups["key"].Value)))
        {
            if (name.Length == 0)
                options.Read.Warning = $"Paxtor ignores {key}, which sets no engine. It would look like {Example}.";
            return configuration;
        }

        ConnectionString layer = new(key);
        bool isEtcd = layer.Parse(text, section.Path);
        IConfigurationSection merged = new ConfigurationBuilder()
            .AddConfiguration(root)
            .Add(layer)
            .Build()
            .GetSection(section.Path);
        options.Read.Connection = key;
        options.Engine = isEtcd ? CreateEtcd(key, merged.GetSection(Etcd)) : null;
        return merged;
    }

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    public override string ToString() => origin;

    /// <summary>Also true for a misspelt key, which must be an error rather than be ignored.</summary>
    private static bool SelectsEngine(string key) => SettingNames.Distance(key, Quorum) <= 2 || IsOfEtcd(key);

    private static bool IsOfEtcd(string key) => key.StartsWith(Etcd, StringComparison.OrdinalIgnoreCase);

    /// <summary>The engine's package depends on this one. The trimmer keeps a type that a literal names.</summary>
    private static StoreEngine CreateEtcd(string key, IConfigurationSection section) =>
        (StoreEngine?)
            Type.GetType("Paxtor.Etcd.EtcdEngine, Paxtor.Etcd", throwOnError: false)
                ?.GetConstructor([typeof(IConfigurationSection)])
                ?.Invoke([section])
        ?? throw new PaxtorConfigurationException(
            $"{key} selects etcd, but the application lacks that engine. Add the package Paxtor.Etcd."
        );

    /// <summary>Reads the settings, and returns whether they select etcd.</summary>
    private bool Parse(string text, string section)
    {
        DbConnectionStringBuilder settings = [];
        try
        {
            settings.ConnectionString = text;
        }
        catch (ArgumentException e)
        {
            // Its message has the position, and not the text with its secret.
            throw new PaxtorConfigurationException(
                $"{origin} is malformed. {e.Message} Write it like {Example}, and quote a value that contains ';'.",
                e
            );
        }

        string[] names = [.. settings.Keys.Cast<string>()];
        bool isEtcd = Array.Exists(names, IsOfEtcd);
        if (isEtcd && settings.ContainsKey(Quorum))
            throw new PaxtorConfigurationException($"{origin} sets both Quorum and etcd. Remove one of them.");
        // Only the connection string says where the cluster is. A node must not fall back on another one.
        if (!isEtcd && !names.Any(SelectsEngine))
            throw new PaxtorConfigurationException($"{origin} has no voters. Write it like {Example}.");
        Set(ConfigurationPath.Combine(section, Quorum), "");
        foreach (string name in names)
            Set(
                ConfigurationPath.Combine(section, name.Replace("__", ":", StringComparison.Ordinal)),
                (string)settings[name]
            );
        return isEtcd;
    }

    [GeneratedRegex(@"(^|;)\s*(?<key>[\w:.]{1,64})\s*=", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Keys();

    /// <summary>The voters without the key <c>Quorum</c>, at the start.</summary>
    [GeneratedRegex(
        @"^(single|[\w.-]+@[^/;,@]+:[0-9]+)\s*($|[,;])",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex Voters();
}
