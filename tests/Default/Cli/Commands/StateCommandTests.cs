using System.Text.Json;
using Paxtor.Node;
using Paxtor.Tests.States;
using Paxtor.Workers;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor state</c> and its commands against a real node.</summary>
[Trait("Run", "Full")]
public sealed class StateCommandTests : IAsyncLifetime
{
    private const string Ada = "(\"jar.v1\", \"ada\")";

    private readonly int port = OwnPorts.Take();
    private PaxtorNode node = null!;

    public async ValueTask InitializeAsync() => node = await StartAsync(port);

    public async ValueTask DisposeAsync() => await node.DisposeAsync();

    [Fact]
    public async Task State_IsShownAndChanged_WhileNoProcessHasIt()
    {
        Assert.Equal("No states found.", await OutputAsync([]));
        Assert.Equal("[]", await OutputAsync(["--json"]));
        IJar jar = node.Names.Get<IJar>("ada");
        Assert.Equal(5, await jar.AddAsync(5));
        Assert.Equal(7, await jar.AddAsync(2));

        JsonElement shown = JsonDocument.Parse(await OutputAsync(["--json"])).RootElement[0];
        Assert.Equal(
            (Ada, "jar.v1", 2, node.Name),
            (
                shown.GetProperty("key").GetString(),
                shown.GetProperty("class").GetString(),
                shown.GetProperty("saves").GetInt32(),
                shown.GetProperty("node").GetString()
            )
        );
        string[] table = (await OutputAsync([])).Split('\n');
        Assert.Equal(
            ["KEY", "CLASS", "VERSION", "BYTES", "SAVES", "TOKEN", "NODE", "REMINDERS"],
            table[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)
        );
        Assert.StartsWith($"{Ada}  jar.v1  0        28     2 ", table[1], StringComparison.Ordinal);
        Assert.Equal("{\n  \"Coins\": 7,\n  \"Owner\": \"nobody\"\n}", await OutputAsync(["show", "jar.v1", "ada"]));

        await RefusedAsync(75, $"is running on {node.Name}", "set", "jar.v1", "ada", "{}");
        await RefusedAsync(75, $"is running on {node.Name}", "delete", "--value", Ada);
        await EndAsync(node, "ada");
        Assert.Equal("", await OutputAsync(["set", "jar.v1", "ada", "{ \"Coins\": 70, \"Owner\": \"Ada\" }"]));
        Assert.Equal(71, await jar.AddAsync(1));
        await EndAsync(node, "ada");
        Assert.Equal("", await OutputAsync(["set", "--value", Ada, "-"], """{ "Coins": 1, "Owner": "Zoë" }"""));
        Assert.Contains("Zoë", await OutputAsync(["show", "--value", Ada]), StringComparison.Ordinal);
        Assert.Equal("", await OutputAsync(["delete", "jar.v1", "ada"]));
        Assert.Equal(1, await jar.AddAsync(1));

        // Its process runs.
        Assert.Equal("", await OutputAsync(["set", "--stop", "jar.v1", "ada", "{ \"Coins\": 5 }"]));
        Assert.Equal(6, await jar.AddAsync(1));
        Assert.Equal("", await OutputAsync(["delete", "--stop", "jar.v1", "ada"]));
        Assert.Equal(1, await jar.AddAsync(1));
    }

    [Fact]
    public async Task WrongUse_GetsAnErrorThatHelps()
    {
        await Task.WhenAll(
            RefusedAsync(66, "(\"jar.v1\", \"eve\") has no state. To list the states", "show", "jar.v1", "eve"),
            RefusedAsync(66, "has no state", "delete", "jar.v1", "eve"),
            RefusedAsync(66, "\"jar.v1\" has no state", "show", "--singleton", "jar.v1"),
            RefusedAsync(64, "Specify a key", "show"),
            RefusedAsync(64, "Specify the key, followed by JSON", "set"),
            RefusedAsync(64, "Then specify JSON", "set", "jar.v1"),
            RefusedAsync(64, "'eve', is not a valid JSON state", "set", "jar.v1", "eve"),
            RefusedAsync(64, "To delete it: paxtor state delete", "set", "jar.v1", "eve", "null")
        );
        string tooLarge = $"\"{new string('x', 1 << 20)}\"";
        (int code, _, string errors) = await RunAsync(["set", "jar.v1", "eve", "-"], tooLarge, port);
        Assert.Equal(65, code);
        Assert.Contains("The state of (\"jar.v1\", \"eve\") is unchanged: ", errors, StringComparison.Ordinal);
        Assert.Equal("No states found.", await OutputAsync([]));
    }

    [Fact]
    public Task TwoExactKeys_AreAUsageError() => RefusedAsync(64, "--value", "show", "--value", "1", "--value", "2");

