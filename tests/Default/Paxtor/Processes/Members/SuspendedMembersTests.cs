using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Testing;
using Paxtor.Tests.Names;

namespace Paxtor.Tests.Processes.Members;

/// <summary>A client that has never used the list of members does not watch it in a large cluster.</summary>
public sealed class SuspendedMembersTests
{
    private const string Suspended = "stops watching the list";

    private readonly TestLog log = new(LogLevel.Debug);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void FirstCallByName_OfASuspendedClient_FindsTheHost(bool startsLast)
    {
        (SimulatedCluster cluster, SimulatedNode client) = Start(startsLast);
        Assert.Equal(1, log.CountOf(Suspended));
        ProcessRef name = client.Names.Name("cart", ProcessSpec.For<Counter>(new Board().Id, ""));
        SimulatedNameTests.Run(cluster, client, async () =>
            Assert.Equal(5, await client.Processes.Get<ICounter>(name).AddAsync(5))
        );
        AssertWatches(cluster, client);
    }

    [Fact]
    public void FirstStartOnAnotherNode_OfASuspendedClient_DialsIt()
    {
        (SimulatedCluster cluster, SimulatedNode client) = Start(startsLast: true);
        Assert.Equal(1, log.CountOf(Suspended));
        ProcessSpec spec = ProcessSpec.For<Counter>(new Board().Id, "");
        SimulatedNameTests.Run(cluster, client, async () =>
            Assert.Equal("c2@sim", (await client.Processes.StartAsync(spec, new StartOptions { Node = "c2@sim" })).Node)
        );
        AssertWatches(cluster, client);
    }

    [Fact]
    public void Client_ReadsTheListDuringItsStart_IsNotSuspended()
    {
        (SimulatedCluster cluster, SimulatedNode client) = Start(startsLast: true, onStarted: static c =>
            Assert.Empty(c.Processes.Members)
        );
        Assert.False(log.Has(Suspended));
        AssertWatches(cluster, client);
    }

    [Fact]
    public void Client_DeclaresAnActorClient_IsNotSuspended()
    {
        (SimulatedCluster cluster, SimulatedNode client) = Start(
            startsLast: false,
            new ProcessOptions().AddClient<ICounter>("counter")
        );
        Assert.False(log.Has(Suspended));
        AssertWatches(cluster, client);
    }

    [Fact]
    public async Task Members_FirstReadOfASuspendedClient_IsComplete()
    {
        string voter = $"a@localhost:{OwnPorts.Take()}";
        await using PaxtorNode a = await StartAsync("a@localhost", voter, listen: voter[2..]);
        await using PaxtorNode b = await StartAsync("b@localhost", voter, listen: null);
        await Wait.UntilAsync(() => a.Processes.Members.Count == 2);
        await Task.WhenAll(Enumerable.Range(1, MemberList.SmallCluster).Select(i => AddSessionAsync(a, i)));
        await log.UntilAsync(Suspended);
        await Wait.UntilAsync(() => a.Processes.Members.Count == MemberList.SmallCluster + 2);

        Assert.Equal(a.Processes.Members, b.Processes.Members);
        await AddSessionAsync(a, 1_000);
        await Wait.UntilAsync(() => b.Processes.Members.Count == MemberList.SmallCluster + 3);
        Assert.Equal(1, log.CountOf(Suspended));
    }

    private static void AssertWatches(SimulatedCluster cluster, SimulatedNode client)
    {
        Assert.Equal(cluster["v1@sim"].Processes.Members, client.Processes.Members);
        cluster["c3@sim"].Leave();
        Assert.True(cluster.Simulation.RunUntil(() => client.Processes.Members.Count == 3, TimeSpan.FromSeconds(5)));
    }

    private static Task<TransactionResult> AddSessionAsync(PaxtorNode node, int number) =>
        node.OnStoreAsync(store =>
            store.CommitAsync(
                Transaction.Of(
                    Operation.Put(
                        SessionRecord.KeyOf(new LeaseId(number)),
                        new SessionRecord($"m{number}@x", 1).Encode()
                    )
                )
            )
        );

    private Task<PaxtorNode> StartAsync(string name, string voter, string? listen)
    {
        PaxtorOptions options = new()
        {
            Name = name,
            Durability = DurabilityMode.Memory,
            Listen = listen,
        };
        options.Quorum.Add(listen is null ? voter : PaxtorOptions.SingleQuorum);
        return PaxtorNode.StartAsync(options.Patient(), log);
    }

    /// <summary>Starts a voter, two hosts and a client, for which four nodes are a large cluster.</summary>
    private (SimulatedCluster Cluster, SimulatedNode Client) Start(
        bool startsLast,
        ProcessOptions? program = null,
        Action<SimulatedNode>? onStarted = null
    )
    {
        SimulatedCluster cluster = new(
            new Simulation(1),
            new SimulatedClusterOptions
            {
                Voters = 1,
                Clients = 3,
                Processes = new ProcessOptions().Add<Counter>(),
            }
        )
        {
            SuspendsMembersAbove = 2,
            Loggers = log,
        };
        SimulatedNode client = cluster["c1@sim"];
        client.Program = program ?? new ProcessOptions();
        foreach (SimulatedNode node in cluster.Nodes.OrderBy(n => startsLast && n == client))
        {
            node.Start();
            if (node == client)
                onStarted?.Invoke(node);
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(2));
        }

        return (cluster, client);
    }
}
