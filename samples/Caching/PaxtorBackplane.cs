using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Paxtor;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace Caching;

internal static class PaxtorBackplaneExtensions
{
    /// <summary>Sends this cache's changes to the other instances, through a topic with the cache's name.</summary>
    public static IFusionCacheBuilder WithPaxtorBackplane(this IFusionCacheBuilder builder)
    {
        // FusionCache's own Clear would also invalidate the second level's entries.
        MemoryCache memory = new(new MemoryCacheOptions());
        builder.Services.AddPaxtorTopic<BackplaneMessage>("cache.v1");
        return builder
            .WithMemoryCache(memory)
            .WithOptions(options =>
            {
                options.TagsDefaultEntryOptions.AllowBackgroundBackplaneOperations = true; // no request waits
                options.EnableSyncEventHandlersExecution = true; // for PaxtorBackplane.loadedKey
            })
            .WithPostSetup(
                (services, cache) =>
                    cache.SetupBackplane(ActivatorUtilities.CreateInstance<PaxtorBackplane>(services, cache, memory))
            );
    }
}

internal sealed class PaxtorBackplane : IFusionCacheBackplane
{
    private readonly IPaxtorTopic<BackplaneMessage> topic;
    private readonly MemoryCache memory;
    private readonly ILogger log;
    private readonly CancellationTokenSource unsubscribed = new();
    private readonly AsyncLocal<string?> loadedKey = new();
    private readonly ConcurrentDictionary<string, BackplaneMessage> unsent = new(StringComparer.Ordinal);

    public PaxtorBackplane(IFusionCache cache, MemoryCache memory, INames names, ILogger<PaxtorBackplane> log)
    {
        topic = names.GetTopic<BackplaneMessage>(cache.CacheName);
        this.memory = memory;
        this.log = log;

        // FusionCache announces a factory's result like a Set. Without a second level, the other instances would then
        // evict the key, load it, and announce that in turn, so that no entry stays cached.
        if (!cache.HasDistributedCache)
        {
            cache.Events.FactorySuccess += (_, e) => loadedKey.Value = e.Key;
            cache.Events.Set += (_, _) => loadedKey.Value = null;
        }
    }

    public async ValueTask PublishAsync(
        BackplaneMessage message,
        FusionCacheEntryOptions options,
        CancellationToken token = default
    )
    {
        // FusionCache logs a failure and retries, but only the latest message of each key, which may be a load's.
        string key = message.CacheKey!;
        if (key == loadedKey.Value && !unsent.ContainsKey(key))
            return;
        unsent[key] = message;
        await topic.PublishAsync(message, CancellationToken.None); // also if the request has been aborted
        unsent.TryRemove(KeyValuePair.Create(key, message));
    }

    public void Publish(BackplaneMessage message, FusionCacheEntryOptions options, CancellationToken token = default) =>
        PublishAsync(message, options, token).AsTask().GetAwaiter().GetResult();

    public void Subscribe(BackplaneSubscriptionOptions options) => _ = ListenAsync(options);

    public ValueTask SubscribeAsync(BackplaneSubscriptionOptions options)
    {
        Subscribe(options);
        return ValueTask.CompletedTask;
    }

    public void Unsubscribe() => unsubscribed.Cancel();

    public async ValueTask UnsubscribeAsync() => await unsubscribed.CancelAsync();

    private async Task ListenAsync(BackplaneSubscriptionOptions options)
    {
        try
        {
            var messages = await topic.SubscribeAsync(unsubscribed.Token);
            memory.Clear(); // changes before the subscription were missed too
            await foreach (PaxtorTopicMessage<BackplaneMessage> message in messages)
            {
                if (message.IsGap)
                    memory.Clear();
                else
                    await options.IncomingMessageHandlerAsync!(message.Value);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            log.LogDebug(e, "The cache {Cache} or its node has shut down.", options.CacheName);
        }
        catch (Exception e)
        {
            log.LogError(e, "The cache {Cache} no longer receives the changes of other instances.", options.CacheName);
        }
    }
}
