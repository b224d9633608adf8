namespace Paxtor.Bench.Nodes;

/// <summary>Three voters of Paxtor.</summary>
internal sealed class NodeCluster : ICluster
{
    private const int Voters = 3;
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(120);
    private readonly string folder = Directory.CreateTempSubdirectory("paxtor-bench-").FullName;
    private readonly BenchOptions options;
    private readonly string[] voters =
    [
        .. FreePorts.Find(Voters).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}"),
    ];
    private readonly ChildProcess[] processes = new ChildProcess[Voters];
    private PaxtorNode? observer;

    public NodeCluster(BenchOptions options)
    {
        this.options = options;
        for (int i = 0; i < Voters; i++)
            Start(i);
    }

    public Target Target => Target.Quorum(voters);

    public async Task<int> HealthyAsync()
    {
        observer ??= await Target.StartNodeAsync("observer", options.Secret);
        using CancellationTokenSource limit = new(ReadyTimeout);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(20));
        while (true)
        {
            IReadOnlyList<PaxtorVoterStatus> all = await observer.GetVotersAsync(limit.Token);
            PaxtorVoterStatus? leader = all.FirstOrDefault(static v => v is { IsReached: true, Role: "leader" });
            // A voter reports its status every half second, so this status may be a little old.
            if (
                leader is not null
                && all.All(v =>
                    v is { IsReached: true, HasQuorum: true }
                    && v.Term == leader.Term
                    && leader.AppliedIndex - v.AppliedIndex < 50_000
                )
            )
                return leader.Name[1] - '1';
            await timer.WaitForNextTickAsync(limit.Token);
        }
    }

    /// <summary>Returns the processor time of each voter, user and system.</summary>
    public TimeSpan[] ProcessorTimes() => [.. processes.Select(static p => p.OwnProcessorTime)];

    public void Kill(int index) => processes[index].Kill();

    public void Pause(int index) => processes[index].Pause();

    public void Resume(int index) => processes[index].Resume();

    public async Task RestartAsync(int index)
    {
        await processes[index].DisposeAsync();
        Start(index);
    }

    public async ValueTask DisposeAsync()
    {
        if (observer is not null)
            await observer.DisposeAsync();
        await Task.WhenAll(processes.Select(static p => p.DisposeAsync().AsTask()));
        Directory.Delete(folder, recursive: true);
    }

    private void Start(int index) =>
        processes[index] = ChildProcess.StartSelf(
            options.Secret,
            NodeProcess.Verb,
            $"n{index + 1}@127.0.0.1",
            string.Join(',', voters),
            options.Memory ? "memory" : Path.Combine(folder, $"n{index + 1}")
        );
}
