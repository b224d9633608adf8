using Paxtor.Names;
using Paxtor.Processes;

namespace Paxtor.Testing.Tests.Runs.Topics;

/// <summary>Faults of a subscriber's node, while the topic and the publisher keep running on another.</summary>
public sealed class TopicOutageTests
{
    private readonly SimulatedCluster cluster = new(
        new Simulation(1),
        new()
        {
            Voters = 3,
            Clients = 2,
            Processes = new ProcessOptions().AddPaxtorTopic<string>("texts").Add<Scribe>(),
        }
    );

    private readonly SimulatedNode host;
    private readonly SimulatedNode other;
    private int scribe;

    public TopicOutageTests()
    {
        cluster.Start();
        Pass(5);
        (host, other) = (cluster["c1@sim"], cluster["c2@sim"]);
        Pid? topic = null;
        Run(host, async () =>
        {
            await host.Names.GetTopic<string>(1).PublishAsync("starts it");
            topic = await host.Names.LookupAsync(("texts", "topic", 1));
        });
        if (topic!.Value.Node == other.Name)
            other = host;
        host = cluster[topic.Value.Node];
        Run(host, async () =>
        {
            while (await host.Names.Get<IScribe>(scribe).GetNodeAsync() != other.Name)
                scribe++;
            await host.Names.GetTopic<string>(1).AddSubscriberAsync<IScribe>(scribe);
        });
    }

    [ProcessContract("scribe")]
    internal interface IScribe
    {
        ValueTask<string> GetNodeAsync();

        ValueTask<string> ReadAsync();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(15)]
    [InlineData(25)]
    [InlineData(27)]
    public void A_connection_lost_for_20_seconds_causes_no_gap(int begin)
    {
        string heard = "";
        _ = other.Run(async () =>
        {
            await foreach (var message in await other.Names.GetTopic<string>(1).SubscribeAsync())
                heard += $"{message} ";
        });
        Pass(1);
        for (int second = 0; second < 60; second++)
        {
            if (second == begin)
                cluster.Partition([host.Name], [other.Name]);
            if (second == begin + 20)
                cluster.Heal();
            Publish($"{second}");
        }

        Assert.Equal(string.Concat(Enumerable.Range(0, 60).Select(static i => $"{i} ")), heard);
        AssertSaved(heard);
    }

    [Fact]
    public void A_handler_that_loses_its_session_leaves_a_gap()
    {
        Publish("one");
        cluster.Partition([other.Name], [.. cluster.Nodes.Where(static n => n.Votes).Select(static n => n.Name)]);
        Publish("hang");
        Pass(30);
        cluster.Heal();
        Pass(30);
        Publish("two");
        AssertSaved("one (gap) two ");
    }

    [Fact]
    public void A_handler_whose_save_is_fenced_leaves_a_gap()
    {
        Publish("one");
        Publish("revoke");
        Pass(60);
        Publish("two");
        AssertSaved("one (gap) two ");
    }

    [Fact]
    public void A_handler_that_is_killed_leaves_a_gap()
    {
        Publish("hang");
        Run(host, async () =>
            host.Processes.Exit((await host.Names.LookupAsync<IScribe>(scribe))!.Value, ExitReason.Killed)
        );
        Publish("two");
        AssertSaved("(gap) two ");
    }

    private void AssertSaved(string expected) =>
        Run(host, async () => Assert.Equal(expected, await host.Names.Get<IScribe>(scribe).ReadAsync()));

    private void Publish(string text) => Run(host, () => host.Names.GetTopic<string>(1).PublishAsync(text).AsTask());

    private void Pass(int seconds) => cluster.Simulation.RunFor(TimeSpan.FromSeconds(seconds));

    private void Run(SimulatedNode node, Func<Task> code)
    {
        Task done = node.Run(code);
        Pass(1);
        Assert.True(done.IsCompletedSuccessfully, $"{done.Status} {done.Exception}");
    }

    [Process("scribe")]
    internal sealed class Scribe(ProcessContext context, DurableState<string> state)
        : IScribe,
            IPaxtorTopicHandler<string>
    {
        public ValueTask<string> GetNodeAsync() => new(context.Self.Node);

        public ValueTask<string> ReadAsync() => new(state.Value!);

        public async ValueTask OnTopicMessageAsync(
            PaxtorTopicMessage<string> message,
            CancellationToken cancellationToken
        )
        {
            if ($"{message}" == "hang")
                await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            if ($"{message}" == "revoke" && ((ProcessCell)context).ClusterName is Activation name)
                await ((NameService)((ProcessCell)context).Runtime.ClusterNames!).Store.RevokeLeaseAsync(
                    name.Session!.Lease
                );
            await state.SaveAsync($"{state.Value}{message} ");
        }
    }
}
