using System.CommandLine;
using System.CommandLine.Parsing;
using Microsoft.Extensions.Configuration;
using Paxtor.Foundation.Text;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.PostgreSql;
using Paxtor.Quorum.Storage;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Finds the cluster of the application in the working directory. Its settings become the defaults of the command's
/// variables, so options and variables override them.
/// </summary>
internal static class ProjectSettings
{
    /// <summary>Does nothing if an option or a variable says where the cluster is.</summary>
    /// <returns>The secret of a <see cref="DevelopmentPort"/>, or null.</returns>
    public static string? Load(ParseResult parsed, string? cluster)
    {
        bool hasData = parsed.CommandResult.Command.Options.Any(static o => o.Name == "--data");
        bool isNamed = Has("--quorum", "PAXTOR_QUORUM", "--endpoints", "PAXTOR_ETCD_ENDPOINTS", "--connection-string");
        if (isNamed || Has(PostgresOptions.ConnectionVariable) || hasData && Has("--data", Variables.Data))
            return null;
        ProjectFolder folder = new();
        ConfigurationManager root = folder.Configuration;
        string name =
            cluster is not null
            && cluster != root["Paxtor:Cluster"]
            && (
                root.GetSection($"Paxtor:{cluster}").Exists()
                || root.GetConnectionString(cluster) is not null && cluster != "paxtor"
            )
                ? cluster
                : "";
        IConfigurationSection own = root.GetSection($"Paxtor:{name}".TrimEnd(':'));
        IConfiguration section = ConnectionString.Apply(name, own, new PaxtorOptions());
        string? voters = List("Quorum"),
            endpoints = List("Etcd:Endpoints");
        DevelopmentPort? running = folder.IsDevelopment ? FindRunning(section, cluster, folder) : null;
        bool hasRun = folder.IsDevelopment && folder.DataDirectories is not [];
        // Code selects PostgreSQL, and the package also serves to fence writes with another engine.
        string? engine = EngineOptions.Canonical(Option("--engine")?.Tokens[0].Value ?? EngineOptions.Variable)
            ?? (
                (running?.Node ?? voters) is not null ? "quorum"
                : endpoints is not null ? EngineOptions.Etcd
                : own.GetSection(EngineSources.SectionKey).Exists()
                || ConnectionText.IsOfPostgreSql(root[ConnectionString.KeyOf(name)])
                || !hasRun && folder.Project.Contains("Paxtor.PostgreSql", StringComparison.Ordinal)
                    ? EngineOptions.Postgres
                : null
            );
        bool isEmpty = !hasRun && folder.Sources is [] && !own.Exists() && root[ConnectionString.KeyOf(name)] is null;
        if (isEmpty || engine is not (null or "quorum" or EngineOptions.Etcd or EngineOptions.Postgres))
            return null;
        Output.Warn($"using the application's settings: {string.Join(", ", [.. folder.Sources, "the environment"])}.");
        Set("ENGINE", engine);
        Set("CLUSTER", running?.Cluster ?? section["Cluster"]);
        if (EmbeddedOnly.Check([parsed.Tokens[0].Value], parsed) is { } refusal)
            throw new PaxtorConfigurationException(refusal);
        if (!Has("--secret-file", "--certificate", "PAXTOR_SECRET", "PAXTOR_SECRET_FILE", "PAXTOR_CERTIFICATE"))
            Copy("", "SECRET_FILE", "CERTIFICATE", "CERTIFICATE_KEY", "SECRET");
        if (Has("--certificate", "PAXTOR_CERTIFICATE"))
            Copy("", "AUTHORITY", "REVOCATION_FILE");
        if (engine == EngineOptions.Etcd)
        {
            Set("ETCD_ENDPOINTS", endpoints);
            Set("ETCD_USER", section["Etcd:UserName"]);
            Copy("ETCD_", "PREFIX", "EXACT_PREFIX", "ALLOW_PLAIN_HTTP", "AUTHORITY", "CERTIFICATE", "CERTIFICATE_KEY");
            if (!Has("PAXTOR_ETCD_PASSWORD"))
                Copy("ETCD_", "PASSWORD", "PASSWORD_FILE");
        }
        else if (engine == EngineOptions.Postgres)
            UsePostgres(new SettingsRead { Name = name, Section = own });
        else if (running is null && QuorumSetting.ListsVoters([voters]))
            Set("QUORUM", voters);
        else if (hasRun || (running?.Node ?? voters ?? section["Listen"]) is not null)
            Set("QUORUM", SingleVoter(section, running));
        return engine == "quorum" ? TypedText.Unpad(running?.Secret) : null;

        OptionResult? Option(string word) =>
            parsed
                .CommandResult.Children.OfType<OptionResult>()
                .FirstOrDefault(o => !o.Implicit && o.Option.Name == word);

        bool Has(params string[] words) => words.Any(w => Option(w) is not null || Variables.Read(w) is not null);

        string? List(string key) => TypedText.Unpad(string.Join(',', LayeredList.Read(section, key)?.Entries ?? []));

        // ETCD_CERTIFICATE_KEY is Etcd:CertificateKeyFile.
        void Copy(string prefix, params string[] variables)
        {
            foreach (string variable in variables)
            {
                string key = prefix.Replace('_', ':') + variable.Replace("_", "", StringComparison.Ordinal);
                Set(prefix + variable, section[key] ?? section[key + "File"]);
            }
        }
    }

    private static void Set(string variable, string? value) => Variables.Defaults[$"PAXTOR_{variable}"] = value;

    private static void UsePostgres(SettingsRead node)
    {
        EngineChoice choice = new EngineSources(node).Read();
        Set("POSTGRES_SCHEMA", choice.Schema);
        // Apart, since a password file conflicts with a password in the string.
        Set("POSTGRES_PASSWORD", choice.ReadPassword());
        Npgsql.NpgsqlConnectionStringBuilder rest = new(choice.Database.Keywords.ConnectionString) { Password = null };
        Set("POSTGRES_CONNECTION_STRING", rest.ConnectionString);
    }

    /// <summary>A running node overrides the files, since code or a launch profile may have done so.</summary>
    private static DevelopmentPort? FindRunning(IConfiguration section, string? cluster, ProjectFolder folder)
    {
        string usual = TypedText.Unpad(section["DataDirectory"]) ?? Path.Join(DevelopmentDefaults.Folder, "data");
        foreach (string directory in folder.DataDirectories.Prepend(usual))
        {
            string? wanted = cluster ?? (directory == usual ? null : section["Cluster"] ?? "paxtor");
            if (DevelopmentPort.Find(directory) is not { } port || port.Cluster != (wanted ?? port.Cluster))
                continue;
            folder.Sources.Add(directory);
            return port;
        }

        return null;
    }

    private static string SingleVoter(IConfiguration section, DevelopmentPort? running)
    {
        string? name = running?.Node
            ?? TypedText.Unpad(section["Name"])
            ?? IdentityStore.FindNodeName(TypedText.Unpad(section["DataDirectory"]) ?? "");
        if (name is null || (running?.Endpoint ?? EndpointSetting.ReadListen(section["Listen"])) is not { } listen)
            throw new PaxtorConfigurationException(
                "The application is not running: start it, or pass --engine or --cluster if its code selects them. "
                    + "Outside Development, or with a credential, a one-node cluster also needs the setting Listen."
            );
        int colon = Math.Max(0, listen.LastIndexOf(':'));
        return $"{name}={(listen[..colon] is "*" or "0.0.0.0" or "[::]" ? "localhost" + listen[colon..] : listen)}";
    }
}
