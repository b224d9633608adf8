using System.CommandLine;
using System.Globalization;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Commands;

/// <summary>
/// <c>paxtor quorum set</c>, <c>replace</c> and <c>policy</c>: change the voters of a running cluster.
/// </summary>
internal static class QuorumChangeCommands
{
    private const string SetDescription = """
        Changes the voters to exactly these nodes.

        A new voter must be a running node with an empty data directory; 'paxtor quorum' lists such nodes as eligible.
        The leader replicates the data to them, then replaces the voters one at a time. The cluster stays available
        during the change. The part of a name before the @ is enough if it is unique.

        A node whose quorum is 'single' accepts more voters only after a restart with all of them in its settings, or
        with PAXTOR_FOUND=false. Otherwise it would bootstrap a second cluster after losing its disk.

        The command prints each step, waits for the last one, and tells you what to configure on the nodes that it
        removes. If you interrupt it, the change continues. The command is idempotent, and a later 'set' supersedes it.

        Exit codes: 0 these nodes are the voters; 64 usage error; 65 the change was rejected (see the message); 69 no
        quorum; 75 timed out (--timeout), but the change continues; 77 only a voter may do this; 78 invalid
        configuration.

        Examples:
          paxtor quorum set n1 n2 n3 n4 n5 --data /var/lib/paxtor --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          kubectl exec paxtor-0 -- paxtor quorum set paxtor-0 paxtor-1 paxtor-2
        """;

    private const string ReplaceDescription = """
        Replaces a voter with another node.

        Without --by, re-adds a voter that has lost its disk: its node must be running again under the same name, with
        an empty data directory. With --by, another node with an empty data directory replaces it. If the old voter is
        still healthy, the new one becomes a voter before the old one is removed.

        The command prints each step and waits for the last one. If you interrupt it, the change continues.

        Exit codes: 0 replaced; 64 usage error; 65 the change was rejected (see the message); 69 no quorum; 75 timed out
        (--timeout), but the change continues; 77 only a voter may do this; 78 invalid configuration.

        Examples:
          paxtor quorum replace n2 --data /var/lib/paxtor --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          kubectl exec paxtor-0 -- paxtor quorum replace paxtor-2
        """;

    private const string PolicyDescription = """
        Configures or disables the automatic replacement of unreachable voters.

        It is off by default, because a slow restart looks like a lost machine, and each replacement copies all the
        data. A duration that you omit keeps its current value.

        Exit codes: 0 set; 64 usage error; 65 the change was rejected (see the message); 69 no quorum; 77 only a voter
        may do this; 78 invalid configuration.

        Examples:
          paxtor quorum policy --readmit-after 5m --replace-after 30m --data /var/lib/paxtor
          paxtor quorum policy off --data /var/lib/paxtor
        """;

    public static Command CreateSet()
    {
        Argument<string[]> nodes = new("nodes")
        {
            Description = "The complete list of voters, separated by spaces or commas.",
            HelpName = "NODE",
            Arity = ArgumentArity.OneOrMore,
        };
        Option<bool> force = new("--force")
        {
            Description =
                "Proceed as long as a majority is healthy, even if another voter is unreachable. "
                + "That voter may have to be replaced later.",
        };
        return Create("set", SetDescription, nodes, force, call =>
            call.Node.Quorum.ChangeVotersAsync(CommonOptions.Items(call.Get(nodes)), call.Get(force), call.Stop)
        );
    }

    public static Command CreateReplace()
    {
        Argument<string> voter = new("voter") { Description = "The voter to replace.", HelpName = "NODE" };
        Option<string?> by = new("--by")
        {
            Description = "The replacement. Default: the node with the same name and an empty data directory.",
            HelpName = "node",
        };
        return Create("replace", ReplaceDescription, voter, by, call =>
            call.Node.Quorum.ReplaceAsync(call.Get(voter), call.Get(by), call.Stop)
        );
    }

    public static Command CreatePolicy()
    {
        Argument<string?> off = new("off")
        {
            Description = "Disables automatic replacement.",
            HelpName = "off",
            Arity = ArgumentArity.ZeroOrOne,
        };
        off.AcceptOnlyFromAmong("off");
        Option<string?> readmit = Time(
            "--readmit-after",
            "How long a voter may be unreachable before it is readmitted when it returns with an empty data directory."
        );
        Option<string?> replace = Time(
            "--replace-after",
            "How long a voter may be unreachable before an eligible node replaces it. If the voter has a zone, that "
                + "node must be in the same zone."
        );
        Option<bool> json = Output.JsonOption();
        Command command = new("policy", PolicyDescription) { off, readmit, replace, json };
        command.Validators.Add(parsed =>
        {
            bool hasTime = parsed.GetValue(readmit) is not null || parsed.GetValue(replace) is not null;
            if (hasTime == parsed.GetValue(off) is not null)
                parsed.AddError("Specify --readmit-after, --replace-after or both, or else 'off'.");
        });
        return QuorumAction.Set(command, changes: true, async call =>
        {
            QuorumPolicy policy = new();
            if (call.Get(off) is null)
            {
                QuorumStatus now = await call.Node.Quorum.GetAsync(call.Stop).ConfigureAwait(false);
                policy = new QuorumPolicy(
                    ReadTime(call.Get(readmit)) ?? now.Policy.ReadmitAfter,
                    ReadTime(call.Get(replace)) ?? now.Policy.ReplaceAfter
                );
            }

            QuorumStatus status = await call.Node.Quorum.SetPolicyAsync(policy, call.Stop).ConfigureAwait(false);
            QuorumCommand.Show(status, call.Get(json));
            return ExitCodes.Ok;
        });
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
        Option<string?> option = new(name)
        {
            Description = $"{description} For example 90s, 5m or 2h.",
            HelpName = "time",
        };
        option.Expect("a duration such as 90s, 5m or 2h, up to one year", static text => ReadTime(text) is not null);
        return option;
    }

    /// <summary>Creates a command that names other voters, and shows each step until they vote.</summary>
    private static Command Create(
        string name,
        string description,
        Argument argument,
        Option option,
        Func<ClientCall, Task<QuorumStatus>> change
    )
    {
        Option<double?> timeout = new("--timeout", "-t")
        {
            Description =
                "How long to wait for the last step. The change continues after a timeout. Default: no limit.",
            HelpName = "seconds",
            CustomParser = Seconds.Parse,
        };
        Option<bool> json = Output.JsonOption();
        Command command = new(name, description) { timeout, json, argument, option };

        return QuorumAction.Set(command, changes: true, async call =>
        {
            TimeSpan limit = call.Get(timeout) is { } seconds
                ? Seconds.ToTime("--timeout", seconds)
                : Timeout.InfiniteTimeSpan;
            QuorumSteps steps = new(Console.Error);
            call.Node.Quorum.OnProgress = steps.Report;
            using CancellationTokenSource late = new(limit);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(
                late.Token,
                call.Stop
            );
            try
            {
                QuorumStatus status = await change(call with { Stop = either.Token }).ConfigureAwait(false);
                QuorumCommand.Show(status, call.Get(json));
                return ExitCodes.Ok;
            }
            catch (OperationCanceledException)
            {
                await Console
                    .Error.WriteLineAsync("The change continues in the background. To check it: paxtor quorum")
                    .ConfigureAwait(false);
                if (call.Stop.IsCancellationRequested)
                    throw;
                return ExitCodes.Busy;
            }
            finally
            {
                if (steps.AdviseRemoved() is { } advice)
                    await (call.Get(json) ? Console.Error : Console.Out).WriteLineAsync(advice).ConfigureAwait(false);
            }
        });
    }
}
