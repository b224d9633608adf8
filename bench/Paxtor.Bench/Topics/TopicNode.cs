using Paxtor.Bench.Names;

namespace Paxtor.Bench.Topics;

/// <summary>A voter that runs a <see cref="TopicLoop"/>: <c>topic-node NAME VOTERS DIRECTORY PART</c>.</summary>
internal static class TopicNode
{
    public const string Verb = "topic-node";

    public static async Task<int> RunAsync(string[] args)
    {
        await using PaxtorNode node = await NameNode.StartAsync(args[1], args[2], args[3], hosts: false, static o =>
            o.Processes.Add<Listener>().AddPaxtorTopic<Post>("bench.post")
        );
        IPaxtorTopic<Post> topic = node.Names.GetTopic<Post>("posts");
        await TopicLoop.RunAsync(
            () => node.Processes.Members.Count,
            async key =>
            {
                if (args[4] == TopicsSuite.Actors)
                {
                    await node.Names.Get<IListener>(key).ActivateAsync();
                    await topic.AddSubscriberAsync<IListener>(key);
                }
                else
                {
                    _ = ReadAsync(await topic.SubscribeAsync());
                }
            },
            number => topic.PublishAsync(new(number, TopicLoop.Text)).AsTask()
        );
        return 0;
    }

    private static async Task ReadAsync(IAsyncEnumerable<PaxtorTopicMessage<Post>> messages)
    {
        Listener listener = new();
        try
        {
            await foreach (PaxtorTopicMessage<Post> message in messages)
                await listener.OnTopicMessageAsync(message, CancellationToken.None);
        }
        catch (Exception e)
        {
            Tally.Fail($"A subscription failed: {e}");
        }
    }
}
