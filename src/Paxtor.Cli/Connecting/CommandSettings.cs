using System.CommandLine;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Running;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Connecting;

/// <summary>
/// The flags and variables of settings. An entry in one of the lists at the end is all that a setting needs to be
/// offered and bound. It has a field of its own only if other code refers to it. The help shows a list in its order.
/// </summary>
internal static class CommandSettings
{
    public static readonly CommandSetting Quorum = new(nameof(PaxtorOptions.Quorum), "--quorum", "PAXTOR_QUORUM")
    {
        Syntax = SettingSyntax.List,
        Aliases = ["-q"],
        Description =
            "All voters as name@host:port, comma-separated or repeated; or 'single'. Environment: PAXTOR_QUORUM.",
        HelpName = "voters",
    };

    public static readonly CommandSetting Cluster = new(nameof(PaxtorOptions.Cluster), "--cluster", "PAXTOR_CLUSTER")
    {
        Syntax = SettingSyntax.TrimmedText,
        Description = "The cluster's name. Environment: PAXTOR_CLUSTER. Default: paxtor.",
        HelpName = "name",
    };

    public static readonly CommandSetting Data = new(nameof(PaxtorOptions.DataDirectory), "--data", Variables.Data)
    {
        Aliases = ["-d"],
        Description =
            "The directory for this voter's log and snapshots. With it, a node that is not in --quorum is "
            + "eligible to become a voter. Environment: PAXTOR_DATA.",
        HelpName = "directory",
    };

    public static readonly CommandSetting Secret = new(nameof(PaxtorOptions.Secret), Flag: null, Credentials.Secret);

    public static readonly CommandSetting SecretFile = new(
        nameof(PaxtorOptions.SecretFile),
        "--secret-file",
        "PAXTOR_SECRET_FILE"
    )
    {
        Description =
            "The cluster secret file. Environment: PAXTOR_SECRET_FILE, or the secret itself in PAXTOR_SECRET.",
        HelpName = "file",
    };

    public static readonly CommandSetting Certificate = new(
        nameof(PaxtorOptions.CertificateFile),
        "--certificate",
        "PAXTOR_CERTIFICATE"
    )
    {
        Description = "This node's certificate (PEM) instead of a secret. Environment: PAXTOR_CERTIFICATE.",
        HelpName = "file",
    };

    public static readonly CommandSetting CertificateKey = new(
        nameof(PaxtorOptions.CertificateKeyFile),
        "--certificate-key",
        "PAXTOR_CERTIFICATE_KEY"
    )
    {
        Description = "The certificate's private key (PEM). Environment: PAXTOR_CERTIFICATE_KEY.",
        HelpName = "file",
    };

    public static readonly CommandSetting Authority = new(
        nameof(PaxtorOptions.AuthorityFile),
        "--authority",
        "PAXTOR_AUTHORITY"
    )
    {
        Description = "The CA certificates that issue the nodes' certificates (PEM). Environment: PAXTOR_AUTHORITY.",
        HelpName = "file",
    };

    public static readonly CommandSetting Revocations = new(
        nameof(PaxtorOptions.RevocationFile),
        "--revocation-file",
        "PAXTOR_REVOCATION_FILE"
    )
    {
        Description = "The certificate revocation lists (PEM). Environment: PAXTOR_REVOCATION_FILE.",
        HelpName = "file",
    };

    public static readonly CommandSetting Engine = new(Property: null, "--engine", "PAXTOR_ENGINE")
    {
        Syntax = SettingSyntax.TrimmedText,
        Description =
            "'quorum' (the default): built-in Raft; 'etcd': an etcd cluster; 'postgres': a PostgreSQL database. "
            + "Environment: PAXTOR_ENGINE.",
        HelpName = "quorum|etcd|postgres",
        Choices = [EngineOptions.Quorum, EngineOptions.Etcd, EngineOptions.Postgres, "postgresql"],
    };

    public static readonly CommandSetting EtcdEndpoints = new(
        nameof(EtcdOptions.Endpoints),
        "--endpoints",
        "PAXTOR_ETCD_ENDPOINTS"
    )
    {
        Syntax = SettingSyntax.List,
        Description =
            "With --engine etcd: the client URLs of the etcd members, comma-separated or repeated. "
            + "Environment: PAXTOR_ETCD_ENDPOINTS.",
        HelpName = "urls",
        TakesSeveralWords = true,
    };

