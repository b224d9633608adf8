using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor;

/// <summary>
/// A cluster-wide publish-subscribe topic. All subscribers receive its messages in the same order, at most once, and
/// keep receiving after a failover.
/// </summary>
/// <remarks>
/// <para>Get one from <see cref="INames.GetTopic"/>. All members are thread-safe.</para>
/// <para>Messages are not durable. A subscriber receives a <see cref="PaxtorTopicMessage{T}.IsGap">gap</see> if the
/// topic's node crashes or loses its session, if it falls more than 10,000 messages or 16 MiB behind, or if a message
/// cannot be deserialized. A slow subscriber delays neither publishers nor other subscribers.</para>
/// <para>A connection outage of up to 20 s loses nothing, unless the topic moves meanwhile. A moving topic keeps up to
/// 1,000,000 bytes of subscriptions and unread messages; older messages become a gap.</para>
/// <para>A subscribed actor that cannot start receives its messages once it can. For its other failures, see
/// <see cref="IPaxtorTopicHandler{T}"/>. If you reload data after a gap, put ids into the messages to tell which of
/// them the reload includes.</para>
/// <para>While a subscriber is cut off, its node, or for an actor the topic's node, reports degraded health and logs
/// the address.</para>
/// </remarks>
/// <example>
/// <code>
/// builder.Services.AddPaxtorTopic&lt;ChatLine&gt;("chat.v1");
///
/// IPaxtorTopic&lt;ChatLine&gt; room = names.GetTopic&lt;ChatLine&gt;("lobby");
/// var messages = await room.SubscribeAsync();
/// await room.PublishAsync(new ChatLine("ada", "Hello"));
///
/// await foreach (PaxtorTopicMessage&lt;ChatLine&gt; message in messages)
///     Console.WriteLine(message.IsGap ? "Some lines may be missing." : message.Value.Text);
///
/// public sealed record ChatLine(string User, string Text);
/// </code>
/// </example>
/// <typeparam name="T">The message type.</typeparam>
public interface IPaxtorTopic<T>
{
    /// <summary>
    /// Publishes a message. Completes when the topic has sequenced it, without waiting for subscribers.
    /// </summary>
    /// <remarks>
    /// It has the timeout and exceptions of an actor call. After a <see cref="TimeoutException"/> or
    /// <see cref="CallInterruptedException"/>, the message may have been published.
    /// </remarks>
    /// <param name="message">The message.</param>
    /// <param name="cancellationToken">Cancels the wait. The message may still be published.</param>
    /// <exception cref="LimitReachedException">The message is larger than 1 MiB.</exception>
    ValueTask PublishAsync(T message, CancellationToken cancellationToken = default);

    /// <summary>Subscribes to all messages published from now on. Waits if a failover is in progress.</summary>
    /// <remarks>
    /// In a web request, the stream completes when the host begins to shut down, which would otherwise wait for the
    /// response. Elsewhere it keeps delivering while the host shuts down.
    /// </remarks>
    /// <example>
    /// <code>
    /// app.MapGet("/news", async (INames names, CancellationToken aborted) =>
    ///     Results.ServerSentEvents(await names.GetTopic&lt;string&gt;("news").SubscribeAsync(aborted)));
    /// </code>
    /// </example>
    /// <param name="cancellationToken">Cancels the wait and the enumeration.</param>
    /// <returns>
    /// A stream of messages, for one enumeration at a time. Leaving the loop unsubscribes, and another
    /// enumeration resumes from there. When this node stops, the enumeration throws
    /// <see cref="ObjectDisposedException"/>.
    /// </returns>
    Task<IAsyncEnumerable<PaxtorTopicMessage<T>>> SubscribeAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Durably subscribes a virtual actor, which is then activated as messages arrive. The operation is idempotent, so
    /// it is safe to retry.
    /// </summary>
    /// <remarks>
    /// Each change rewrites the subscriber list, so add many with <c>Task.WhenAll</c>. The list holds 900,000 bytes, or
    /// about 10,000 actors. Messages are delivered in batches, 30 ms apart per 1,000 actors. Remove the subscriptions
    /// before you delete the actor's class.
    /// </remarks>
    /// <typeparam name="TContract">A contract whose class implements <see cref="IPaxtorTopicHandler{T}"/>.</typeparam>
    /// <param name="key">The actor's key.</param>
    /// <param name="cancellationToken">Cancels the wait. The actor may still be subscribed.</param>
    /// <exception cref="ContractException">The class does not handle these messages.</exception>
    /// <exception cref="LimitReachedException">The topic has too many subscribed actors.</exception>
    Task AddSubscriberAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class;

