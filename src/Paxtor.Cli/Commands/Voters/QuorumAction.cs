using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Node;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Runs the action of a command on the members of a quorum. A change needs the data directory of a voter, which may run
/// meanwhile: its key proves the right to command.
/// </summary>
internal static class QuorumAction
{
    /// <summary>Like <see cref="Client.Set"/>. Only a command that changes something needs the key.</summary>
    public static Command Set(Command command, bool changes, Func<ClientCall, Task<int>> action)
    {
        Option<string?> data = DataOption();
        command.Add(data);
        Client client = new(command, withEngines: false);
        return CommandErrors.SetAction(command, (parsed, stop) =>
        {
            PaxtorOptions options = ClusterOptions.ReadToAsk(ProjectSettings.Load(parsed));
            string? directory = parsed.GetValue(data) ?? Variables.Read(Variables.Data);
            MemberSigner? signer = null;
            if (changes || (options.Quorum.Count == 0 && directory is not null))
                signer = ReadSigner(directory, options);
            return client.RunAsync(parsed, options, audit: false, stop, call =>
            {
                call.Node.Quorum.Signer = signer;
                return action(call);
            });
        });
    }

    /// <summary>Creates the option that names the data directory of a voter.</summary>
    public static Option<string?> DataOption() =>
        new("--data", "-d")
        {
            Description =
                "The data directory of a voter on this machine. Its key authorizes changes, and it supplies the "
                + "voters if --quorum is omitted. Environment: PAXTOR_DATA.",
            HelpName = "directory",
        };

    /// <summary>Reads the key of a voter, and the voters if the options name none.</summary>
    /// <exception cref="PaxtorConfigurationException">There is no directory, or it cannot be read.</exception>
    public static MemberSigner ReadSigner(string? directory, PaxtorOptions options)
    {
        directory = DataDirectorySetting.Read("--data", directory);
        if (directory is null)
            throw new PaxtorConfigurationException(
                "Only a voter may change the voters. "
                    + "Run this command on a voter's machine, and specify its data directory with --data."
            );
        try
        {
            MemberSigner signer = MemberSigner.Read(directory);
            if (options.Quorum.Count == 0)
            {
                foreach (VoterAddress member in signer.Members)
                    options.Quorum.Add($"{member.Name}={member.Endpoint}");
            }

            return signer;
        }
        catch (Exception e) when (e is StorageException or IOException or UnauthorizedAccessException)
        {
            throw new PaxtorConfigurationException($"--data '{directory}' cannot be used: {e.Message}", e);
        }
    }
}