    [Fact]
    public async Task StateThatNoActorCanRead_ReplacesNoGoodOne()
    {
        await node.Names.Get<IJar>("ada").AddAsync(5);
        await EndAsync(node, "ada");
        (int code, _, string errors) = await RunAsync(["set", "jar.v1", "ada", "-"], Nested(100_000), port);
        Assert.Equal(65, code);
        Assert.Contains("nested deeper than 64 levels", errors, StringComparison.Ordinal);

        string[] refused =
        [
            Line(Ada, Nested(100_000)),
            Line(Ada, Nested(65)),
            Line(Ada, "\"\\ud800\""),
            Line("1", Nested(1001)),
        ];
        // An application can raise the depth.
        string[] imported = [Line("2", Nested(64)), Line("3", Nested(65)), Line("3", Nested(2000))];
        (code, string output, errors) = await RunAsync(
            ["import", "--replace"],
            string.Concat([.. refused, .. imported]),
            port
        );
        Assert.Equal((65, "Imported: 3. Not imported: 4, see the messages."), (code, output.Trim()));
        Assert.Contains("line 3 was not imported: the state has half of a surrogate", errors, StringComparison.Ordinal);
        Assert.Contains("3: the state is nested deeper", errors, StringComparison.Ordinal);
        Assert.Equal(6, await node.Names.Get<IJar>("ada").AddAsync(1));

        static string Nested(int depth) => new string('[', depth) + new string(']', depth);

        static string Line(string key, string state) =>
            $"{{\"key\":{JsonSerializer.Serialize(key)},\"state\":{state}}}\n";
    }

