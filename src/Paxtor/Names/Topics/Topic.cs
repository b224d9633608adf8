using System.Diagnostics;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;
using Paxtor.Quorum.Wire;

namespace Paxtor.Names;

/// <summary>A topic as the application of one node uses it. Thread-safe.</summary>
internal sealed class Topic<T> : IPaxtorTopic<T>
{
    private readonly NodeNames names;
    private readonly string declared;

    public Topic(NodeNames names, IProcesses processes, string declared, LockKey key)
    {
        (this.names, this.declared, Key) = (names, declared, key);
        // It begins with the declared name, so that credentials can grant it by a prefix.
        Name = LockKey.Tuple(declared, "topic", key);
        NameOptions options = new();
        TopicActor.Configure(options);
        Actor = processes.Get<ITopicActor>(names.Name(Name, ProcessSpec.For<TopicActor>(), options));
    }

    public LockKey Key { get; }

    /// <summary>The name of its actor.</summary>
    public LockKey Name { get; }

    public ITopicActor Actor { get; }

    public static void CheckHandler(ProcessDeclaration actor)
    {
        if (!typeof(IPaxtorTopicHandler<T>).IsAssignableFrom(actor.Type))
            throw new ContractException(
                $"{actor.Info} cannot subscribe to this topic: implement IPaxtorTopicHandler<{typeof(T).Name}>."
            );
    }

    public async ValueTask PublishAsync(T message, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(message);
        NameService service = await names.StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        await Actor
            .PublishAsync(Encode(message, service.Runtime.Serializer), cancellationToken)
            .ConfigureAwait(OwnContext.IsCurrent);
        TopicTelemetry.Published.Add(1);
    }

    public async Task<IAsyncEnumerable<PaxtorTopicMessage<T>>> SubscribeAsync(
        CancellationToken cancellationToken = default
    )
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using CancellationTokenRegistration shutdown = names.Requests?.WhenStopping(either.Cancel) ?? default;
        try
        {
            TopicReader<T> reader = await JoinAsync(either.Token).ConfigureAwait(OwnContext.IsCurrent);
            return reader.ReadAllAsync(names.Requests, cancellationToken);
        }
        catch (Exception e)
            when (e is OperationCanceledException or ObjectDisposedException && either.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return AsyncEnumerable.Empty<PaxtorTopicMessage<T>>();
        }
    }

    public Task AddSubscriberAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class => SetSubscribedAsync<TContract>(key, isSubscribed: true, cancellationToken);

    public Task RemoveSubscriberAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class => SetSubscribedAsync<TContract>(key, isSubscribed: false, cancellationToken);

    private async Task<TopicReader<T>> JoinAsync(CancellationToken cancellationToken)
    {
        NameService service = await names.StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        using TopicRetries retries = new(service, Name, service.Node);
        while (true)
        {
            ObjectDisposedException.ThrowIf(service.Runtime.IsAborted, typeof(INames));
            try
            {
                TopicPosition head = TopicPosition.Read(
                    await Actor.GetHeadAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
                );
                TopicReader<T> reader = new((TopicFeeds<T>)service.Topics[declared], Key, new(head, head));
                reader.Join();
                return reader;
            }
            catch (Exception e)
                when (e
                        is TimeoutException
                            or QuorumUnavailableException
                            or NodeUnreachableException
                            or CallInterruptedException
                            or ProcessNotFoundException
                            or ProcessStartException
                )
            {
                await retries
                    .PauseAsync(e.Message, TimeSpan.Zero, cancellationToken)
                    .ConfigureAwait(OwnContext.IsCurrent);
            }
        }
    }

    private async Task SetSubscribedAsync<TContract>(
        LockKey key,
        bool isSubscribed,
        CancellationToken cancellationToken
    )
        where TContract : class
    {
        NamedProcessSpec actor = (NamedProcessSpec)names.Name<TContract>(key).Key!;
        NameService service = await names.StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        if (KeyAccess.Refuse(service.Host.Access, service.Node, actor.Key) is { } denial)
            throw new AccessDeniedException(denial);
        if (isSubscribed && service.Runtime.Declarations.Find(actor.Class) is { } declaration)
        {
            CheckHandler(declaration);
            // It throws for a key that the class cannot take, which would fail each delivery.
            service.Runtime.Declarations.ReadSpec(actor.Class, [], actor.Key);
        }

        if (
            !await Actor
                .SetSubscribedAsync(actor.Key.Encoded.ToArray(), isSubscribed, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent)
        )
            throw new LimitReachedException(
                $"The actor {actor} was not subscribed, because the subscriptions of the topic {Name} have reached "
                    + $"their limit of {TopicLimits.SubscriberBytes:N0} bytes. Spread the actors over several topics."
            );
    }

    private byte[] Encode(T message, IPayloadSerializer serializer)
    {
        ProtoWriter writer = new(128) { LimitBytes = TopicLimits.MessageBytes };
        try
        {
            new PayloadWriter(writer, serializer).Write(1, message);
            writer.ThrowIfOverLimit();
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            throw new LimitReachedException(
                $"A message for the topic {Name} needs at least {writer.NeededBytes:N0} bytes, but the limit is "
                    + $"{TopicLimits.MessageBytes:N0}. Store the data elsewhere, and publish its address."
            );
        }
        catch (Exception e) when (e is not PaxtorException)
        {
            throw new ContractException($"A message for the topic {Name} cannot be serialized: {e.Message}", e);
        }

        ReadOnlySpan<byte> trace = Activity.Current is { IdFormat: ActivityIdFormat.W3C } current
            ? TraceBytes.Write(current.Context, new byte[TraceBytes.Length])
            : default;
        return new TopicItemProto(writer.Written, trace).ToArray();
    }
}
