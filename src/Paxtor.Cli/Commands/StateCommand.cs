using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor state</c>: shows what processes have saved, and changes it while they do not run.</summary>
internal static class StateCommand
{
    private const string Description = """
        Shows the states and reminders that outlive their processes.

        Each line has the key, the class, the version of the state, its size in bytes, the number of saves, the fencing
        token of the last one, the node of the process if one runs, and the reminders with the time until they are due.
        A cluster singleton with a schedule has the time until its next run there.

        Exit codes: 0 listed, also if there is none; 64 wrong usage; 69 no quorum; 78 wrong configuration.

        Examples:
          paxtor state --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor state show cart.v1 ada
          paxtor state show cart.v1 ada > ada.json; vi ada.json; paxtor state set cart.v1 ada - < ada.json
          paxtor state export > states.jsonl
        """;

    private const string ShowDescription = """
        Prints the state of a name as JSON.

        Exit codes: 0 shown; 64 wrong usage; 65 the state is not JSON; 66 there is no such state; 69 no quorum; 78 wrong
        configuration.

        Examples:
          paxtor state show cart.v1 ada
          paxtor state show --value '("cart.v1", 42)'
          paxtor state show --singleton 'weekly report'
        """;

    private const string SetDescription = """
        Replaces the state of a name that has no process.

        The last word is the new state as JSON, or - for the standard input. It is not checked against the
        class: a property that the class does not have makes the next start fail, and one that is missing gets its
        default value. Reminders stay. A process that runs would not see the change, so the command refuses it, unless
        you give --stop.

        Exit codes: 0 replaced; 64 wrong usage; 65 the cluster refuses the state, for example because it is too large;
        69 no quorum; 75 a process has the name; 77 not allowed for this credential; 78 wrong configuration.

        Examples:
          paxtor state set cart.v1 ada '{"Items":{"apple":3}}'
          paxtor state set cart.v1 ada - < ada.json
        """;

    private const string DeleteDescription = """
        Deletes the state and the reminders of a name that has no process, or with --stop, whose process it ends first.

        Exit codes: 0 deleted; 64 wrong usage; 66 there is no such state; 69 no quorum; 75 a process has the name; 77 not
        allowed for this credential; 78 wrong configuration.
        """;

    private const string ExportDescription = """
        Writes all states and reminders to the standard output, a line of JSON for each name.

        Each line is from one moment, but not all from the same: stop the application first if that matters. A backup
        ('paxtor backup') has the states too. Use an export to move some of them, or to another engine.

        Exit codes: 0 written; 64 wrong usage; 69 no quorum; 78 wrong configuration.

        Examples:
          paxtor state export > states.jsonl
          paxtor state export | grep '"class":"cart.v1"' > carts.jsonl
        """;

    private const string ImportDescription = """
        Reads the lines of 'paxtor state export' from the standard input, and saves the states and reminders.

        A name that has another state already keeps it, unless you give --replace. Reminders that are due run at once.
        You can repeat the command.

        Exit codes: 0 all are saved; 64 wrong usage; 65 some are not, as the messages say; 69 no quorum; 77 not allowed
        for this credential; 78 wrong configuration.

        Example:
          paxtor state import < states.jsonl
        """;

    /// <summary>The most processes of a name that <c>--stop</c> ends in a row.</summary>
    private const int MaxStops = 100;

    /// <summary>The number of states that are imported at the same time.</summary>
    private const int Parallelism = 64;

