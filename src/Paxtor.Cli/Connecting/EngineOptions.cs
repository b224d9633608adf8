using Npgsql;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Connecting;

/// <summary>Selects the engine of a command's node, and binds its options.</summary>
/// <remarks>Each engine has methods of its own, so that a run loads the assemblies only of the chosen one.</remarks>
internal static class EngineOptions
{
    public const string Quorum = "quorum";
    public const string Etcd = "etcd";
    public const string Postgres = "postgres";

    /// <summary>Returns the usual name of an engine that has two.</summary>
    public static string? Canonical(string? name) => name == "postgresql" ? Postgres : name;

    public static bool IsKnown(string name) => name is Quorum or Etcd or Postgres;

    /// <summary>Returns the engine that the sources name, or null. That of a variable may be unknown.</summary>
    public static string? ReadName(CommandSources sources) =>
        Canonical(sources.Read(CommandSettings.Engine)?.ToLowerInvariant());

    /// <summary>Sets the engine that the sources choose.</summary>
    public static void Apply(CommandSources sources, PaxtorOptions options, ClusterUse use = ClusterUse.Reads)
    {
        string name = ReadName(sources) ?? Quorum;
        if (!IsKnown(name))
            throw new PaxtorConfigurationException($"PAXTOR_ENGINE is '{name}'; expected quorum, etcd or postgres.");
        RefuseFlagsOfOtherEngines(sources, name);
        if (name == Postgres)
            UsePostgres(sources, options, use);
        else if (name == Etcd)
            UseEtcd(sources, options);
    }

    /// <exception cref="PaxtorConfigurationException">There is no connection string.</exception>
    public static PostgreSqlEngineOptions ReadPostgres(CommandSources sources)
    {
        PostgreSqlEngineOptions postgres = new();
        // An empty variable must reach the rules and fail there, since the default schema may hold another cluster.
        postgres.Schema = Environment.GetEnvironmentVariable(CommandSettings.PostgresSchema.Variable!)
            ?? postgres.Schema;
        sources.Bind(CommandSettings.OfPostgres, postgres);
        if (postgres.ConnectionString is null)
            throw new PaxtorConfigurationException(
                "The engine is 'postgres', but there is no connection string. Pass --connection-string "
                    + $"'Host=db;Database=shop;Username=shop', or set {CommandSettings.PostgresConnection.Variable}."
            );

        string? password = sources.Read(CommandSettings.PostgresPassword);
        if (password is not null && postgres.PasswordFile is null)
        {
            NpgsqlConnectionStringBuilder keywords = ConnectionText.Read(
                postgres.ConnectionString,
                "The connection string"
            );
            keywords.Password = password;
            postgres.ConnectionString = keywords.ConnectionString;
        }

        return postgres;
    }

    private static void UsePostgres(CommandSources sources, PaxtorOptions options, ClusterUse use) =>
        options.Engine = new PostgresEngine(ReadPostgres(sources), use);

    private static void UseEtcd(CommandSources sources, PaxtorOptions options)
    {
        EtcdOptions etcd = new();
        sources.Bind(CommandSettings.OfEtcd, etcd);
        // The validator refuses both, but the file's flag must be able to override an exported password.
        if (etcd.PasswordFile is not null)
            etcd.Password = null;
        options.UseEtcd(etcd);
    }

    private static void RefuseFlagsOfOtherEngines(CommandSources sources, string name)
    {
        CommandSetting? ofEtcd = Array.Find(CommandSettings.OfEtcd, sources.IsOnCommandLine);
        CommandSetting? ofPostgres = Array.Find(CommandSettings.OfPostgres, sources.IsOnCommandLine);
        if (name == Postgres && ofEtcd is not null)
            throw new PaxtorConfigurationException(
                $"{ofEtcd.Flag} applies only to etcd, but the engine is '{name}': remove one of them."
            );
        if (name != Postgres && ofPostgres is not null)
            throw new PaxtorConfigurationException(
                $"{ofPostgres.Flag} is for PostgreSQL, but the engine is '{name}': use --engine postgres."
            );
        if (name == Quorum && ofEtcd is not null)
            throw new PaxtorConfigurationException(
                $"{ofEtcd.Flag} applies only to etcd, but the engine is '{name}': add --engine etcd."
            );
    }
}
