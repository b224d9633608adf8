using System.CommandLine;
using Microsoft.Extensions.Configuration;
using Npgsql;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.PostgreSql;
using Paxtor.Quorum.Storage;

namespace Paxtor.Cli.Connecting;

/// <summary>
/// Finds the cluster of the application in the working directory, and makes its settings the lowest of the
/// <see cref="CommandSources"/>. It takes only what a client needs to connect, and not the node's name or directory.
/// </summary>
internal sealed class ProjectSettings
{
    private readonly CommandSources sources;
    private readonly ProjectFolder folder = new();

    /// <summary>The name that the application passes to <c>AddPaxtor</c>. Empty for its default node.</summary>
    private readonly string nodeName;
    private readonly IConfigurationSection section;
    private readonly string? connectionString;

    /// <summary>The section with the connection string on top.</summary>
    private readonly IConfiguration settings;
    private readonly string? voters;
    private readonly string? etcdEndpoints;

    /// <summary>A running node overrides the files, since code or a launch profile may have done so.</summary>
    private readonly DevelopmentPort? running;

    private ProjectSettings(CommandSources sources)
    {
        this.sources = sources;
        string? cluster = sources.Read(CommandSettings.Cluster);
        nodeName = FindNodeName(folder.Configuration, cluster);
        section = folder.Configuration.GetSection($"Paxtor:{nodeName}".TrimEnd(':'));
        connectionString = folder.Configuration[ConnectionString.KeyOf(nodeName)];
        settings = ConnectionString.Apply(nodeName, section, new PaxtorOptions());
        voters = ReadList("Quorum");
        etcdEndpoints = ReadList("Etcd:Endpoints");
        running = folder.IsDevelopment ? FindRunning(cluster) : null;
    }

    /// <summary>Whether the application has run here as a one-node cluster.</summary>
    private bool HasRun => folder.IsDevelopment && folder.DataDirectories.Length > 0;

    /// <summary>
    /// Returns a command's sources, with the application unless a flag or variable says where the cluster is. Only for
    /// a command that needs a cluster: any other would join one unasked, or fail over settings that it does not use.
    /// </summary>
    public static CommandSources Load(ParseResult parsed)
    {
        CommandSources given = new(parsed);
        bool isClusterGiven =
            given.IsSet(CommandSettings.Quorum)
            || given.IsSet(CommandSettings.EtcdEndpoints)
            || given.IsSet(CommandSettings.PostgresConnection)
            || (given.Offers(CommandSettings.Data) && given.IsSet(CommandSettings.Data));
        if (!isClusterGiven)
            new ProjectSettings(given).AddToSources();
        return given;
    }

    /// <summary><c>--cluster orders</c> means the node of <c>AddPaxtor("orders")</c>, if that has settings.</summary>
    private static string FindNodeName(ConfigurationManager root, string? cluster)
    {
        if (cluster is null || cluster == root["Paxtor:Cluster"])
            return "";
        // ConnectionStrings:paxtor belongs to the default node.
        bool hasConnectionString = cluster != "paxtor" && root.GetConnectionString(cluster) is not null;
        return hasConnectionString || root.GetSection($"Paxtor:{cluster}").Exists() ? cluster : "";
    }

    private void AddToSources()
    {
        bool hasApplication = HasRun || folder.Sources.Count > 0 || section.Exists() || connectionString is not null;
        if (!hasApplication)
            return;
        string? engine = EngineOptions.ReadName(sources) ?? DetectEngine();
        // EngineOptions reports a misspelt engine. Given the application's voters, it would use those instead.
        if (engine is not null && !EngineOptions.IsKnown(engine))
            return;

        Output.Warn($"using the application's settings: {string.Join(", ", [.. folder.Sources, "the environment"])}.");
        sources.SetFromApplication(CommandSettings.Engine, engine);
        sources.SetFromApplication(CommandSettings.Cluster, running?.Cluster ?? settings["Cluster"]);
        string? refusal = EmbeddedOnly.Check([sources.Parsed.Tokens[0].Value], sources);
        if (refusal is not null)
            throw new PaxtorConfigurationException(refusal);

        AddCredential();
        if (engine == EngineOptions.Etcd)
            AddEtcd();
        else if (engine == EngineOptions.Postgres)
            AddPostgres();
        else
            AddVoters();
    }

    private string? DetectEngine()
    {
        if (running is not null || voters is not null)
            return EngineOptions.Quorum;
        if (etcdEndpoints is not null)
            return EngineOptions.Etcd;
        if (section.GetSection(EngineSources.SectionKey).Exists() || ConnectionText.IsOfPostgreSql(connectionString))
            return EngineOptions.Postgres;
        // Code alone can select PostgreSQL. But an application that has run as a voter uses the package for fencing.
        bool hasPackage = folder.Project.Contains("Paxtor.PostgreSql", StringComparison.Ordinal);
        return hasPackage && !HasRun ? EngineOptions.Postgres : null;
    }

