using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Keys;

/// <summary>
/// A voter, or without a directory a host of actors: <c>keys-node NAME QUORUM [DIRECTORY]</c>. Prints <c>ready</c>.
/// Replies to each line with its <see cref="NodeSize"/>. Ends when its standard input closes.
/// </summary>
internal static class KeysNode
{
    public const string Verb = "keys-node";

    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync(string[] args)
    {
        using ILoggerFactory log = Log();
        PaxtorOptions options = Options(args[1], args[2], Environment.GetEnvironmentVariable(Target.SecretVariable));
        switch (args.ElementAtOrDefault(3))
        {
            case null:
                options.Listen = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{FreePorts.Find(1).First()}");
                options.Processes.Add<Passerby>(static o => o.IdleTimeout = IdleTimeout);
                break;
            case "memory":
                options.Durability = DurabilityMode.Memory;
                break;
            case var directory:
                options.DataDirectory = directory;
                break;
        }

        await using PaxtorNode node = await PaxtorNode.StartAsync(options, log);
        Console.WriteLine("ready");
        while (await Console.In.ReadLineAsync() is not null)
            Console.WriteLine(JsonSerializer.Serialize(NodeSize.Of(node)));
        return 0;
    }

    public static ILoggerFactory Log() =>
        LoggerFactory.Create(static b =>
            b.AddConsole(static c => c.LogToStandardErrorThreshold = LogLevel.Trace).SetMinimumLevel(LogLevel.Error)
        );

    /// <summary>Returns options with time-outs that outlast the collections of the measurement.</summary>
    public static PaxtorOptions Options(string name, string voters, string? secret) =>
        new()
        {
            Name = $"{name}@127.0.0.1",
            Quorum = { voters },
            Secret = secret,
            SessionTimeToLive = TimeSpan.FromMinutes(2),
            ElectionTimeout = TimeSpan.FromSeconds(5),
            RequestTimeout = TimeSpan.FromSeconds(20),
        };
}

/// <summary>The memory of a node after a full collection in MiB, its active actors, and its processor time.</summary>
internal sealed record NodeSize(double Heap, double Private, long Actors, double ProcessorSeconds)
{
    public static NodeSize Of(PaxtorNode node) =>
        new(
            ProcessMemory.ManagedBytes() / (double)(1 << 20),
            ProcessMemory.PrivateBytes() / (double)(1 << 20),
            node.NameService.Metrics.Running,
            Environment.CpuUsage.TotalTime.TotalSeconds
        );
}
