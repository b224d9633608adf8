using System.CommandLine;
using System.Text;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Files;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor secret new</c>: makes a secret or a credential for the nodes of a cluster.</summary>
internal static class SecretCommand
{
    private const string Description = """
        Generates a new cluster secret.

        Writes 256 random bits to a file that only you can read, or prints them if no file is given. All nodes of a
        cluster need the same secret.

        With --role and --from, derives a restricted credential from an existing secret. A viewer has read-only access.
        A member can use locks, actors and job queues, but cannot be a voter. Voters need the secret itself.

        Exit codes: 0 created; 64 usage error; 74 the file already exists or cannot be written; 78 --from cannot be
        used: other users can read the file, or no credential can be derived from it.

        Examples:
          paxtor secret new paxtor.secret
          paxtor secret new viewer.secret --role viewer --from paxtor.secret
          paxtor secret new orders.secret --role member --key-prefix orders/ --from paxtor.secret
          paxtor secret new | kubectl create secret generic paxtor --from-file=secret=/dev/stdin
        """;

    public static Command Create()
    {
        Argument<string?> file = new("file")
        {
            Description = "The file to write. It must not exist.",
            HelpName = "FILE",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<bool> json = Output.JsonOption();
        Option<string?> role = new("--role")
        {
            Description = "The credential's role: viewer, member or operator.",
            HelpName = "role",
        };
        role.AcceptOnlyFromAmong("viewer", "member", "operator");
        Option<string?> from = new("--from")
        {
            Description = "The cluster secret file to derive the credential from.",
            HelpName = "file",
        };
        Option<string[]> prefixes = new("--key-prefix")
        {
            Description = "Restricts a member to the keys and queue names that start with this text. Can be repeated.",
            HelpName = "text",
        };
        Command make = new("new", Description) { file, role, from, prefixes, json };
        make.Validators.Add(parsed =>
        {
            if (parsed.GetResult(role) is null != parsed.GetResult(from) is null)
                parsed.AddError(
                    "--role and --from must be used together: a credential is derived from the cluster secret."
                );
            else if (
                parsed.GetResult(prefixes) is not null
                && parsed.GetResult(role)?.Tokens is not [{ Value: "member" }]
            )
                parsed.AddError("--key-prefix applies only to members: add --role member.");
            else if (parsed.GetResult(prefixes)?.Tokens.Any(static t => t.Value.Length == 0) == true)
                parsed.AddError("--key-prefix is empty, which would allow all keys.");
            else if (parsed.GetResult(from) is { Tokens: [var source] } && SettingText.CleanPath(source.Value) is null)
                parsed.AddError("--from is empty. Specify the file that contains the cluster secret.");
            else if (parsed.GetResult(file)?.Tokens is [{ Value: "" }])
                parsed.AddError("FILE is empty. Specify a file, or omit it to print the secret.");
        });
        CommandErrors.SetFileAction(make, async (parsed, _) =>
        {
            string secret = parsed.GetValue(from) is { } source
                ? Derive(
                    Variables.PathOf(source),
                    new PeerAccess(
                        Enum.Parse<AccessRole>(parsed.GetValue(role)!, ignoreCase: true),
                        parsed.GetValue(prefixes) is { Length: > 0 } limits ? limits : null
                    )
                )
                : ClusterSecret.New().Reveal();
            if (parsed.GetValue(file) is { } given && Variables.PathOf(given) is var path)
                NewFile.Write(path, stream => stream.Write(Encoding.UTF8.GetBytes(secret + Environment.NewLine)));
            else if (parsed.GetValue(json))
                Output.Json(new { Secret = secret });
            else
                await Console.Out.WriteLineAsync(secret).ConfigureAwait(false);
            return ExitCodes.Ok;
        });
        return new Command("secret", "Generates the secrets that nodes use to authenticate each other.") { make };
    }

    private static string Derive(string source, PeerAccess access)
    {
        try
        {
            return ClusterSecret.ParseAll(SettingFile.ReadSecret("--from", source))[^1].Derive(access).Reveal();
        }
        catch (TransportException e)
        {
            throw new PaxtorConfigurationException($"--from '{source}': {e.Message}", e);
        }
    }
}
