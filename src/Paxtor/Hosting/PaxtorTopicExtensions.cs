using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Paxtor.Hosting;
using Paxtor.Names;

namespace Paxtor;

/// <summary>Extension methods for declaring publish-subscribe topics.</summary>
public static class PaxtorTopicExtensions
{
    /// <summary>
    /// Declares the topics for a message type, which <see cref="INames.GetTopic"/> returns by key. Call it on each node
    /// that publishes, subscribes, or hosts a subscribed actor.
    /// </summary>
    /// <remarks>
    /// Each topic is a virtual actor with a key such as <c>("chat.v1", "topic", "lobby")</c>. A credential with
    /// prefixes must cover the declared name and, on nodes that host the topic or change its subscribers, the
    /// subscribers' classes.
    /// </remarks>
    /// <typeparam name="T">The message type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="name">Identifies these topics between nodes and in the store, such as <c>"chat.v1"</c>.</param>
    /// <param name="hostsTopics">
    /// Whether this node may host topics, of any type. Pass false for all topics if the program is short-lived or
    /// accepts no connections.
    /// </param>
    /// <param name="cluster">The cluster name passed to <c>AddPaxtor</c>, or null for the default cluster.</param>
    public static IServiceCollection AddPaxtorTopic<T>(
        this IServiceCollection services,
        string name,
        bool hostsTopics = true,
        string? cluster = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        new NodeNeed($"AddPaxtorTopic<{typeof(T).Name}>", cluster ?? "").AddWithPlaceholdersTo(services);
        return services.Configure<PaxtorOptions>(cluster ?? Options.DefaultName, o =>
            o.Processes.AddPaxtorTopic<T>(name, hostsTopics)
        );
    }

    /// <summary>Declares the topics for a message type, on a node without a host.</summary>
    /// <typeparam name="T">The message type.</typeparam>
    /// <param name="options">The node's options.</param>
    /// <param name="name">Identifies these topics between nodes and in the store.</param>
    /// <param name="hostsTopics">Whether topics may run on this node.</param>
    /// <exception cref="ContractException">
    /// The type is already declared under another name, or the name for another type.
    /// </exception>
    public static ProcessOptions AddPaxtorTopic<T>(this ProcessOptions options, string name, bool hostsTopics = true)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        if (options.Topics.Values.FirstOrDefault(t => (t.Name == name) != (t.MessageType == typeof(T))) is { } other)
            throw new ContractException(
                $"The topic '{name}' of {typeof(T)} conflicts with '{other.Name}' of {other.MessageType}. Declare each "
                    + "type of messages under one name of its own, and tell its topics apart by their keys."
            );
        options.Topics[typeof(T)] = new TopicType<T>(name);
        options.Add<TopicRelay>();
        return hostsTopics ? options.Add<TopicActor>(TopicActor.Configure) : options;
    }
}
