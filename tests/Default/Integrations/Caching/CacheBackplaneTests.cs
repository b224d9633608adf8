using System.Text.Json;
using Caching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Paxtor.Testing;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;
using ZiggyCreatures.Caching.Fusion.Serialization;

namespace Paxtor.Caches.Tests;

/// <summary>The backplane of samples/Caching on three instances. Their topics run on a fourth node.</summary>
public sealed class CacheBackplaneTests : IAsyncDisposable
{
    private const string Named = "named";
    private const string Failure = "while sending a backplane notification";

    private readonly TestCluster cluster = new();
    private readonly List<Instance> instances = [];
    private IDistributedCache? secondLevel;
    private string database = "old";

    public async ValueTask DisposeAsync()
    {
        foreach (Instance instance in instances)
            await instance.DisposeAsync();
        await cluster.DisposeAsync();
    }

    [Theory]
    [InlineData("Remove", false)]
    [InlineData("Remove", true)]
    [InlineData("Set", false)]
    [InlineData("Set", true)]
    [InlineData("RemoveByTag", false)]
    [InlineData("RemoveByTag", true)]
    public async Task AChange_ReachesAllInstances_AndLeavesOtherKeys(string change, bool hasSecondLevel)
    {
        await StartAsync(hasSecondLevel);
        await AssertAllAsync("changed", "old");
        await AssertAllAsync("other", "old");

        database = "new";
        await ChangeAsync(instances[0], change, "changed");

        await UntilAllAsync("changed", "new");
        await AssertAllAsync("other", "old");
        foreach (Instance instance in instances)
        {
            await instance.DisposeAsync();
            Assert.DoesNotContain(instance.Log.Entries, static e => e.Level >= LogLevel.Warning);
        }
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 1)]
    public async Task Loads_DoNotEvictEachOther(bool hasSecondLevel, int expectedLoads)
    {
        await StartAsync(hasSecondLevel);
        for (int round = 0; round < 3; round++)
        {
            foreach (Instance instance in instances)
            {
                await GetAsync(instance, "key");
                await DeliverAsync(instance);
            }
        }

        Assert.Equal(expectedLoads, instances.Sum(static i => i.Loads));
    }

    [Fact]
    public async Task ASynchronousSet_IsNotTakenForTheLoadBeforeIt()
    {
        await StartAsync(hasSecondLevel: false);
        await GetAsync(instances[1], "key");

        database = "new";
        LoadAndSet(instances[0].Fusion);

        await UntilAllAsync("key", "new");

        static void LoadAndSet(IFusionCache cache)
        {
            cache.GetOrSet("key", static _ => "old");
            cache.Set("key", "new");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task AGap_ClearsOnlyTheMemory_AndTagsKeepWorking(bool hasSecondLevel)
    {
        await StartAsync(hasSecondLevel);
        foreach (string key in (string[])["kept", "before", "missed", "after"])
            await AssertAllAsync(key, "old");
        database = "new";
        await instances[0].Cache.RemoveByTagAsync("tag of before");
        await instances[0].Fusion.RemoveByTagAsync("tag of missed", new() { SkipBackplaneNotifications = true });
        await DeliverAsync(instances[0]);
        await SetWitnessesAsync();

        await StartTopicNodeAsync("second");
        cluster.Kill("first");

        await UntilClearedAsync();
        await AssertAllAsync("kept", hasSecondLevel ? "old" : "new");
        await AssertAllAsync("before", "new");
        await AssertAllAsync("missed", "new");
        await AssertAllAsync("after", hasSecondLevel ? "old" : "new");
        database = "newest";
        await instances[1].Cache.RemoveByTagAsync("tag of after");
        await UntilAllAsync("after", "newest");
        await AssertAllAsync("missed", "new");
    }

    [Theory]
    [InlineData("Remove")]
    [InlineData("Set")]
    [InlineData("RemoveByTag")]
    public async Task AFailedMessage_DelaysNoRequest_AndIsRetried_AlsoAfterALoadOfItsKey(string change)
    {
        await StartAsync(hasSecondLevel: false);
        await AssertAllAsync("key", "old");
        Instance sender = instances[0];
        cluster.CutOff("web0");

        database = "new";
        Assert.True(ChangeAsync(sender, change, "key").AsTask().IsCompletedSuccessfully);
        await Wait.UntilAsync(async () =>
        {
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
            return sender.Log.Has(Failure);
        });
        Assert.Equal("new", await GetAsync(sender, "key"));
        Assert.Equal("old", await GetAsync(instances[1], "key"));
        cluster.Heal();

        await Wait.UntilAsync(async () =>
        {
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
            return await GetAsync(instances[1], "key") == "new" && await GetAsync(instances[2], "key") == "new";
        });
    }

    [Fact]
    public async Task WithoutATopicNode_InstancesStartServeAndStop_AndTheFirstSubscriptionClears()
    {
        for (int i = 0; i < 3; i++)
            await StartInstanceAsync();
        await AssertAllAsync("key", "old");
        await instances[2].Cache.RemoveAsync("key");
        await instances[2].DisposeAsync();
        instances.RemoveAt(2);
        database = "new";

        await StartTopicNodeAsync("first");

        await Wait.UntilAsync(async () =>
        {
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
            return await GetAsync(instances[0], "key") == "new" && await GetAsync(instances[1], "key") == "new";
        });
    }

    [Fact]
    public async Task NamedCaches_AreSeparate()
    {
        await StartAsync(hasSecondLevel: false);
        await AssertAllAsync("key", "old");
        IFusionCache[] named = [.. instances.Select(static i => i.CacheOf(Named))];
        await named[1].SetAsync("key", "old");

        database = "new";
        await named[0].RemoveAsync("key");

        await Wait.UntilAsync(async () => await named[1].GetOrDefaultAsync<string>("key") is null);
        await DeliverAsync(instances[0]);
        await AssertAllAsync("key", "old");
    }

    private static Task<string?> WitnessAsync(IFusionCache cache) =>
        cache.GetOrDefaultAsync<string>("witness").AsTask();

    private ValueTask ChangeAsync(Instance instance, string change, string key) =>
        change switch
        {
            "Remove" => instance.Cache.RemoveAsync(key),
            "Set" => instance.Cache.SetAsync(key, database),
            _ => instance.Cache.RemoveByTagAsync($"tag of {key}"),
        };

    private ValueTask<string> GetAsync(Instance instance, string key) =>
        instance.Cache.GetOrCreateAsync(
            key,
            _ =>
            {
                instance.Loads++;
                return ValueTask.FromResult(database);
            },
            tags: [$"tag of {key}"]
        );

    private async Task AssertAllAsync(string key, string expected)
    {
        foreach (Instance instance in instances)
            Assert.Equal(expected, await GetAsync(instance, key));
    }

    private async Task UntilAllAsync(string key, string expected)
    {
        foreach (Instance instance in instances)
            await Wait.ForAsync(() => GetAsync(instance, key).AsTask(), value => value == expected);
    }

    /// <summary>Puts an entry into each memory cache that neither the topic nor the second level knows.</summary>
    private async Task SetWitnessesAsync(string name = FusionCacheOptions.DefaultCacheName)
    {
        FusionCacheEntryOptions local = new(TimeSpan.FromHours(1))
        {
            SkipBackplaneNotifications = true,
            SkipDistributedCacheWrite = true,
        };
        foreach (Instance instance in instances)
            await instance.CacheOf(name).SetAsync("witness", "here", local);
    }

    private async Task UntilClearedAsync()
    {
        foreach (Instance instance in instances)
            await Wait.UntilAsync(async () => await WitnessAsync(instance.Fusion) is null);
    }

    /// <summary>Waits until all instances have subscribed, and have handled what this one has published.</summary>
    private async Task DeliverAsync(Instance sender, string name = FusionCacheOptions.DefaultCacheName)
    {
        await SetWitnessesAsync(name);
        await sender.CacheOf(name).RemoveAsync("witness", new() { AllowBackgroundBackplaneOperations = false });
        foreach (Instance instance in instances)
            await Wait.UntilAsync(async () => await WitnessAsync(instance.CacheOf(name)) is null);
    }

    private async Task StartAsync(bool hasSecondLevel)
    {
        if (hasSecondLevel)
            secondLevel = new MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions()));
        await StartTopicNodeAsync("first");
        for (int i = 0; i < 3; i++)
            await StartInstanceAsync();
        await DeliverAsync(instances[0]);
        await DeliverAsync(instances[0], Named);
    }

    private async Task StartTopicNodeAsync(string name) =>
        await cluster.StartNodeAsync(name, static o => o.Processes.AddPaxtorTopic<BackplaneMessage>("cache.v1"));

    private async Task StartInstanceAsync()
    {
        TestLog log = new(LogLevel.Warning);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<ILoggerFactory>(log);
        builder.Services.Configure<HostOptions>(static o => o.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        builder.AddPaxtor(static o => o.TakesWork = false);
        builder.Services.AddTestCluster(cluster, $"web{instances.Count}");
        AddCache(builder.Services.AddFusionCache()).AsHybridCache();
        AddCache(builder.Services.AddFusionCache(Named).WithCacheKeyPrefixByCacheName());
        IHost host = builder.Build();
        instances.Add(new Instance(host, log));
        await host.StartAsync().WaitAsync(Wait.Limit);
    }

    private IFusionCacheBuilder AddCache(IFusionCacheBuilder cache)
    {
        if (secondLevel is not null)
            cache.WithDistributedCache(secondLevel, new Serializer());
        return cache
            .WithDefaultEntryOptions(static o => o.Duration = TimeSpan.FromHours(1))
            .WithOptions(o =>
            {
                o.AutoRecoveryDelay = TimeSpan.FromMilliseconds(200);
                o.EnableBestPracticesAdvisor = secondLevel is not null;
                o.WaitForInitialBackplaneSubscribe = true;
            })
            .WithPaxtorBackplane();
    }

    private sealed class Instance(IHost host, TestLog log) : IAsyncDisposable
    {
        private bool isDisposed;

        public TestLog Log => log;

        public HybridCache Cache => host.Services.GetRequiredService<HybridCache>();

        public IFusionCache Fusion => CacheOf(FusionCacheOptions.DefaultCacheName);

        public int Loads { get; set; }

        public IFusionCache CacheOf(string name) =>
            host.Services.GetRequiredService<IFusionCacheProvider>().GetCache(name);

        public async ValueTask DisposeAsync()
        {
            if (Interlocked.Exchange(ref isDisposed, true))
                return;
            await host.StopAsync().WaitAsync(Wait.Limit);
            await ((IAsyncDisposable)host).DisposeAsync();
        }
    }

    private sealed class Serializer : IFusionCacheSerializer
    {
        public byte[] Serialize<T>(T? obj) => JsonSerializer.SerializeToUtf8Bytes(obj);

        public T? Deserialize<T>(byte[] data) => JsonSerializer.Deserialize<T>(data);

        public ValueTask<byte[]> SerializeAsync<T>(T? obj, CancellationToken token = default) => new(Serialize(obj));

        public ValueTask<T?> DeserializeAsync<T>(byte[] data, CancellationToken token = default) =>
            new(Deserialize<T>(data));
    }
}