    public static Command Create()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("state", Description) { json };
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            Dictionary<string, string> stores = await node.Admin.States.GetStoresAsync().ConfigureAwait(false);
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            List<(string Key, object View)> states = [];
            bool asJson = parsed.GetValue(json);
            await foreach (StateInfo state in node.Admin.States.ListAsync(cancellationToken).ConfigureAwait(false))
                states.Add((state.Address.Key.ToString(), asJson ? View(state, stores) : Row(state, stores, now)));
            states.Sort(static (a, b) => string.CompareOrdinal(a.Key, b.Key));
            if (asJson)
                Output.Json(states.Select(static s => s.View));
            else if (states.Count == 0)
                await Console.Out.WriteLineAsync("There is no state.").ConfigureAwait(false);
            else
                Output.Table([Heading, .. states.Select(static s => (string[])s.View)]);
            return ExitCodes.Ok;
        });
        command.Add(CreateShow());
        command.Add(CreateSet());
        command.Add(CreateDelete());
        command.Add(CreateExport());
        command.Add(CreateImport());
        return command;
    }

    private static Command CreateShow()
    {
        StateArgument argument = new();
        Command command = new("show", ShowDescription);
        argument.AddTo(command);
        ClientAction.Set(command, async (node, parsed, _) =>
        {
            if (await argument.ReadAsync(parsed).ConfigureAwait(false) is not { } address)
                return ExitCodes.Usage;
            StateRecord? record = await node.Admin.States.FindAsync(address).ConfigureAwait(false);
            if (record?.Value is not { } value)
                return await AbsentAsync(node, address, record).ConfigureAwait(false);
            if (StateJson.Read(value) is not { } state)
                return await NotJsonAsync(address).ConfigureAwait(false);
            Output.Json(state);
            return ExitCodes.Ok;
        });
        return command;
    }

    private static Command CreateSet()
    {
        StateArgument argument = new("JSON");
        Option<int?> version = new("--state-version")
        {
            Description =
                "The StateVersion of the class that the JSON is for. Default: that of the present state, or 0.",
            HelpName = "number",
        };
        Option<bool> stop = StopOption();
        Command command = new("set", SetDescription) { version, stop };
        argument.AddTo(command);
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            if (await argument.ReadAsync(parsed).ConfigureAwait(false) is not { } address)
                return ExitCodes.Usage;
            string text = argument.Last(parsed);
            bool isInput = text == "-";
            if (isInput)
                text = await Console.In.ReadToEndAsync(cancellationToken).ConfigureAwait(false);
            byte[] value;
            try
            {
                JsonElement state = JsonSerializer.Deserialize<JsonElement>(text);
                if (state.ValueKind == JsonValueKind.Null)
                    throw new JsonException("A state is not null. To delete it: paxtor state delete.");
                value = StateJson.Write(state);
            }
            catch (JsonException e)
            {
                return await FailAsync(
                        ExitCodes.Usage,
                        $"{(isInput ? "the standard input" : $"the last word, '{text}',")} is not the JSON of a state: {e.Message}"
                    )
                    .ConfigureAwait(false);
            }

            StateRecord? present = await node.Admin.States.FindAsync(address).ConfigureAwait(false);
            if (present?.Value is { } old && StateJson.Read(old) is null)
                return await NotJsonAsync(address).ConfigureAwait(false);
            Pid? owner = await ChangeAsync(
                    node,
                    address,
                    parsed.GetValue(stop),
                    record =>
                    {
                        record ??= new StateRecord { Class = KeyText.LeadingText(address.Key.Encoded) ?? "" };
                        return record with
                        {
                            Value = value,
                            Version = parsed.GetValue(version) ?? record.Version,
                            Number = record.Number + 1,
                        };
                    },
                    cancellationToken
                )
                .ConfigureAwait(false);
            return owner is { } pid
                ? await FailAsync(ExitCodes.Busy, InUse(address, pid)).ConfigureAwait(false)
                : ExitCodes.Ok;
        });
        return command;
    }

    private static Command CreateDelete()
    {
        StateArgument argument = new();
        Option<bool> stop = StopOption();
        Command command = new("delete", DeleteDescription) { stop };
        argument.AddTo(command);
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            if (await argument.ReadAsync(parsed).ConfigureAwait(false) is not { } address)
                return ExitCodes.Usage;
            StateRecord? present = await node.Admin.States.FindAsync(address).ConfigureAwait(false);
            if (present?.Value is null && await IsElsewhereAsync(node, address, present).ConfigureAwait(false))
                return await FailAsync(ExitCodes.Refused, Elsewhere(address)).ConfigureAwait(false);
            if (present is null)
                return await AbsentAsync(node, address, present).ConfigureAwait(false);
            return
                await ChangeAsync(node, address, parsed.GetValue(stop), static _ => null, cancellationToken)
                    .ConfigureAwait(false)
                    is { } pid
                ? await FailAsync(ExitCodes.Busy, InUse(address, pid)).ConfigureAwait(false)
                : ExitCodes.Ok;
        });
        return command;
    }

    private static Option<bool> StopOption() =>
        new("--stop") { Description = "End the process of the name first. Its next use starts it with the change." };

    /// <summary>
    /// Changes a record. Returns the process that has the name, if the record is not changed for that.
    /// </summary>
    private static async Task<Pid?> ChangeAsync(
        PaxtorNode node,
        StateAddress address,
        bool stops,
        Func<StateRecord?, StateRecord?> change,
        CancellationToken cancellationToken
    )
    {
        for (int left = MaxStops; ; left--)
        {
            Pid? owner = await node.Admin.States.ChangeAsync(address, change).ConfigureAwait(false);
            if (owner is not { } pid || !stops || address.IsSingleton || left == 0)
                return owner;
            // The next process may start before the change. Then that one is ended too.
            Task end = node.Processes.WaitForExitAsync(pid, cancellationToken);
            node.Processes.Exit(pid, ExitReason.Killed);
            await end.ConfigureAwait(false);
        }
    }

    private static Command CreateExport()
    {
        Command command = new("export", ExportDescription);
        ClientAction.Set(command, static async (node, _, cancellationToken) =>
        {
            StreamWriter output = new(Console.OpenStandardOutput(), bufferSize: 1 << 16) { NewLine = "\n" };
            await using (output.ConfigureAwait(false))
            {
                await foreach (StateInfo state in node.Admin.States.ListAsync(cancellationToken).ConfigureAwait(false))
                    await output.WriteLineAsync(StateLine.Write(state)).ConfigureAwait(false);
            }

            return ExitCodes.Ok;
        });
        return command;
    }

    private static Command CreateImport()
    {
        Option<bool> replace = new("--replace") { Description = "Replace the states and reminders that names have." };
        Command command = new("import", ImportDescription) { replace };
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            bool replaces = parsed.GetValue(replace);
            Dictionary<string, string> stores = await node.Admin.States.GetStoresAsync().ConfigureAwait(false);
            using StreamReader input = new(Console.OpenStandardInput());
            int saved = 0,
                refused = 0;
            await Parallel
                .ForEachAsync(
                    LinesAsync(input, cancellationToken),
                    new ParallelOptions { MaxDegreeOfParallelism = Parallelism, CancellationToken = cancellationToken },
                    async (line, _) =>
                    {
                        string? problem = await ImportAsync(node, line.Text, replaces, stores).ConfigureAwait(false);
                        Interlocked.Increment(ref problem is null ? ref saved : ref refused);
                        if (problem is not null)
                            await Console
                                .Error.WriteLineAsync($"paxtor: line {line.Number} is not imported: {problem}")
                                .ConfigureAwait(false);
                    }
                )
                .ConfigureAwait(false);
            await Console
                .Out.WriteLineAsync(
                    $"Imported: {saved}{(refused == 0 ? "" : $". Not imported: {refused}, see the messages")}."
                )
                .ConfigureAwait(false);
            return refused == 0 ? ExitCodes.Ok : ExitCodes.Refused;
        });
        return command;
    }

    /// <summary>Saves a line. Returns the reason if that is not possible.</summary>
    private static async Task<string?> ImportAsync(
        PaxtorNode node,
        string text,
        bool replaces,
        Dictionary<string, string> stores
    )
    {
        StateAddress address;
        StateRecord next;
        try
        {
            (address, next) = StateLine.Read(text);
        }
        catch (FormatException e)
        {
            return e.Message;
        }

        // The next start moves the state there, and replaces the one that it finds.
        if (next.Value is not null && !replaces && stores.ContainsKey(next.Class))
            return $"{next.Class} has its states in a state store. Give --replace to replace the one that {address.Key} may have there.";
        bool hasOther = false;
        try
        {
            Pid? owner = await node
                .Admin.States.ChangeAsync(address, present =>
                {
                    // An empty record is what a process leaves that has deleted its state and then crashed.
                    bool isSame =
                        present is not null
                        && (present with { Token = 0, Number = 0 }).Encode().AsSpan().SequenceEqual(next.Encode());
                    hasOther = present is { IsEmpty: false } && !isSame;
                    return isSame || (hasOther && !replaces)
                        ? present
                        : next with
                        {
                            Number = (present?.Number ?? 0) + 1,
                        };
                })
                .ConfigureAwait(false);
            return owner is { } pid ? InUse(address, pid)
                : hasOther && !replaces ? $"{address.Key} has another state. Give --replace to replace it."
                : null;
        }
        catch (Exception e) when (e is LimitReachedException or ForeignValueException)
        {
            return e.Message;
        }
    }

    private static async IAsyncEnumerable<(int Number, string Text)> LinesAsync(
        StreamReader input,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        for (int number = 1; await input.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } text; number++)
        {
            if (text.Length > 0)
                yield return (number, text);
        }
    }

    /// <summary>Whether the class of a name has its states in an <see cref="IStateStore"/>.</summary>
    private static async Task<bool> IsElsewhereAsync(PaxtorNode node, StateAddress address, StateRecord? record) =>
        (await node.Admin.States.GetStoresAsync().ConfigureAwait(false)).ContainsKey(
            record is { Class.Length: > 0 } ? record.Class : KeyText.LeadingText(address.Key.Encoded) ?? ""
        );

    private static async Task<int> AbsentAsync(PaxtorNode node, StateAddress address, StateRecord? record) =>
        await FailAsync(
                ExitCodes.Absent,
                await IsElsewhereAsync(node, address, record).ConfigureAwait(false)
                    ? Elsewhere(address)
                    : $"{address.Key} has no state{(record is null ? "" : ", only reminders")}. See which there are: paxtor state"
            )
            .ConfigureAwait(false);

    private static Task<int> NotJsonAsync(StateAddress address) =>
        FailAsync(
            ExitCodes.Refused,
            $"the state of {address.Key} is not JSON, because the application has its own serializer. 'paxtor state export' writes the bytes as base64."
        );

    private static string Elsewhere(StateAddress address) =>
        $"the state of {address.Key} is not in the cluster, but in the state store of its class, such as PostgreSQL. Look there, or call the process.";

    private static string InUse(StateAddress address, Pid pid) =>
        address.IsSingleton
            ? $"the singleton {address.Key} runs on {pid.Node}. Stop it on all nodes first."
            : $"{address.Key} has a process on {pid.Node}, which would not see the change. Call the process instead, or give --stop to end it first.";

    private static async Task<int> FailAsync(int exitCode, string message)
    {
        await Console.Error.WriteLineAsync($"paxtor: {message}").ConfigureAwait(false);
        return exitCode;
    }

    private static object View(StateInfo state, Dictionary<string, string> stores) =>
        new
        {
            Key = state.Address.Key.ToString(),
            Singleton = state.Address.IsSingleton,
            state.Record.Class,
            state.Record.Version,
            Bytes = state.Record.Value?.Length,
            Store = stores.GetValueOrDefault(state.Record.Class),
            Saves = state.Record.Number,
            state.Record.Token,
            Pid = state.Owner?.ToString(),
            state.Owner?.Node,
            Reminders = state.Record.Reminders.Select(static r => new
            {
                r.Name,
                Schedule = r.Schedule.ToString(),
                Due = DateTimeOffset.FromUnixTimeMilliseconds(r.DueMs),
            }),
            Run = state.Run is { } run
                ? new
                {
                    Schedule = run.Schedule.ToString(),
                    run.Begun,
                    run.Ended,
                    run.Next,
                }
                : null,
        };

    private static readonly string[] Heading =
    [
        "KEY",
        "CLASS",
        "VERSION",
        "BYTES",
        "SAVES",
        "TOKEN",
        "NODE",
        "REMINDERS",
    ];

    private static string[] Row(StateInfo state, Dictionary<string, string> stores, DateTimeOffset now) =>
        [
            state.Address.Key.ToString(),
            state.Address.IsSingleton ? "singleton" : state.Record.Class,
            state.Record.Version.ToString(CultureInfo.InvariantCulture),
            state.Record.Value is { } value ? value.Length.ToString(CultureInfo.InvariantCulture)
            : stores.ContainsKey(state.Record.Class) ? "elsewhere"
            : "",
            state.Record.Number.ToString(CultureInfo.InvariantCulture),
            state.Record.Token.ToString(CultureInfo.InvariantCulture),
            state.Owner?.Node ?? "",
            string.Join(
                ", ",
                state
                    .Record.Reminders.Select(static r => (r.Name, DateTimeOffset.FromUnixTimeMilliseconds(r.DueMs)))
                    .Concat(state.Run?.Next is { } next ? [("run", next)] : [])
                    .Select(r => r.Item2 > now ? $"{r.Item1} in {Output.Ago(r.Item2 - now)}" : $"{r.Item1} is due")
            ),
        ];
}

/// <summary>The name or the cluster singleton of a state on the command line.</summary>
/// <param name="last">See <see cref="KeyArgument"/>.</param>
internal sealed class StateArgument(string? last = null)
{
    private readonly KeyArgument key = new(last);
    private readonly Option<bool> singleton = new("--singleton")
    {
        Description = "The key is that of a cluster singleton, not a name.",
    };

    public void AddTo(Command command)
    {
        key.AddTo(command);
        command.Add(singleton);
    }

    /// <summary>See <see cref="KeyArgument.Last"/>.</summary>
    public string Last(ParseResult parsed) => key.Last(parsed);

    /// <summary>Returns whose state it is. If the key is malformed, prints the reason and returns null.</summary>
    public async Task<StateAddress?> ReadAsync(ParseResult parsed) =>
        await key.ReadAsync(parsed).ConfigureAwait(false) is { } read
            ? new StateAddress(read, parsed.GetValue(singleton))
            : null;
}
