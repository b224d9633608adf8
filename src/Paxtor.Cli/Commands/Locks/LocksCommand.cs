using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor locks</c>: shows the holders of locks, and the processes that wait.</summary>
internal static class LocksCommand
{
    private const string Description = """
        Lists the locks that are held, with their owners, waiters, and the standbys of singletons.

        Each line shows the key, the pid, the fencing token, and how long the lock has been held or waited for. With
        --graph, shows the wait-for graph and reports each deadlock with the calls that caused it.

        With KEY, shows only that lock. KEY is a string, as in 'paxtor lock'. For any other key, use --value with the
        key as displayed: 42, ("order", 42), guid(…).

        Exit codes: 0 listed, even if there are none; 64 usage error; 65 unreadable records were skipped; 69 no quorum;
        78 invalid configuration.

        Examples:
          paxtor locks --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor locks nightly-report
          paxtor locks --value '("order", 42)'
          paxtor locks --prefix order --json
          paxtor locks --graph
          paxtor locks release nightly-report
          paxtor locks --engine etcd --endpoints https://10.0.0.1:2379,https://10.0.0.2:2379
        """;

    private const string ReleaseDescription = """
        Forcibly releases a lock that is held on any node.

        The owner is notified that it has lost the lock, and the next waiter acquires it. An owner that uses
        OnLost.FailFast keeps the lock until it has stopped its work or its node has exited. A hosted singleton stops,
        and another node takes over. Shared locks and semaphores lose all their owners. With --token, only that owner
        loses the lock, or that waiter is removed from the queue and its request fails.

        Requires the operator role. A lock held by a crashed node is released when its session expires.

        Exit codes: 0 released; 64 usage error; 65 the owner's node is unreachable; 66 the lock is not held; 69 no
        quorum; 75 the owner's node did not release the lock in time; 77 access denied for this credential; 78 invalid
        configuration.

        Examples:
          paxtor locks release nightly-report
          paxtor locks release --value '("order", 42)' --token 1099511627806
        """;

    public static Command Create()
    {
        Argument<string?> key = new("key")
        {
            Description = "Show only the lock with this string key.",
            HelpName = "KEY",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string?> value = new("--value")
        {
            Description = "Show only the lock with this key, written as Paxtor displays it.",
            HelpName = "key",
        };
        Option<string?> prefix = new("--prefix")
        {
            Description = "Show only locks whose key starts with this text. Omit the opening quote or bracket.",
            HelpName = "text",
        };
        Option<bool> graph = new("--graph")
        {
            Description = "Show the wait-for graph and any deadlocks. A request appears after one second.",
        };
        Option<bool> json = Output.JsonOption();
        Command command = new("locks", Description) { key, value, prefix, graph, json, CreateRelease() };
        Client client = new(command);
        command.Validators.Add(parsed =>
        {
            int which = new[] { parsed.GetValue(key), parsed.GetValue(value), parsed.GetValue(prefix) }.Count(
                static o => o is not null
            );
            if (which > 1)
                parsed.AddError("KEY, --value and --prefix cannot be combined: specify only one of them.");
            else if (parsed.GetValue(graph) && which > 0)
                parsed.AddError("--graph shows all locks and cannot be combined with KEY, --value or --prefix.");
        });
        return CommandErrors.SetAction(command, (parsed, stop) =>
        {
            string[] words = parsed.GetValue(key) is { } text ? [text] : [];
            string? shown = parsed.GetValue(value);
            GivenKey? given = words.Length > 0 || shown is not null ? KeyArgument.Read(words, shown) : null;
            return client.AskAsync(parsed, ClusterUse.Reads, stop, async call =>
            {
                SkippedRecords skipped = new();
                List<LockQueue> locks = given is { } one
                    ? await FindAsync(call, one).ConfigureAwait(false)
                    : await call
                        .Node.Admin.Keys.ListLocksAsync(skipped, stop)
                        .Where(l => BeginsWith(l.Key, call.Get(prefix) ?? ""))
                        .OrderBy(static l => l.Key.ToString(), StringComparer.Ordinal)
                        .ToListAsync(stop)
                        .ConfigureAwait(false);
                LocksView view = new(locks, TimeProvider.System.GetUtcNow());
                if (call.Get(json))
                    Output.Json(call.Get(graph) ? view.GraphAsJson() : view.TableAsJson());
                else if (call.Get(graph))
                    Output.Line(view.Graph().TrimEnd());
                else if (locks.Count > 0)
                    Output.Table(view.Table());
                else if (skipped.All.Count == 0)
                    Output.Line(given is { } free ? $"{free.Key} is not held." : "No locks are held.");
                return Unreadable.Report(skipped);
            });
        });
    }

    private static Command CreateRelease()
    {
        KeyArgument key = new();
        Option<long?> token = new("--token")
        {
            Description = "The fencing token of one owner or waiter, as listed by 'paxtor locks'.",
            HelpName = "token",
        };
        Command command = new("release", ReleaseDescription) { token };
        key.AddTo(command);
        return Client.Set(command, ClusterUse.Changes, async call =>
        {
            KeySearch search = await key.SearchAsync(call, KeyScope.Locks).ConfigureAwait(false);
            LockKey name = search.Given;
            if (!search.Exists)
                return Output.Fail(
                    ExitCodes.Absent,
                    search.Absent($"{name} is not held.", "To list held locks: paxtor locks")
                );
            search.Take();
            long? one = call.Get(token);
            int released = 0;
            foreach (LockQueueEntry entry in await call.Node.Locks.GetQueueAsync(name, call.Stop).ConfigureAwait(false))
            {
                if (one is null ? !entry.IsHolder : entry.Token != one)
                    continue;
                Task<bool> ReleaseAsync() => call.Node.Admin.ReleaseLockAsync(name, entry.Token, call.Stop);
                if (
                    !await call.ChangeAsync($"release the lock {name} held by {entry.Pid}", ReleaseAsync)
                        .ConfigureAwait(false)
                )
                    continue;
                released++;
                Output.Line(
                    entry.IsHolder
                        ? $"Released: {entry.Pid} has lost {name}."
                        : $"Removed: {entry.Pid} is no longer waiting for {name}."
                );
            }

            if (released > 0)
                return ExitCodes.Ok;
            return Output.Fail(
                ExitCodes.Absent,
                one is null
                    ? $"{name} is not held. To list held locks: paxtor locks"
                    : $"{name} has no owner or waiter with token {one}. To list them: paxtor locks"
            );
        });
    }

    /// <summary>
    /// Reads one lock. A text stays a text, because scripts ask for the lock that <c>paxtor lock</c> takes.
    /// </summary>
    private static async Task<List<LockQueue>> FindAsync(ClientCall call, GivenKey given)
    {
        KeySearch search = await KeySearch
            .RunAsync(call.Node.Admin.Keys, KeyScope.Locks, given, call.Stop)
            .ConfigureAwait(false);
        if (search.HasSimilar)
            Output.Warn($"showing {given.Key}.{search.Hint}");
        return
            search.Exists
            && await call.Node.Locks.GetQueueAsync(given.Key, call.Stop).ConfigureAwait(false) is { Count: > 0 } queue
            ? [new LockQueue(given.Key, queue)]
            : [];
    }

    private static bool BeginsWith(LockKey key, string prefix)
    {
        string text = key.ToString().TrimStart('"', '\'', '(', '[');
        return text.StartsWith(prefix, StringComparison.Ordinal)
            || VisibleText.Line(text).StartsWith(prefix, StringComparison.Ordinal);
    }
}
