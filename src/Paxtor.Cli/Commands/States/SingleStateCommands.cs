using System.CommandLine;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor state show</c>, <c>set</c> and <c>delete</c>: the state of one name.</summary>
internal static class SingleStateCommands
{
    private const string ShowDescription = """
        Prints an actor's state as JSON, or its stored bytes with --raw.

        Exit codes: 0 shown; 64 usage error; 65 the state is not JSON, or its record is unreadable; 66 no such state;
        69 no quorum; 78 invalid configuration.

        Examples:
          paxtor state show cart.v1 ada
          paxtor state show --value '("cart.v1", 42)'
          paxtor state show --singleton 'weekly report'
        """;

    private const string SetDescription = """
        Replaces the state of an actor that is not running.

        The last argument is the new state as JSON, or - for standard input. It is not validated against the class: a
        misspelt property can fail the next activation, and a missing one gets its default value. Reminders are kept. A
        running actor would not see the change, so the command fails unless you pass --stop.

        A new key takes the type of the other keys of its class, so 42 is a number if they are numbers. If the type is
        ambiguous, or a similar key exists, the words stay strings, with a warning. --value gives an exact key.

        Exit codes: 0 replaced; 64 usage error; 65 the state was rejected, for example because it is too large or not
        valid Unicode; 69 no quorum; 75 the actor is running; 77 access denied for this credential; 78 invalid
        configuration.

        Examples:
          paxtor state set cart.v1 ada '{"Items":{"apple":3}}'
          paxtor state set cart.v1 ada - < ada.json
        """;

    private const string DeleteDescription = """
        Deletes the state and reminders of an actor that is not running.

        With --stop, a running actor is terminated first. Unreadable records can also be deleted. For a scheduled job,
        this also deletes its history, its pause and a requested run.

        Exit codes: 0 deleted; 64 usage error; 66 no such state; 69 no quorum; 75 the actor is running; 77 access denied
        for this credential; 78 invalid configuration.
        """;

    /// <summary>The most processes of a name that <c>--stop</c> ends in a row.</summary>
    private const int MaxStops = 100;

    public static Command CreateShow()
    {
        StateArgument argument = new();
        Option<bool> raw = new("--raw") { Description = "Write the stored bytes unchanged." };
        Command command = new("show", ShowDescription) { raw };
        argument.AddTo(command);
        return Client.Set(command, ClusterUse.Reads, async call =>
        {
            KeySearch search = await argument.SearchAsync(call).ConfigureAwait(false);
            StateAddress address = argument.AddressOf(call, search.Take());
            StateRecord? record = await FindAsync(call, address).ConfigureAwait(false);
            if (record?.Value is not { } value)
                return await AbsentAsync(call, address, record, search).ConfigureAwait(false);
            if (call.Get(raw))
                Print(value.Span);
            else if (StateJson.Read(value.Span) is { IsPortable: true })
                Output.Json(JsonElement.Parse(value.Span));
            else if (Utf8.IsValid(value.Span) && StateJson.Read(value.Span) is { } state)
                Print([.. state.Visible().Indented().Span, (byte)'\n']);
            else
                return NotJson(address);
            return ExitCodes.Ok;
        });
    }

    public static Command CreateSet()
    {
        StateArgument argument = new("JSON");
        Option<int?> version = new("--state-version")
        {
            Description = "The StateVersion that the JSON conforms to. Default: that of the current state, or 0.",
            HelpName = "number",
        };
        Option<bool> stop = StopOption();
        Command command = new("set", SetDescription) { version, stop };
        argument.AddTo(command);
        return Client.Set(command, ClusterUse.Changes, async call =>
        {
            string word = argument.Last(call.Parsed);
            StateJson state;
            try
            {
                if (HasInvalidArguments(call.Parsed))
                    throw new InputException(
                        "the command line is not valid UTF-8. "
                            + "The terminal or script probably uses Windows-1252 or another legacy encoding. "
                            + "Switch it to UTF-8."
                    );
                state = await Task.Run(() => ReadState(word), call.Stop).WaitAsync(call.Stop).ConfigureAwait(false);
            }
            catch (InputException e) when (e.IsSyntax)
            {
                string source = word == "-" ? "standard input" : $"the last argument, '{Output.Shorten(word)}',";
                return Output.Fail(ExitCodes.Usage, $"{source} is not a valid JSON state: {e.Message}");
            }
            catch (Exception e) when (e is InputException or IOException or UnauthorizedAccessException)
            {
                return Output.Fail(ExitCodes.Refused, $"nothing was stored: {e.Message}");
            }

            KeySearch search = await argument.SearchAsync(call).ConfigureAwait(false);
            bool isNew = !search.Exists && search.Meant == search.Given;
            if (isNew && search.IsDoubtful && !search.IsExact)
                Output.Warn(
                    $"{search.Given} is a new key; if you mean it, use {KeyArgument.Exactly(search.Given)}."
                        + search.Hint
                );
            else if (isNew && (search.IsExact ? search.HasSimilar : search.Hint.Length > 0))
                Output.Warn($"{search.Given} is a new key.{search.Hint}");
            StateAddress address = argument.AddressOf(call, search.Take());
            StateRecord? present = await FindAsync(call, address).ConfigureAwait(false);
            if (present?.Value is { } old && StateJson.Read(old.Span) is null)
                return NotJson(address);
            (string? problem, bool isRefused) = StateJson.Check(state.Bytes.Span, present?.Value);
            if (isRefused)
                return Output.Fail(ExitCodes.Refused, $"nothing was stored: {problem}");
            if (problem is not null)
                Output.Warn(problem);
            Task<Pid?> SetAsync() => call.Node.Admin.States.ChangeAsync(address, Next);
            return await ChangeAsync(call, "set", address, call.Get(stop), SetAsync).ConfigureAwait(false);

            StateRecord Next(StateRecord? record)
            {
                record ??= new StateRecord { Class = KeyText.LeadingText(address.Key.Encoded) ?? "" };
                return record with
                {
                    Value = state.Bytes,
                    Version = call.Get(version) ?? record.Version,
                    Number = record.Number + 1,
                };
            }
        });
    }

