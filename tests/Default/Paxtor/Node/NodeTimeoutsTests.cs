using Paxtor.Coordination;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Client;
using Paxtor.Raft;
using Paxtor.State;
using Paxtor.Testing;
using Paxtor.Tests.Names;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Node;

/// <summary>Runs each stall in virtual time, with the default request timeout and with a long one.</summary>
public sealed class NodeTimeoutsTests
{
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(4);

    private SimulatedCluster cluster = null!;

    public static TheoryData<bool> Patience => new(false, true);

    private SimulatedNode Client => cluster["c1@sim"];

    private SimulatedNode? Leader =>
        cluster
            .Nodes.Where(static n => n is { IsRunning: true, Voter.Raft.Role: RaftRole.Leader })
            .MaxBy(static n => n.Voter!.Raft!.Term);

    private List<SimulatedNode> Followers => [.. cluster.Nodes.Where(n => n.Votes && n != Leader)];

    [Theory]
    [InlineData(1.8, 5, 10, 5, 1.75, 2)]
    [InlineData(0.5, 1, 2, 1, 1.75, 2)]
    [InlineData(1.8, 60, 3600, 60, 1.75, 2)]
    [InlineData(60, 5, 3600, 60, 1.75, 2)]
    [InlineData(60, 60, 10, 60, 1.75, 2)]
    [InlineData(5, 30, 60, 5, 4.95, 2)]
    [InlineData(5, -0.001, 60, 8, 4.95, 3)]
    [InlineData(30, 6, 60, 60, 2.75, 3)]
    [InlineData(30, 30, 60, 60, 18.25, 18.5)]
    public async Task Timeouts_GrowOnlyAsFarAsAllLimitsAroundThem(
        double request,
        double call,
        int ttl,
        int stop,
        double quorum,
        double handover
    )
    {
        PaxtorOptions options = new()
        {
            Quorum = { PaxtorOptions.SingleQuorum },
            Durability = DurabilityMode.Memory,
            RequestTimeout = TimeSpan.FromSeconds(request),
            Processes = { CallTimeout = TimeSpan.FromSeconds(call) },
            StopTimeout = TimeSpan.FromSeconds(stop),
            SessionTimeToLive = TimeSpan.FromSeconds(ttl),
        };
        await using PaxtorNode node = await PaxtorNode.StartAsync(options);
        Assert.Equal(quorum, node.LockService!.QuorumTimeout.TotalSeconds, precision: 3);
        Assert.Equal(handover, node.LockService.Loop.Timeouts.Handover.TotalSeconds, precision: 3);
    }

    [Theory]
    [MemberData(nameof(Patience))]
    public void Try_IsAnswered(bool isPatient)
    {
        Start(isPatient);
        StallVoters();
        Exception? error = Run(Client, async () => Assert.NotNull(await Client.Locks.TryAcquireAsync("k")));
        Assert.True(isPatient ? error is null : error is QuorumUnavailableException, $"{error}");
    }

    [Theory]
    [MemberData(nameof(Patience))]
    public void Upgrade_IsAnswered(bool isPatient)
    {
        Start(isPatient);
        Exception? error = Run(Client, async () =>
        {
            LockHandle held = await Client.Locks.AcquireAsync("k", LockMode.Upgradeable);
            StallVoters();
            await held.UpgradeAsync(TimeSpan.Zero);
        });
        Assert.True(isPatient ? error is null : error is TimeoutException, $"{error}");
    }

    [Theory]
    [MemberData(nameof(Patience))]
    public void Timeout_NamesTheHolder(bool isPatient)
    {
        Start(isPatient);
        Assert.Null(Run(Leader!, () => Leader!.Locks.AcquireAsync("k")));
        cluster.Simulation.After(TimeSpan.FromSeconds(0.4), StallVoters);
        Exception? error = Run(Client, () => Client.Locks.AcquireAsync("k", TimeSpan.FromSeconds(0.5)));
        string message = Assert.IsType<TimeoutException>(error).Message;
        Assert.True(isPatient == message.Contains("It is held by", StringComparison.Ordinal), message);
    }

    [Theory]
    [MemberData(nameof(Patience))]
    public void CancelledRequest_IsAnsweredAfterItsRemoval(bool isPatient)
    {
        Start(isPatient);
        Assert.Null(Run(Leader!, () => Leader!.Locks.AcquireAsync("k")));
        TimeSpan begun = cluster.Simulation.Now;
        cluster.Simulation.After(TimeSpan.FromSeconds(0.4), StallVoters);
        Exception? error = Run(Client, async () =>
        {
            using CancellationTokenSource cancelled = new(TimeSpan.FromSeconds(0.5), Client.Clock);
            await Client.Locks.AcquireAsync("k", cancellationToken: cancelled.Token);
        });
        Assert.IsType<OperationCanceledException>(error, exactMatch: false);
        Assert.Equal(isPatient, cluster.Simulation.Now - begun > Stall);
    }

