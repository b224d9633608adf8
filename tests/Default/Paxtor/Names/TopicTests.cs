using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Paxtor.Names;
using Paxtor.Testing;

namespace Paxtor.Tests.Names;

public sealed class TopicTests : IAsyncDisposable
{
    private static readonly ConcurrentDictionary<string, Channel<string>> Heard = new();

    private readonly TestCluster cluster = new();
    private readonly TestLog log = new();
    private readonly string id = $"{Guid.NewGuid()}";

    [ProcessContract("topics.ear")]
    internal interface IEar;

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Fact]
    public async Task AMessage_IsReadOncePerNode_ForAllLoopsAndActors()
    {
        PaxtorNode host = await StartAsync("a", static p => p.AddPaxtorTopic<Note>("notes"));
        PaxtorNode other = await StartAsync("b", static p =>
            p.AddPaxtorTopic<Note>("notes", hostsTopics: false).Add<Ear>()
        );
        IPaxtorTopic<Note> topic = other.Names.GetTopic<Note>(1);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(i => topic.AddSubscriberAsync<IEar>((id, i % 10))));
        await using var first = await ListenAsync(topic);
        await using var second = await ListenAsync(topic);
        await host.Names.GetTopic<Note>(2).PublishAsync(new("elsewhere"));
        await host.Names.GetTopic<Note>(1).PublishAsync(new("copy"));
        Assert.Equal(["copy", "copy"], [await NextAsync(first), await NextAsync(second)]);
        Assert.Same(first.Current.Value, second.Current.Value);
        for (int i = 0; i < 10; i++)
            Assert.Equal($"{first.Current.Value!.GetHashCode()}", await HeardAsync(i));
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(TopicLimits.LogMessages + 5, 1, TopicLimits.LogMessages)]
    [InlineData(20, 1_000_000, 16)]
    public async Task ASlowSubscriber_DelaysNobody_AndGetsAGapAndTheLatest(int count, int size, int kept)
    {
        IPaxtorTopic<string> topic = (await StartAsync("a")).Names.GetTopic<string>(1);
        await using var slow = await ListenAsync(topic);
        await using var fast = await ListenAsync(topic);
        await topic.AddSubscriberAsync<IEar>((id, 0));
        await topic.PublishAsync("hang");
        Assert.Equal(["hang", "hang", "hang"], [await NextAsync(slow), await NextAsync(fast), await HeardAsync(0)]);
        for (int i = 0; i < count; i++)
        {
            await topic.PublishAsync($"{i}".PadRight(size));
            Assert.Equal($"{i}", await NextAsync(fast));
        }

        Of(id, -1).Writer.TryWrite("go on");
        foreach (string next in Enumerable.Range(count - kept, kept).Select(static i => $"{i}").Prepend("(gap)"))
            Assert.Equal([next, next], [await NextAsync(slow), await HeardAsync(0)]);
    }

    [Fact]
    public async Task ACrashOfTheTopic_IsToldToItsActors_WithoutAnotherMessage()
    {
        PaxtorNode first = await StartAsync("a");
        await first.Names.GetTopic<string>(1).AddSubscriberAsync<IEar>((id, 0));
        await StartAsync("b");
        cluster.Kill("a");
        Task<string> heard = HeardAsync(0);
        await AdvanceUntilAsync(() => Task.FromResult(heard.IsCompleted));
        Assert.Equal("(gap)", await heard);
    }

    [Fact]
    public async Task ASubscription_OutlivesIdleExits_AndItsRemovalLeavesNothing()
    {
        PaxtorNode node = await StartAsync("a");
        IPaxtorTopic<string> topic = node.Names.GetTopic<string>(1);
        LockKey name = ("texts", "topic", 1);
        await topic.AddSubscriberAsync<IEar>((id, 0));
        await AdvanceUntilAsync(async () => await node.Names.GetRemindersAsync(name) is []);
        await topic.PublishAsync("one");
        Assert.Equal("one", await HeardAsync(0));
        await topic.RemoveSubscriberAsync<IEar>((id, 0));
        await topic.PublishAsync("two");
        await topic.AddSubscriberAsync<IEar>((id, 0));
        await topic.PublishAsync("three");
        Assert.Equal("three", await HeardAsync(0));
        await topic.RemoveSubscriberAsync<IEar>((id, 0));
        await AdvanceUntilAsync(async () => !await node.Names.IsAliveAsync(name));
        Assert.Empty(await node.Names.GetRemindersAsync(name));
    }

    [Fact]
    public async Task AnUnreadableMessage_IsAGap_AndALoopEndsOnlyByItsTokenOrItsNode()
    {
        PaxtorNode node = await StartAsync("a", static p => p.AddPaxtorTopic<Note>("texts"));
        IPaxtorTopic<string> wrong = (await StartAsync("b")).Names.GetTopic<string>(1);
        await using var loop = await ListenAsync(node.Names.GetTopic<Note>(1));
        await wrong.PublishAsync("no JSON");
        await wrong.PublishAsync("""{"Text":"fine"}""");
        Assert.Equal("(gap)", await NextAsync(loop));
        Assert.Contains(
            "IsGap",
            Assert.Throws<InvalidOperationException>(() => loop.Current.Value).Message,
            StringComparison.Ordinal
        );
        Assert.Equal("fine", await NextAsync(loop));
        await log.UntilAsync("cannot be read as");

        using CancellationTokenSource cancel = new();
        Task cancelled = (await wrong.SubscribeAsync(cancel.Token)).FirstAsync().AsTask();
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Task next = NextAsync(loop);
        await node.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => next);
    }

    [Fact]
    public async Task AnActorOnANodeWithoutTheTopic_IsLogged_AndGetsItsMessagesOnceThatIsReplaced()
    {
        PaxtorNode host = await StartAsync("a", static p => p.AddPaxtorTopic<string>("texts").AddClient<IEar>("ear"));
        PaxtorNode old = await StartAsync("b", static p => p.Add<Ear>());
        await host.Names.GetTopic<string>(1).AddSubscriberAsync<IEar>((id, 0));
        await host.Names.GetTopic<string>(1).PublishAsync("kept");
        await log.UntilAsync("has not reached (\"ear\"");
        HealthCheckResult health = await CheckAsync();
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("b@test calls AddPaxtorTopic", health.Description, StringComparison.Ordinal);
        await StartAsync("c");
        await old.DisposeAsync();
        Assert.Equal("kept", await HeardAsync(0));
        await Wait.UntilAsync(async () => (await CheckAsync()).Status == HealthStatus.Healthy);

        Task<HealthCheckResult> CheckAsync() => new Paxtor.Hosting.ReadyCheck(host).CheckHealthAsync(new());
    }

    [Fact]
    public async Task ASubscription_KeepsItsMessagesUntilALoopBegins_AndTheNextLoopContinues()
    {
        IPaxtorTopic<string> topic = (await StartAsync("a")).Names.GetTopic<string>(1);
        var messages = await topic.SubscribeAsync();
        var other = await topic.SubscribeAsync();
        await topic.PublishAsync("one");
        Assert.Equal("one", (await other.FirstAsync()).Value);
        for (int i = 0; i < 4; i++)
            await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        await topic.PublishAsync("two");
        Assert.Equal("one two", $"{await messages.FirstAsync()} {await messages.FirstAsync()}");
    }

    [Fact]
    public async Task AHandler_RunsInThePublishersTrace()
    {
        IPaxtorTopic<string> topic = (await StartAsync("a")).Names.GetTopic<string>(1);
        await topic.AddSubscriberAsync<IEar>((id, 0));
        using Activity request = new Activity("request").Start();
        await topic.PublishAsync("trace");
        Assert.Equal($"{request.TraceId}", await HeardAsync(0));
    }

    [Fact]
    public async Task Mistakes_NameTheirRemedy()
    {
        PaxtorNode node = await StartAsync("a", static p =>
            p.AddPaxtorTopic<string>("texts").AddPaxtorTopic<int>("numbers").Add<Ear>()
        );
        IPaxtorTopic<string> topic = node.Names.GetTopic<string>(1);
        await FailsAsync<ContractException>("AddPaxtorTopic<Note>", () =>
            node.Names.GetTopic<Note>(1).SubscribeAsync()
        );
        await FailsAsync<ContractException>("IPaxtorTopicHandler<Int32>", () =>
            node.Names.GetTopic<int>(1).AddSubscriberAsync<IEar>((id, 0))
        );
        await FailsAsync<ContractException>("Ear", () => topic.AddSubscriberAsync<IEar>("not its kind of key"));
        await FailsAsync<LimitReachedException>("publish its address", () =>
            topic.PublishAsync(new string('x', TopicLimits.MessageBytes + 1)).AsTask()
        );
        await FailsAsync<ContractException>("conflicts", () =>
            StartAsync("b", static p => p.AddPaxtorTopic<int>("x").AddPaxtorTopic<long>("x"))
        );
        await FailsAsync<PaxtorConfigurationException>("The topic 'x'", () =>
            StartAsync("c", static p => p.AddPaxtorTopic<Action>("x"))
        );
        await FailsAsync<LimitReachedException>("several topics", () =>
            Task.WhenAll(
                Enumerable.Range(0, 230).Select(i => topic.AddSubscriberAsync<IEar>((new string('k', 4_000), i)))
            )
        );

        static async Task FailsAsync<T>(string part, Func<Task> use)
            where T : Exception =>
            Assert.Contains(part, (await Assert.ThrowsAnyAsync<T>(use)).Message, StringComparison.Ordinal);
    }

    private static Channel<string> Of(string test, int number) =>
        Heard.GetOrAdd($"{test} {number}", static _ => Channel.CreateUnbounded<string>());

    private static async Task<IAsyncEnumerator<PaxtorTopicMessage<T>>> ListenAsync<T>(IPaxtorTopic<T> topic) =>
        (await topic.SubscribeAsync()).GetAsyncEnumerator();

    private static async Task<string> NextAsync<T>(IAsyncEnumerator<PaxtorTopicMessage<T>> loop)
    {
        Assert.True(await loop.MoveNextAsync().AsTask().WaitAsync(Wait.Limit));
        return $"{loop.Current}".TrimEnd();
    }

    private Task<string> HeardAsync(int number) => Of(id, number).Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit);

    private Task AdvanceUntilAsync(Func<Task<bool>> holds) =>
        Wait.UntilAsync(async () =>
        {
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(2));
            return await holds();
        });

    private Task<PaxtorNode> StartAsync(string name, Action<ProcessOptions>? declare = null) =>
        cluster.StartNodeAsync(
            name,
            o => (declare ?? (static p => p.AddPaxtorTopic<string>("texts").Add<Ear>()))(o.Processes),
            log
        );

    internal sealed class Note(string text)
    {
        public string Text { get; } = text;

        public override string ToString() => Text;
    }

    [Process("ear")]
    internal sealed class Ear([StartArgument] string test, [StartArgument] int number)
        : IEar,
            IPaxtorTopicHandler<string>,
            IPaxtorTopicHandler<Note>
    {
        public async ValueTask OnTopicMessageAsync(
            PaxtorTopicMessage<string> message,
            CancellationToken cancellationToken
        )
        {
            string text = $"{message}".TrimEnd();
            Of(test, number).Writer.TryWrite(text == "trace" ? $"{Activity.Current?.TraceId}" : text);
            if (text == "hang")
                await Of(test, -1).Reader.ReadAsync(cancellationToken);
        }

        public ValueTask OnTopicMessageAsync(PaxtorTopicMessage<Note> message, CancellationToken cancellationToken) =>
            Of(test, number).Writer.WriteAsync($"{message.Value!.GetHashCode()}", cancellationToken);
    }
}
