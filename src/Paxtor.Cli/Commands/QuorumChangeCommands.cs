using System.CommandLine;
using System.Globalization;

namespace Paxtor.Cli.Commands;

/// <summary>
/// <c>paxtor quorum set</c>, <c>replace</c> and <c>policy</c>: change the voters of a running cluster.
/// </summary>
internal static class QuorumChangeCommands
{
    private const string SetDescription = """
        Makes exactly these nodes the voters.

        New voters are running nodes with an empty data directory: 'paxtor quorum' lists them as willing. The leader
        copies the data to them, and then replaces one voter after the other. The cluster works on meanwhile. The part
        of a name before the @ is enough if only one node has it.

        A node with the quorum 'single' gets other voters only after a restart with all of them in its settings, or with
        PAXTOR_FOUND=false. Otherwise it would found a second cluster after the loss of its disk.

        The command shows each step, waits for the last one, and says what to set on the nodes that it removes. If you
        end it earlier, the change goes on. You can repeat it, and another 'set' replaces it.

        Exit codes: 0 these nodes vote; 64 wrong usage; 65 the quorum refuses the change, and says why; 69 no quorum;
        75 not yet (--timeout), and the change goes on; 77 only a voter may do this; 78 wrong configuration.

        Examples:
          paxtor quorum set n1 n2 n3 n4 n5 --data /var/lib/paxtor --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          kubectl exec paxtor-0 -- paxtor quorum set paxtor-0 paxtor-1 paxtor-2
        """;

    private const string ReplaceDescription = """
        Lets another node take the place of a voter.

        Without --by, the voter has lost its disk: its node runs again under the same name with an empty data
        directory. With --by, another node with an empty data directory takes the place. It votes before the old voter
        goes, if that one still works.

        The command shows each step, and waits for the last one. If you end it earlier, the change goes on.

        Exit codes: 0 replaced; 64 wrong usage; 65 the quorum refuses the change, and says why; 69 no quorum; 75 not
        yet (--timeout), and the change goes on; 77 only a voter may do this; 78 wrong configuration.

        Examples:
          paxtor quorum replace n2 --data /var/lib/paxtor --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          kubectl exec paxtor-0 -- paxtor quorum replace paxtor-2
        """;

    private const string PolicyDescription = """
        Sets when silent voters are replaced without an operator, or switches that off.

        It is off at first: a long restart looks like a lost machine, and each replacement costs a copy of the data. A
        time that you do not give stays as it is.

        Exit codes: 0 set; 64 wrong usage; 65 the quorum refuses the change, and says why; 69 no quorum; 77 only a
        voter may do this; 78 wrong configuration.

        Examples:
          paxtor quorum policy --readmit-after 5m --replace-after 30m --data /var/lib/paxtor
          paxtor quorum policy off --data /var/lib/paxtor
        """;

    public static Command CreateSet()
    {
        Argument<string[]> nodes = new("nodes")
        {
            Description = "The nodes that shall vote, and no others, separated by spaces or commas.",
            HelpName = "NODE",
            Arity = ArgumentArity.OneOrMore,
        };
        Option<bool> force = new("--force")
        {
            Description =
                "Go on while a majority works, even if another voter is away. That one may have to be replaced later.",
        };
        return Create("set", SetDescription, [nodes, force], (quorum, parsed, cancellationToken) =>
            quorum.ChangeVotersAsync(
                parsed
                    .GetRequiredValue(nodes)
                    .SelectMany(static n =>
                        n.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                    ),
                parsed.GetValue(force),
                cancellationToken
            )
        );
    }

    public static Command CreateReplace()
    {
        Argument<string> voter = new("voter") { Description = "The voter that goes.", HelpName = "NODE" };
        Option<string?> by = new("--by")
        {
            Description = "The node that takes its place. Default: the one with the same name and a new directory.",
            HelpName = "node",
        };
        return Create("replace", ReplaceDescription, [voter, by], (quorum, parsed, cancellationToken) =>
            quorum.ReplaceAsync(parsed.GetRequiredValue(voter), parsed.GetValue(by), cancellationToken)
        );
    }

