using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>A declared topic, for code that does not know the type of its messages.</summary>
internal abstract record TopicType(string Name, Type MessageType) : DeclaredTopic(Name, MessageType)
{
    public abstract ITopicFeeds CreateFeeds(NameService service);
}

internal sealed record TopicType<T>(string Name) : TopicType(Name, typeof(T))
{
    public override ITopicFeeds CreateFeeds(NameService service) => new TopicFeeds<T>(service, Name);
}

internal interface ITopicFeeds
{
    /// <exception cref="ContractException">The actor does not handle these messages.</exception>
    TopicInbox CreateInbox(ProcessCell actor, LockKey key);

    void Close();
}

/// <summary>The feeds of this node for one type of messages. Thread-safe.</summary>
/// <remarks>
/// A topic has one feed. A reader that needs earlier messages, such as an actor that has just moved here, opens another
/// until it has caught up.
/// </remarks>
internal sealed class TopicFeeds<T>(NameService service, string name) : ITopicFeeds
{
    private readonly Dictionary<LockKey, List<TopicFeed<T>>> open = [];
    private bool isClosed;

    public Lock Gate { get; } = new();

    public NameService Service => service;

    public string Name => name;

    public TopicInbox CreateInbox(ProcessCell actor, LockKey key)
    {
        Topic<T>.CheckHandler(actor.Kind.Declaration!);
        return new TopicInbox<T>(this, actor, key);
    }

    /// <summary>Adds a reader to the oldest feed that can serve it. Under the lock.</summary>
    public TopicFeed<T> Join(LockKey key, TopicReader<T> reader)
    {
        ObjectDisposedException.ThrowIf(isClosed, typeof(INames));
        if (!open.TryGetValue(key, out List<TopicFeed<T>>? all))
            open.Add(key, all = []);
        for (int i = 0; ; i++)
        {
            if (i == all.Count)
            {
                all.Add(new TopicFeed<T>(this, (Topic<T>)service.Public.GetTopic<T>(key), reader.Needed));
                service.Runtime.Scheduler.Queue(static f => _ = f.RunAsync(), all[i]);
            }

            if (all[i].TryJoin(reader))
                return all[i];
        }
    }

    /// <summary>Under the lock.</summary>
    public void Remove(TopicFeed<T> feed)
    {
        if (open.TryGetValue(feed.Key, out List<TopicFeed<T>>? all) && all.Remove(feed) && all is [])
            open.Remove(feed.Key);
    }

    public void Close()
    {
        List<TopicFeed<T>> all;
        lock (Gate)
            (isClosed, all) = (true, [.. open.Values.SelectMany(static f => f)]);
        all.ForEach(static f => f.Close());
    }
}
