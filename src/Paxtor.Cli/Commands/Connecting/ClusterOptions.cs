using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Paxtor.Cli.Running;

namespace Paxtor.Cli.Commands;

/// <summary>The options with which a command joins a cluster. The environment can set each of them instead.</summary>
internal sealed class ClusterOptions
{
    private const string TimeoutVariable = "PAXTOR_REQUEST_TIMEOUT";

    private static readonly TimeSpan AskingTimeout = TimeSpan.FromSeconds(5);

    private readonly Option<string[]> quorum = new("--quorum", "-q")
    {
        Description =
            "All voters as name@host:port, comma-separated or repeated; or 'single'. Environment: PAXTOR_QUORUM.",
        HelpName = "voters",
    };

    private readonly Option<string?> name = new("--name", "-n")
    {
        Description = "This node's name, name@host. For a voter, it must match --quorum. Environment: PAXTOR_NAME.",
        HelpName = "name@host",
    };
    private readonly Option<string?> cluster = new("--cluster")
    {
        Description = "The cluster's name. Environment: PAXTOR_CLUSTER. Default: paxtor.",
        HelpName = "name",
    };
    private readonly Option<string?> secretFile = new("--secret-file")
    {
        Description =
            "The cluster secret file. Environment: PAXTOR_SECRET_FILE, or the secret itself in PAXTOR_SECRET.",
        HelpName = "file",
    };
    private readonly Option<string?> certificate = new("--certificate")
    {
        Description = "This node's certificate (PEM) instead of a secret. Environment: PAXTOR_CERTIFICATE.",
        HelpName = "file",
    };
    private readonly Option<string?> certificateKey = new("--certificate-key")
    {
        Description = "The certificate's private key (PEM). Environment: PAXTOR_CERTIFICATE_KEY.",
        HelpName = "file",
    };
    private readonly Option<string?> authority = new("--authority")
    {
        Description = "The CA certificates that issue the nodes' certificates (PEM). Environment: PAXTOR_AUTHORITY.",
        HelpName = "file",
    };
    private readonly Option<string?> revocation = new("--revocation-file")
    {
        Description = "The certificate revocation lists (PEM). Environment: PAXTOR_REVOCATION_FILE.",
        HelpName = "file",
    };
    private readonly Option<double?> sessionTimeToLive = new("--session-ttl")
    {
        Description =
            "Session TTL: this node loses its locks and actors this long after its last contact. Default: 10.",
        HelpName = "seconds",
        CustomParser = ParseSeconds,
    };
    private readonly Option<double?> sessionMargin = new("--session-margin")
    {
        Description =
            "Safety margin for clock drift: "
            + "this node stops using its locks and actors this long before its session expires. Default: 1.",
        HelpName = "seconds",
        CustomParser = ParseSeconds,
    };

    private bool isClient;

    private Option[] OfCredentials => [secretFile, certificate, certificateKey, authority, revocation];

