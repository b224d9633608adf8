using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Paxtor.AspNetCore.Tests;

public sealed class RequireFenceTests : IAsyncLifetime
{
    private readonly List<WebApplication> instances = [];
    private readonly List<string> written = [];
    private PaxtorNode node = null!;

    public async ValueTask InitializeAsync() =>
        node = await PaxtorNode.StartAsync(
            new PaxtorOptions
            {
                Quorum = { PaxtorOptions.SingleQuorum },
                Durability = DurabilityMode.Memory,
                Name = "test@localhost",
            }.Patient()
        );

    public async ValueTask DisposeAsync()
    {
        foreach (WebApplication instance in instances)
            await instance.DisposeAsync();
        await node.DisposeAsync();
    }

    [Fact]
    public async Task OwnerOfTheLock_MayWrite()
    {
        HttpClient client = await StartAsync(static e => e.RequireFence());
        await using LockHandle held = await node.Locks.AcquireAsync(("invoice", "№ 1"));
        JsonContent content = JsonContent.Create("paid");
        client.DefaultRequestVersion = HttpVersion.Version20;
        for (int i = 0; i < 2; i++)
        {
            using HttpResponseMessage response = await client.PutAsync("/invoices/1", content, held);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            Assert.Equal(HttpVersion.Version20, response.RequestMessage!.Version);
        }

        // The endpoint gets the token, for its database.
        string expected = $"paid {held.Token} (\"invoice\", \"№ 1\")";
        Assert.Equal([expected, expected], written);
    }

    [Fact]
    public async Task FormerOwner_IsRefused_ByEveryInstance_AlsoWhenNobodyHasWrittenSince()
    {
        await using LockHandle former = await node.Locks.AcquireAsync("a");
        long token = former.Token;
        await former.DisposeAsync();
        StillHeld paused = new(former);
        for (int i = 0; i < 2; i++)
        {
            HttpClient client = await StartAsync(static e => e.RequireFence());
            StaleTokenException refused = await Assert.ThrowsAsync<StaleTokenException>(() =>
                client.PutAsync("/invoices/1", JsonContent.Create("late"), paused)
            );
            Assert.Equal(token, refused.Token);
            Assert.Contains("another owner", refused.Message, StringComparison.Ordinal);
        }

        Assert.Empty(written);
    }

