using System.Globalization;
using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Names;

/// <summary>
/// Three durable voters that host names, each a process. Or two, with this process as the third. Disposal removes them
/// and their data.
/// </summary>
internal sealed class NameCluster : IAsyncDisposable
{
    private const int Voters = 3;
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(60);
    private readonly string folder = Directory.CreateTempSubdirectory("paxtor-bench-").FullName;
    private ChildProcess[] children = [];

    private NameCluster() { }

    /// <summary>
    /// The node in this process. It is the third voter, or a client of three others that hosts nothing.
    /// </summary>
    public PaxtorNode Node { get; private set; } = null!;

    public IReadOnlyList<ChildProcess> Children => children;

    /// <summary>Starts a cluster, and waits until all nodes know each other.</summary>
    /// <param name="options">The options of the measurement.</param>
    /// <param name="others">The number of voters in other processes: two or three.</param>
    public static async Task<NameCluster> StartAsync(BenchOptions options, int others)
    {
        NameCluster cluster = new();
        string voters = string.Join(
            ',',
            FreePorts
                .Find(Voters)
                .Select(static (port, i) => string.Create(CultureInfo.InvariantCulture, $"n{i + 1}@127.0.0.1:{port}"))
        );
        string DirectoryOf(int index) =>
            options.Memory
                ? "memory"
                : Path.Combine(cluster.folder, string.Create(CultureInfo.InvariantCulture, $"n{index + 1}"));
        cluster.children =
        [
            .. Enumerable
                .Range(0, others)
                .Select(i =>
                    ChildProcess.StartSelf(
                        options.Secret,
                        NameProcess.Verb,
                        string.Create(CultureInfo.InvariantCulture, $"n{i + 1}"),
                        voters,
                        DirectoryOf(i)
                    )
                ),
        ];
        bool votes = others < Voters;
        cluster.Node = await NameNode.StartAsync(
            votes ? "n3" : "caller",
            voters,
            votes ? DirectoryOf(Voters - 1) : null,
            hosts: votes
        );
        foreach (ChildProcess child in cluster.children)
            await child.ReadAsync();
        await cluster.HealthyAsync();
        return cluster;
    }

    /// <summary>Waits until all voters serve and all nodes have sessions.</summary>
    /// <returns>The index of the leader.</returns>
    public async Task<int> HealthyAsync()
    {
        using CancellationTokenSource limit = new(ReadyTimeout);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            IReadOnlyList<PaxtorVoterStatus> all = await Node.GetVotersAsync(limit.Token);
            if (
                all.All(static v => v is { IsReached: true, HasQuorum: true })
                && all.FirstOrDefault(static v => v.Role == "leader") is { } leader
                && Node.Processes.Members.Count >= Voters
            )
                return leader.Name[1] - '1';
            await timer.WaitForNextTickAsync(limit.Token);
        }
    }

    /// <summary>Returns the managed heap and the private memory of each node. This node is the last.</summary>
    public async Task<(long Managed, long Private)[]> MemoryAsync()
    {
        List<(long, long)> all = [];
        foreach (ChildProcess child in children)
        {
            string[] words = (await child.AskAsync("memory")).Split(' ');
            all.Add(
                (long.Parse(words[0], CultureInfo.InvariantCulture), long.Parse(words[1], CultureInfo.InvariantCulture))
            );
        }

        all.Add((ProcessMemory.ManagedBytes(), ProcessMemory.PrivateBytes()));
        return [.. all];
    }

    public async ValueTask DisposeAsync()
    {
        // Not stopped in order, because this takes long with many names.
        foreach (ChildProcess child in children)
            child.Kill();
        foreach (ChildProcess child in children)
            await child.DisposeAsync();
        await Node.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }
}
