using Microsoft.Extensions.Logging;

namespace Paxtor.Tests.Node;

public sealed class PaxtorNodeStartTests
{
    [Fact]
    public async Task Start_NothingOfADeadNodeIsLeft_SameDirectoryAndPortAtOnce()
    {
        await using LoopbackCluster cluster = new();
        for (int round = 0; round < 3; round++)
        {
            await cluster.StartAsync(0);
            PaxtorConfigurationException twice = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
                cluster.StartAsync(0)
            );
            Assert.Contains("Paxtor:DataDirectory", twice.Message, StringComparison.Ordinal);
            if (round == 1)
                await cluster.KillAsync(0);
            else
                await cluster.StopAsync(0);
        }
    }

    [Fact]
    public async Task Start_PortInUse_SaysSoAndLeavesNothing()
    {
        await using LoopbackCluster cluster = new();
        await cluster.StartAsync(0);
        PaxtorOptions options = cluster.Options(1);
        options.Listen = cluster.Voters[0][(cluster.Voters[0].IndexOf('@') + 1)..];
        PaxtorConfigurationException e = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            PaxtorNode.StartAsync(options)
        );
        Assert.Contains("Paxtor:Listen", e.Message, StringComparison.Ordinal);
        await cluster.StartAsync(1);
    }

    [Fact]
    public async Task Start_DirectoryOfAnotherNode_IsRefused()
    {
        await using LoopbackCluster cluster = new();
        await cluster.StartAsync();
        await Wait.UntilAsync(() => cluster.Nodes[0]!.Status.HasQuorum);
        await cluster.StopAsync(0);
        await cluster.StopAsync(1);
        PaxtorOptions options = cluster.Options(0);
        options.DataDirectory = cluster.DirectoryOf(1);
        PaxtorConfigurationException e = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            PaxtorNode.StartAsync(options)
        );
        Assert.Contains("Paxtor:DataDirectory", e.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task LoggerOfTheApplicationThatThrows_EndsNoNode(bool throwsWhenAsked)
    {
        List<Exception> fatal = [];
        PaxtorOptions options = new()
        {
            Name = "logs@localhost",
            Durability = DurabilityMode.Memory,
            OnFatal = fatal.Add,
            Quorum = { PaxtorOptions.SingleQuorum },
        };
        await using (PaxtorNode node = await PaxtorNode.StartAsync(options, new BrokenLoggers(throwsWhenAsked)))
        {
            await using LockHandle held = await node.Locks.AcquireAsync("x").WaitAsync(Wait.Limit);
        }

        Assert.Empty(fatal);
    }

    [Fact]
    public async Task Start_Cancelled_LeavesNothing()
    {
        await using LoopbackCluster cluster = new();
        using CancellationTokenSource cancelled = new();
        cancelled.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            PaxtorNode.StartAsync(cluster.Options(0), null, cancelled.Token)
        );
        await cluster.StartAsync(0);
    }

    [Fact]
    public async Task NoQuorum_NodeThatReachesNoVoter_LogsTheirEndpoints()
    {
        await using LoopbackCluster cluster = new() { SessionTimeToLive = TimeSpan.FromSeconds(2) };
        await cluster.ClientAsync(change: Deadlines.Hasty);
        string voter = cluster.Voters[0];
        string endpoint = voter[(voter.IndexOf('@') + 1)..];
        await Wait.UntilAsync(() =>
            cluster.Log.Lines.Any(line =>
                line.StartsWith("Warning", StringComparison.Ordinal)
                && line.Contains("Paxtor:Quorum", StringComparison.Ordinal)
                && line.Contains(endpoint, StringComparison.Ordinal)
            )
        );
    }

    [Fact]
    public async Task NoQuorum_Client_AnswersSoon()
    {
        await using LoopbackCluster cluster = new();
        PaxtorNode client = await cluster.ClientAsync(change: Deadlines.Hasty);
        // That it is two seconds at most is held in virtual time.
        LockResult answer = await client
            .Locks.LockAsync("a", new LockOptions { NoQuorum = NoQuorum.Return })
            .WaitAsync(Wait.Limit);
        Assert.Equal(LockStatus.NoQuorum, answer.Status);
        Assert.False(client.Status.HasQuorum);
        Assert.Equal("client", client.Status.Role);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Fatal_NodeThatOwnsALock_TellsItLostAndLetsGoOfEverything()
    {
        await using LoopbackCluster cluster = new();
        for (int i = 0; i < 3; i++)
            await cluster.StartAsync(i, i == 1 ? Deadlines.Expiring : null);
        PaxtorNode node = cluster.Nodes[1]!;
        LockHandle held = await node.Locks.AcquireAsync("a", Wait.Limit);
        TaskCompletionSource lost = new();
        held.Lost.Register(lost.SetResult);
        node.Failure!.Report(new IOException("The disk is gone."));
        node.Failure!.Report(new IOException("It is still gone."));
        await lost.Task.WaitAsync(Wait.Limit);
        Assert.False(held.IsHeld);
        await node.DisposeAsync();
        Assert.Equal("The disk is gone.", node.Status.Problem);
        Assert.False(node.Status.SessionValid);
        Assert.Equal("The disk is gone.", Assert.Single(cluster.Fatal).Message);
        cluster.Fatal.Clear();

        // Its lease was not revoked: the lock is free after the time to live, and neither before nor much later.
        await cluster.StartAsync(1);
        await using LockHandle next = await cluster.Nodes[1]!.Locks.AcquireAsync("a", Wait.Limit);
        Assert.True(next.Token > held.Token);
    }

    private sealed class BrokenLoggers(bool throwsWhenAsked) : ILoggerFactory, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => throwsWhenAsked ? throw new IOException("The log is gone.") : true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => throw new IOException("The log is full.");

        public void Dispose() { }
    }
}