    [Fact]
    public async Task Refusal_NamesKeyTokenAndRemedy()
    {
        HttpClient client = await StartAsync(static e => e.RequireFence());
        using HttpResponseMessage response = await PutAsync(client, "7 \"a\"");
        Assert.Equal(HttpStatusCode.PreconditionFailed, response.StatusCode);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        JsonElement problem = await response.Content.ReadFromJsonAsync<JsonElement>();
        Assert.Equal("\"a\"", problem.GetProperty("key").GetString());
        Assert.Equal(7, problem.GetProperty("token").GetInt64());
        Assert.Contains("Acquire the lock again", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Empty(written);
    }

    [Theory]
    [InlineData(null, HttpStatusCode.PreconditionRequired, "client.PostAsync(uri, content, held)")]
    [InlineData("7", HttpStatusCode.BadRequest, "such as 812 (")]
    [InlineData("-7 \"a\"", HttpStatusCode.BadRequest, "-7")]
    [InlineData("7 a", HttpStatusCode.BadRequest, "7 a")]
    public async Task RequestWithoutAFence_IsRefused(string? fence, HttpStatusCode status, string remedy)
    {
        HttpClient client = await StartAsync(static e => e.RequireFence());
        using HttpResponseMessage response = await PutAsync(client, fence);
        Assert.Equal(status, response.StatusCode);
        Assert.Contains(remedy, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Empty(written);
    }

    [Fact]
    public async Task Reads_NeedNoFence()
    {
        HttpClient client = await StartAsync(static e => e.RequireFence());
        Assert.Equal("invoice 1", await client.GetStringAsync("/invoices/1"));
    }

    [Fact]
    public async Task EndpointThatNamesItsLock_RefusesAnother()
    {
        HttpClient client = await StartAsync(static e =>
            e.RequireFence(static c => ("invoice", (string)c.Request.RouteValues["number"]!))
        );
        await using LockHandle other = await node.Locks.AcquireAsync(("invoice", "2"));
        using HttpResponseMessage refused = await client.PutAsync("/invoices/1", JsonContent.Create("wrong"), other);
        Assert.Equal(HttpStatusCode.PreconditionRequired, refused.StatusCode);
        Assert.Contains("requires the lock (\"invoice\", \"1\")", await DetailAsync(refused), StringComparison.Ordinal);
        await using LockHandle right = await node.Locks.AcquireAsync(("invoice", "1"));
        using HttpResponseMessage response = await client.PutAsync("/invoices/1", JsonContent.Create("right"), right);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.StartsWith("right", Assert.Single(written), StringComparison.Ordinal);
    }

    /// <summary>Two readers could both write.</summary>
    [Fact]
    public async Task LockThatOthersMayHoldToo_IsRefused_UntilItIsUpgraded()
    {
        HttpClient client = await StartAsync(static e => e.RequireFence());
        foreach (LockMode mode in (LockMode[])[LockMode.Shared, LockMode.Semaphore(3), LockMode.Upgradeable])
        {
            await using LockHandle held = await node.Locks.AcquireAsync("a", mode);
            using HttpResponseMessage refused = await client.PutAsync("/invoices/1", JsonContent.Create("x"), held);
            Assert.Equal(HttpStatusCode.PreconditionRequired, refused.StatusCode);
            Assert.Contains($"\"a\" is held in {mode} mode", await DetailAsync(refused), StringComparison.Ordinal);
            Assert.Empty(written);
            if (mode != LockMode.Upgradeable)
                continue;
            await held.UpgradeAsync();
            using HttpResponseMessage response = await client.PutAsync("/invoices/1", JsonContent.Create("x"), held);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        }
    }

    [Fact]
    public async Task RefusalOfTheDatabase_ReachesTheCaller()
    {
        HttpClient client = await StartAsync(
            static e => e.RequireFence(static (_, _) => Task.CompletedTask),
            static fence => throw new StaleTokenException("The row has a greater token.", fence.Token)
        );
        await using LockHandle held = await node.Locks.AcquireAsync("a");
        await Assert.ThrowsAsync<StaleTokenException>(() =>
            client.PutAsync("/invoices/1", JsonContent.Create(""), held)
        );
    }

    [Fact]
    public async Task WithoutAQuorum_TheAnswerIs503()
    {
        HttpClient client = await StartAsync(static e =>
            e.RequireFence(static (_, _) => throw new QuorumUnavailableException("There is no quorum."))
        );
        using HttpResponseMessage response = await PutAsync(client, "7 \"a\"");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Empty(written);
    }

    [Fact]
    public async Task SeveralLocksAtOnce_AreHeldUnderOneToken()
    {
        HttpClient client = await StartAsync(static e => e.RequireFence());
        await using LockHandle both = await node.Locks.AcquireAllAsync(["a", "b"]);
        using HttpResponseMessage response = await client.PutAsync("/invoices/1", JsonContent.Create("x"), both);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        foreach (string keys in (string[])["all [\"a\", \"b\", \"c\"]", "[\"a\", \"b\"]", "all []"])
        {
            LockFence other = LockFence.Parse($"{both.Token} {keys}");
            await Assert.ThrowsAsync<StaleTokenException>(() => node.Locks.ThrowIfStaleAsync(other));
        }
    }

    [Fact]
    public async Task Controllers_AreProtectedToo()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(node.Locks);
        builder.Services.AddControllers().AddApplicationPart(typeof(TotalController).Assembly);
        WebApplication app = builder.Build();
        instances.Add(app);
        app.MapControllers().RequireFence();
        await app.StartAsync();
        HttpClient client = app.GetTestClient();
        using HttpResponseMessage without = await client.PostAsync("/total", null);
        Assert.Equal(HttpStatusCode.PreconditionRequired, without.StatusCode);
        await using LockHandle held = await node.Locks.AcquireAsync("total");
        using HttpResponseMessage response = await client.PostAsync("/total", null, held);
        Assert.Equal($"{held.Token}", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task OtherConditionThatFailed_IsNoStaleToken()
    {
        HttpClient client = await StartAsync(static e => e.RequireFence());
        await using LockHandle held = await node.Locks.AcquireAsync("a");
        using HttpResponseMessage response = await client.PostAsync("/if-match", null, held);
        Assert.Equal(HttpStatusCode.PreconditionFailed, response.StatusCode);
    }

    [Fact]
    public async Task LostLock_CancelsTheRequest()
    {
        HttpClient client = await StartAsync(static e => e.RequireFence());
        await using LockHandle held = await node.Locks.AcquireAsync("a");
        Task<HttpResponseMessage> request = client.PostAsync("/hangs", null, held);
        await hangs.Task;
        Task stopped = node.DisposeAsync().AsTask();
        await Assert.ThrowsAsync<LockLostException>(() => request);
        await stopped;
        await Assert.ThrowsAsync<LockLostException>(() => client.PostAsync("/hangs", null, held));
    }

    [Fact]
    public async Task ApplicationWithoutANode_IsToldWhatToDo()
    {
        HttpClient client = await StartAsync(static e => e.RequireFence(), joins: false);
        InvalidOperationException error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            PutAsync(client, "7 \"a\"")
        );
        Assert.Contains("AddPaxtor", error.Message, StringComparison.Ordinal);
    }

    private readonly TaskCompletionSource hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Starts an instance of a service with invoices.</summary>
    private async Task<HttpClient> StartAsync(
        Action<IEndpointConventionBuilder> protect,
        Action<LockFence>? save = null,
        bool joins = true
    )
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        if (joins)
            builder.Services.AddSingleton(node.Locks);
        WebApplication app = builder.Build();
        protect(
            app.MapPut(
                "/invoices/{number}",
                ([FromBody] string text, [FromHeader(Name = LockFence.HeaderName)] LockFence fence) =>
                {
                    save?.Invoke(fence);
                    written.Add($"{text} {fence.Token} {fence.Key}");
                }
            )
        );
        protect(app.MapGet("/invoices/{number}", static (string number) => "invoice " + number));
        app.MapPost("/if-match", static () => Results.StatusCode(StatusCodes.Status412PreconditionFailed));
        app.MapPost("/hangs", async (CancellationToken stop) =>
        {
            hangs.SetResult();
            await new TaskCompletionSource().Task.WaitAsync(stop);
        });
        await app.StartAsync();
        instances.Add(app);
        return app.GetTestClient();
    }

    private static async Task<string?> DetailAsync(HttpResponseMessage refusal) =>
        (await refusal.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("detail").GetString();

    private static Task<HttpResponseMessage> PutAsync(HttpClient client, string? fence)
    {
        HttpRequestMessage request = new(HttpMethod.Put, "/invoices/1") { Content = JsonContent.Create("x") };
        if (fence is not null)
            request.Headers.Add(LockFence.HeaderName, fence);
        return client.SendAsync(request);
    }

    /// <summary>The handle in a program that was suspended, and has not noticed the loss yet.</summary>
    private sealed class StillHeld(LockHandle lost) : LockHandle
    {
        public override LockKey Key => lost.Key;
        public override IReadOnlyList<LockKey> Keys => lost.Keys;
        public override LockMode Mode => lost.Mode;
        public override long Token => lost.Token;
        public override Pid Pid => lost.Pid;
        public override CancellationToken Lost => CancellationToken.None;
        public override bool IsHeld => true;

        public override void ThrowIfLost() { }

        public override Task UpgradeAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
            lost.UpgradeAsync(timeout, cancellationToken);

        public override ValueTask DisposeAsync() => lost.DisposeAsync();
    }
}

[Route("total")]
public sealed class TotalController : ControllerBase
{
    [HttpPost]
    public long Write([FromHeader(Name = LockFence.HeaderName)] LockFence fence) => fence.Token;
}