    public static Command CreateDelete()
    {
        StateArgument argument = new();
        Option<bool> stop = StopOption();
        Command command = new("delete", DeleteDescription) { stop };
        argument.AddTo(command);
        return Client.Set(command, ClusterUse.Changes, async call =>
        {
            KeySearch search = await argument.SearchAsync(call).ConfigureAwait(false);
            // Never another key: a command that is repeated would delete "42" first, and then 42.
            StateAddress address = argument.AddressOf(call, search.Exists ? search.Take() : search.Given);
            try
            {
                StateRecord? present = await call.Node.Admin.States.FindAsync(address).ConfigureAwait(false);
                if (present?.Value is null && await IsElsewhereAsync(call, address, present).ConfigureAwait(false))
                    return Output.Fail(ExitCodes.Refused, Elsewhere(address));
                if (present is null)
                    return await AbsentAsync(call, address, present, search).ConfigureAwait(false);
            }
            catch (ForeignValueException e)
            {
                Output.Warn($"deleting the record of {address.Key}, which cannot be read: {e.InnerException?.Message}");
            }

            Task<Pid?> DeleteAsync() => call.Node.Admin.States.DeleteAsync(address);
            return await ChangeAsync(call, "delete", address, call.Get(stop), DeleteAsync).ConfigureAwait(false);
        });
    }

    public static string InUse(StateAddress address, Pid pid) =>
        address.IsSingleton
            ? $"the singleton {address.Key} is running on {pid.Node}. Stop it on all nodes first."
            : $"the actor {address.Key} is running on {pid.Node} and would not see the change. Call the actor "
                + "instead, or pass --stop to terminate it first.";

    private static Option<bool> StopOption() =>
        new("--stop") { Description = "Terminate the actor first. Its next activation sees the change." };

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
            : state.IsNull ? "A state cannot be null. To delete it: paxtor state delete."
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

    /// <summary>Reads a record. If it cannot be read, ends the command with the reason and the remedy.</summary>
    private static async Task<StateRecord?> FindAsync(ClientCall call, StateAddress address)
    {
        try
        {
            return await call.Node.Admin.States.FindAsync(address).ConfigureAwait(false);
        }
        catch (ForeignValueException e)
        {
            throw new CommandException(
                ExitCodes.Refused,
                Unreadable.Describe(address.Record, (e.InnerException ?? e).Message)
            );
        }
    }

    /// <summary>Makes a change, which returns the process that prevents it. Returns the exit code.</summary>
    private static Task<int> ChangeAsync(
        ClientCall call,
        string verb,
        StateAddress address,
        bool stops,
        Func<Task<Pid?>> change
    )
    {
        string owner = address.IsSingleton ? "singleton" : "actor";
        string text = $"{verb} the state of the {owner} {address.Key}{(stops ? " with --stop" : "")}";
        return call.Audit.RunOnKeyAsync(text, address.Key, MakeAsync, call.Stop);

        async Task<int> MakeAsync()
        {
            for (int left = MaxStops; ; left--)
            {
                if (await change().ConfigureAwait(false) is not { } pid)
                    return ExitCodes.Ok;
                if (!stops || address.IsSingleton || left == 0)
                    throw new TimeoutException(InUse(address, pid));
                // The next process may start before the change. Then that one is ended too.
                Task end = call.Node.Processes.WaitForExitAsync(pid, call.Stop);
                call.Node.Processes.Exit(pid, ExitReason.Killed);
                await end.ConfigureAwait(false);
            }
        }
    }

    /// <summary>Whether the class of a name has its states in an <see cref="IStateStore"/>.</summary>
    private static async Task<bool> IsElsewhereAsync(ClientCall call, StateAddress address, StateRecord? record) =>
        (await call.Node.Admin.States.GetStoresAsync().ConfigureAwait(false)).ContainsKey(
            record is { Class.Length: > 0 } ? record.Class : KeyText.LeadingText(address.Key.Encoded) ?? ""
        );

    private static async Task<int> AbsentAsync(
        ClientCall call,
        StateAddress address,
        StateRecord? record,
        KeySearch search
    )
    {
        const string Listed = "To list the states: paxtor state";
        string problem = $"{address.Key} has no state{(record is null ? "" : ", only reminders")}.";
        return Output.Fail(
            ExitCodes.Absent,
            await IsElsewhereAsync(call, address, record).ConfigureAwait(false) ? Elsewhere(address)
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
        + "such as PostgreSQL. Look there, or call the actor.";
}
