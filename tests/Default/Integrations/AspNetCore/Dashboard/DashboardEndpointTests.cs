using System.IO.Compression;
using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Names;

namespace Paxtor.AspNetCore.Tests.Dashboard;

public sealed class DashboardEndpointTests : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly List<WebApplication> applications = [];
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
        foreach (WebApplication application in applications)
            await application.DisposeAsync();
        await node.DisposeAsync();
    }

    [Fact]
    public async Task Page_InProduction_IsClosedUntilSomebodySaysWhoMaySeeIt()
    {
        HttpClient closed = await StartAsync("Production", static app => app.MapPaxtorDashboard());
        using HttpResponseMessage refused = await closed.GetAsync("/paxtor/");
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        Assert.Equal("text/plain; charset=utf-8", refused.Content.Headers.ContentType?.ToString());
        Assert.Contains("pass a policy or a role", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        HttpClient open = await StartAsync("Production", static app =>
            app.MapPaxtorDashboard(configure: static o => o.RoleOf = static _ => DashboardRole.Viewer)
        );
        using HttpResponseMessage shown = await open.GetAsync("/paxtor/");
        Assert.Equal(HttpStatusCode.OK, shown.StatusCode);
        Assert.Equal("text/html", shown.Content.Headers.ContentType?.MediaType);
    }

    [Theory]
    [InlineData("localhost", null, HttpStatusCode.OK)]
    [InlineData("127.0.0.1:5000", null, HttpStatusCode.OK)]
    [InlineData("[::1]:5000", null, HttpStatusCode.OK)]
    [InlineData("shop.dev.localhost:5000", null, HttpStatusCode.OK)]
    [InlineData("evil.example", null, HttpStatusCode.Forbidden)]
    [InlineData("localhost.evil.example", null, HttpStatusCode.Forbidden)]
    [InlineData("localhost", "192.0.2.1", HttpStatusCode.Forbidden)]
    public async Task Page_InDevelopment_IsOpenToBrowsersOnThisMachine(
        string host,
        string? forwardedFor,
        HttpStatusCode expected
    )
    {
        HttpClient client = await StartAsync("Development", static app => app.MapPaxtorDashboard());
        using HttpRequestMessage request = new(HttpMethod.Get, "/paxtor/");
        request.Headers.Host = host;
        if (forwardedFor is not null)
            request.Headers.Add("X-Forwarded-For", forwardedFor);
        using HttpResponseMessage answer = await client.SendAsync(request);
        Assert.Equal(expected, answer.StatusCode);
    }

    [Fact]
    public async Task UserWithoutRole_IsAViewer_AndCannotAct()
    {
        HttpClient client = await StartAsync(
            "Production",
            static app => app.MapPaxtorDashboard().RequireAuthorization(static p => p.RequireUserName("ada")),
            static services =>
                services
                    .AddAuthorization()
                    .AddAuthentication("test")
                    .AddScheme<AuthenticationSchemeOptions, AdaIsHere>("test", null)
        );
        Assert.Equal("viewer", (await ReadFirstEventAsync(client)).GetProperty("role").GetString());
        await using LockHandle held = await node.Locks.AcquireAsync("a");
        using HttpResponseMessage answer = await ActAsync(client, "end-process", new { key = "\"a\"" });
        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
        Assert.Contains("requires the role Member", await MessageOf(answer), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("signed in", HttpStatusCode.Forbidden)]
    [InlineData("signed in to the group", HttpStatusCode.Forbidden)]
    [InlineData("scheme", HttpStatusCode.Forbidden)]
    [InlineData("named policy", HttpStatusCode.OK)]
    [InlineData("policy of the group", HttpStatusCode.OK)]
    public async Task SignedInUser_NeedsAPolicy(string rule, HttpStatusCode expected)
    {
        HttpClient client = await StartAsync(
            "Production",
            app =>
                _ = rule switch
                {
                    "signed in" => app.MapPaxtorDashboard().RequireAuthorization(),
                    "signed in to the group" => app.MapGroup("").RequireAuthorization().MapPaxtorDashboard(),
                    "scheme" => app.MapPaxtorDashboard()
                        .RequireAuthorization(new AuthorizeAttribute { AuthenticationSchemes = "test" }),
                    "named policy" => app.MapPaxtorDashboard().RequireAuthorization("staff"),
                    _ => app.MapGroup("").RequireAuthorization("staff").MapPaxtorDashboard(),
                },
            static services =>
                services
                    .AddAuthorization(static o => o.AddPolicy("staff", static p => p.RequireUserName("ada")))
                    .AddAuthentication("test")
                    .AddScheme<AuthenticationSchemeOptions, AdaIsHere>("test", null)
        );
        using HttpResponseMessage answer = await client.GetAsync("/paxtor/");
        Assert.Equal(expected, answer.StatusCode);
    }

    [Fact]
    public async Task AllowAnonymous_OpensNothing()
    {
        HttpClient client = await StartAsync(
            "Production",
            static app =>
                app.MapGroup("")
                    .AllowAnonymous()
                    .MapPaxtorDashboard()
                    .RequireAuthorization(static p => p.RequireRole("ops")),
            static services => services.AddAuthorization().AddAuthentication()
        );
        using HttpResponseMessage answer = await client.GetAsync("/paxtor/");
        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
    }

    [Fact]
    public async Task UserWhomTheApplicationRefuses_SeesNothing()
    {
        HttpClient client = await StartAsync("Development", static app =>
            app.MapPaxtorDashboard(configure: static o => o.RoleOf = static _ => null)
        );
        foreach (string path in new[] { "", "dashboard.js", "events", "api/locks", "api/lock?key=1" })
        {
            using HttpResponseMessage answer = await client.GetAsync("/paxtor/" + path);
            Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
        }
    }

    [Theory]
    [InlineData(false, null, HttpStatusCode.Forbidden)]
    [InlineData(true, "cross-site", HttpStatusCode.Forbidden)]
    [InlineData(true, "same-site", HttpStatusCode.Forbidden)]
    [InlineData(true, "same-origin", HttpStatusCode.NotFound)]
    [InlineData(true, null, HttpStatusCode.NotFound)]
    public async Task Action_MustComeFromThePage(bool header, string? site, HttpStatusCode expected)
    {
        HttpClient client = await StartAsync("Development", static app => app.MapPaxtorDashboard());
        using HttpRequestMessage request = new(HttpMethod.Post, "/paxtor/api/actions/none");
        request.Content = JsonContent.Create(new { });
        if (header)
            request.Headers.Add("Paxtor-Action", "none");
        if (site is not null)
            request.Headers.Add("Sec-Fetch-Site", site);
        using HttpResponseMessage answer = await client.SendAsync(request);
        Assert.Equal(expected, answer.StatusCode);
    }

    /// <summary>Many applications allow all sites to read their answers in the environment Development.</summary>
    [Theory]
    [InlineData("api/locks", "cors", HttpStatusCode.Forbidden)]
    [InlineData("events", "cors", HttpStatusCode.Forbidden)]
    [InlineData("", "navigate", HttpStatusCode.OK)]
    public async Task OtherSite_MayLinkToThePage_ButNotRead(string path, string mode, HttpStatusCode expected)
    {
        HttpClient client = await StartAsync("Development", static app => app.MapPaxtorDashboard());
        using HttpRequestMessage request = new(HttpMethod.Get, "/paxtor/" + path);
        request.Headers.Add("Sec-Fetch-Site", "cross-site");
        request.Headers.Add("Sec-Fetch-Mode", mode);
        using HttpResponseMessage answer = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(expected, answer.StatusCode);
    }

    [Theory]
    [InlineData("/paxtor", "/app/paxtor?a=1", "./paxtor/?a=1")]
    [InlineData("/", "/app", "./app/")]
    [InlineData("/größe", "/app/gr%C3%B6%C3%9Fe", "./gr%C3%B6%C3%9Fe/")]
    public async Task AddressWithoutSlash_LeadsToThePage(string pattern, string asked, string expected)
    {
        HttpClient client = await StartAsync("Development", app =>
        {
            app.UsePathBase("/app");
            app.UseRouting();
            app.MapPaxtorDashboard(pattern);
        });
        using HttpResponseMessage answer = await client.GetAsync(asked);
        Assert.Equal(HttpStatusCode.Redirect, answer.StatusCode);
        Assert.Equal(expected, answer.Headers.Location?.OriginalString);
    }

    [Theory]
    [InlineData("{}", "'key' is missing")]
    [InlineData("""{ "key": "orders" }""", "orders")]
    [InlineData("nonsense", "JSON")]
    public async Task MalformedAction_IsRefused_AndNotRecorded(string body, string message)
    {
        HttpClient client = await StartAsync("Development", static app => app.MapPaxtorDashboard());
        using HttpRequestMessage request = new(HttpMethod.Post, "/paxtor/api/actions/remove-name");
        request.Content = new StringContent(body, null, "application/json");
        request.Headers.Add("Paxtor-Action", "remove-name");
        using HttpResponseMessage answer = await client.SendAsync(request);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Contains(message, await MessageOf(answer), StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain((await node.Admin.GetReportAsync(CancellationToken.None)).Events, static e =>
            e.Kind == Node.ClusterEventKind.Action
        );
    }

    [Fact]
    public async Task ActionThatChangesNothing_IsNotCalledDone()
    {
        HttpClient client = await StartAsync("Development", static app => app.MapPaxtorDashboard());
        using HttpResponseMessage answer = await ActAsync(client, "remove-name", new { key = "\"gone\"" });
        Assert.Equal(HttpStatusCode.Conflict, answer.StatusCode);
        Assert.Contains("no permanent actor \"gone\"", await MessageOf(answer), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ProcessThatCannotBeReached_IsNotCalledAsked()
    {
        HttpClient client = await StartAsync("Development", static app => app.MapPaxtorDashboard());
        Pid pid = new("b@y", 1, 2);
        LeaseId lease = new(7);
        await node.OnStoreAsync(async store =>
        {
            await store.GrantLeaseAsync(lease, TimeSpan.FromHours(1));
            byte[] claim = new ClaimRecord(pid, "Shop.Cart", 1, 0).Encode();
            return await store.CommitAsync(
                Transaction.Of(Operation.Put(NameKeys.TemporaryClaim("cart"), claim, lease))
            );
        });
        using HttpResponseMessage answer = await ActAsync(
            client,
            "end-process",
            new { key = "\"cart\"", pid = pid.ToString() }
        );
        Assert.Equal(HttpStatusCode.Conflict, answer.StatusCode);
        Assert.Contains("b@y", await MessageOf(answer), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ActionThatIsRecorded_IsDone_AlsoIfTheUserClosesThePage()
    {
        HttpClient client = await StartAsync("Development", static app =>
        {
            app.Use(
                static (context, next) =>
                {
                    context.User = new ClaimsPrincipal(new LeavingUser(context));
                    return next(context);
                }
            );
            app.MapPaxtorDashboard();
        });
        await using LockHandle held = await node.Locks.AcquireAsync("a");
        TaskCompletionSource lost = new();
        await using CancellationTokenRegistration registration = held.Lost.Register(lost.SetResult);
        await Assert.ThrowsAnyAsync<Exception>(() =>
            ActAsync(client, "release-lock", new { key = "\"a\"", token = held.Token })
        );
        await lost.Task.WaitAsync(Limit);
    }

    [Theory]
    [InlineData("Production", true, null, HttpStatusCode.Forbidden)]
    [InlineData("Production", true, true, HttpStatusCode.OK)]
    [InlineData("Production", false, true, HttpStatusCode.Forbidden)]
    [InlineData("Development", true, null, HttpStatusCode.Forbidden)]
    [InlineData("Development", false, null, HttpStatusCode.OK)]
    [InlineData("Development", false, false, HttpStatusCode.Forbidden)]
    public async Task States_NeedARole_AndTheirOwnPermission(
        string environment,
        bool isOperator,
        bool? canRead,
        HttpStatusCode expected
    )
    {
        HttpClient client = await StartAsync(environment, app => app.MapPaxtorDashboard(configure: o =>
            {
                o.RoleOf = isOperator ? static _ => DashboardRole.Operator : null;
                o.CanReadState = canRead is { } given ? _ => given : null;
            }));
        foreach (string path in new[] { "state?key=1", "states" })
        {
            using HttpResponseMessage answer = await client.GetAsync("/paxtor/api/" + path);
            Assert.Equal(expected, answer.StatusCode);
        }
    }

    [Fact]
    public async Task Files_AreSentOnce()
    {
        HttpClient client = await StartAsync("Development", static app => app.MapPaxtorDashboard());
        foreach (string file in new[] { "", "dashboard.js", "dashboard.css", "icon.svg" })
        {
            using HttpResponseMessage first = await client.GetAsync("/paxtor/" + file);
            Assert.NotEmpty(await first.Content.ReadAsByteArrayAsync());
            using HttpRequestMessage again = new(HttpMethod.Get, "/paxtor/" + file);
            again.Headers.IfNoneMatch.Add(first.Headers.ETag!);
            using HttpResponseMessage second = await client.SendAsync(again);
            Assert.Equal(HttpStatusCode.NotModified, second.StatusCode);
        }
    }

    [Theory]
    [InlineData("br, gzip", true)]
    [InlineData("gzip;q=0", false)]
    [InlineData("identity", false)]
    public async Task Script_IsCompressedOnce_IfTheBrowserAcceptsThat(string accepted, bool isCompressed)
    {
        HttpClient client = await StartAsync(
            "Development",
            static app =>
            {
                app.UseResponseCompression();
                app.MapPaxtorDashboard();
            },
            static services => services.AddResponseCompression()
        );
        string plain = await client.GetStringAsync("/paxtor/page.js");
        client.DefaultRequestHeaders.Add("Accept-Encoding", accepted);
        using HttpResponseMessage answer = await client.GetAsync("/paxtor/page.js");
        Assert.Equal(isCompressed ? ["gzip"] : [], answer.Content.Headers.ContentEncoding);
        Stream body = await answer.Content.ReadAsStreamAsync();
        using StreamReader text = new(isCompressed ? new GZipStream(body, CompressionMode.Decompress) : body);
        Assert.Equal(plain, await text.ReadToEndAsync());
    }

    [Fact]
    public async Task ApplicationThatCachesAll_ServesSeveralPages()
    {
        HttpClient client = await StartAsync(
            "Development",
            static app =>
            {
                app.UseOutputCache();
                app.MapPaxtorDashboard();
            },
            static services => services.AddOutputCache(static o => o.AddBasePolicy(static policy => policy.Cache()))
        );
        await using Stream first = await client.GetStreamAsync("/paxtor/events");
        Assert.NotEqual(-1, first.ReadByte());
        await ReadFirstEventAsync(client);
    }

    [Fact]
    public async Task OpenPage_DoesNotKeepTheApplicationFromStopping()
    {
        HttpClient client = await StartAsync("Development", static app => app.MapPaxtorDashboard());
        await using Stream events = await client.GetStreamAsync("/paxtor/events");
        Assert.NotEqual(-1, events.ReadByte());
        await applications[0].StopAsync().WaitAsync(Limit);
        await events.CopyToAsync(Stream.Null).WaitAsync(Limit);
    }

    private static async Task<JsonElement> ReadFirstEventAsync(HttpClient client)
    {
        await using Stream stream = await client.GetStreamAsync("/paxtor/events");
        using StreamReader reader = new(stream);
        Assert.Equal("event: you", await reader.ReadLineAsync().WaitAsync(Limit));
        string data = (await reader.ReadLineAsync().WaitAsync(Limit))!;
        return JsonSerializer.Deserialize<JsonElement>(data["data: ".Length..]);
    }

    private static async Task<HttpResponseMessage> ActAsync(HttpClient client, string action, object body)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, $"/paxtor/api/actions/{action}");
        request.Content = JsonContent.Create(body);
        request.Headers.Add("Paxtor-Action", action);
        return await client.SendAsync(request);
    }

    private static async Task<string> MessageOf(HttpResponseMessage answer) =>
        (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("message").GetString()!;

    private async Task<HttpClient> StartAsync(
        string environment,
        Action<WebApplication> map,
        Action<IServiceCollection>? configure = null
    )
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { EnvironmentName = environment }
        );
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.AddSingleton(node);
        configure?.Invoke(builder.Services);
        WebApplication app = builder.Build();
        applications.Add(app);
        map(app);
        await app.StartAsync();
        return app.GetTestClient();
    }

    /// <summary>Closes the page when the name is read, which the voters then record.</summary>
    private sealed class LeavingUser(HttpContext context) : ClaimsIdentity
    {
        public override string? Name
        {
            get
            {
                context.Abort();
                return "ada";
            }
        }
    }

    /// <summary>Takes every user for Ada.</summary>
    private sealed class AdaIsHere(
        Microsoft.Extensions.Options.IOptionsMonitor<AuthenticationSchemeOptions> options,
        ILoggerFactory loggers,
        System.Text.Encodings.Web.UrlEncoder encoder
    ) : AuthenticationHandler<AuthenticationSchemeOptions>(options, loggers, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() =>
            Task.FromResult(
                AuthenticateResult.Success(
                    new AuthenticationTicket(
                        new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, "ada")], "test")),
                        "test"
                    )
                )
            );
    }
}
