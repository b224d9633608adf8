using System.CommandLine;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Paxtor.Foundation.Text;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor state show</c>, <c>set</c> and <c>delete</c>: the state of one name.</summary>
internal static class SingleStateCommands
{
    private const string ShowDescription = """
        Prints the state of a name as JSON, or with --raw, its bytes as they are stored.

        Exit codes: 0 shown; 64 wrong usage; 65 the state is not JSON, or its record cannot be read; 66 there is no such
        state; 69 no quorum; 78 wrong configuration.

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

        A new key gets the type of the other keys of its class, so 42 is a number where they are numbers. If the type is
        ambiguous, or a similar key exists, give the key with --value.

        Exit codes: 0 replaced; 64 wrong usage, or an ambiguous key; 65 the state is refused, for example because it is
        too large or not Unicode; 69 no quorum; 75 a process has the name; 77 not allowed for this credential; 78 wrong
        configuration.

        Examples:
          paxtor state set cart.v1 ada '{"Items":{"apple":3}}'
          paxtor state set cart.v1 ada - < ada.json
        """;

    private const string DeleteDescription = """
        Deletes the state and the reminders of a name that has no process, or with --stop, whose process it ends first.

        It also deletes a record that cannot be read.

        Exit codes: 0 deleted; 64 wrong usage; 66 there is no such state; 69 no quorum; 75 a process has the name; 77
        not allowed for this credential; 78 wrong configuration.
        """;

    /// <summary>The most processes of a name that <c>--stop</c> ends in a row.</summary>
    private const int MaxStops = 100;

