using Microsoft.Extensions.Logging;

namespace Paxtor.Bench.Nodes;

/// <summary>
/// A voter: <c>node NAME QUORUM DIRECTORY</c>. Ends when its standard input closes, and so with the benchmark.
/// </summary>
internal static class NodeProcess
{
    public const string Verb = "node";

    /// <summary>The environment variable that asks for the election timeout of a TTL of 2 s.</summary>
    public const string ShortElections = "PAXTOR_BENCH_SHORT_ELECTIONS";

    public static async Task<int> RunAsync(string[] args)
    {
        PaxtorOptions options = new()
        {
            Name = args[1],
            Secret = Environment.GetEnvironmentVariable(Target.SecretVariable),
        };
        options.Quorum.Add(args[2]);
        if (args[3] == "memory")
            options.Durability = DurabilityMode.Memory;
        else
            options.DataDirectory = args[3];
        if (Environment.GetEnvironmentVariable(ShortElections) is not null)
            options.ElectionTimeout = TimeSpan.FromMilliseconds(500);
        using ILoggerFactory log = LoggerFactory.Create(static b =>
            b.AddConsole(static c => c.LogToStandardErrorThreshold = LogLevel.Trace).SetMinimumLevel(LogLevel.Error)
        );
        await using PaxtorNode node = await PaxtorNode.StartAsync(options, log);
        await Console.In.ReadToEndAsync();
        return 0;
    }
}
