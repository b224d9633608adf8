using Microsoft.Extensions.Logging;
using Paxtor.Names;
using Paxtor.Processes;

namespace Paxtor.Testing.Tests.Runs.Topics;

/// <summary>Faults of a subscriber's node, while the topic and the publisher keep running on another.</summary>
public sealed class TopicOutageTests
{
    private readonly TestLog log = new(LogLevel.Warning);
    private readonly SimulatedCluster cluster;
    private readonly SimulatedNode host;
    private readonly SimulatedNode other;
    private int scribe;

    public TopicOutageTests()
    {
        SimulatedClusterOptions options = new()
        {
            Voters = 3,
            Clients = 2,
            Processes = new ProcessOptions().AddPaxtorTopic<string>("texts").Add<Scribe>(),
        };
        cluster = new(new Simulation(1), options) { Loggers = log };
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

    [Fact]
    public void A_handler_that_throws_leaves_a_gap_and_loses_no_other_message()
    {
        PublishAtOnce("work 100", "2", "throw", "4", "throw");
        AssertSaved("work 100 2 (gap) 4 (gap) ");
    }

    [Fact]
    public void Saves_that_fail_in_an_outage_leave_a_gap()
    {
        Publish("one");
        List<SimulatedNode> voters = [.. cluster.Nodes.Where(static n => n.Votes)];
        voters.ForEach(static v => v.Kill());
        Pass(1);
        Publish("two");
        Pass(3);
        voters.ForEach(static v => v.Start());
        Pass(30);
        AssertSaved("one (gap) ");
    }

    [Theory]
    [InlineData("hang", "(gap)")]
    [InlineData("return early", "(gap)")]
    [InlineData("exit early", "(gap)")]
    [InlineData("work 2150", "work 2150")]
    public void A_shutdown_leaves_a_gap_only_for_a_handler_that_it_cancels(string text, string saved)
    {
        PublishAtOnce(text, "next");
        other.Leave();
        Pass(10);
        AssertSaved($"{saved} next ");
    }

    [Theory]
    [InlineData("work 4000", "work 4000")]
    [InlineData("throw later", "(gap)")]
    public void A_topic_that_moves_during_a_handler_still_learns_its_outcome(string text, string saved)
    {
        PublishAtOnce(text, "next");
        host.Leave();
        Pass(10);
        Run(other, async () => Assert.Equal($"{saved} next ", await other.Names.Get<IScribe>(scribe).ReadAsync()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_gap_that_keeps_failing_lets_messages_pass_and_is_repeated_until_it_is_handled(bool topicMoves)
    {
        PublishAtOnce("gaps fail 14 times", "throw", "next");
        Pass(10);
        Assert.DoesNotContain("next", Saved(), StringComparison.Ordinal);
        Pass(10);
        string passed = $"gaps fail 14 times {new string('!', 12)}next ";
        AssertSaved(passed);
        Assert.Contains("fails at a gap", host.NameService!.TopicProblems.Describe(), StringComparison.Ordinal);
        if (topicMoves)
            host.Leave();
        Pass(180);
        Run(other, async () => Assert.Equal($"{passed}!!(gap) ", await other.Names.Get<IScribe>(scribe).ReadAsync()));
    }

    [Fact]
    public void A_long_outage_of_a_handler_does_not_use_up_its_backlog()
    {
        PublishAtOnce("gaps fail 14 times", "throw", "throw", "throw", "last");
        Pass(22);
        Assert.DoesNotContain("last", Saved(), StringComparison.Ordinal);
        Pass(60);
        Assert.EndsWith("last (gap) ", Saved(), StringComparison.Ordinal);
        Assert.Null(host.NameService!.TopicProblems.Describe());
    }

    [Fact]
    public void Unsubscribing_a_failing_actor_restores_the_health()
    {
        PublishAtOnce("gaps fail 14 times", "throw");
        Pass(22);
        Assert.NotNull(host.NameService!.TopicProblems.Describe());
        Run(host, () => host.Names.GetTopic<string>(1).RemoveSubscriberAsync<IScribe>(scribe));
        Assert.Null(host.NameService.TopicProblems.Describe());
    }

    [Fact]
    public void A_handler_that_never_checks_for_gaps_gets_each_once()
    {
        PublishAtOnce("gaps are read", "throw");
        Pass(10);
        Publish("next");
        AssertSaved("gaps are read !next ");
    }

    [Fact]
    public void Nodes_that_cannot_reach_each_other_say_so_until_they_can()
    {
        _ = other.Run(async () => await (await other.Names.GetTopic<string>(1).SubscribeAsync()).CountAsync());
        Publish("one");
        cluster.Partition([host.Name], [other.Name]);
        Publish("two");
        Pass(40);
        foreach ((SimulatedNode node, SimulatedNode peer) in new[] { (host, other), (other, host) })
        {
            Assert.Contains($"sim:{peer.Name}", Unreachable(node), StringComparison.Ordinal);
            Assert.Contains("texts", node.NameService!.TopicProblems.Describe(), StringComparison.Ordinal);
            Assert.Equal(1, log.CountOf($"of {peer.Name} at sim:{peer.Name}"));
        }

        Assert.False(log.Has("AddPaxtorTopic"), $"{log}");
        cluster.Heal();
        Pass(10);
        Assert.All([host, other], static n => Assert.Null(Unreachable(n) ?? n.NameService!.TopicProblems.Describe()));
        AssertSaved("one two ");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_unreachable_host_is_forgotten_without_another_call(bool dies)
    {
        cluster.Partition([host.Name], [other.Name]);
        Pass(10);
        Task call = host.Run(() => host.Names.Get<IScribe>(scribe).ReadAsync().AsTask());
        Pass(30);
        Assert.IsType<NodeUnreachableException>(call.Exception?.InnerException);
        Assert.NotNull(Unreachable(host));
        if (dies)
            other.Kill();
        else
            cluster.Heal();
        Pass(15);
        Assert.Null(Unreachable(host));
    }

    private static string? Unreachable(SimulatedNode node) =>
        ((Paxtor.Processes.Remoting)node.NameService!.Remoting).Unreachable.Problem;

    private void PublishAtOnce(params string[] texts) =>
        Run(host, () => Task.WhenAll(texts.Select(t => host.Names.GetTopic<string>(1).PublishAsync(t).AsTask())));

    private string Saved()
    {
        string saved = "";
        Run(host, async () => saved = await host.Names.Get<IScribe>(scribe).ReadAsync());
        return saved;
    }

    private void AssertSaved(string expected) => Assert.Equal(expected, Saved());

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
            if (message.IsGap)
                await FailIfAskedAsync(message);
            if ($"{message}".Split(' ') is ["work", string milliseconds])
                await context.WorkAsync(int.Parse(milliseconds, null)).WaitAsync(cancellationToken);
            if ($"{message}" == "throw later")
                await context.WorkAsync(4000);
            if ($"{message}" is "throw" or "throw later")
                throw new InvalidOperationException("A handler fails.");
            if ($"{message}" is "return early" or "exit early")
            {
                await Task.WhenAny(new TaskCompletionSource().Task.WaitAsync(cancellationToken));
                if ($"{message}" == "exit early")
                    context.Exit();
                return;
            }

            if ($"{message}" == "hang")
                await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            if ($"{message}" == "revoke" && ((ProcessCell)context).ClusterName is Activation name)
                await ((NameService)((ProcessCell)context).Runtime.ClusterNames!).Store.RevokeLeaseAsync(
                    name.Session!.Lease
                );
            await state.SaveAsync($"{state.Value}{message} ");
        }

        /// <summary>Saves an exclamation mark for each failure.</summary>
        private async Task FailIfAskedAsync(PaxtorTopicMessage<string> gap)
        {
            string saved = state.Value ?? "";
            if (!saved.StartsWith("gaps", StringComparison.Ordinal) || saved.Count('!') == 14)
                return;
            await state.SaveAsync(saved + "!");
            throw new IOException(saved.Contains("are read", StringComparison.Ordinal) ? gap.Value : "No reload.");
        }
    }
}