    public static Command CreateShow()
    {
        StateArgument argument = new();
        Option<bool> raw = new("--raw") { Description = "Write the stored bytes, whatever they are." };
        Command command = new("show", ShowDescription) { raw };
        argument.AddTo(command);
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            if (await argument.FindAsync(node, parsed, cancellationToken).ConfigureAwait(false) is not { } target)
                return ExitCodes.Usage;
            StateAddress address = target.Take();
            if (await FindAsync(node, address).ConfigureAwait(false) is not (true, var record))
                return ExitCodes.Refused;
            if (record?.Value is not { } value)
                return await AbsentAsync(node, address, record, target.Search).ConfigureAwait(false);
            if (parsed.GetValue(raw))
                Print(value.Span);
            else if (StateJson.Read(value.Span) is { IsPortable: true })
                Output.Json(JsonElement.Parse(value.Span));
            else if (Utf8.IsValid(value.Span) && StateJson.Read(value.Span) is { } state)
                Print([.. state.Visible().Indented().Span, (byte)'\n']);
            else
                return NotJson(address);
            return ExitCodes.Ok;
        });
        return command;
    }

    public static Command CreateSet()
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
            string word = argument.Last(parsed);
            StateJson state;
            try
            {
                if (HasInvalidArguments(parsed))
                    throw new InputException(
                        "the command line is not valid UTF-8. "
                            + "The terminal or script probably uses Windows-1252 or another legacy encoding. "
                            + "Switch it to UTF-8."
                    );
                state = await Task.Run(() => ReadState(word), cancellationToken)
                    .WaitAsync(cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (InputException e) when (e.IsSyntax)
            {
                string source = word == "-" ? "the standard input" : $"the last word, '{Output.Shorten(word)}',";
                return Output.Fail(ExitCodes.Usage, $"{source} is not the JSON of a state: {e.Message}");
            }
            catch (Exception e) when (e is InputException or IOException or UnauthorizedAccessException)
            {
                return Output.Fail(ExitCodes.Refused, $"nothing is stored: {e.Message}");
            }

            if (await argument.FindAsync(node, parsed, cancellationToken).ConfigureAwait(false) is not { } target)
                return ExitCodes.Usage;
            KeySearch search = target.Search;
            bool isNew = !search.Exists && search.Meant == search.Given;
            if (isNew && search.IsDoubtful && !target.IsExact)
                return Output.Fail(
                    ExitCodes.Usage,
                    $"nothing is stored, because {search.Given} would be a new "
                        + $"key.{search.Hint}{Environment.NewLine}To create the new key, "
                        + $"write {KeyArgument.Exactly(search.Given)}"
                );
            if (isNew && (target.IsExact ? search.HasSimilar : search.Hint.Length > 0))
                Output.Warn($"{search.Given} is a new key.{search.Hint}");
            StateAddress address = target.Take();
            if (await FindAsync(node, address).ConfigureAwait(false) is not (true, var present))
                return ExitCodes.Refused;
            if (present?.Value is { } old && StateJson.Read(old.Span) is null)
                return NotJson(address);
            return await ChangeAsync(
                    node,
                    address,
                    parsed.GetValue(stop),
                    () => node.Admin.States.ChangeAsync(address, Next),
                    cancellationToken
                )
                .ConfigureAwait(false);

            StateRecord Next(StateRecord? record)
            {
                record ??= new StateRecord { Class = KeyText.LeadingText(address.Key.Encoded) ?? "" };
                return record with
                {
                    Value = state.Bytes,
                    Version = parsed.GetValue(version) ?? record.Version,
                    Number = record.Number + 1,
                };
            }
        });
        return command;
    }

    public static Command CreateDelete()
    {
        StateArgument argument = new();
        Option<bool> stop = StopOption();
        Command command = new("delete", DeleteDescription) { stop };
        argument.AddTo(command);
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            if (await argument.FindAsync(node, parsed, cancellationToken).ConfigureAwait(false) is not { } target)
                return ExitCodes.Usage;
            // Never another key: a command that is repeated would delete "42" first, and then 42.
            StateAddress address = target.Search.Exists ? target.Take() : target.Given;
            try
            {
                StateRecord? present = await node.Admin.States.FindAsync(address).ConfigureAwait(false);
                if (present?.Value is null && await IsElsewhereAsync(node, address, present).ConfigureAwait(false))
                    return Output.Fail(ExitCodes.Refused, Elsewhere(address));
                if (present is null)
                    return await AbsentAsync(node, address, present, target.Search).ConfigureAwait(false);
            }
            catch (ForeignValueException e)
            {
                Output.Warn($"deleting the record of {address.Key}, which cannot be read: {e.InnerException?.Message}");
            }

            return await ChangeAsync(
                    node,
                    address,
                    parsed.GetValue(stop),
                    () => node.Admin.States.DeleteAsync(address),
                    cancellationToken
                )
                .ConfigureAwait(false);
        });
        return command;
    }

    public static string InUse(StateAddress address, Pid pid) =>
        address.IsSingleton
            ? $"the singleton {address.Key} runs on {pid.Node}. Stop it on all nodes first."
            : $"{address.Key} has a process on {pid.Node}, which would not see the change. "
                + "Call the process instead, or give --stop to end it first.";

    private static Option<bool> StopOption() =>
        new("--stop") { Description = "End the process of the name first. Its next use starts it with the change." };

    /// <exception cref="InputException">It is not one state.</exception>
    private static StateJson ReadState(string word)
    {
        JsonInput input = new(
            word == "-" ? Console.OpenStandardInput() : new MemoryStream(Encoding.UTF8.GetBytes(word)),
            isList: false
        );
        ReadOnlySpan<byte> text = input.Read();
        StateJson? state = text.IsEmpty ? null : StateJson.Parse(text, StateJson.Lenient);
        string? problem =
            state is null ? "it is empty."
            : state.IsNull ? "A state is not null. To delete it: paxtor state delete."
            : !input.Read().IsEmpty
                ? $"line {input.Line} has a second value. For the lines of an export, use 'paxtor state import'."
            : null;
        return problem is null ? state! : throw new InputException(problem, isSyntax: true);
    }

    /// <summary>Whether .NET has replaced bytes of the command line, because they are not UTF-8.</summary>
    private static bool HasInvalidArguments(ParseResult parsed) =>
        OperatingSystem.IsLinux()
        && parsed.Tokens.Any(static t => t.Value.Contains('\uFFFD'))
        && !Utf8.IsValid(File.ReadAllBytes("/proc/self/cmdline"));

    /// <summary>Writes bytes to a file or pipe as they are. A terminal gets text.</summary>
    private static void Print(ReadOnlySpan<byte> bytes)
    {
        if (Console.IsOutputRedirected)
            StandardOutput.Bytes.Write(bytes);
        else
            Console.Out.Write(VisibleText.Lines(Encoding.UTF8.GetString(bytes)));
    }

    /// <summary>Reads a record. If it cannot be read, prints the reason and the remedy.</summary>
    private static async Task<(bool IsRead, StateRecord? Record)> FindAsync(PaxtorNode node, StateAddress address)
    {
        try
        {
            return (true, await node.Admin.States.FindAsync(address).ConfigureAwait(false));
        }
        catch (ForeignValueException e)
        {
            Output.Warn(Unreadable.Describe(address.Record, (e.InnerException ?? e).Message));
            return (false, null);
        }
    }

    /// <summary>Makes a change, which returns the process that prevents it. Returns the exit code.</summary>
    private static async Task<int> ChangeAsync(
        PaxtorNode node,
        StateAddress address,
        bool stops,
        Func<Task<Pid?>> change,
        CancellationToken cancellationToken
    )
    {
        for (int left = MaxStops; ; left--)
        {
            if (await change().ConfigureAwait(false) is not { } pid)
                return ExitCodes.Ok;
            if (!stops || address.IsSingleton || left == 0)
                return Output.Fail(ExitCodes.Busy, InUse(address, pid));
            // The next process may start before the change. Then that one is ended too.
            Task end = node.Processes.WaitForExitAsync(pid, cancellationToken);
            node.Processes.Exit(pid, ExitReason.Killed);
            await end.ConfigureAwait(false);
        }
    }

    /// <summary>Whether the class of a name has its states in an <see cref="IStateStore"/>.</summary>
    private static async Task<bool> IsElsewhereAsync(PaxtorNode node, StateAddress address, StateRecord? record) =>
        (await node.Admin.States.GetStoresAsync().ConfigureAwait(false)).ContainsKey(
            record is { Class.Length: > 0 } ? record.Class : KeyText.LeadingText(address.Key.Encoded) ?? ""
        );

    private static async Task<int> AbsentAsync(
        PaxtorNode node,
        StateAddress address,
        StateRecord? record,
        KeySearch search
    )
    {
        const string Listed = "See which there are: paxtor state";
        string problem = $"{address.Key} has no state{(record is null ? "" : ", only reminders")}.";
        return Output.Fail(
            ExitCodes.Absent,
            await IsElsewhereAsync(node, address, record).ConfigureAwait(false) ? Elsewhere(address)
                : address.Key == search.Given ? search.Absent(problem, Listed)
                : $"{problem} {Listed}"
        );
    }

    private static int NotJson(StateAddress address) =>
        Output.Fail(
            ExitCodes.Refused,
            $"the state of {address.Key} is not JSON in UTF-8; the application may have its own serializer. "
                + "'paxtor state show --raw' writes the bytes, and 'paxtor state export' writes them as base64."
        );

    private static string Elsewhere(StateAddress address) =>
        $"the state of {address.Key} is not in the cluster, but in the state store of its class, "
        + "such as PostgreSQL. Look there, or call the process.";
}
