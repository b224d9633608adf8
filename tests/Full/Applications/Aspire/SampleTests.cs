using System.Net.Http.Json;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.AspireTests;

/// <summary>samples/Aspire under Aspire's orchestrator, with three processes behind its proxy.</summary>
[Trait("Run", "Long")]
public sealed class SampleTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replicas_ShareCartsAndOneManager_AndSurviveKills(bool onPostgreSql)
    {
        using PostgreSqlServer? database = onPostgreSql ? new() : null;
        await using DistributedApplication app = await StartAsync(dataDirectory: null, database);
        using Shop shop = await Shop.ConnectAsync(app);

        // The proxy chooses a replica for each connection. Each of these clients has one connection.
        int added = 0;
        foreach (HttpClient replica in shop.Replicas.Values)
        {
            for (int customer = 0; customer < 12; customer++)
                Assert.Equal(added + 1, (await AddAsync(replica, $"c{customer}")).Items.Length);
            added++;
        }

        int manager = await shop.ManagerAsync();
        int victim = (await ViewAsync(shop.Replicas[manager], "c0")).ProcessId;
        await KillAsync(victim);
        if (victim != manager)
            await KillAsync(manager);
        Assert.NotEqual(manager, await shop.ManagerAsync());

        async Task KillAsync(int process)
        {
            shop.Kill(process);
            // A call that is on its way to the killed replica fails. Reading is safe to repeat.
            foreach (HttpClient replica in shop.Replicas.Values)
            {
                for (int customer = 0; customer < 12; customer++)
                {
                    string name = $"c{customer}";
                    Cart cart = await Wait.RetryAsync(
                        () => ViewAsync(replica, name),
                        static e => e is HttpRequestException
                    );
                    Assert.Equal(added, cart.Items.Length);
                    Assert.Equal(added + 1, (await AddAsync(replica, name)).Items.Length);
                }

                added++;
            }
        }
    }

    [Fact]
    public async Task SecondRun_HasTheCarts_AlthoughTheReplicasWereKilled()
    {
        using TempFolder folder = new();
        await using (DistributedApplication first = await StartAsync(folder["data"]))
        {
            using Shop shop = await Shop.ConnectAsync(first);
            await AddAsync(shop.Replicas[await shop.ManagerAsync()], "ada");
            // Nobody sees these crashes, as when a debugger kills everything. So their sessions stay in the data.
            await first.ResourceCommands.ExecuteCommandAsync("paxtor", KnownResourceCommands.StopCommand);
            foreach (int process in shop.Replicas.Keys.ToArray())
                shop.Kill(process);
        }

        await using DistributedApplication second = await StartAsync(folder["data"]);
        using Shop again = await Shop.ConnectAsync(second);
        Assert.Equal(2, (await AddAsync(again.Replicas[await again.ManagerAsync()], "ada")).Items.Length);
    }

    /// <summary>The killed replicas survived breakpoints, so their leases would last for two hours.</summary>
    [Fact]
    public async Task SecondRun_OnTheSameDatabase_HasTheCarts_AlthoughTheReplicasWereKilled()
    {
        using PostgreSqlServer database = new();
        await using (DistributedApplication first = await StartAsync(dataDirectory: null, database))
        {
            using Shop shop = await Shop.ConnectAsync(first);
            await AddAsync(shop.Replicas[await shop.ManagerAsync()], "ada");
            database.Kill();
            foreach (int process in shop.Replicas.Keys.ToArray())
                shop.Kill(process);
        }

        database.Start();
        await using DistributedApplication second = await StartAsync(dataDirectory: null, database);
        using Shop again = await Shop.ConnectAsync(second);
        Assert.Equal(2, (await AddAsync(again.Replicas[await again.ManagerAsync()], "ada")).Items.Length);
    }

    private static async Task<DistributedApplication> StartAsync(
        string? dataDirectory,
        PostgreSqlServer? database = null
    )
    {
        string[] engine = database is null ? [] : [$"--ConnectionStrings:database={database.ConnectionString}"];
        IDistributedApplicationTestingBuilder builder =
            await DistributedApplicationTestingBuilder.CreateAsync<Projects.AppHost>([
                "--ASPIRE_VERSION_CHECK_DISABLED=true",
                .. engine,
            ]);
        builder.Services.AddLogging(static logging => logging.ClearProviders());
        if (dataDirectory is not null)
            builder.CreateResourceBuilder<PaxtorResource>("paxtor").WithDataDirectory(dataDirectory);
        DistributedApplication app = await builder.BuildAsync();
        await app.StartAsync().WaitAsync(Wait.Limit);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("shop").WaitAsync(Wait.Limit);
        return app;
    }

    private static async Task<Cart> AddAsync(HttpClient replica, string customer)
    {
        using HttpResponseMessage answer = await replica.PostAsync($"/carts/{customer}/apples", null);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return (await answer.Content.ReadFromJsonAsync<Cart>())!;
    }

    private static async Task<Cart> ViewAsync(HttpClient replica, string customer) =>
        (await replica.GetFromJsonAsync<Cart>($"/carts/{customer}"))!;

    private sealed record Cart(string[] Items, int ProcessId);

    private sealed record Replica(int ProcessId, bool IsManager);

    /// <summary>A client for each running replica, by its process id.</summary>
    private sealed class Shop : IDisposable
    {
        public Dictionary<int, HttpClient> Replicas { get; } = [];

        public static async Task<Shop> ConnectAsync(DistributedApplication app)
        {
            Shop shop = new();
            await Wait.UntilAsync(async () =>
            {
                SocketsHttpHandler handler = new()
                {
                    MaxConnectionsPerServer = 1,
                    PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
                };
                HttpClient client = new(handler) { BaseAddress = app.GetEndpoint("shop", "http") };
                Replica replica = await Wait.RetryAsync(() => AskAsync(client), static e => e is HttpRequestException);
                if (!shop.Replicas.TryAdd(replica.ProcessId, client))
                    client.Dispose();
                return shop.Replicas.Count == 3;
            });
            return shop;
        }

        /// <summary>Waits until there is a manager.</summary>
        public async Task<int> ManagerAsync()
        {
            Replica[] all = await Wait.ForAsync(
                () => Task.WhenAll(Replicas.Values.Select(AskAsync)),
                static answers => answers.Any(static r => r.IsManager)
            );
            Assert.Equal(Replicas.Keys, all.Select(static r => r.ProcessId));
            return Assert.Single(all, static r => r.IsManager).ProcessId;
        }

        public void Kill(int process)
        {
            Assert.True(Replicas.Remove(process, out HttpClient? client));
            client.Dispose();
            Signals.Send(process, Signals.SIGKILL);
        }

        public void Dispose()
        {
            foreach (HttpClient client in Replicas.Values)
                client.Dispose();
        }

        private static async Task<Replica> AskAsync(HttpClient client) =>
            (await client.GetFromJsonAsync<Replica>("/"))!;
    }
}
