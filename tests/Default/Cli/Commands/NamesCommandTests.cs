using System.Text.Json;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Workers;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor names</c>, <c>paxtor whereis</c> and <c>paxtor names remove</c> against real nodes.</summary>
public sealed class NamesCommandTests
{
    [Fact]
    [Trait("Run", "Full")]
    public async Task Names_TellWhatRunsWhere_UntilTheQuorumIsGone()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        PaxtorOptions options = quorum.ClientOptions("host");
        options.Listen = "127.0.0.1:0";
        options.Processes.Add<Idler>().Add<Beater>().AddClient<INamed>("idler");
        await using PaxtorNode host = await PaxtorNode.StartAsync(options);
        await (await host.Locks.AcquireAsync("formed", Wait.Limit)).DisposeAsync();
        Assert.Equal("No actors found.", await OutputAsync("names", quorum));
        Assert.Equal("[]", await OutputAsync("names", quorum, "--json"));
        Pid cart = await host
            .Names.Temporary.WhereIsAsync(("cart", 7), ProcessSpec.For<Idler>())
            .AsTask()
            .WaitAsync(Wait.Limit);
        Pid report = await host
            .Names.Permanent.WhereIsAsync("report", ProcessSpec.For<Idler>())
            .AsTask()
            .WaitAsync(Wait.Limit);
        long token = await host.Processes.Get<INamed>(report).TokenAsync();

        // One restart, so that there is something to tell.
        await host.Processes.Get<INamed>(report).ExitAsync();
        report = (
            await Wait.ForAsync(
                async () => await host.Names.LookupAsync("report"),
                next => next is not null && next != report
            )
        )!.Value;

        JsonElement[] names =
        [
            .. JsonDocument.Parse(await OutputAsync("names", quorum, "--json")).RootElement.EnumerateArray(),
        ];
        Assert.Equal(["\"report\"", "(\"cart\", 7)"], names.Select(static n => n.GetProperty("key").GetString()!));
        Assert.Equal(
            (report.ToString(), "host@127.0.0.1", "idler", true, 1),
            (
                Text(names[0], "pid"),
                Text(names[0], "node"),
                Text(names[0], "class"),
                names[0].GetProperty("permanent").GetBoolean(),
                names[0].GetProperty("restarts").GetInt32()
            )
        );
        Assert.True(names[0].GetProperty("token").GetInt64() > token);
        Assert.InRange(
            names[0].GetProperty("since").GetDateTimeOffset(),
            DateTimeOffset.UtcNow - Wait.Limit,
            DateTimeOffset.UtcNow + Wait.Limit
        );
        Assert.Equal((cart.ToString(), false), (Text(names[1], "pid"), names[1].GetProperty("permanent").GetBoolean()));

        string[] lines = (await OutputAsync("names", quorum)).Split('\n');
        Assert.Equal(
            ["KEY", "PID", "CLASS", "KIND", "TOKEN", "SINCE", "RESTARTS"],
            lines[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)
        );
        Assert.Contains("permanent", lines[1], StringComparison.Ordinal);
        Assert.Contains("temporary", lines[2], StringComparison.Ordinal);
        Assert.Contains("host@127.0.0.1", lines[2], StringComparison.Ordinal);

        Assert.Equal(report.ToString(), await OutputAsync("whereis", quorum, "report"));
        Assert.Equal(cart.ToString(), await OutputAsync("whereis", quorum, "--value", "(\"cart\", 7)"));
        Pid ada = (
            await host.Processes.WhereIsAsync(host.Names.Name<INamed>("ada")).AsTask().WaitAsync(Wait.Limit)
        )!.Value;
        Assert.Equal(ada.ToString(), await OutputAsync("whereis", quorum, "idler", "ada"));
        await Task.WhenAll(
            RefusedAsync(66, "the actor \"nobody\" is not running", "whereis", quorum, "nobody"),
            RefusedAsync(64, "--value", "whereis", quorum, "--value", "(1,"),
            RefusedAsync(64, "Specify a key", "whereis", quorum),
            RefusedAsync(66, "no permanent actor \"nobody\"", ["names", "remove"], quorum, "nobody"),
            RefusedAsync(66, "temporary", ["names", "remove"], quorum, "--value", "(\"cart\", 7)"),
            RefusedAsync(64, "Specify a key", ["names", "remove"], quorum)
        );
        Assert.Equal("", await OutputAsync(["names", "remove"], quorum, "report"));
        Assert.False(await host.Processes.IsAliveAsync(report));
        Assert.DoesNotContain("report", await OutputAsync("names", quorum), StringComparison.Ordinal);

