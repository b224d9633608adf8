using System.CommandLine;
using System.Globalization;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor quorum</c>: shows the members of a quorum, and changes its voters.</summary>
internal static class QuorumCommand
{
    private const string Description = """
        Shows the voters of a cluster, and the nodes that are eligible to become voters.

        A learner is receiving a copy of the data and does not vote yet. An eligible node has an empty data directory;
        'paxtor quorum set' and 'paxtor quorum replace' can make it a voter.

        Exit codes: 0 shown; 69 no quorum; 78 invalid configuration.

        Examples:
          paxtor quorum --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor quorum --json | jq .spare
        """;

    public static Command Create()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("quorum", Description) { json };
        QuorumAction.Set(command, changes: false, async call =>
        {
            QuorumStatus status = await call.Node.Quorum.GetAsync(call.Stop).ConfigureAwait(false);
            Show(status, call.Get(json));
            return ExitCodes.Ok;
        });
        command.Add(QuorumChangeCommands.CreateSet());
        command.Add(QuorumChangeCommands.CreateReplace());
        command.Add(QuorumChangeCommands.CreatePolicy());
        command.Add(QuorumRecoverCommand.Create());
        return command;
    }

    /// <summary>Prints the members.</summary>
    public static void Show(QuorumStatus status, bool json)
    {
        if (json)
            Output.Json(status);
        else
            Output.Line(Describe(status).TrimEnd());
    }

    /// <summary>Returns the members as a table, with what an operator should know.</summary>
    public static string Describe(QuorumStatus status)
    {
        QuorumMemberStatus[] voters = [.. status.Members.Where(static m => m.IsVoter)];
        List<string[]> rows =
        [
            ["NODE", "ENDPOINT", "STATE", "LAST SEEN", "ID"],
            .. status.Members.Select(static m => Row(m, StateOf(m))),
            .. status.Willing.Select(static m => Row(m, "eligible")),
        ];
        List<string> lines =
        [
            $"{Count(voters.Length, "voter")}: {status.Spare.ToString(CultureInfo.InvariantCulture)} more can fail",
            "",
            Output.Aligned(rows).TrimEnd(),
        ];
        if (!status.IsReached)
            lines.Add($"Target voters: {string.Join(", ", status.Goal)}. {Waiting(status)}");
        if (status.Policy.ReadmitAfter is { } readmit)
            lines.Add(
                $"A voter that is unreachable for {Output.Ago(readmit)} is readmitted with its new data directory."
            );
        if (status.Policy.ReplaceAfter is { } replace)
            lines.Add($"A voter that is unreachable for {Output.Ago(replace)} is replaced by an eligible node.");
        lines.AddRange(Warnings(status, voters));
        return string.Join(Environment.NewLine, lines) + Environment.NewLine;
    }

    /// <summary>Says what the next step waits for.</summary>
    public static string Waiting(QuorumStatus status) =>
        status.WaitsFor is { } reason ? $"Waiting for {reason}." : "The leader is taking the next step.";

    private static IEnumerable<string> Warnings(QuorumStatus status, QuorumMemberStatus[] voters)
    {
        QuorumMemberStatus[] silent = [.. voters.Where(static v => !v.IsHeard && !v.IsLeaving)];
        string[] empty = [.. silent.Select(static v => v.Name).Intersect(status.Willing.Select(static w => w.Name))];
        foreach (string name in empty)
            yield return $"{name} is back with an empty data directory. To readmit it: paxtor quorum replace {name}";
        if (status.Spare == 0 && silent.Length > empty.Length)
            yield return "One more failure will make the cluster unavailable. "
                + $"Start {string.Join(" and ", silent.Select(static v => v.Name).Except(empty))}, "
                + "or replace voters with paxtor quorum replace or paxtor quorum set.";
        if (status.IsReached && voters.Length % 2 == 0)
            yield return $"{Count(voters.Length, "voter")} tolerate no more failures than {voters.Length - 1}. "
                + "Add or remove one with paxtor quorum set.";
    }

    private static string[] Row(QuorumMemberStatus member, string state) =>
        [
            member.Name,
            member.Endpoint,
            state,
            member.IsHeard ? "now" : $"{Output.Ago(member.Silence)} ago",
            member.Id.TrimStart('0'),
        ];

    private static string StateOf(QuorumMemberStatus member)
    {
        string state =
            member.IsLeader ? "leader"
            : member.IsVoter ? "follower"
            : "learner";
        return member.IsLeaving ? $"{state}, being replaced" : state;
    }

    private static string Count(int number, string noun) => $"{number} {noun}{(number == 1 ? "" : "s")}";
}
