using Microsoft.Extensions.Logging;
using static Paxtor.Testing.Tests.Runs.Topics.TopicOutageTests;

namespace Paxtor.Testing.Tests.Runs.Topics;

/// <summary>A topic per user: what happens to one node happens to many topics at once.</summary>
public sealed class ManyTopicsTests
{
    private const int Count = 200;

    private readonly TestLog log = new(LogLevel.Warning);
    private readonly List<string> heard = [];
    private readonly SimulatedCluster cluster;
    private readonly SimulatedNode stays;
    private readonly SimulatedNode goes;

    public ManyTopicsTests()
    {
        SimulatedClusterOptions options = new()
        {
            Voters = 1,
            Clients = 2,
            Processes = new ProcessOptions().AddPaxtorTopic<string>("texts").Add<Scribe>(),
        };
        cluster = new(new Simulation(1), options) { Loggers = log };
        cluster.Start();
        Pass(5);
        (stays, goes) = (cluster["c1@sim"], cluster["c2@sim"]);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void A_quiet_topic_moves_with_one_write_like_an_actor(bool hasLoops, bool hasActors)
    {
        if (hasLoops)
            Listen();
        if (hasActors)
            ForEach(i => stays.Names.GetTopic<string>(i).AddSubscriberAsync<IScribe>(i));
        Publish("one");
        int moving = goes.NameService!.Host.Count;
        long before = Revision();

        goes.Leave();
        Pass(15);

        Assert.InRange(moving, Count / 5, 2 * Count);
        Assert.InRange(Revision() - before, moving, moving + 10);
        Publish("two");
        Assert.Equal(hasLoops ? 2 * Count : 0, heard.Count);
        Assert.DoesNotContain("(gap)", heard);
        if (hasActors)
            ForEach(async i => Assert.Equal("one two ", await stays.Names.Get<IScribe>(i).ReadAsync()));
        Assert.Empty(log.Lines);
    }

    [Fact]
    public void Topics_whose_successor_does_not_answer_save_their_positions()
    {
        Listen();
        Publish("one");
        long withoutSaves = Revision() + goes.NameService!.Host.Count + 10;
        cluster.Partition([stays.Name], [goes.Name]);
        goes.Leave();
        Pass(30);
        Assert.True(Revision() > withoutSaves);
        Publish("two");
        Assert.Equal([.. Enumerable.Repeat("one", Count), .. Enumerable.Repeat("two", Count)], heard);
    }

    [Fact]
    public void Topics_whose_successor_stops_before_they_start_cause_no_gap()
    {
        ForEach(i => stays.Names.GetTopic<string>(i).AddSubscriberAsync<IScribe>(i));
        Publish("one");
        goes.Leave();
        for (int step = 0; !stays.NameService!.Host.All.Any(static a => a.Request.Handover is not null); step++)
        {
            Assert.InRange(step, 0, 10_000);
            cluster.Simulation.RunFor(TimeSpan.FromMicroseconds(50));
        }

        stays.Leave();
        Pass(15);
        stays.Start();
        Pass(5);
        Publish("two");
        ForEach(async i => Assert.Equal("one two ", await stays.Names.Get<IScribe>(i).ReadAsync()));
    }

    [Fact]
    public void A_crash_is_logged_once_for_all_topics()
    {
        Listen();
        int lost = goes.NameService!.Host.Count;
        goes.Kill();
        Pass(40);
        Assert.Equal(Enumerable.Repeat("(gap)", lost), heard);
        Assert.Equal(1, log.CountOf($"told of {lost} gaps"));
        Assert.True(log.Lines.Count() <= 3, $"{log}");
    }

    private void Listen() => ForEach(async i => _ = ReadAsync(await stays.Names.GetTopic<string>(i).SubscribeAsync()));

    private async Task ReadAsync(IAsyncEnumerable<PaxtorTopicMessage<string>> messages)
    {
        await foreach (PaxtorTopicMessage<string> message in messages)
            heard.Add($"{message}");
    }

    /// <summary>A fencing token counts the writes to the store.</summary>
    private long Revision()
    {
        long token = 0;
        Run(async () =>
        {
            await using LockHandle held = await stays.Locks.AcquireAsync("revision");
            token = held.Token;
        });
        return token;
    }

    private void Publish(string text) => ForEach(i => stays.Names.GetTopic<string>(i).PublishAsync(text).AsTask());

    private void ForEach(Func<int, Task> code) => Run(() => Task.WhenAll(Enumerable.Range(0, Count).Select(code)));

    private void Pass(int seconds) => cluster.Simulation.RunFor(TimeSpan.FromSeconds(seconds));

    private void Run(Func<Task> code)
    {
        Task done = stays.Run(code);
        Pass(1);
        Assert.True(done.IsCompletedSuccessfully, $"{done.Status} {done.Exception}");
    }
}