    [Fact]
    public async Task ScheduledSingleton_IsShownWithItsNextRun()
    {
        // It ran on Monday, 5 January 2026, at 7:00 in Berlin.
        const string Line = """
            {"key":"\"weekly report\"","singleton":true,"class":"WeeklyReport","run":"ChwKCzAgNyAqICogTU9OEg1FdXJvcGUvQmVybGluEIDe9uW4MxkUr72MmwEAACGgvr2MmwEAAA=="}
            """;
        Assert.Equal("Imported: 1.", await OutputAsync(["import"], Line));
        Assert.Contains("singleton", await OutputAsync([]), StringComparison.Ordinal);
        Assert.EndsWith("run is due", await OutputAsync([]), StringComparison.Ordinal);
        JsonElement run = JsonDocument.Parse(await OutputAsync(["--json"])).RootElement[0].GetProperty("run");
        Assert.Equal("0 7 * * MON (Europe/Berlin)", run.GetProperty("schedule").GetString());
        Assert.Equal("2026-01-12T06:00:00+00:00", run.GetProperty("next").GetString());
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task States_MoveToAnotherCluster()
    {
        await node.Names.Get<IJar>("ada").AddAsync(5);
        await node.Names.Get<IJar>("ada").PlanAsync();
        Assert.Contains("  weekly in 6d23h", await OutputAsync([]), StringComparison.Ordinal);
        await node.Names.Get<IJar>(42).AddAsync(6);
        string lines = await OutputAsync(["export"]);
        Assert.Equal(2, lines.Split('\n').Length);
        Assert.Contains(
            """
            "state":{"Coins":5,"Owner":"nobody"}
            """,
            lines,
            StringComparison.Ordinal
        );

        int otherPort = OwnPorts.Take();
        await using PaxtorNode other = await StartAsync(otherPort);
        Assert.Equal("Imported: 2.", await OutputAsync(["import"], lines, otherPort));
        Assert.Equal("Imported: 2.", await OutputAsync(["import"], lines, otherPort));
        Assert.Equal(Reminders(await OutputAsync(["--json"])), Reminders(await OutputAsync(["--json"], of: otherPort)));
        IJar jar = other.Names.Get<IJar>(42);
        Assert.Equal(7, await jar.AddAsync(1));

        (int code, string output, string errors) = await RunAsync(["import"], $"{lines}\n{{\"kay\":1}}\n", otherPort);
        Assert.Equal((65, "Imported: 1. Not imported: 2, see the messages."), (code, output.Trim()));
        Assert.Contains("(\"jar.v1\", 42) is running on", errors, StringComparison.Ordinal);
        Assert.Contains("line 3 was not imported: ", errors, StringComparison.Ordinal);
        await EndAsync(other, 42);
        const string NoName = """{"key":"1","reminders":[{"due":"2026-12-24T07:00:00Z","schedule":"GOgH"}]}""";
        (code, _, errors) = await RunAsync(
            ["import"],
            $$"""{{NoName}}{{'\n'}}{"key":"1","reminders":[null]}""",
            otherPort
        );
        Assert.Equal(65, code);
        Assert.Contains("'name'", errors, StringComparison.Ordinal);
        Assert.Contains("a reminder is null", errors, StringComparison.Ordinal);

        (code, _, errors) = await RunAsync(["import"], lines, otherPort);
        Assert.Equal(65, code);
        Assert.Contains("has a different state. Pass --replace", errors, StringComparison.Ordinal);
        Assert.Equal("Imported: 2.", await OutputAsync(["import", "--replace"], lines, otherPort));
        Assert.Equal(7, await jar.AddAsync(1));
    }

    [Fact]
    public async Task StateInAStoreOfItsClass_IsNotShown_ButReplaced()
    {
        int otherPort = OwnPorts.Take();
        await using PaxtorNode other = await StartAsync(otherPort, new MemoryStateStore());
        IJar jar = other.Names.Get<IJar>("ada");
        await jar.AddAsync(5);
        await jar.PlanAsync();
        Assert.Contains("  external  ", await OutputAsync([], of: otherPort), StringComparison.Ordinal);
        await EndAsync(other, "ada");
        foreach (string command in (string[])["show", "delete"])
        {
            (_, _, string errors) = await RunAsync([command, "jar.v1", "ada"], "", otherPort);
            Assert.Contains("in the state store of its class", errors, StringComparison.Ordinal);
        }

        await node.Names.Get<IJar>("ada").AddAsync(7);
        string line = await OutputAsync(["export"]);
        Assert.Equal(65, (await RunAsync(["import"], line, otherPort)).Code);
        Assert.Equal(6, await jar.AddAsync(1));
        await EndAsync(other, "ada");
        Assert.Equal("Imported: 1.", await OutputAsync(["import", "--replace"], line, otherPort));
        Assert.Equal(8, await jar.AddAsync(1));
        await EndAsync(other, "ada");
        await OutputAsync(["set", "jar.v1", "ada", """{"Coins":70,"Owner":"Ada"}"""], of: otherPort);
        Assert.Equal(71, await jar.AddAsync(1));
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task ThousandsOfReminders_AreListedBriefly_AndMoveWithTheirFailures()
    {
        await node.Names.Get<IJar>("ada").AddAsync(5);
        await node.Names.Get<IJar>("ada").PlanAsync();
        await EndAsync(node, "ada");
        StateAddress ada = new(LockKey.Parse(Ada), IsSingleton: false);
        await node.Admin.States.ChangeAsync(ada, static r =>
            r! with
            {
                Reminders =
                [
                    .. Enumerable
                        .Range(0, 20_000)
                        .Select(i => r.Reminders[0] with { Name = $"{i}", Failures = i % 3, RetryMs = i % 3 }),
                ],
            }
        );
        Assert.EndsWith(" and 19984 more", await OutputAsync([]), StringComparison.Ordinal);
        Assert.Contains("\"Coins\": 5", await OutputAsync(["show", "jar.v1", "ada"]), StringComparison.Ordinal);

        int otherPort = OwnPorts.Take();
        await using PaxtorNode other = await StartAsync(otherPort);
        Assert.Equal("Imported: 1.", await OutputAsync(["import"], await OutputAsync(["export"]), otherPort));
        Assert.Equal(
            (await node.Admin.States.FindAsync(ada))!.Reminders.ToArray(),
            (await other.Admin.States.FindAsync(ada))!.Reminders.ToArray()
        );
    }

    private static string Reminders(string json)
    {
        JsonElement ada = JsonDocument.Parse(json).RootElement[0];
        Assert.Equal(Ada, ada.GetProperty("key").GetString());
        Assert.Equal(
            Schedule.Every(TimeSpan.FromDays(7)).ToString(),
            ada.GetProperty("reminders")[0].GetProperty("schedule").GetString()
        );
        return ada.GetProperty("reminders").ToString();
    }

    private static async Task<PaxtorNode> StartAsync(int port, IStateStore? store = null)
    {
        PaxtorOptions options = new PaxtorOptions
        {
            Name = "n1@127.0.0.1",
            Listen = $"127.0.0.1:{port}",
            Quorum = { PaxtorOptions.SingleQuorum },
            Durability = DurabilityMode.Memory,
        }.Patient();
        options.Processes.Add<Jar>(o => o.StateStore = store);
        return await PaxtorNode.StartAsync(options);
    }

    /// <summary>Ends the process of a jar, and waits until the name is free.</summary>
    private static async Task EndAsync(PaxtorNode node, LockKey key)
    {
        await node.Names.Get<IJar>(key).ExitAsync();
        await Wait.UntilAsync(async () => await node.Names.LookupAsync<IJar>(key) is null);
    }

    private async Task RefusedAsync(int exitCode, string says, params string[] arguments)
    {
        (int code, string output, string errors) = await RunAsync(arguments, "", port);
        Assert.Equal((exitCode, string.Empty), (code, code == 64 ? string.Empty : output));
        Assert.Contains(says, output + errors, StringComparison.Ordinal);
    }

    private async Task<string> OutputAsync(string[] arguments, string input = "", int? of = null)
    {
        (int code, string output, string errors) = await RunAsync(arguments, input, of ?? port);
        Assert.Equal((0, string.Empty), (code, errors));
        return output.Trim();
    }

    private static async Task<(int Code, string Output, string Errors)> RunAsync(
        string[] arguments,
        string input,
        int port
    )
    {
        await using ChildProcess child = ChildProcess.Start(
            "Paxtor.Cli",
            ["state", .. arguments, "--quorum", $"n1@127.0.0.1:{port}"]
        );
        await child.Input.WriteAsync(input);
        return await child.EndAsync();
    }
}
