using System.CommandLine;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor locks</c>: shows the holders of locks, and the processes that wait.</summary>
internal static class LocksCommand
{
    private const string Description = """
        Shows the locks that are held, and the processes that wait for them.

        Each line has the key, the pid, the fencing token and the time since when the process holds the lock or waits.
        With --graph, shows who waits for whom, and names each deadlock with the calls that made it.
        With KEY, shows only that lock. KEY is a text, as for 'paxtor lock'. Use --value for any other key, as it is
        shown: 42, ("order", 42), guid(…).

        Exit codes: 0 listed, also if there is none; 64 wrong usage; 65 records cannot be read, and are left out; 69 no
        quorum; 78 wrong configuration.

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
        Releases a lock that a process of any node holds.

        The owner is notified that it has lost the lock, and the next one in the queue gets it. An owner that requires
        the end of its node (OnLost.FailFast) keeps the lock until it has ended its work, or its node has ended. A
        hosted singleton stops, and another node runs it. Shared locks and semaphores lose all owners. With --token,
        only one owner loses the lock, or one request leaves the queue and fails.

        Only an operator may do this. The lock of a node that has died is free when its session has ended.

        Exit codes: 0 released; 64 wrong usage; 65 the owner's node cannot be reached, or runs an older version; 66 no
        process holds the lock; 69 no quorum; 75 the owner's node has not released it in time; 77 not allowed for this
        credential; 78 wrong configuration.

        Examples:
          paxtor locks release nightly-report
          paxtor locks release --value '("order", 42)' --token 1099511627806
        """;