    /// <summary>Unsubscribes a virtual actor, if it is subscribed. Messages in flight may still arrive.</summary>
    /// <typeparam name="TContract">The actor's contract.</typeparam>
    /// <param name="key">The actor's key.</param>
    /// <param name="cancellationToken">Cancels the wait. The actor may still be unsubscribed.</param>
    Task RemoveSubscriberAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class;
}

/// <summary>
/// Implemented by virtual actors that subscribe to a topic with <see cref="IPaxtorTopic{T}.AddSubscriberAsync"/>.
/// </summary>
/// <remarks>
/// <para>The handler receives one message of a topic at a time, in the publisher's trace, but without its request
/// context or call filters.</para>
/// <para>A message whose handler did not finish is followed by a gap. That includes a handler that returns after its
/// token was cancelled, and one that runs for over a second while both its actor and the topic move. If the actor's
/// node crashes, up to 256 messages in flight become a gap. If the topic's node fails, the gap arrives with the next
/// message, or within about a minute.</para>
/// <para>A gap is repeated until its handler finishes. Later messages wait for 12 attempts, with 20 s of pauses. Then
/// they pass it, the pauses grow to 10 minutes, and the topic's node stays degraded. It is not repeated if the handler
/// failed by reading its <see cref="PaxtorTopicMessage{T}.Value"/>.</para>
/// </remarks>
/// <typeparam name="T">The message type.</typeparam>
public interface IPaxtorTopicHandler<T>
{
    /// <summary>
    /// Handles a message or a gap. If it throws, the actor exits, and the next activation receives a gap, and then the
    /// next message.
    /// </summary>
    /// <param name="message">The message or gap.</param>
    /// <param name="cancellationToken">Cancelled when the actor must exit, as for a call.</param>
    ValueTask OnTopicMessageAsync(PaxtorTopicMessage<T> message, CancellationToken cancellationToken);
}

/// <summary>A message of a topic, or a gap in its messages.</summary>
/// <remarks>
/// System.Text.Json writes a gap with the default of <typeparamref name="T"/> as its value. That throws for a struct
/// such as <c>ImmutableArray</c>, so wrap one in a record class.
/// </remarks>
/// <typeparam name="T">The message type.</typeparam>
public sealed class PaxtorTopicMessage<T> : IJsonOnSerializing, IJsonOnSerialized
{
    private readonly T? value;

    /// <summary>
    /// The number of serializers at work, for which a gap has a value. A converter would hide the properties from
    /// OpenAPI and from source generation.
    /// </summary>
    private int serializers;

    /// <summary>Creates a message.</summary>
    /// <param name="key">The key of the topic.</param>
    /// <param name="value">The published value.</param>
    public PaxtorTopicMessage(LockKey key, T value)
        : this(key, isGap: false, value) { }

    /// <summary>Creates a gap.</summary>
    /// <param name="key">The key of the topic.</param>
    public PaxtorTopicMessage(LockKey key)
        : this(key, isGap: true, default) { }

    /// <summary>Creates a message or a gap from its JSON.</summary>
    /// <param name="key">The key of the topic.</param>
    /// <param name="isGap">Whether it is a gap.</param>
    /// <param name="value">The published value. A gap ignores it.</param>
    [JsonConstructor]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public PaxtorTopicMessage(LockKey key, bool isGap, T? value)
    {
        (Key, IsGap, this.value) = (key, isGap, value);
        // The default JsonElement cannot be written.
        if (isGap)
            this.value = typeof(T) == typeof(JsonElement) ? (T)(object)JsonElement.Parse("null") : default;
    }

    /// <summary>The key of the topic.</summary>
    public LockKey Key { get; }

    /// <summary>Whether this is a gap: a notice that messages may have been missed at this position.</summary>
    [MemberNotNullWhen(false, nameof(Value))]
    public bool IsGap { get; }

    /// <summary>The published value. All subscribers on a node share the instance, so do not modify it.</summary>
    /// <exception cref="InvalidOperationException">This is a gap.</exception>
    public T? Value
    {
        get
        {
            if (!IsGap || Volatile.Read(ref serializers) > 0)
                return value;
            Misuse = new InvalidOperationException(
                $"Messages of the topic {Key} may have been missed here. Check IsGap before you read Value."
            );
            throw Misuse;
        }
    }

    /// <summary>What <see cref="Value"/> has thrown last.</summary>
    internal InvalidOperationException? Misuse { get; private set; }

    internal ActivityContext Trace { get; init; }

    /// <inheritdoc/>
    public override string ToString() => IsGap ? "(gap)" : $"{Value}";

    void IJsonOnSerializing.OnSerializing() => Interlocked.Increment(ref serializers);

    void IJsonOnSerialized.OnSerialized() => Interlocked.Decrement(ref serializers);
}
