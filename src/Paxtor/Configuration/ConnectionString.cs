using Microsoft.Extensions.Configuration;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// A node's connection string, as the last layer of its configuration section: <c>Quorum=…;Secret=…</c>, or
/// <c>Etcd:Endpoints=…</c>. It selects the engine. No message shows a part of it that may be a secret.
/// </summary>
internal sealed class ConnectionString : ConfigurationProvider
{
    private const string Etcd = ConnectionStringSyntax.Etcd;
    private const string Example = ConnectionStringSyntax.Example;

    private readonly string source;

    private ConnectionString(string source) => this.source = source;

    /// <summary>Returns the key in the configuration, for the name of the node's options.</summary>
    public static string KeyOf(string name) => $"ConnectionStrings:{(name.Length > 0 ? name : "paxtor")}";

    /// <summary>Returns the section with the connection string on top, and sets the engine that it selects.</summary>
    /// <exception cref="PaxtorConfigurationException">The connection string is wrong.</exception>
    public static IConfiguration Apply(string name, IConfiguration configuration, PaxtorOptions options)
    {
        string key = KeyOf(name);
        IConfigurationSection? section = configuration as IConfigurationSection;
        IConfigurationRoot? root = ConfigurationLayer.RootOf(section);
        if (section is null || root is null)
            return configuration;
        string text = TypedText.Unpad(root[key]) ?? "";
        if (!ConnectionStringSyntax.SelectsEngine(text))
        {
            // A named node does not warn, since the application may have a database with the name of its cluster.
            bool exists = text.Length > 0 || root.GetSection(key).GetChildren().Any();
            if (exists && name.Length == 0)
                options.Sources.ConnectionWarning =
                    $"Paxtor ignores {key}, which sets no engine. It would look like {Example}. If it names a "
                    + $"PostgreSQL database for Paxtor, {EngineSetting.PostgreSqlRemedy}";
            return configuration;
        }

        Dictionary<string, string> settings = ConnectionStringSyntax.Parse(text, key);
        bool isEtcd = settings.Keys.Any(ConnectionStringSyntax.IsEtcdKey);
        ConnectionString layer = new(key);
        layer.RequireOneEngine(settings, isEtcd);
        layer.Fill(settings, section);
        layer.RefuseUnknownKeys(section, isEtcd);
        IConfigurationSection merged = new ConfigurationRoot([new LowerLayers(root), layer]).GetSection(section.Path);
        EngineSetting.Select(options, isEtcd ? CreateEtcd(key, merged.GetSection(Etcd)) : null);
        options.Sources.ConnectionKey = key;
        return merged;
    }

    public override string ToString() => source;

    /// <summary>The engine's package depends on this one. The trimmer keeps a type that a literal names.</summary>
    private static StoreEngine CreateEtcd(string key, IConfigurationSection section) =>
        (StoreEngine?)
            Type.GetType("Paxtor.Etcd.EtcdEngine, Paxtor.Etcd", throwOnError: false)
                ?.GetConstructor([typeof(IConfigurationSection)])
                ?.Invoke([section])
        ?? throw new PaxtorConfigurationException(
            $"{key} selects etcd, but the application lacks that engine. Add the package Paxtor.Etcd."
        );

    private void RequireOneEngine(Dictionary<string, string> settings, bool isEtcd)
    {
        bool hasVoters = settings.Any(static s =>
            ConnectionStringSyntax.IsQuorumKey(s.Key) && SettingText.Split([s.Value]).Length > 0
        );
        if (isEtcd && hasVoters)
            throw new PaxtorConfigurationException($"{source} sets both Quorum and etcd. Remove one of them.");
        // Only the connection string says where the cluster is. A node must not fall back on another one.
        if (!isEtcd && !hasVoters)
            throw new PaxtorConfigurationException($"{source} has no voters. Write it like {Example}.");
    }

    private void Fill(Dictionary<string, string> settings, IConfigurationSection section)
    {
        // Aspire turns it on for every project, which could otherwise not turn it off.
        if (SettingText.IsSet(section[nameof(PaxtorOptions.SurvivePauses)]))
            settings.Remove(nameof(PaxtorOptions.SurvivePauses));
        // Hides the voters of the section, which would conflict with etcd.
        Set(ConfigurationPath.Combine(section.Path, nameof(PaxtorOptions.Quorum)), "");
        foreach ((string name, string value) in settings)
            Set(ConfigurationPath.Combine(section.Path, name), value);
    }

    private void RefuseUnknownKeys(IConfigurationSection section, bool isEtcd)
    {
        string hint = isEtcd ? $" The settings of etcd are in {section.Path}:{Etcd}." : "";
        string[] known = [.. SettingNames.Of<PaxtorOptions>(), Etcd];
        foreach (string key in GetChildKeys([], section.Path))
        {
            if (!known.Contains(key, StringComparer.OrdinalIgnoreCase))
                throw new PaxtorConfigurationException(
                    $"{source}: {SettingNames.ExplainUnknown<PaxtorOptions>(section.GetSection(key), hint)}"
                );
        }
    }

    /// <summary>The layers below the connection string. The base class takes an empty value for none.</summary>
    private sealed class LowerLayers(IConfigurationRoot root)
        : ChainedConfigurationProvider(new ChainedConfigurationSource { Configuration = root }),
            IConfigurationProvider
    {
        bool IConfigurationProvider.TryGet(string key, out string? value)
        {
            value = root[key];
            return value is not null;
        }
    }
}