    public static Command CreatePolicy()
    {
        Argument<string?> off = new("off")
        {
            Description = "Switches automatic replacement off.",
            HelpName = "off",
            Arity = ArgumentArity.ZeroOrOne,
        };
        off.AcceptOnlyFromAmong("off");
        Option<string?> readmit = Time(
            "--readmit-after",
            "The silence after which the voter's own node takes its place again with a new data directory."
        );
        Option<string?> replace = Time("--replace-after", "The silence after which any willing node takes its place.");
        Option<bool> json = Output.JsonOption();
        Command command = new("policy", PolicyDescription) { off, readmit, replace, json };
        command.Validators.Add(parsed =>
        {
            bool hasTime = parsed.GetValue(readmit) is not null || parsed.GetValue(replace) is not null;
            if (hasTime == parsed.GetValue(off) is not null)
                parsed.AddError("Give --readmit-after, --replace-after or both, or 'off'.");
        });
        QuorumAction.Set(
            command,
            async (quorum, parsed, cancellationToken) =>
            {
                QuorumPolicy policy = new();
                if (parsed.GetValue(off) is null)
                {
                    QuorumStatus now = await quorum.GetAsync(cancellationToken).ConfigureAwait(false);
                    policy = new QuorumPolicy(
                        ReadTime(parsed.GetValue(readmit)) ?? now.Policy.ReadmitAfter,
                        ReadTime(parsed.GetValue(replace)) ?? now.Policy.ReplaceAfter
                    );
                }

                QuorumStatus status = await quorum.SetPolicyAsync(policy, cancellationToken).ConfigureAwait(false);
                QuorumCommand.Show(status, parsed.GetValue(json));
                return ExitCodes.Ok;
            },
            changes: true
        );
        return command;
    }

    /// <summary>Reads a time such as 90s, 5m, 2h or 1d. Returns null if it is none.</summary>
    internal static TimeSpan? ReadTime(string? text)
    {
        if (
            text is not [.. var digits, var unit]
            || !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            || number == 0
        )
            return null;
        TimeSpan? one = unit switch
        {
            's' => TimeSpan.FromSeconds(1),
            'm' => TimeSpan.FromMinutes(1),
            'h' => TimeSpan.FromHours(1),
            'd' => TimeSpan.FromDays(1),
            _ => null,
        };
        return one * number is { } time && time <= TimeSpan.FromDays(365) ? time : null;
    }

    private static Option<string?> Time(string name, string description)
    {
        Option<string?> option = new(name) { Description = $"{description} Such as 90s, 5m or 2h.", HelpName = "time" };
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && ReadTime(text) is null)
                result.AddError($"{name} is '{text}'; it takes a time such as 90s, 5m or 2h, up to a year.");
        });
        return option;
    }

    /// <summary>Creates a command that names other voters, and shows each step until they vote.</summary>
    private static Command Create(
        string name,
        string description,
        Symbol[] symbols,
        Func<PaxtorQuorum, ParseResult, CancellationToken, Task<QuorumStatus>> change
    )
    {
        Option<double?> timeout = new("--timeout", "-t")
        {
            Description =
                "How many seconds to wait for the last step. The change goes on after that. Default: no limit.",
            HelpName = "seconds",
        };
        Option<bool> json = Output.JsonOption();
        Command command = new(name, description) { timeout, json };
        foreach (Symbol symbol in symbols)
        {
            if (symbol is Argument argument)
                command.Add(argument);
            else
                command.Add((Option)symbol);
        }

        QuorumAction.Set(
            command,
            async (quorum, parsed, cancellationToken) =>
            {
                TimeSpan limit = parsed.GetValue(timeout) is { } seconds
                    ? ClusterOptions.Seconds("--timeout", seconds)
                    : Timeout.InfiniteTimeSpan;
                QuorumSteps steps = new(Console.Error);
                quorum.OnProgress = steps.Report;
                using CancellationTokenSource late = new(limit);
                using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(
                    late.Token,
                    cancellationToken
                );
                try
                {
                    QuorumStatus status = await change(quorum, parsed, either.Token).ConfigureAwait(false);
                    QuorumCommand.Show(status, parsed.GetValue(json));
                    return ExitCodes.Ok;
                }
                catch (OperationCanceledException)
                {
                    await Console
                        .Error.WriteLineAsync("The change goes on without this command. See it with: paxtor quorum")
                        .ConfigureAwait(false);
                    if (cancellationToken.IsCancellationRequested)
                        throw;
                    return ExitCodes.Busy;
                }
                finally
                {
                    if (steps.AdviseRemoved() is { } advice)
                        await (parsed.GetValue(json) ? Console.Error : Console.Out)
                            .WriteLineAsync(advice)
                            .ConfigureAwait(false);
                }
            },
            changes: true
        );
        return command;
    }
}
