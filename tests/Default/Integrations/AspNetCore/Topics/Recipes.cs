// The recipes of docs/guides/topics.md. TopicWebTests runs them, and compares them with the guide.
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Hosting;

namespace Paxtor.AspNetCore.Tests.Topics;

public sealed record Stale(string Key);

public sealed class CacheInvalidator(INames names, IMemoryCache cache) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var messages = await names.GetTopic<Stale>("all").SubscribeAsync(stoppingToken);
        ((MemoryCache)cache).Clear();
        await foreach (var message in messages)
        {
            if (message.IsGap)
                ((MemoryCache)cache).Clear();
            else
                cache.Remove(message.Value.Key);
        }
    }
}

public sealed record Push(string Group, string Text);

public sealed class Backplane(INames names, IHubContext<ChatHub> hub) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var messages = await names.GetTopic<Push>("all").SubscribeAsync(stoppingToken);
        await hub.Clients.All.SendAsync("reload", stoppingToken);
        await foreach (var message in messages)
        {
            if (message.IsGap)
                await hub.Clients.All.SendAsync("reload", stoppingToken);
            else
                await hub.Clients.Group(message.Value.Group).SendAsync("line", message.Value.Text, stoppingToken);
        }
    }
}
