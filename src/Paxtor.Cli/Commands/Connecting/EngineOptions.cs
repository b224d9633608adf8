using System.CommandLine;
using Paxtor.Cli.Running;
using Paxtor.Etcd;

namespace Paxtor.Cli.Commands;

/// <summary>The options with which a command uses etcd or PostgreSQL instead of a quorum of nodes.</summary>
internal sealed class EngineOptions
{
    public const string Etcd = "etcd";
    public const string Postgres = "postgres";

    private readonly Option<string?> engine = Engine();
    private readonly PostgresOptions postgres = new();

    private readonly Option<string[]> endpoints = new("--endpoints")
    {
        Description =
            "With --engine etcd: the client URLs of the etcd members, comma-separated or repeated. "
            + "Environment: PAXTOR_ETCD_ENDPOINTS.",
        HelpName = "urls",
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<bool> allowPlainHttp = new("--etcd-allow-plain-http")
    {
        Description =
            "Allow http:// endpoints on other machines. Keys and passwords are then sent unencrypted. "
            + "Environment: PAXTOR_ETCD_ALLOW_PLAIN_HTTP=true.",
    };

    private readonly Option<string?> prefix = new("--etcd-prefix")
    {
        Description =
            "The prefix of all etcd keys. Environment: PAXTOR_ETCD_PREFIX. Default: the cluster's name and a slash.",
        HelpName = "text",
    };
    private readonly Option<string?> user = new("--etcd-user")
    {
        Description = "The etcd user name. Environment: PAXTOR_ETCD_USER, with the password in PAXTOR_ETCD_PASSWORD.",
        HelpName = "name",
    };
    private readonly Option<string?> passwordFile = new("--etcd-password-file")
    {
        Description = "The file that contains the etcd password. Environment: PAXTOR_ETCD_PASSWORD_FILE.",
        HelpName = "file",
    };
    private readonly Option<string?> authority = new("--etcd-authority")
    {
        Description = "The CA certificates that issue etcd's certificates (PEM). Environment: PAXTOR_ETCD_AUTHORITY.",
        HelpName = "file",
    };
    private readonly Option<string?> certificate = new("--etcd-certificate")
    {
        Description = "The client certificate for etcd (PEM). Environment: PAXTOR_ETCD_CERTIFICATE.",
        HelpName = "file",
    };
    private readonly Option<string?> certificateKey = new("--etcd-certificate-key")
    {
        Description = "The client certificate's private key (PEM). Environment: PAXTOR_ETCD_CERTIFICATE_KEY.",
        HelpName = "file",
    };

    /// <summary>The engine that the environment chooses, or null.</summary>
    public static string? Variable => Variables.ReadClean("PAXTOR_ENGINE")?.ToLowerInvariant();

    private Option[] OfEtcd =>
        [endpoints, allowPlainHttp, prefix, user, passwordFile, authority, certificate, certificateKey];

    /// <summary>Returns the usual name of an engine that has two.</summary>
    public static string? Canonical(string? name) => name == "postgresql" ? Postgres : name;

    /// <summary>Creates the option that chooses the engine.</summary>
    public static Option<string?> Engine()
    {
        Option<string?> option = new("--engine")
        {
            Description =
                "'quorum' (the default): built-in Raft; 'etcd': an etcd cluster; 'postgres': a PostgreSQL database. "
                + "Environment: PAXTOR_ENGINE.",
            HelpName = "quorum|etcd|postgres",
        };
        option.AcceptOnlyFromAmong("quorum", Etcd, Postgres, "postgresql");
        return option;
    }

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command, bool withPostgres = true)
    {
        foreach (Option option in (Option[])[engine, .. OfEtcd, .. withPostgres ? postgres.All : []])
            command.Options.Add(option);
    }

    /// <summary>Whether only the environment chooses etcd, and the command line says nothing of an engine.</summary>
    public bool IsEtcdByVariable(ParseResult result) =>
        Variable == Etcd
        && !OfEtcd.Concat(postgres.All).Append(engine).Any(o => result.GetResult(o) is { Implicit: false });

    /// <summary>Sets the engine that the command line or the environment chooses.</summary>
    /// <param name="result">The command line.</param>
    /// <param name="options">The settings of the command's node.</param>
    /// <param name="use">What the command does with the cluster.</param>
    public void Apply(ParseResult result, PaxtorOptions options, ClusterUse use = ClusterUse.Reads)
    {
        string name = Canonical(result.GetValue(engine) ?? Variable) ?? "quorum";
        if (name is not ("quorum" or Etcd or Postgres))
        {
            string problem = $"PAXTOR_ENGINE is '{name}'; expected quorum, etcd or postgres.";
            // With the settings of two engines, a guess could take a lock in the wrong cluster.
            if (
                options.Quorum.Count == 0
                || (Variables.Read("PAXTOR_ETCD_ENDPOINTS") ?? Variables.Read(PostgresOptions.ConnectionVariable))
                    is not null
            )
                throw new PaxtorConfigurationException(problem);
            Output.Warn($"{problem} Using quorum.");
        }

        foreach (Option option in name == Postgres ? OfEtcd : postgres.All)
        {
            if (result.GetResult(option) is { Implicit: false })
                throw new PaxtorConfigurationException(
                    name == Postgres
                        ? $"{option.Name} applies only to etcd, but the engine is '{name}': remove one of them."
                        : $"{option.Name} is for PostgreSQL, but the engine is '{name}': use --engine postgres."
                );
        }

        if (name == Postgres)
        {
            postgres.Apply(result, options, use);
            return;
        }

        if (name != Etcd)
        {
            if (result.GetValue(endpoints) is { Length: > 0 })
                throw new PaxtorConfigurationException(
                    $"--endpoints applies only to etcd, but the engine is '{name}': add --engine etcd."
                );
            return;
        }

        EtcdOptions etcd = new()
        {
            AllowPlainHttp = result.GetValue(allowPlainHttp) || AllowsPlainHttp(),
            ExactPrefix = Variables.ReadSwitch("PAXTOR_ETCD_EXACT_PREFIX") == true,
            Prefix = result.GetValue(prefix) ?? Variables.ReadExact("PAXTOR_ETCD_PREFIX"),
            UserName = result.GetValue(user) ?? Variables.Read("PAXTOR_ETCD_USER"),
            PasswordFile = result.GetValue(passwordFile) ?? Variables.Read("PAXTOR_ETCD_PASSWORD_FILE"),
            AuthorityFile = result.GetValue(authority) ?? Variables.Read("PAXTOR_ETCD_AUTHORITY"),
            CertificateFile = result.GetValue(certificate) ?? Variables.Read("PAXTOR_ETCD_CERTIFICATE"),
            CertificateKeyFile = result.GetValue(certificateKey) ?? Variables.Read("PAXTOR_ETCD_CERTIFICATE_KEY"),
        };
        if (etcd.PasswordFile is null)
            etcd.Password = Variables.ReadExact(Credentials.EtcdPassword);
        etcd.EndpointsOrigin = Variables.ReadList(result, endpoints, "PAXTOR_ETCD_ENDPOINTS")?.Fill(etcd.Endpoints);
        options.UseEtcd(etcd);
    }

    private static bool AllowsPlainHttp()
    {
        try
        {
            return Variables.ReadSwitch("PAXTOR_ETCD_ALLOW_PLAIN_HTTP") == true;
        }
        catch (PaxtorConfigurationException e)
        {
            Output.Warn($"{e.Message} Using false.");
            return false;
        }
    }
}