    public static readonly CommandSetting EtcdPassword = new(
        nameof(EtcdOptions.Password),
        Flag: null,
        Credentials.EtcdPassword
    )
    {
        Syntax = SettingSyntax.ExactText,
    };

    public static readonly CommandSetting EtcdPasswordFile = new(
        nameof(EtcdOptions.PasswordFile),
        "--etcd-password-file",
        "PAXTOR_ETCD_PASSWORD_FILE"
    )
    {
        Description = "The file that contains the etcd password. Environment: PAXTOR_ETCD_PASSWORD_FILE.",
        HelpName = "file",
    };

    public static readonly CommandSetting PostgresConnection = new(
        nameof(PostgreSqlEngineOptions.ConnectionString),
        "--connection-string",
        "PAXTOR_POSTGRES_CONNECTION_STRING"
    )
    {
        Syntax = SettingSyntax.TrimmedText,
        Description =
            "With --engine postgres: an Npgsql connection string, such as 'Host=db;Database=shop;Username=shop'. "
            + "Environment: PAXTOR_POSTGRES_CONNECTION_STRING. Other users can see a password on the command line.",
        HelpName = "text",
    };

    public static readonly CommandSetting PostgresSchema = new(
        nameof(PostgreSqlEngineOptions.Schema),
        "--postgres-schema",
        "PAXTOR_POSTGRES_SCHEMA"
    )
    {
        Syntax = SettingSyntax.TrimmedText,
        Description = "The PostgreSQL schema of Paxtor's tables. Environment: PAXTOR_POSTGRES_SCHEMA. Default: paxtor.",
        HelpName = "name",
    };

    public static readonly CommandSetting PostgresPassword = new(
        Property: null,
        Flag: null,
        Credentials.PostgresPassword
    )
    {
        Syntax = SettingSyntax.ExactText,
    };

    public static readonly CommandSetting PostgresPasswordFile = new(
        nameof(PostgreSqlEngineOptions.PasswordFile),
        "--postgres-password-file",
        "PAXTOR_POSTGRES_PASSWORD_FILE"
    )
    {
        Description =
            "The file that contains the PostgreSQL password. Environment: PAXTOR_POSTGRES_PASSWORD_FILE, or the "
            + "password itself in PAXTOR_POSTGRES_PASSWORD.",
        HelpName = "file",
    };

    /// <summary>What proves that a node belongs to its cluster.</summary>
    public static readonly CommandSetting[] OfCredential =
    [
        Secret,
        SecretFile,
        Certificate,
        CertificateKey,
        Authority,
        Revocations,
    ];

    /// <summary>For most commands. They generate a name, since <c>PAXTOR_NAME</c> may be a local voter's.</summary>
    public static readonly CommandSetting[] OfClient = [Quorum, Cluster, .. OfCredential];

    /// <summary>For <c>paxtor lock</c> and <c>paxtor node</c>, whose name and session matter.</summary>
    public static readonly CommandSetting[] OfMember =
    [
        Quorum,
        new(nameof(PaxtorOptions.Name), "--name", "PAXTOR_NAME")
        {
            Aliases = ["-n"],
            Description = "This node's name, name@host. For a voter, it must match --quorum. Environment: PAXTOR_NAME.",
            HelpName = "name@host",
        },
        Cluster,
        .. OfCredential,
        new(nameof(PaxtorOptions.SessionTimeToLive), "--session-ttl", Variable: null)
        {
            Syntax = SettingSyntax.Seconds,
            Description =
                "Session TTL: this node loses its locks and actors this long after its last contact. Default: 10.",
            HelpName = "seconds",
        },
        new(nameof(PaxtorOptions.SessionMargin), "--session-margin", Variable: null)
        {
            Syntax = SettingSyntax.Seconds,
            Description =
                "Safety margin for clock drift: "
                + "this node stops using its locks and actors this long before its session expires. Default: 1.",
            HelpName = "seconds",
        },
    ];

