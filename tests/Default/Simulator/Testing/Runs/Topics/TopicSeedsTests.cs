using Paxtor.Testing.Tests.Runs.Names;

namespace Paxtor.Testing.Tests.Runs.Topics;

/// <summary>
/// Clients publish to topics with subscribed loops and actors: first while nodes leave gracefully, which may cause no
/// gap, then while they fail, then not at all, and then without faults. <see cref="TopicWorld"/> has the checks.
/// </summary>
[Trait("Run", "Sampled")]
public sealed class TopicSeedsTests
{
    private static readonly string[] Clients = ["c1@sim", "c2@sim", "c3@sim"];

    [Fact]
    public void Subscribers_get_one_order_and_are_told_of_all_that_they_miss() =>
        SeedSweep.RunAsked("topic ", 12, Execute);

    /// <summary>In this one, an offer also reaches a process that has not got its name.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public void A_seed_repeats() => Assert.Equal(Execute(105).TraceHash, Execute(105).TraceHash);

    private static RunResult Execute(int seed, Action<string>? listener = null)
    {
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        RunCounts counts = new();
        Random random = new(seed);
        TopicWorld[] topics = [.. Enumerable.Range(0, 3).Select(i => TopicWorld.All[(seed, i)] = new(random, counts))];
        try
        {
            new Run(simulation, random, counts, topics).Execute();
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, simulation, nameof(TopicSeedsTests));
        }
        finally
        {
            for (int i = 0; i < topics.Length; i++)
                TopicWorld.All.TryRemove((seed, i), out _);
        }
    }

    private sealed class Run(Simulation simulation, Random random, RunCounts counts, TopicWorld[] topics)
    {
        private readonly SimulatedCluster cluster = new(
            simulation,
            new SimulatedClusterOptions
            {
                Voters = 3,
                Clients = Clients.Length,
                Processes = new ProcessOptions()
                    .AddPaxtorTopic<Line>("lines")
                    .Add<Listener>(static o => o.IdleTimeout = TimeSpan.FromSeconds(5)),
            }
        );

        private bool publishes = true;

        public void Execute()
        {
            NameFaults faults = new(cluster, random, Clients, counts)
            {
                OnStarted = Begin,
                OnEnded = static (_, _) => { },
            };
            cluster.OnNodeFailed = faults.OnNodeFailed;
            simulation.AfterEachEvent = () =>
            {
                if (Array.Find(topics, static t => t.Violation is not null) is { } broken)
                    throw new SimulationException($"Topic {Array.IndexOf(topics, broken)}: {broken.Violation}");
            };
            cluster.Start();
            Pass(5, isCalm: true);
            ForEachTopic(cluster[Clients[0]], async (topic, world) =>
            {
                for (int i = 0; i < 4; i++)
                {
                    await topic.AddSubscriberAsync<IListener>((simulation.Seed, i));
                    world.OnSubscribed($"actor {i}");
                }
            });
            Pass(2, isCalm: true);
            Array.ForEach(Clients, c => Begin(cluster[c]));
            foreach (string client in Clients)
            {
                simulation.RunFor(TimeSpan.FromMilliseconds(client == Clients[0] ? 3_000 : 1 << random.Next(12)));
                faults.Leave(cluster[client]);
            }

            Pass(15, isCalm: true);
            cluster.Network = new NetworkConditions { SlowProbability = 0.05, BreakProbability = 0.0005 };
            for (int i = 0; i < 8; i++)
            {
                Pass(random.Next(1, 8), isCalm: false);
                faults.Act();
            }

            publishes = false;
            faults.End();
            // Only its reminder restarts a topic that nobody uses.
            Pass(100, isCalm: false);
            Array.ForEach(topics, static t => t.CheckEnd(allowsGaps: true));
            publishes = true;
            Array.ForEach(Clients, c => Publish(cluster[c]));
            Pass(3, isCalm: true);
            publishes = false;
            Pass(5, isCalm: true);
            Array.ForEach(topics, static t => t.CheckEnd(allowsGaps: false));
            Pass(1, isCalm: true);
            Assert.All(topics, static t => Assert.Equal(4 + Clients.Length, t.Ears.Count));
        }

        private void Pass(int seconds, bool isCalm)
        {
            Array.ForEach(topics, t => t.IsCalm = isCalm);
            simulation.RunFor(TimeSpan.FromSeconds(seconds));
        }

        private void Begin(SimulatedNode node)
        {
            Publish(node);
            ForEachTopic(node, async (topic, world) =>
            {
                world.Ears.Remove(node.Name);
                IAsyncEnumerable<PaxtorTopicMessage<Line>> messages = await topic.SubscribeAsync();
                world.OnSubscribed(node.Name);
                await foreach (PaxtorTopicMessage<Line> message in messages)
                    world.OnMessage(node.Name, message);
            });
        }

        private void Publish(SimulatedNode node) => ForEachTopic(node, async (topic, world) =>
            {
                for (
                    int id = -1;
                    publishes;
                    await node.Delay(TimeSpan.FromMilliseconds(random.Next(3) == 0 ? random.Next(1_500) : 1))
                )
                {
                    if (id < 0)
                    {
                        id = world.Published.Count;
                        world.Published.Add(0);
                    }

                    try
                    {
                        await topic.PublishAsync(new Line(id, world.Published[id] + 1));
                        world.Published[id]++;
                    }
                    catch (Exception e) when (e is PaxtorException or TimeoutException)
                    {
                        counts.Add("publications that ended in " + e.GetType().Name);
                        id = -1;
                    }
                }
            });

        private void ForEachTopic(SimulatedNode node, Func<IPaxtorTopic<Line>, TopicWorld, Task> code)
        {
            foreach ((int key, TopicWorld world) in topics.Index())
            {
                _ = node.Run(async () =>
                {
                    Exception? error = await Record.ExceptionAsync(() => code(node.Names.GetTopic<Line>(key), world));
                    world.Check(error is null or ObjectDisposedException, $"{node.Name} failed: {error}");
                });
            }
        }
    }
}
