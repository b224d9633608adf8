using Microsoft.Extensions.Logging;
using Paxtor.Bench.Processes;
using Paxtor.Bench.State;

namespace Paxtor.Bench.Names;

/// <summary>Starts nodes that can host the measured names.</summary>
internal static class NameNode
{
    private static readonly ILoggerFactory Log = LoggerFactory.Create(static b =>
        b.AddConsole(static c => c.LogToStandardErrorThreshold = LogLevel.Trace)
            .SetMinimumLevel(
                Enum.TryParse(Environment.GetEnvironmentVariable("PAXTOR_BENCH_LOG"), out LogLevel level)
                    ? level
                    : LogLevel.Error
            )
    );

    /// <param name="name">The part of its name before the host.</param>
    /// <param name="voters">The quorum, as in the options.</param>
    /// <param name="directory">
    /// The directory for the log of a voter. <c>memory</c> for none. Null for a node that does not vote.
    /// </param>
    /// <param name="hosts">Whether it declares the measured classes.</param>
    /// <param name="configure">Further settings.</param>
    public static Task<PaxtorNode> StartAsync(
        string name,
        string voters,
        string? directory,
        bool hosts,
        Action<PaxtorOptions>? configure = null
    )
    {
        PaxtorOptions options = new()
        {
            Name = $"{name}@127.0.0.1",
            Secret = Environment.GetEnvironmentVariable(Target.SecretVariable),
            StopTimeout = TimeSpan.FromSeconds(2),
        };
        options.Quorum.Add(voters);
        if (directory == "memory")
            options.Durability = DurabilityMode.Memory;
        else if (directory is not null)
            options.DataDirectory = directory;
        if (hosts)
            options.Processes.Add<Counter>().Add<Keeper>().Add<Saved>();
        configure?.Invoke(options);
        return PaxtorNode.StartAsync(options, Log);
    }
}
