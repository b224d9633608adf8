using System.Globalization;
using Paxtor.Cli.Parsing;

namespace Paxtor.Cli.Connecting;

/// <summary>Binds the options of a command's node, and applies the rules that only the command has.</summary>
internal static class ClusterOptions
{
    private const string TimeoutVariable = "PAXTOR_REQUEST_TIMEOUT";

    private static readonly TimeSpan AskingTimeout = TimeSpan.FromSeconds(5);

    public static PaxtorOptions Read(CommandSources sources, IEnumerable<CommandSetting> settings)
    {
        // Whatever DOTNET_ENVIRONMENT says, since the program under 'paxtor lock' runs on while this process is paused.
        PaxtorOptions options = new() { SurvivePauses = false };
        sources.Bind(settings, options);
        if (sources.DevelopmentSecret is not null)
        {
            options.Secret = sources.DevelopmentSecret;
            options.SecretFile = null;
            options.IsLoopbackOnly = true;
        }

        // The validator refuses both, but --secret-file must be able to override an exported PAXTOR_SECRET.
        if (options.SecretFile is not null)
            options.Secret = null;
        return options;
    }

    /// <summary>Reads <see cref="CommandSettings.OfClient"/>.</summary>
    public static PaxtorOptions ReadClient(CommandSources sources)
    {
        PaxtorOptions options = Read(sources, CommandSettings.OfClient);
        if (options.Quorum.Count == 1 && options.Quorum[0] == PaxtorOptions.SingleQuorum)
            throw new PaxtorConfigurationException(
                $"--quorum is '{PaxtorOptions.SingleQuorum}': list the cluster's voters. To connect to a node whose "
                    + $"own setting is '{PaxtorOptions.SingleQuorum}', start it with Paxtor:Listen, such as "
                    + "127.0.0.1:47401, and use --quorum NAME=127.0.0.1:47401. The node logs its NAME at startup."
            );
        return options;
    }

    /// <summary>
    /// Reads the settings of a client that sends one request and exits. Its request timeout is longer than a node's,
    /// because the command starts without a connection, and no other work waits for it.
    /// </summary>
    public static PaxtorOptions ReadToAsk(CommandSources sources)
    {
        PaxtorOptions options = ReadClient(sources);
        options.RequestTimeout = ReadRequestTimeout();
        return options;
    }

    private static TimeSpan ReadRequestTimeout()
    {
        string? text = Variables.ReadClean(TimeoutVariable);
        if (text is null)
            return AskingTimeout;
        if (!int.TryParse(text, CultureInfo.InvariantCulture, out int seconds) || seconds is < 1 or > 60)
            throw new PaxtorConfigurationException(
                $"{TimeoutVariable} is '{text}'; expected a whole number of seconds from 1 to 60."
            );
        return TimeSpan.FromSeconds(seconds);
    }
}
