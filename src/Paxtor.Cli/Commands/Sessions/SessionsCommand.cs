using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor sessions</c>: lists sessions, and ends that of a dead node, or a pause.</summary>
internal static class SessionsCommand
{
    private const string Description = """
        Lists the sessions of the nodes, with the locks that they hold or await.

        Nodes work together if their protocols are at most one apart. A node whose setting TakesWork is false is marked.

        Exit codes: 0 listed; 64 usage error; 69 no quorum; 78 invalid configuration.

        Example:
          paxtor sessions --json
        """;

    private const string EndDescription = """
        Ends the session of a dead node, which frees its locks, singletons, actors and queued jobs at once.

        It first watches the session, and refuses if it is renewed. A paused or partitioned node looks dead too, and
        would run beside its successors: stop it first.

        Exit codes: 0 ended; 64 usage error, or several sessions match; 66 no such session; 69 no quorum; 75 the node
        may be alive; 77 the operator role is required; 78 invalid configuration; 130 not confirmed.

        Example:
          paxtor sessions end web-1
        """;

    private const string ResumeDescription = """
        Ends the pause after a failover or restore. All former lock owners must have stopped.

        With PostgreSQL, it also forgets the TTLs of past sessions, which would lengthen the next pause. With etcd, it
        raises the fencing tokens above those that nodes have reported. The embedded quorum has no such pause.

        Exit codes: 0 resumed, or not paused; 64 usage error; 69 no quorum; 77 the operator role is required;
        78 invalid configuration; 130 not confirmed.

        Example:
          paxtor sessions resume --engine postgres --connection-string 'Host=localhost;Database=shop'
        """;

    public static Command Create()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("sessions", Description) { json, CreateEnd(), CreateResume() };
        return Client.Set(command, ClusterUse.Reads, async call =>
        {
            NodeSession[] all = await ClusterUsers.ReadSessionsAsync(call.Node, call.Stop).ConfigureAwait(false);
            var left = await EngineLeases
                .ReadAsync(call.Node, [.. all.Select(static s => s.Lease)])
                .ConfigureAwait(false);
            var rows = all.Select(s => new
            {
                s.Record?.Node,
                Session = s.Lease.ToString(),
                s.Locks,
                SecondsLeft = left.TryGetValue(s.Lease.Value, out TimeSpan time) ? (long?)time.TotalSeconds : null,
                s.Record?.Protocol,
                TakesNoWork = s.Record?.TakesNoWork == true,
            });
            if (call.Get(json))
                Output.Json(rows);
            else
                Output.Table([
                    ["NODE", "SESSION", "LOCKS", "SECONDS LEFT", "PROTOCOL", "NOTE"],
                    .. rows.Select(static r =>
                        new[]
                        {
                            r.Node ?? "?",
                            r.Session,
                            $"{r.Locks}",
                            $"{r.SecondsLeft}",
                            $"{r.Protocol}",
                            Note(r.TakesNoWork),
                        }
                    ),
                ]);
            // That of the node's status lags behind.
            string problem = await call
                .Node.OnStoreAsync<string>(s => new(((IStoreStatus)s).Problem))
                .ConfigureAwait(false);
            if (problem.Length > 0)
                Output.Warn(problem);
            return ExitCodes.Ok;
        });
    }

    private static string Note(bool takesNoWork) => takesNoWork ? "takes no work" : "";

    private static Command CreateEnd()
    {
        Argument<string> target = new("node") { Description = "A node, such as n1 or n1@n1.example, or a session id." };
        Option<double?> watch = new("--watch")
        {
            Description = "How long to watch for a renewal; 0 to skip that. Default: half the time left, at least 6 s.",
            HelpName = "seconds",
            CustomParser = Seconds.Parse,
        };
        Command command = new("end", EndDescription) { target, watch };
        Confirmation confirmation = new(command);
        return Client.Set(command, ClusterUse.Reads, async call =>
        {
            string name = call.Get(target);
            await RequireOperatorAsync(call, $"end the session of {name}").ConfigureAwait(false);
            TimeSpan? time = call.Get(watch) is { } seconds ? Seconds.ToTime("--watch", seconds) : null;
            NodeSession[] all = await ClusterUsers.ReadSessionsAsync(call.Node, call.Stop).ConfigureAwait(false);
            NodeSession[] found = Array.FindAll(all, s => s.Names.Contains(name));
            if (found.Length > 1)
                return Output.Fail(ExitCodes.Usage, $"'{name}' has several sessions. Give an id of: paxtor sessions");
            if (found is not [var session])
            {
                string? near = all.SelectMany(static s => s.Names).FirstOrDefault(n => Spelling.IsNear(name, n));
                string hint = near is null ? "" : $" Did you mean '{near}'?";
                return Output.Fail(ExitCodes.Absent, $"'{name}' has no session.{hint} To list them: paxtor sessions");
            }

            string warning = $"This ends {session}. If that node still runs, its locks and actors get a second owner.";
            await confirmation.AskAsync(call.Parsed, warning, call.Stop).ConfigureAwait(false);
            bool? isRenewed = false;
            if (time != TimeSpan.Zero)
                isRenewed = await EngineLeases
                    .IsRenewedAsync(call.Node, session, time, call.Stop)
                    .ConfigureAwait(false);
            if (isRenewed is true)
                return Output.Fail(ExitCodes.Busy, $"{session} was just renewed, so its node is alive. Stop the node.");
            all = await ClusterUsers.ReadSessionsAsync(call.Node, call.Stop).ConfigureAwait(false);
            if (isRenewed is null && all.Any(s => s.Lease == session.Lease))
                return Output.Fail(ExitCodes.Busy, $"cannot watch {session}. If its node is dead, add --watch 0.");
            Task<bool> EndAsync() => call.Node.Admin.EndSessionAsync(session.Lease);
            bool ended = await call.ChangeAsync($"end {session}", EndAsync).ConfigureAwait(false);
            Output.Line(ended ? $"Ended {session}." : $"Nothing to do: {session} has ended meanwhile.");
            return ExitCodes.Ok;
        });
    }

    private static Command CreateResume()
    {
        const string Warning = "A node that still owns locks from before the pause would run beside their next owners.";
        Command command = new("resume", ResumeDescription);
        Confirmation confirmation = new(command);
        return Client.Set(command, ClusterUse.Reads, async call =>
        {
            await RequireOperatorAsync(call, "end any pause").ConfigureAwait(false);
            await confirmation.AskAsync(call.Parsed, Warning, call.Stop).ConfigureAwait(false);
            bool ended = await call.ChangeAsync("end any pause", () => EngineLeases.ResumeAsync(call.Node))
                .ConfigureAwait(false);
            Output.Line(ended ? "Resumed: locks are granted again." : "The cluster is not paused.");
            return ExitCodes.Ok;
        });
    }

    private static Task RequireOperatorAsync(ClientCall call, string change)
    {
        string reason = $"The credential has the role {call.Node.Role}, but only an operator may do this.";
        return call.Node.Role == AccessRole.Operator
            ? Task.CompletedTask
            : call.Audit.DenyAsync(change, reason, call.Stop);
    }
}
