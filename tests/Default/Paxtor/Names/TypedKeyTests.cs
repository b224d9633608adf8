using System.Collections.Concurrent;
using System.Numerics;
using Paxtor.Testing;

namespace Paxtor.Tests.Names;

/// <summary>Keys reach start arguments of their own type, in virtual time.</summary>
public sealed class TypedKeyTests
{
    [PaxtorKey("deck")]
    public enum Deck
    {
        Lower,
        Upper,
    }

    [ProcessContract("cabin")]
    public interface ICabin
    {
        ValueTask<string> DescribeAsync();
    }

    [ProcessContract("berth")]
    public interface IBerth
    {
        ValueTask<string> DescribeAsync();
    }

    [Theory]
    [InlineData(NameRestart.Temporary)]
    [InlineData(NameRestart.Permanent)]
    public void RecordKey_Arrives_OnEveryNode_AndAfterARestartFromTheStore(NameRestart restart)
    {
        SimulatedCluster cluster = Start(new ProcessOptions().Add<Cabin>(o => o.Restart = restart));
        CabinId[] ids = [.. Enumerable.Range(0, 12).Select(i => new CabinId($"{restart}", Deck.Upper, (i, 'b'), i))];
        HashSet<string> hosts = [];
        Run(cluster, async names =>
        {
            foreach (CabinId id in ids)
            {
                Assert.Equal(id.ToString(), await names.Get<ICabin>(LockKey.From(id)).DescribeAsync());
                hosts.Add((await names.LookupAsync<ICabin>(LockKey.From(id)))!.Value.Node);
            }
        });
        Assert.Contains("c1@sim", hosts);
        Assert.NotEqual(1, hosts.Count);

        foreach (SimulatedNode node in cluster.Nodes)
            node.Kill();
        foreach (SimulatedNode node in cluster.Nodes)
            node.Start();
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(2));
        Assert.All(ids, static id => Assert.Contains(id, Cabin.Reminded));
    }

    [Fact]
    public void PartsOfATuple_NeedNoSerializer_AndAMismatchIsExplained()
    {
        SimulatedCluster cluster = Start(new ProcessOptions().Add<Berth>());
        Run(cluster, static async names =>
        {
            Task<string> Call(object key) => names.Get<IBerth>(LockKey.From(key)).DescribeAsync().AsTask();
            Assert.Equal("7 1180591620717411303424 2", await Call((new Ticket(7), BigInteger.One << 70, 2)));
            ContractException error = await Assert.ThrowsAsync<ContractException>(() => Call((Deck.Lower, 1, 2)));
            Assert.Contains(
                "'ticket' is part 1 of the key, @\"deck\"{0}, which is not of type",
                error.Message,
                StringComparison.Ordinal
            );
            Assert.Contains("made from a type with [PaxtorKey(\"deck\")]", error.Message, StringComparison.Ordinal);

            // JSON would lose the ticket's number.
            ProcessRef spec = names.Name("berth", ProcessSpec.For<Berth>(new Ticket(0), BigInteger.Zero, 2));
            await Assert.ThrowsAsync<ContractException>(async () => await spec.Registry!.WhereIsAsync(spec.Key!));
        });
    }

    private static SimulatedCluster Start(ProcessOptions processes)
    {
        SimulatedCluster cluster = new(new Simulation(1), new SimulatedClusterOptions { Processes = processes });
        cluster.Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        return cluster;
    }

    private static void Run(SimulatedCluster cluster, Func<INames, Task> code)
    {
        Task done = cluster["c1@sim"].Run(() => code(cluster["c1@sim"].Names));
        Assert.True(cluster.Simulation.RunUntil(() => done.IsCompleted, TimeSpan.FromMinutes(1)));
        Assert.True(done.IsCompletedSuccessfully, done.Exception?.ToString());
    }

    [PaxtorKey("cabin")]
    public sealed record CabinId(string Ship, Deck Deck, (int Row, char Side) Place, long? Trip);

    [PaxtorKey("ticket")]
    public readonly struct Ticket(int number)
    {
        public int Number { get; } = number;
    }

    [Process("cabin")]
    public sealed class Cabin([StartArgument] CabinId id, ProcessContext context) : ICabin, IReminderHandler
    {
        public static ConcurrentBag<CabinId> Reminded { get; } = [];

        public async ValueTask<string> DescribeAsync()
        {
            await context.RemindAsync("clean", Schedule.In(TimeSpan.FromMinutes(1)));
            return id.ToString();
        }

        public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken)
        {
            Reminded.Add(id);
            return ValueTask.CompletedTask;
        }
    }

    [Process("berth")]
    public sealed class Berth(
        [StartArgument] Ticket ticket,
        [StartArgument] BigInteger big,
        [StartArgument] double length
    ) : IBerth
    {
        public ValueTask<string> DescribeAsync() => new($"{ticket.Number} {big} {length}");
    }
}
