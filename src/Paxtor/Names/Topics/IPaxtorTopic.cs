using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Paxtor;

/// <summary>
/// A publish-subscribe topic, from <see cref="INames.GetTopic"/>. All subscribers get its messages in the same order,
/// at most once, and keep receiving after a failover. Messages are not durable: a subscriber that may have missed some
/// gets a <see cref="PaxtorTopicMessage{T}.IsGap">gap</see> in their place. Thread-safe.
/// </summary>
/// <typeparam name="T">The type of the messages.</typeparam>
public interface IPaxtorTopic<T>
{
    /// <summary>
    /// Publishes a message. Completes when the topic has put it in order, without waiting for subscribers. It has the
    /// timeout and the exceptions of a call to an actor.
    /// </summary>
    /// <param name="message">The message.</param>
    /// <param name="cancellationToken">Ends the wait. The message may still be published.</param>
    /// <exception cref="LimitReachedException">The message is larger than 1 MiB.</exception>
    ValueTask PublishAsync(T message, CancellationToken cancellationToken = default);

    /// <summary>Subscribes to the messages that are published from now on. During a failover, it waits.</summary>
    /// <param name="cancellationToken">Cancels the wait and the enumeration.</param>
    /// <returns>
    /// The messages, without end, for one loop at a time. Leaving the loop unsubscribes, and another one continues from
    /// there. When this node stops, the loop throws an <see cref="ObjectDisposedException"/>.
    /// </returns>
    Task<IAsyncEnumerable<PaxtorTopicMessage<T>>> SubscribeAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Subscribes a virtual actor, which is then activated for each message. The subscription is durable. Adding it
    /// again changes nothing, so repeat a call that has failed.
    /// </summary>
    /// <typeparam name="TContract">A contract of a class that is an <see cref="IPaxtorTopicHandler{T}"/>.</typeparam>
    /// <param name="key">The actor's key.</param>
    /// <param name="cancellationToken">Ends the wait. The actor may still be subscribed.</param>
    /// <exception cref="ContractException">The class does not handle these messages.</exception>
    /// <exception cref="LimitReachedException">The topic has too many subscribed actors.</exception>
    Task AddSubscriberAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class;

    /// <summary>Unsubscribes a virtual actor, if it is subscribed. Messages under way may still arrive.</summary>
    /// <typeparam name="TContract">The actor's contract.</typeparam>
    /// <param name="key">The actor's key.</param>
    /// <param name="cancellationToken">Ends the wait. The actor may still be unsubscribed.</param>
    Task RemoveSubscriberAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class;
}

/// <summary>An actor that can be subscribed by <see cref="IPaxtorTopic{T}.AddSubscriberAsync"/>.</summary>
/// <typeparam name="T">The type of the messages.</typeparam>
public interface IPaxtorTopicHandler<T>
{
    /// <summary>Handles a message or a gap. If it throws, the actor exits, and goes on with the next message.</summary>
    /// <param name="message">The message or gap.</param>
    /// <param name="cancellationToken">Cancelled when the actor must exit, as for a call.</param>
    ValueTask OnTopicMessageAsync(PaxtorTopicMessage<T> message, CancellationToken cancellationToken);
}

/// <summary>A message of a topic, or a gap in its messages.</summary>
/// <typeparam name="T">The type of the messages.</typeparam>
public sealed class PaxtorTopicMessage<T>
{
    /// <summary>Makes a message.</summary>
    /// <param name="key">The key of the topic.</param>
    /// <param name="value">What was published.</param>
    public PaxtorTopicMessage(LockKey key, T value) => (Key, Value) = (key, value);

    /// <summary>Makes a gap.</summary>
    /// <param name="key">The key of the topic.</param>
    public PaxtorTopicMessage(LockKey key) => (Key, IsGap) = (key, true);

    /// <summary>The key of the topic.</summary>
    public LockKey Key { get; }

    /// <summary>Whether this is no message, but a notice that messages may have been missed at this place.</summary>
    [MemberNotNullWhen(false, nameof(Value))]
    public bool IsGap { get; }

    /// <summary>What was published. The subscribers on a node share it, so do not change it.</summary>
    /// <exception cref="InvalidOperationException">This is a gap.</exception>
    public T? Value =>
        IsGap
            ? throw new InvalidOperationException(
                $"Messages of the topic {Key} may have been missed here. Check IsGap before you read Value."
            )
            : field;

    internal ActivityContext Trace { get; init; }

    /// <inheritdoc/>
    public override string ToString() => IsGap ? "(gap)" : $"{Value}";
}
