using System.CommandLine;
using System.Globalization;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor state</c>: lists what processes have saved.</summary>
internal static class StateCommand
{
    /// <summary>The earliest reminders that a line of the table shows. The JSON has all.</summary>
    private const int ShownReminders = 16;

    private const string Description = """
        Lists the durable state and reminders of actors and singletons.

        Each line shows the key, class, state version, size in bytes, number of saves, fencing token of the last save,
        the actor's node if it is running, and the reminders with the time until each is due. For a scheduled cluster
        singleton, the last column shows the time until its next run.

        Exit codes: 0 listed, even if there are none; 64 usage error; 65 unreadable records were skipped; 69 no quorum;
        78 invalid configuration.

        Examples:
          paxtor state --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor state show cart.v1 ada
          paxtor state show cart.v1 ada > ada.json; vi ada.json; paxtor state set cart.v1 ada - < ada.json
          paxtor state export > states.jsonl
        """;

    public static Command Create()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("state", Description) { json };
        Client.Set(command, ClusterUse.Reads, async call =>
        {
            Dictionary<string, string> stores = await call.Node.Admin.States.GetStoresAsync().ConfigureAwait(false);
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            List<(string Key, object View)> states = [];
            bool asJson = call.Get(json);
            SkippedRecords skipped = new();
            await foreach (
                StateInfo state in call.Node.Admin.States.ListAsync(skipped, call.Stop).ConfigureAwait(false)
            )
                states.Add((state.Address.Key.ToString(), asJson ? View(state, stores) : Row(state, stores, now)));
            states.Sort(static (a, b) => string.CompareOrdinal(a.Key, b.Key));
            if (asJson)
                Output.Json(states.Select(static s => s.View));
            else if (states.Count > 0)
                Output.Table([Heading, .. states.Select(static s => (string[])s.View)]);
            else if (skipped.All.Count == 0)
                Output.Line("No states found.");
            return Unreadable.Report(skipped);
        });
        command.Add(SingleStateCommands.CreateShow());
        command.Add(SingleStateCommands.CreateSet());
        command.Add(SingleStateCommands.CreateDelete());
        command.Add(StateExportCommand.Create());
        command.Add(StateImportCommand.Create());
        return command;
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
            : stores.ContainsKey(state.Record.Class) ? "external"
            : "",
            state.Record.Number.ToString(CultureInfo.InvariantCulture),
            state.Record.Token.ToString(CultureInfo.InvariantCulture),
            state.Owner?.Node ?? "",
            string.Join(
                ", ",
                state
                    .Record.ListReminders()
                    .Take(ShownReminders)
                    .Select(static r => (r.Name, r.Due))
                    .Concat(state.Run?.Next is { } next ? [("run", next)] : [])
                    .Select(r => r.Item2 > now ? $"{r.Item1} in {Output.Ago(r.Item2 - now)}" : $"{r.Item1} is due")
            ) + (state.Record.Reminders.Length - ShownReminders is > 0 and var more ? $" and {more} more" : ""),
        ];
}