    /// <summary>
    /// Adds the options to a command that only reads. It joins with a generated name, even if the environment has the
    /// name of the node on this machine.
    /// </summary>
    public void AddToClient(Command command)
    {
        isClient = true;
        foreach (Option option in (Option[])[quorum, cluster, .. OfCredentials])
            command.Options.Add(option);
    }

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        foreach (Option option in (Option[])[quorum, name, cluster, .. OfCredentials, sessionTimeToLive, sessionMargin])
            command.Options.Add(option);
    }

    /// <summary>Reads the settings from the command line and the environment.</summary>
    public PaxtorOptions Read(ParseResult result)
    {
        PaxtorOptions options = new()
        {
            Name = isClient ? null : result.GetValue(name) ?? Variables.Read("PAXTOR_NAME"),
            Cluster = result.GetValue(cluster) ?? Variables.ReadClean("PAXTOR_CLUSTER") ?? new PaxtorOptions().Cluster,
            SecretFile = result.GetValue(secretFile) ?? Variables.Read("PAXTOR_SECRET_FILE"),
            CertificateFile = result.GetValue(certificate) ?? Variables.Read("PAXTOR_CERTIFICATE"),
            CertificateKeyFile = result.GetValue(certificateKey) ?? Variables.Read("PAXTOR_CERTIFICATE_KEY"),
            AuthorityFile = result.GetValue(authority) ?? Variables.Read("PAXTOR_AUTHORITY"),
            RevocationFile = result.GetValue(revocation) ?? Variables.Read("PAXTOR_REVOCATION_FILE"),
            // Whatever DOTNET_ENVIRONMENT says. A guarded command goes on while this process is paused.
            SurvivePauses = false,
        };
        if (options.SecretFile is null)
            options.Secret = Variables.Read(Credentials.Secret);
        if (!isClient && result.GetValue(sessionTimeToLive) is { } timeToLive)
            options.SessionTimeToLive = Seconds("--session-ttl", timeToLive);
        if (!isClient && result.GetValue(sessionMargin) is { } margin)
            options.SessionMargin = Seconds("--session-margin", margin);
        options.QuorumOrigin = Variables.ReadList(result, quorum, "PAXTOR_QUORUM")?.Fill(options.Quorum);
        if (isClient && options.Quorum is [PaxtorOptions.SingleQuorum])
            throw new PaxtorConfigurationException(
                $"--quorum is '{PaxtorOptions.SingleQuorum}': list the cluster's voters. To connect to a node whose "
                    + $"own setting is '{PaxtorOptions.SingleQuorum}', start it with Paxtor:Listen, such as "
                    + "127.0.0.1:47401, and use --quorum NAME=127.0.0.1:47401. The node logs its NAME at startup."
            );
        return options;
    }

    /// <summary>
    /// Like <see cref="Read"/>, but falls back on the application in the working directory. Only for a command that
    /// cannot work without a cluster: any other would join one unasked, or fail over settings that it does not need.
    /// </summary>
    public PaxtorOptions ReadOrFind(ParseResult result)
    {
        string? named = result.GetValue(cluster) ?? Variables.ReadClean("PAXTOR_CLUSTER");
        string? secretOfThisRun = ProjectSettings.Load(result, named);
        PaxtorOptions options = Read(result);
        if (secretOfThisRun is not null)
            (options.Secret, options.SecretFile, options.IsLoopbackOnly) = (secretOfThisRun, null, true);
        return options;
    }

    /// <summary>
    /// Reads the settings for a command that sends one request and ends. Its request time-out is longer than a node's,
    /// because the command begins without a connection, and no other work waits for it.
    /// </summary>
    /// <exception cref="PaxtorConfigurationException">The environment has a wrong time-out.</exception>
    public PaxtorOptions ReadToAsk(ParseResult result)
    {
        PaxtorOptions options = ReadOrFind(result);
        options.RequestTimeout = ReadSeconds(TimeoutVariable) ?? AskingTimeout;
        return options;
    }

    private static TimeSpan? ReadSeconds(string variable) =>
        Variables.ReadClean(variable) is not { } text ? null
        : int.TryParse(text, CultureInfo.InvariantCulture, out int seconds) && seconds is >= 1 and <= 60
            ? TimeSpan.FromSeconds(seconds)
        : throw new PaxtorConfigurationException(
            $"{variable} is '{text}'; expected a whole number of seconds from 1 to 60."
        );

    /// <summary>Parses the value of an option that is a number of seconds.</summary>
    public static double? ParseSeconds(ArgumentResult result)
    {
        string text = result.Tokens[0].Value;
        double? seconds = ParseNumber(text);
        if (seconds is null)
            result.AddError(
                $"{((OptionResult)result.Parent!).Option.Name} is '{text}'; expected seconds, such as 2.5."
            );
        return seconds;
    }

    /// <summary>A point is a decimal point in every culture: the parser would read 0.5 as 5 under de-DE.</summary>
    public static double? ParseNumber(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
        || double.TryParse(text, NumberStyles.Float, CultureInfo.CurrentCulture, out number)
            ? number
            : null;

    /// <summary>Returns a time that was given in seconds.</summary>
    /// <exception cref="PaxtorConfigurationException">The time is negative, or longer than a year.</exception>
    public static TimeSpan Seconds(string option, double seconds)
    {
        if (!(seconds >= 0) || seconds > TimeSpan.FromDays(365).TotalSeconds)
            throw new PaxtorConfigurationException(
                $"{option} is {seconds.ToString(CultureInfo.InvariantCulture)}; expected seconds, from 0 to one year."
            );
        return TimeSpan.FromSeconds(seconds);
    }
}
