using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Node;
using Paxtor.State;
using Paxtor.Transport;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor state import</c>: saves the records of an export.</summary>
internal sealed class StateImportCommand(ClientCall call, bool replaces, Dictionary<string, string> stores)
{
    private const string Description = """
        Imports states and reminders from the output of 'paxtor state export' on standard input.

        An actor that already has a different state keeps it, unless you pass --replace. Reminders that are due run
        immediately. You can repeat the command.

        The input is UTF-8, or UTF-16 with a byte order mark. It may be pretty-printed, or a single JSON array. It is
        read completely first: if it has another encoding, is not JSON or contains a record larger than 8 MiB, nothing
        is imported.

        Exit codes: 0 all imported; 64 usage error; 65 some or all records were not imported (see the messages); 69 no
        quorum; 77 access denied for this credential; 78 invalid configuration.

        Example:
          paxtor state import < states.jsonl
        """;

    /// <summary>The number of records that are saved at the same time.</summary>
    private const int Parallelism = 64;

    /// <summary>The most bytes that these have together, unless it is one.</summary>
    private const int ParallelBytes = 4 << 20;

    private readonly Queue<(long Line, StateAddress Address, int Bytes, Task<string?> Problem)> running = [];
    private long saved;
    private long refused;

    public static Command Create()
    {
        Option<bool> replace = new("--replace") { Description = "Overwrite existing states and reminders." };
        Command command = new("import", Description) { replace };
        return Client.Set(command, ClusterUse.Creates, async call =>
        {
            using ImportFile file = new();
            try
            {
                await Task.Run(() => file.Load(Console.OpenStandardInput()), call.Stop)
                    .WaitAsync(call.Stop)
                    .ConfigureAwait(false);
            }
            catch (InputException e)
            {
                return Output.Fail(ExitCodes.Refused, $"nothing was imported: {e.Message}");
            }

            Dictionary<string, string> stores = await call.Node.Admin.States.GetStoresAsync().ConfigureAwait(false);
            StateImportCommand import = new(call, call.Get(replace), stores);
            string change = $"import {file.Count} states{(call.Get(replace) ? " with --replace" : "")}";
            return await call.ChangeAsync(change, () => import.RunAsync(file), AccessRole.Member).ConfigureAwait(false);
        });
    }

    private async Task<int> RunAsync(ImportFile file)
    {
        foreach ((long line, string reason) in file.Problems)
            Count(line, reason);
        long lastLine = 0;
        try
        {
            foreach ((long line, StateAddress address, StateRecord record, int bytes, bool isJson) in file.Read())
            {
                // Two records of one name are saved in their order.
                while (
                    running.Count == Parallelism
                    || (running.Count > 0 && running.Sum(static r => r.Bytes) + bytes > ParallelBytes)
                    || running.Any(r => r.Address == address)
                )
                    await FinishOldestAsync().ConfigureAwait(false);
                running.Enqueue((line, address, bytes, SaveAsync(address, record, isJson)));
                lastLine = line;
            }

            while (running.Count > 0)
                await FinishOldestAsync().ConfigureAwait(false);
        }
        finally
        {
            if (running.TryPeek(out var first))
                Output.Warn(
                    $"the import stopped after {saved} of {file.Count} records. Those from line {first.Line} to line "
                        + $"{lastLine} may also have been saved; later ones were not. You can repeat the command."
                );
        }

        Output.Line($"Imported: {saved}{(refused == 0 ? "" : $". Not imported: {refused}, see the messages")}.");
        return refused == 0 ? ExitCodes.Ok : ExitCodes.Refused;
    }

    private async Task FinishOldestAsync()
    {
        call.Stop.ThrowIfCancellationRequested();
        string? problem = await running.Peek().Problem.WaitAsync(call.Stop).ConfigureAwait(false);
        Count(running.Dequeue().Line, problem);
    }

    private void Count(long line, string? problem)
    {
        if (problem is null)
        {
            saved++;
            return;
        }

        refused++;
        Output.Warn($"line {line} was not imported: {problem}");
    }

    /// <summary>Saves a record. Returns the reason if that is not possible.</summary>
    private async Task<string?> SaveAsync(StateAddress address, StateRecord next, bool isJson)
    {
        // The next start moves the state there, and replaces the one that it finds.
        if (next.Value is not null && !replaces && stores.ContainsKey(next.Class))
            return $"{next.Class} keeps its states in a state store. "
                + $"Pass --replace to overwrite any state that {address.Key} may have there.";
        bool hasOther = false;
        (string? Problem, bool IsRefused) check = default;
        try
        {
            Pid? owner = await call
                .Node.Admin.States.ChangeAsync(address, present =>
                {
                    // An empty record is what a process leaves that has deleted its state and then crashed.
                    bool isSame =
                        present is not null
                        && (present with { Token = 0, Number = 0 }).Encode().AsSpan().SequenceEqual(next.Encode());
                    hasOther = present is { IsEmpty: false } && !isSame;
                    check = isJson ? StateJson.Check(next.Value!.Value.Span, present?.Value) : default;
                    return isSame || check.IsRefused || (hasOther && !replaces)
                        ? present
                        : next with
                        {
                            Number = (present?.Number ?? 0) + 1,
                        };
                })
                .ConfigureAwait(false);
            if (check.IsRefused)
                return check.Problem;
            if (check.Problem is not null)
                Output.Warn($"{address.Key}: {check.Problem}");
            return owner is { } pid ? SingleStateCommands.InUse(address, pid)
                : hasOther && !replaces ? $"{address.Key} has a different state. Pass --replace to overwrite it."
                : null;
        }
        catch (Exception e) when (e is LimitReachedException or ForeignValueException)
        {
            return e.Message;
        }
    }
}