    [Theory]
    [InlineData(false, "NoQuorum")]
    [InlineData(true, "Saved")]
    public void Save_OutlastsAMissingQuorum(bool isPatient, string outcome)
    {
        Start(isPatient);
        RestartVotersSlowly();
        StoreKey key = StoreKey.FromText("state");
        StateWriter writer = new(Client.Store!, key, Compare.ModIs(key, 0), token: 1, found: null);
        SaveResult result = default;
        Assert.Null(Run(Client, async () => result = await writer.SaveAsync(static _ => new StateRecord())));
        Assert.Equal(outcome, $"{result.Outcome}");
    }

    [Theory]
    [InlineData(false, "NoQuorum")]
    [InlineData(true, "Running")]
    public void Activation_OutlastsAMissingQuorum(bool isPatient, string outcome)
    {
        Start(isPatient);
        ProcessRef name = Client.Names.Name(
            "first",
            ProcessSpec.For<Counter>(new Board().Id, ""),
            options: new NameOptions { Placement = SimulatedNameTests.Prefer(Client.Name) }
        );
        Assert.Null(Run(Client, async () => await Client.Processes.Get<ICounter>(name).AddAsync(1)));
        var request = Client.NameService!.Host.Find("first")!.Request with { Key = "second" };
        RestartVotersSlowly();
        // A call would not show the host's reply, since it asks again.
        Assert.Null(Run(Client, async () =>
            {
                var reply = await Client.NameService.RequestStartAsync("c2@sim", request, Wait.Limit);
                Assert.Equal(outcome, $"{reply.Outcome}");
            }));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(12)]
    [InlineData(20)]
    [InlineData(60)]
    public void LongRequestTimeout_KeepsLocks_WhenTheLeaderHangs(int ttlSeconds)
    {
        TimeSpan timeToLive = TimeSpan.FromSeconds(ttlSeconds);
        Start(isPatient: true, timeToLive);
        LockHandle held = null!;
        Assert.Null(Run(Client, async () => held = await Client.Locks.AcquireAsync("k")));
        // The worst moment is just before the first renewal.
        cluster.Simulation.RunFor((timeToLive / 3) - cluster.Simulation.Now);
        Leader!.Pause(TimeSpan.FromHours(1));
        cluster.Simulation.RunFor(timeToLive * 2);
        Assert.True(held.IsHeld);
    }

    [Fact]
    public void FirstElection_AndTheReactionToCrashes_TakeNoLonger()
    {
        Assert.Equal(Measure(isPatient: false), Measure(isPatient: true), static (usual, patient) =>
            (patient - usual).Duration() < TimeSpan.FromMilliseconds(200)
        );

        TimeSpan[] Measure(bool isPatient)
        {
            TimeSpan start = Start(isPatient);
            Leader!.Kill();
            TimeSpan failover = Until(() => Leader is not null);
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
            Followers.Single(static n => n.IsRunning).Kill();
            return [start, failover, Until(() => !Client.Store!.HasQuorum)];
        }
    }

    private TimeSpan Start(bool isPatient, TimeSpan? timeToLive = null)
    {
        SimulatedClusterOptions options = new()
        {
            SessionTimeToLive = timeToLive ?? TestOptions.SessionTimeToLive,
            Processes = new ProcessOptions().Add<Counter>(),
        };
        QuorumStoreOptions store = isPatient ? new() { RequestTimeout = TestOptions.RequestTimeout } : new();
        SessionOptions session = new() { TimeToLive = options.SessionTimeToLive };
        cluster = new(new Simulation(1), options)
        {
            StoreOptions = store,
            Timeouts = NodeTimeouts.Derive(store.RequestTimeout, Wait.Limit, session.SurvivedStall, Wait.Limit),
        };
        cluster.Start();
        return Until(() => cluster.Nodes.All(n => n.NameService!.Members.All.Count == cluster.Nodes.Count));
    }

    private void StallVoters()
    {
        foreach (SimulatedNode voter in cluster.Nodes.Where(static n => n.Votes))
            voter.Pause(Stall);
    }

    private void RestartVotersSlowly()
    {
        foreach (SimulatedNode voter in cluster.Nodes.Where(static n => n.Votes))
        {
            voter.Kill();
            cluster.Simulation.After(Stall, voter.Start);
        }

        Until(() => !Client.Store!.HasQuorum);
    }

    private Exception? Run(SimulatedNode node, Func<Task> code)
    {
        Exception? error = null;
        SimulatedNameTests.Run(cluster, node, async () => error = await Record.ExceptionAsync(code));
        return error;
    }

    private TimeSpan Until(Func<bool> holds)
    {
        TimeSpan begun = cluster.Simulation.Now;
        Assert.True(cluster.Simulation.RunUntil(holds, Wait.Limit));
        return cluster.Simulation.Now - begun;
    }
}
