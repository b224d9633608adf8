using Paxtor.Coordination;
using Paxtor.Sessions;
using Paxtor.Testing;
using Paxtor.Tests.Names;

namespace Paxtor.Tests.Processes.Members;

/// <summary>A child that is started on every node is never silently started on fewer.</summary>
public sealed class ChildOnAllMembersTests
{
    private static readonly ChildSpec Child = ChildSpec.Of("child", ProcessSpec.For<Supervisor>(new SupervisorSpec()));

    private readonly SimulatedCluster cluster = new(
        new Simulation(1),
        new SimulatedClusterOptions { Voters = 1, Processes = new ProcessOptions() }
    );

    private SimulatedNode Client => cluster["c1@sim"];

    [Fact]
    public void NodeThatHasJustStarted_WaitsForTheMembers()
    {
        cluster["v1@sim"].Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(2));
        Client.Start();
        SimulatedNameTests.Run(cluster, Client, async () =>
            Assert.Equal(
                ["c1@sim", "v1@sim"],
                (await Client.Processes.StartChildOnNodesAsync("sup", Child)).Select(static a => a.Node)
            )
        );
    }

    [Fact]
    public void NodeThatNeverHadAQuorum_Throws()
    {
        Client.Start();
        SimulatedNameTests.Run(cluster, Client, () =>
            Assert.ThrowsAsync<QuorumUnavailableException>(() => Client.Processes.StartChildOnNodesAsync("sup", Child))
        );
    }

    [Fact]
    public async Task ClientOfALargeCluster_KnowsTheMembersWithoutAQuorum()
    {
        const int Others = 100;
        string voter = $"a@localhost:{OwnPorts.Take()}";
        await using PaxtorNode a = await StartAsync("a@localhost", PaxtorOptions.SingleQuorum, listen: voter[2..]);
        await Task.WhenAll(Enumerable.Range(1, Others).Select(i => AddSessionAsync(a, i)));
        await using PaxtorNode b = await StartAsync("b@localhost", voter, listen: null);
        await (await b.Locks.AcquireAsync("k")).DisposeAsync();
        await a.DisposeAsync();

        IReadOnlyList<NodeStartAnswer> answers = await b.Processes.StartChildOnNodesAsync(
            "sup",
            Child,
            [a.Name, b.Name]
        );
        Assert.Equal(Others, answers.Count);
        Assert.DoesNotContain(answers, static n => n.Answer.Pid is not null);
    }

    private static Task<TransactionResult> AddSessionAsync(PaxtorNode node, int number)
    {
        byte[] record = new SessionRecord($"m{number}@localhost", 1).Encode();
        Operation put = Operation.Put(SessionRecord.KeyOf(new LeaseId(number)), record);
        return node.OnStoreAsync(store => store.CommitAsync(Transaction.Of(put)));
    }

    private static Task<PaxtorNode> StartAsync(string name, string quorum, string? listen)
    {
        PaxtorOptions options = new()
        {
            Name = name,
            Durability = DurabilityMode.Memory,
            Listen = listen,
            Quorum = { quorum },
        };
        return PaxtorNode.StartAsync(options.Patient());
    }
}