    /// <summary>The user's credential replaces the application's as a whole: a secret excludes a certificate.</summary>
    private void AddCredential()
    {
        CommandSetting[] credentials =
        [
            CommandSettings.Secret,
            CommandSettings.SecretFile,
            CommandSettings.Certificate,
        ];
        if (!credentials.Any(sources.IsSet))
            Copy(settings, [.. credentials, CommandSettings.CertificateKey]);
        if (sources.IsSet(CommandSettings.Certificate))
            Copy(settings, [CommandSettings.Authority, CommandSettings.Revocations]);
    }

    private void AddEtcd()
    {
        bool hasOwnPassword = sources.IsSet(CommandSettings.EtcdPassword);
        Copy(settings.GetSection(ConnectionStringSyntax.Etcd), CommandSettings.OfEtcd);
        sources.SetFromApplication(CommandSettings.EtcdEndpoints, etcdEndpoints);
        // The application's file would take precedence over the user's password.
        if (hasOwnPassword)
            sources.SetFromApplication(CommandSettings.EtcdPasswordFile, null);
    }

    private void AddPostgres()
    {
        EngineChoice choice = new EngineSources(new SettingSources { Name = nodeName, Section = section }).Read();
        // The password is passed separately, since --postgres-password-file would conflict with one in the string.
        NpgsqlConnectionStringBuilder keywords = new(choice.Database.Keywords.ConnectionString) { Password = null };
        sources.SetFromApplication(CommandSettings.PostgresConnection, keywords.ConnectionString);
        sources.SetFromApplication(CommandSettings.PostgresPassword, choice.ReadPassword());
        sources.SetFromApplication(CommandSettings.PostgresSchema, choice.Schema);
    }

    private void AddVoters()
    {
        if (running is not null)
        {
            sources.SetFromApplication(CommandSettings.Quorum, AsVoter(running.Node, running.Endpoint));
            sources.DevelopmentSecret = TypedText.Unpad(running.Secret);
        }
        else if (QuorumSetting.ListsVoters([voters]))
        {
            sources.SetFromApplication(CommandSettings.Quorum, voters);
        }
        else if (HasRun || voters is not null || settings["Listen"] is not null)
        {
            sources.SetFromApplication(CommandSettings.Quorum, ReadSingleVoter());
        }
    }

    private void Copy(IConfiguration from, CommandSetting[] copied)
    {
        const string Suffix = "File";
        foreach (CommandSetting setting in copied)
        {
            string key = setting.Property!;
            // The command also accepts a key that is spelt like its flag, such as Certificate for CertificateFile.
            bool hasShortKey =
                key.EndsWith(Suffix, StringComparison.Ordinal)
                && setting.Flag?.EndsWith(Suffix, StringComparison.OrdinalIgnoreCase) == false;
            string? underShortKey = hasShortKey ? from[key[..^Suffix.Length]] : null;
            sources.SetFromApplication(setting, underShortKey ?? from[key]);
        }
    }

    private string? ReadList(string key) =>
        TypedText.Unpad(string.Join(',', LayeredList.Read(settings, key)?.Entries ?? []));

    private DevelopmentPort? FindRunning(string? cluster)
    {
        string own = TypedText.Unpad(settings["DataDirectory"]) ?? Path.Join(DevelopmentDefaults.Folder, "data");
        string wanted = cluster ?? settings["Cluster"] ?? "paxtor";
        foreach (string directory in folder.DataDirectories.Prepend(own))
        {
            DevelopmentPort? port = DevelopmentPort.Find(directory);
            // Code may have named the cluster, so without --cluster any name will do in the node's own directory.
            bool acceptsAnyCluster = cluster is null && directory == own;
            if (port is not null && (acceptsAnyCluster || port.Cluster == wanted))
            {
                folder.Sources.Add(directory);
                return port;
            }
        }

        return null;
    }

    private string ReadSingleVoter()
    {
        string? name = TypedText.Unpad(settings["Name"])
            ?? IdentityStore.FindNodeName(TypedText.Unpad(settings["DataDirectory"]) ?? "");
        string? listen = EndpointSetting.ReadListen(settings["Listen"]);
        if (name is null || listen is null)
            throw new PaxtorConfigurationException(
                "The application is not running: start it, or pass --engine or --cluster if its code selects them. "
                    + "Outside Development, or with a credential, a one-node cluster also needs the setting Listen."
            );
        return AsVoter(name, listen);
    }

    /// <summary>Returns the entry of <c>Quorum</c> that reaches a node on this machine.</summary>
    private static string AsVoter(string name, string listen)
    {
        int colon = Math.Max(0, listen.LastIndexOf(':'));
        bool isOnAllAddresses = listen[..colon] is "*" or "0.0.0.0" or "[::]";
        return isOnAllAddresses ? $"{name}=localhost{listen[colon..]}" : $"{name}={listen}";
    }
}