    public static Command Create()
    {
        ClusterOptions cluster = new();
        EngineOptions engine = new();
        Argument<string?> key = new("key")
        {
            Description = "The key of one lock, a text.",
            HelpName = "KEY",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string?> value = new("--value")
        {
            Description = "The key of one lock, as it is shown.",
            HelpName = "key",
        };
        Option<string?> prefix = new("--prefix")
        {
            Description = "Only locks whose key begins with this text. Leave out its first quotation mark or bracket.",
            HelpName = "text",
        };
        Option<bool> graph = new("--graph")
        {
            Description = "Show who waits for whom, and deadlocks. A request is in it after a second.",
        };
        Option<bool> json = Output.JsonOption();
        Option<LogLevel> log = Logging.Option(LogLevel.Error);
        Command command = new("locks", Description) { key, value, prefix, graph, json, log };
        cluster.AddToClient(command);
        engine.AddTo(command);
        command.Validators.Add(parsed =>
        {
            int which = new[] { parsed.GetValue(key), parsed.GetValue(value), parsed.GetValue(prefix) }.Count(
                static o => o is not null
            );
            if (which > 1)
                parsed.AddError("KEY, --value and --prefix each say which locks to show: give one of them.");
            else if (parsed.GetValue(graph) && which > 0)
                parsed.AddError("--graph shows all locks: leave out KEY, --value and --prefix.");
        });
        command.SetAction(
            (parsed, cancellationToken) =>
                CommandErrors.RunAsync(async () =>
                {
                    GivenKey? given = null;
                    string[] words = parsed.GetValue(key) is { } text ? [text] : [];
                    if (words.Length > 0 || parsed.GetValue(value) is not null)
                    {
                        given = KeyArgument.Read(words, parsed.GetValue(value));
                        if (given is null)
                            return ExitCodes.Usage;
                    }

                    using ILoggerFactory logging = Logging.Factory(parsed.GetValue(log));
                    PaxtorOptions options = cluster.ReadToAsk(parsed);
                    engine.Apply(parsed, options);
                    PaxtorNode node = await PaxtorNode
                        .StartAsync(options, logging, cancellationToken)
                        .ConfigureAwait(false);
                    await using (node.ConfigureAwait(false))
                    {
                        SkippedRecords skipped = new();
                        List<LockQueue> locks = given is { } one
                            ? await FindAsync(node, one, cancellationToken).ConfigureAwait(false)
                            : await ListAsync(node, parsed.GetValue(prefix), skipped, cancellationToken)
                                .ConfigureAwait(false);
                        LocksView view = new(locks, TimeProvider.System.GetUtcNow());
                        if (parsed.GetValue(json))
                            Output.Json(parsed.GetValue(graph) ? view.GraphAsJson() : view.TableAsJson());
                        else if (parsed.GetValue(graph))
                            Output.Line(view.Graph().TrimEnd());
                        else if (locks.Count > 0)
                            Output.Table(view.Table());
                        else if (skipped.All.Count == 0)
                            Output.Line(given is { } free ? $"{free.Key} is not held." : "No lock is held.");
                        return Unreadable.Report(skipped);
                    }
                })
        );
        command.Add(CreateRelease());
        return command;
    }

    private static Command CreateRelease()
    {
        KeyArgument key = new();
        Option<long?> token = new("--token")
        {
            Description = "The token of one owner, or of a request that waits, from 'paxtor locks'.",
            HelpName = "token",
        };
        Command command = new("release", ReleaseDescription) { token };
        key.AddTo(command);
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            if (key.Read(parsed) is not { Key: var name } given)
                return ExitCodes.Usage;
            KeySearch search = await KeySearch
                .RunAsync(node.Admin.Keys, KeyScope.Locks, given, cancellationToken)
                .ConfigureAwait(false);
            if (!search.Exists)
                return Output.Fail(
                    ExitCodes.Absent,
                    search.Absent($"no process holds {name}.", "See which locks are held: paxtor locks")
                );
            search.Take();
            long? one = parsed.GetValue(token);
            int released = 0;
            foreach (
                LockQueueEntry entry in await node.Locks.GetQueueAsync(name, cancellationToken).ConfigureAwait(false)
            )
            {
                if (one is null ? !entry.IsHolder : entry.Token != one)
                    continue;
                bool isReleased = await ClientAction
                    .RecordedAsync(
                        node,
                        $"releases the lock {name} of {entry.Pid}",
                        () => node.Admin.ReleaseLockAsync(name, entry.Token, cancellationToken),
                        cancellationToken
                    )
                    .ConfigureAwait(false);
                if (!isReleased)
                    continue;
                released++;
                Output.Line(
                    entry.IsHolder
                        ? $"Released: {entry.Pid} has lost {name}."
                        : $"Removed: {entry.Pid} does not wait for {name} any more."
                );
            }

            if (released > 0)
                return ExitCodes.Ok;
            return Output.Fail(
                ExitCodes.Absent,
                one is null
                    ? $"no process holds {name}. See which locks are held: paxtor locks"
                    : $"{name} has no owner or waiter with the token {one}. See which there are: paxtor locks"
            );
        });
        return command;
    }

    /// <summary>
    /// Reads one lock. A text stays a text, because scripts ask for the lock that <c>paxtor lock</c> takes.
    /// </summary>
    private static async Task<List<LockQueue>> FindAsync(
        PaxtorNode node,
        GivenKey given,
        CancellationToken cancellationToken
    )
    {
        KeySearch search = await KeySearch
            .RunAsync(node.Admin.Keys, KeyScope.Locks, given, cancellationToken)
            .ConfigureAwait(false);
        if (search.HasSimilar)
            Output.Warn($"showing {given.Key}.{search.Hint}");
        return
            search.Exists
            && await node.Locks.GetQueueAsync(given.Key, cancellationToken).ConfigureAwait(false)
                is { Count: > 0 } queue
            ? [new LockQueue(given.Key, queue)]
            : [];
    }

    private static async Task<List<LockQueue>> ListAsync(
        PaxtorNode node,
        string? prefix,
        SkippedRecords skipped,
        CancellationToken cancellationToken
    )
    {
        List<LockQueue> locks = [];
        await foreach (
            LockQueue queue in node.Admin.Keys.ListLocksAsync(skipped, cancellationToken).ConfigureAwait(false)
        )
        {
            if (prefix is null || BeginsWith(queue.Key, prefix))
                locks.Add(queue);
        }

        return [.. locks.OrderBy(static l => l.Key.ToString(), StringComparer.Ordinal)];
    }

    private static bool BeginsWith(LockKey key, string prefix)
    {
        string text = key.ToString().TrimStart('"', '\'', '(', '[');
        return text.StartsWith(prefix, StringComparison.Ordinal)
            || VisibleText.Line(text).StartsWith(prefix, StringComparison.Ordinal);
    }
}
