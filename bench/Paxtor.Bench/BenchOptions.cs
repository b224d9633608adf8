namespace Paxtor.Bench;

/// <summary>The options of the benchmarks. <see cref="CommandLine"/> reads them.</summary>
internal sealed record BenchOptions
{
    /// <summary>The options that the command line names, such as <c>--rounds</c>.</summary>
    public IReadOnlyList<string> Given { get; init; } = [];

    /// <summary>How long each line of a table is measured.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// The numbers of concurrent callers, each with a line of its table. Null for the usual ones of the suite.
    /// For <c>signalr</c>: the numbers of messages in flight.
    /// </summary>
    public int[]? Callers { get; init; }

    /// <summary>How long nodes and clients run before they are measured.</summary>
    /// <remarks>Nodes are several times slower in their first seconds, while the JIT compiles their code.</remarks>
    public TimeSpan Warm { get; init; } = TimeSpan.FromSeconds(12);

    /// <summary>The number of client processes among which the suite <c>headline</c> spreads its callers.</summary>
    public int Processes { get; init; } = 16;

    /// <summary>The numbers of client nodes that the suite <c>joins</c> starts in one process.</summary>
    public int[] Nodes { get; init; } = [100, 1_000];

    /// <summary>How often the suite <c>failover</c> kills a leader.</summary>
    public int Kills { get; init; } = 15;

    /// <summary>How often it pauses a leader, as if its machine had died.</summary>
    public int Pauses { get; init; } = 5;

    /// <summary>How many owners of a lock the suite <c>failover</c> ends in each way.</summary>
    public int Owners { get; init; } = 8;

    /// <summary>How much memory these owners use, in megabytes.</summary>
    public int[] Sizes { get; init; } = [100, 1_000];

    /// <summary>Numbers of locks that are held while the suite <c>dashboard</c> measures.</summary>
    public int[] Held { get; init; } = [1_000, 1_000_000];

    /// <summary>The heap limit of each node of the suite <c>limits</c>, in MiB. Null for that of each part.</summary>
    public int? Heap { get; init; }

    /// <summary>The file for the JSON. Null for standard output.</summary>
    public string? JsonFile { get; init; }

    /// <summary>Whether all processes run with the delays of <see cref="Bench.Cloud.CloudMachine"/>.</summary>
    public bool Cloud { get; init; }

    /// <summary>Whether the voters keep their data in memory.</summary>
    public bool Memory { get; init; }

    /// <summary>Whether to print the types that the client allocates most of.</summary>
    public bool Allocations { get; init; }

    /// <summary>The cluster's secret, for connections with TLS 1.3. Null for plain loopback.</summary>
    public string? Secret { get; init; }

    /// <summary>Whether to measure other systems too, if they are installed.</summary>
    public bool Peers { get; init; }

    /// <summary>The number of rounds, in the suites that repeat their measurements.</summary>
    public int Rounds { get; init; } = 3;

    /// <summary>The number of actors whose memory the suite <c>state</c> measures.</summary>
    public int Names { get; init; } = 100_000;

    /// <summary>The number of keys that the suite <c>keys</c> uses once each.</summary>
    public int Keys { get; init; } = 10_000_000;

    /// <summary>The number of permanent names on the node that the suite <c>state</c> kills.</summary>
    public int Permanent { get; init; } = 10_000;

    /// <summary>The number of reminders that the suite <c>state</c> sets for the same time.</summary>
    public int Reminders { get; init; } = 10_000;

    /// <summary>A folder with Orleans' SQL scripts, for <c>state</c> and <c>headline --cloud</c>.</summary>
    public string? OrleansSql { get; init; }

    /// <summary>
    /// The systems of the suite <c>distributed</c>: <c>paxtor</c>, <c>paxtor-postgres</c>, <c>redis</c> and
    /// <c>postgres</c>. The ratios are those of the first. Null for <c>paxtor</c>, or for all with <see cref="Peers"/>.
    /// For the suite <c>headline</c>: its peers, or null for all.
    /// For <c>queue</c>: see <see cref="Queues.QueueSystem"/>.
    /// </summary>
    public string[]? Systems { get; init; }

    /// <summary>The number of jobs in the large backlog of <c>queue --parts backlog</c>.</summary>
    public int Backlog { get; init; } = 1_000_000;

    /// <summary>The number of idle nodes in the suite <c>postgres</c>.</summary>
    public int Idle { get; init; } = 100;

    /// <summary>How many locks the suite <c>postgres</c> acquires and releases while it watches the tables.</summary>
    public int Pairs { get; init; } = 10_000_000;

    /// <summary>How long the suites <c>postgres</c> and <c>queue</c> hold a transaction open, in seconds.</summary>
    public TimeSpan Hold { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How many locks <c>postgres</c> acquires and releases in a second meanwhile.
    /// For <c>signalr</c>: the messages a second at which it measures latency.
    /// </summary>
    public int Rate { get; init; } = 100;

    /// <summary>
    /// The parts of a suite to run. Null for all. On the command line, the beginning of their names suffices.
    /// </summary>
    public string[]? Parts { get; init; }

    /// <summary>Returns whether to run a part, which must be in its suite's <see cref="ISuite.Parts"/>.</summary>
    public bool IsChosen(string part) => Parts?.Contains(part) ?? true;

    /// <exception cref="UsageException">The command line has another option.</exception>
    public void AllowOnly(string suite, string[] allowed)
    {
        if (Given.Except(allowed, StringComparer.Ordinal).FirstOrDefault() is { } other)
            throw new UsageException($"{other} does not apply to {suite}. Choose from: {string.Join(", ", allowed)}.");
    }
}