        await quorum.KillAsync(0);
        await quorum.KillAsync(1);
        foreach (
            string[] command in (string[][])
                [
                    ["names"],
                    ["whereis", "report"],
                    ["names", "remove", "report"],
                ]
        )
        {
            (int code, string output, string errors) = await Cluster.RunWithoutQuorumAsync([
                .. command,
                "--quorum",
                quorum.Address,
            ]);
            Assert.Equal((69, string.Empty), (code, output));
            Assert.Contains("paxtor status", errors, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task NamesMove_EmptiesANode_AndTake_LetsItHaveNamesAgain()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        PaxtorNode[] hosts = new PaxtorNode[2];
        for (int i = 0; i < hosts.Length; i++)
        {
            PaxtorOptions options = quorum.ClientOptions($"host{i}");
            options.Listen = "127.0.0.1:0";
            options.Processes.Add<Idler>();
            hosts[i] = await PaxtorNode.StartAsync(options);
        }

        await using PaxtorNode first = hosts[0];
        await using PaxtorNode second = hosts[1];
        await Wait.UntilAsync(() => hosts.All(h => hosts.All(o => h.Processes.Members.Any(m => m.Name == o.Name))));

        int onFirst = 0;
        for (int i = 0; i < 20; i++)
        {
            Pid? pid = await first
                .Names.Temporary.WhereIsAsync(i, ProcessSpec.For<Idler>())
                .AsTask()
                .WaitAsync(Wait.Limit);
            onFirst += pid?.Node == first.Name ? 1 : 0;
        }

        Assert.StartsWith(
            $"Actors moved: {onFirst}. host0 accepts no new actors",
            await OutputAsync(["names", "move"], quorum, "host0")
        );
        List<NameInfo> names = await second.Names.ListAsync().ToListAsync();
        Assert.DoesNotContain(names, n => n.Pid?.Node == first.Name);
        Assert.Equal("host0 accepts actors again.", await OutputAsync(["names", "take"], quorum, "host0"));
        int key = 100;
        await Wait.ForAsync(
            async () => await first.Names.Temporary.WhereIsAsync(key++, ProcessSpec.For<Idler>()),
            pid => pid.Node == first.Name
        );
        await RefusedAsync(65, "No node named nobody has a session", ["names", "move"], quorum, "nobody");
    }

    private static string? Text(JsonElement name, string property) => name.GetProperty(property).GetString();

    private static Task<string> OutputAsync(string command, LocalQuorum quorum, params string[] arguments) =>
        OutputAsync([command], quorum, arguments);

    private static async Task<string> OutputAsync(string[] command, LocalQuorum quorum, params string[] arguments)
    {
        (int code, string output, string errors) = await RunAsync(command, quorum, arguments);
        Assert.Equal((0, string.Empty), (code, errors));
        return output.Trim();
    }

    private static Task RefusedAsync(
        int exitCode,
        string says,
        string command,
        LocalQuorum quorum,
        params string[] arguments
    ) => RefusedAsync(exitCode, says, [command], quorum, arguments);

    private static async Task RefusedAsync(
        int exitCode,
        string says,
        string[] command,
        LocalQuorum quorum,
        params string[] arguments
    )
    {
        (int code, string output, string errors) = await RunAsync(command, quorum, arguments);
        Assert.Equal((exitCode, string.Empty), (code, code == 64 ? string.Empty : output));
        Assert.Contains(says, output + errors, StringComparison.Ordinal);
    }

    private static Task<(int Code, string Output, string Errors)> RunAsync(
        string[] command,
        LocalQuorum quorum,
        string[] arguments
    ) => ChildProcess.RunAsync("Paxtor.Cli", [.. command, "--quorum", quorum.Address, .. arguments]);
}
