namespace Paxtor.PostgreSql.Tests.Nodes;

/// <summary>Real nodes on PostgreSQL. Their logs are shown with a test that fails.</summary>
internal sealed class EngineNodes : IAsyncDisposable
{
    private readonly Lock gate = new();
    private readonly List<(PaxtorNode Node, TestLog Log)> nodes = [];
    private bool hasDefaultTimeouts;

    /// <summary>For fault tests. The session still outlasts a server's restart, unless a test shortens it.</summary>
    public static EngineNodes WithDefaultTimeouts() => new() { hasDefaultTimeouts = true };

    public Task<PaxtorNode> StartAsync(string name, string connectionString, Action<PaxtorOptions>? change = null) =>
        StartAsync(name, new PostgreSqlEngineOptions { ConnectionString = connectionString }, change);

    public async Task<PaxtorNode> StartAsync(
        string name,
        PostgreSqlEngineOptions engine,
        Action<PaxtorOptions>? change = null
    )
    {
        PaxtorOptions options = new PaxtorOptions
        {
            Name = $"{name}@127.0.0.1",
            OnFatal = static e => Console.Error.WriteLine(e),
        }.Patient();
        if (hasDefaultTimeouts)
            Deadlines.Hasty(options);
        change?.Invoke(options);
        TestLog log = new();
        PaxtorNode node = await PaxtorNode.StartAsync(options.UsePostgreSql(engine), log);
        lock (gate)
            nodes.Add((node, log));
        return node;
    }

    public TestLog LogOf(PaxtorNode node)
    {
        lock (gate)
            return nodes.Single(n => n.Node == node).Log;
    }

    /// <summary>Kills the nodes, since one that cannot reach its server would try to leave for a whole TTL.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach ((PaxtorNode node, TestLog log) in nodes)
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"{node.Status}\n{string.Join('\n', log.Lines.TakeLast(30))}"
            );
        await Task.WhenAll(nodes.Select(static n => n.Node.KillAsync())).WaitAsync(Wait.Limit);
    }
}

internal static class NodeWaits
{
    public static Task UntilSessionAsync(this PaxtorNode node) =>
        Wait.UntilAsync(() => node.Status.SessionValid, () => $"a session: {node.Status}");

    public static Task UntilProblemAsync(this PaxtorNode node, string part) =>
        Wait.UntilAsync(
            () => node.Status.Problem?.Contains(part, StringComparison.OrdinalIgnoreCase) == true,
            () => $"'{part}' in {node.Status}"
        );

    /// <summary>Acquires and releases a lock, and returns its token.</summary>
    public static async Task<long> PairAsync(this PaxtorNode node, LockKey key)
    {
        await using LockHandle held = await node.Locks.AcquireAsync(key, Wait.Limit);
        return held.Token;
    }
}
