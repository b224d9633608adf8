using Paxtor.Cli.Commands;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Printing;
using Paxtor.JobQueues;

namespace Paxtor.Surface.Tests.Discovery;

/// <summary>What commands write for programs: the fields of their JSON, and the columns of the job log.</summary>
internal static class OutputSurface
{
    private static readonly string[] ClusterCommands =
    [
        "status",
        "locks",
        "locks --graph",
        "sessions",
        "names",
        "jobs",
        "jobs show --value \"report\"",
        "queues",
        "queues jobs",
        "queues show",
        "state",
        "quorum",
        "tokens show",
        "tokens raise --above 0",
    ];

    private static readonly string[] LocalCommands = ["secret new", "pool status"];

    /// <summary>They need the key of a durable voter, and print with the same method as <c>paxtor quorum</c>.</summary>
    private static readonly string[] LikeQuorum = ["quorum set", "quorum replace", "quorum policy"];

    public static async Task<List<string>> ReadAsync(RunningCluster cluster)
    {
        string[] unread =
        [
            .. CommandSurface
                .All()
                .Where(c => c.Command.Options.Any(o => o.Name == "--json"))
                .Select(c => c.Name["paxtor ".Length..])
                .Except(ClusterCommands.Concat(LocalCommands).Concat(LikeQuorum).Select(c => c.Split(" --")[0])),
        ];
        Assert.True(unread.Length == 0, $"Add to {nameof(OutputSurface)}: {string.Join(", ", unread)}");

        using TempFolder folder = new();
        Environment.SetEnvironmentVariable("PAXTOR_POOLS", folder["pools"]);
        Environment.SetEnvironmentVariable("PAXTOR_REQUEST_TIMEOUT", $"{TestOptions.RequestTimeout.TotalSeconds}");
        await using WorkerPool pool = await WorkerPool.StartAsync(new PoolOptions { Hosts = [] });
        await using PoolServer server = (await PoolServer.OpenAsync(PoolSocket.Of(pool.Name), default))!;
        server.Serve(pool);

        JsonShape.Install(Output.Format);
        List<string> items = [];
        string[] quorum = ["--quorum", cluster.Quorum];
        await RunAsync(["state", "set", "cart", "{}", .. quorum]);
        await Wait.UntilAsync(async () => await cluster.Node.Jobs.ListAsync() is [_]);
        await cluster.Node.GetJobQueue<int>("mail").EnqueueAsync(1, new() { Id = "a" });
        foreach (string command in ClusterCommands.Concat(LocalCommands))
        {
            string[] options =
                command == "status" ? ["--timeout", $"{Wait.Limit.TotalSeconds}", .. quorum]
                : command == "queues jobs" ? ["mail", .. quorum]
                : command == "queues show" ? ["mail", "a", .. quorum]
                : ClusterCommands.Contains(command) ? quorum
                : [];
            string written = await RunAsync([.. command.Split(' '), "--json", .. options]);
            items.AddRange(JsonShape.Items($"paxtor {command}", written));
        }

        items.AddRange(
            new JsonShape(JsonShape.Original(StateLine.Format))
                .Fields("$", typeof(StateLine), null)
                .Select(field => $"json paxtor state export {field}")
        );
        new JobLog(folder["jobs.log"]).Dispose();
        string[] columns = File.ReadAllLines(folder["jobs.log"])[0].Split('\t');
        items.AddRange(columns.Select((name, index) => $"job-log #{index + 1} {name}"));
        return items;
    }

    private static async Task<string> RunAsync(string[] args)
    {
        (int code, string output, string error) = await Tool.RunAsync(args);
        Assert.True(code == 0, $"paxtor {string.Join(' ', args)} exits with {code}: {error}");
        return output;
    }
}