    /// <summary>For <c>paxtor node</c> alone.</summary>
    public static readonly CommandSetting[] OfVoter =
    [
        new(nameof(PaxtorOptions.Listen), "--listen", Variable: null)
        {
            Description =
                "The endpoint to listen on, host:port. Default: as in --quorum; with a DNS name, all addresses.",
            HelpName = "host:port",
        },
        new(nameof(PaxtorOptions.Advertise), "--advertise", Variable: null)
        {
            Description =
                "The endpoint to advertise to other nodes, if it differs. Default: as in --quorum or --listen.",
            HelpName = "host:port",
        },
        Data,
        new(nameof(PaxtorOptions.DirectIO), "--direct-io", "PAXTOR_DIRECT_IO")
        {
            Syntax = SettingSyntax.Boolean,
            Description = "Whether to write the log with direct I/O. Default: true. Environment: PAXTOR_DIRECT_IO.",
            HelpName = "true|false",
        },
        new(nameof(PaxtorOptions.Zone), "--zone", "PAXTOR_ZONE")
        {
            Description = "The failure zone, such as a data center. Environment: PAXTOR_ZONE.",
            HelpName = "name",
        },
        new(nameof(PaxtorOptions.Found), "--found", "PAXTOR_FOUND")
        {
            Syntax = SettingSyntax.Boolean,
            Description =
                "Whether a node with an empty --data may bootstrap a cluster; with 'false' it can only join one. "
                + "Default: true. Environment: PAXTOR_FOUND.",
            HelpName = "true|false",
        },
    ];

    /// <summary>For <c>--engine etcd</c>.</summary>
    public static readonly CommandSetting[] OfEtcd =
    [
        EtcdEndpoints,
        new(nameof(EtcdOptions.AllowPlainHttp), "--etcd-allow-plain-http", "PAXTOR_ETCD_ALLOW_PLAIN_HTTP")
        {
            Syntax = SettingSyntax.OptIn,
            Description =
                "Allow http:// endpoints on other machines. Keys and passwords are then sent unencrypted. "
                + "Environment: PAXTOR_ETCD_ALLOW_PLAIN_HTTP=true.",
        },
        new(nameof(EtcdOptions.Prefix), "--etcd-prefix", "PAXTOR_ETCD_PREFIX")
        {
            Syntax = SettingSyntax.ExactText,
            Description =
                "The prefix of all etcd keys. Environment: PAXTOR_ETCD_PREFIX. "
                + "Default: the cluster's name and a slash.",
            HelpName = "text",
        },
        new(nameof(EtcdOptions.ExactPrefix), Flag: null, "PAXTOR_ETCD_EXACT_PREFIX") { Syntax = SettingSyntax.Boolean },
        new(nameof(EtcdOptions.UserName), "--etcd-user", "PAXTOR_ETCD_USER")
        {
            Description =
                "The etcd user name. Environment: PAXTOR_ETCD_USER, with the password in PAXTOR_ETCD_PASSWORD.",
            HelpName = "name",
        },
        EtcdPassword,
        EtcdPasswordFile,
        new(nameof(EtcdOptions.AuthorityFile), "--etcd-authority", "PAXTOR_ETCD_AUTHORITY")
        {
            Description =
                "The CA certificates that issue etcd's certificates (PEM). Environment: PAXTOR_ETCD_AUTHORITY.",
            HelpName = "file",
        },
        new(nameof(EtcdOptions.CertificateFile), "--etcd-certificate", "PAXTOR_ETCD_CERTIFICATE")
        {
            Description = "The client certificate for etcd (PEM). Environment: PAXTOR_ETCD_CERTIFICATE.",
            HelpName = "file",
        },
        new(nameof(EtcdOptions.CertificateKeyFile), "--etcd-certificate-key", "PAXTOR_ETCD_CERTIFICATE_KEY")
        {
            Description = "The client certificate's private key (PEM). Environment: PAXTOR_ETCD_CERTIFICATE_KEY.",
            HelpName = "file",
        },
    ];

    /// <summary>For <c>--engine postgres</c>.</summary>
    public static readonly CommandSetting[] OfPostgres = [PostgresConnection, PostgresSchema, PostgresPasswordFile];

    /// <summary>For a command that works with any engine.</summary>
    public static readonly CommandSetting[] OfEngines = [Engine, .. OfEtcd, .. OfPostgres];

    /// <summary>Adds the flags of settings to a command.</summary>
    public static void AddSettings(this Command command, IEnumerable<CommandSetting> settings)
    {
        foreach (CommandSetting setting in settings)
        {
            if (setting.Flag is not null)
                command.Add(setting.CreateOption());
        }
    }
}
