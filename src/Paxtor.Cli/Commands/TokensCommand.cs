using System.CommandLine;
using System.Globalization;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Sessions;

namespace Paxtor.Cli.Commands;

/// <summary>
/// <c>paxtor tokens</c>: shows how far fencing tokens have come, and raises them for a move to another store.
/// </summary>
internal static class TokensCommand
{
    private const string Description = """
        Shows the highest fencing token, or raises future tokens.

        Raise the tokens when a cluster starts over with an empty or restored store, so that no token is issued twice.
        'paxtor migrate' raises them by itself.
        """;

    private const string ShowDescription = """
        Shows the highest fencing token that may have been issued so far.

        It is the sum of the token base and the store's revision. Every later token is greater.

        Exit codes: 0 shown; 64 usage error; 69 no quorum; 78 invalid configuration.

        Examples:
          paxtor tokens show --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor tokens show --json --engine etcd --endpoints https://10.0.0.1:2379,https://10.0.0.2:2379
        """;

    private const string RaiseDescription = """
        Ensures that all future fencing tokens are greater than a given number.

        If they already are, nothing changes. Otherwise all sessions in the cluster are revoked: the nodes lose their
        locks and actors, and are notified. Running queued jobs are cancelled and retried. The command is idempotent.

        Exit codes: 0 tokens are greater than the number; 64 usage error; 69 no quorum, or it was lost during the
        change; 77 the operator role is required; 78 invalid configuration.

        Examples:
          paxtor tokens raise --above 221722406284324 \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor tokens raise --above 221722406284324 --engine etcd --endpoints https://10.0.0.1:2379
        """;

    public static Command Create() => new("tokens", Description) { CreateShow(), CreateRaise() };

    private static Command CreateShow()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("show", ShowDescription) { json };
        return Client.Set(command, ClusterUse.Reads, async call =>
        {
            TokenState state = await call.Node.Admin.GetTokensAsync().ConfigureAwait(false);
            if (call.Get(json))
                Output.Json(state);
            else
                Output.Line(
                    $"Every token so far is at most {state.Highest} (base {state.Base}, revision {state.Revision})."
                );
            return ExitCodes.Ok;
        });
    }

    private static Command CreateRaise()
    {
        Option<bool> json = Output.JsonOption();
        Option<long> above = new("--above")
        {
            Description = "The highest token of the other engine, as printed by 'paxtor tokens show' for it.",
            HelpName = "token",
            Required = true,
        };
        above.Expect($"a token from 0 to {TokenState.MaxAbove}", static text =>
            long.TryParse(text, CultureInfo.InvariantCulture, out long value)
            && value is >= 0 and <= TokenState.MaxAbove
        );
        Command command = new("raise", RaiseDescription) { above, json };
        return Client.Set(command, ClusterUse.Creates, async call =>
        {
            long token = call.Get(above);
            string change = $"raise the fencing tokens above {token}";
            Task<(TokenState, bool)> RaiseAsync() => call.Node.Admin.RaiseTokensAsync(token);
            (TokenState state, bool raised) = await call.ChangeAsync(change, RaiseAsync).ConfigureAwait(false);
            if (call.Get(json))
                Output.Json(
                    new
                    {
                        state.Base,
                        state.Revision,
                        state.Highest,
                        Raised = raised,
                    }
                );
            else
                Output.Line(
                    $"{(raised ? "Raised: every" : "Nothing to do: every")} token from now on is greater than "
                        + $"{state.Highest} (base {state.Base}, revision {state.Revision})."
                );
            if (await EngineLeases.ReadAwaitedRaiseAsync(call.Node).ConfigureAwait(false) is { } more)
                Output.Warn(
                    "no lock is granted yet, because a node has seen higher tokens before etcd was restored. "
                        + $"Run 'paxtor tokens raise --above {more}'."
                );
            return ExitCodes.Ok;
        });
    }
}
