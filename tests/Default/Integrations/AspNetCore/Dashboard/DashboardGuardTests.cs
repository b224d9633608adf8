using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.JobQueues;

namespace Paxtor.AspNetCore.Tests.Dashboard;

/// <summary>Tries all routes and actions with a wrong role, and with bad input.</summary>
public sealed class DashboardGuardTests : IAsyncLifetime
{
    private static readonly string[] Actions = [.. DashboardActions.All.SelectMany(static a => a.Names)];

    private readonly TestLog log = new();
    private readonly HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<string> crashes = [];
    private DashboardRole? role = DashboardRole.Operator;
    private PaxtorNode node = null!;
    private WebApplication app = null!;

    private IEnumerable<string> Routes =>
        ((IEndpointRouteBuilder)app)
            .DataSources.SelectMany(static s => s.Endpoints)
            .Cast<RouteEndpoint>()
            .Select(static e => e.RoutePattern.RawText!)
            .Except(["/paxtor/api/actions/{action}"]);

    public async ValueTask InitializeAsync()
    {
        PaxtorOptions options = new()
        {
            Quorum = { PaxtorOptions.SingleQuorum },
            Durability = DurabilityMode.Memory,
            Name = "test@localhost",
        };
        node = await PaxtorNode.StartAsync(options.Patient(), log);
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder
            .WebHost.UseUrls("http://127.0.0.1:0")
            .ConfigureKestrel(static k => k.Limits.MaxRequestLineSize = 1 << 19);
        builder.Services.AddSingleton(node);
        app = builder.Build();
        app.UseDeveloperExceptionPage();
        app.MapPaxtorDashboard(configure: o => (o.RoleOf, o.CanReadState) = (_ => role, static _ => true));
        await app.StartAsync();
        client.BaseAddress = new Uri(app.Urls.Single());
        client.DefaultRequestHeaders.Add(DashboardAccess.ActionHeader, "1");
    }

    public async ValueTask DisposeAsync()
    {
        client.Dispose();
        await app.DisposeAsync();
        await node.DisposeAsync();
    }

    [Fact]
    public async Task UndefinedRole_OpensNoRoute()
    {
        foreach (int number in (int[])[0, -1, 4, int.MaxValue])
        {
            role = (DashboardRole)number;
            foreach (string route in Routes)
                Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(route));
        }
    }

    [Fact]
    public async Task EveryDeniedAction_IsAWarning()
    {
        foreach (DashboardRole? denied in (DashboardRole?[])[null, 0, (DashboardRole)4, DashboardRole.Viewer])
        {
            role = denied;
            log.Clear();
            foreach (string action in Actions)
            {
                Assert.Equal(HttpStatusCode.Forbidden, await ActAsync(action, new { }));
                await log.UntilAsync($"Warning: Denied: A dashboard user tried to use the dashboard action {action}.");
            }
        }
    }

    [Fact]
    public async Task EveryAllowedAction_IsRecorded_UnlessItsTargetIsGone()
    {
        node.Admin.Jobs.Register("a", Schedule.Cron("@daily"));
        await node.GetJobQueue<int>("q").EnqueueAsync(1, new() { Id = "a" });
        await using LockHandle held = await node.Locks.AcquireAsync("a");
        foreach (string action in Actions)
        {
            log.Clear();
            HttpStatusCode status = await ActAsync(
                action,
                new
                {
                    key = "\"a\"",
                    token = held.Token,
                    node = "test",
                    due = DateTimeOffset.UnixEpoch,
                    voter = "b",
                    by = "c",
                    queue = "q",
                    id = "a",
                }
            );
            if (action is "end-process" or "drain-worker")
                Assert.Equal(HttpStatusCode.Conflict, status);
            else
                await log.UntilAsync("reports: A dashboard user ");
        }
    }

    [Fact]
    public async Task UnknownQueue_IsNotCreated()
    {
        Assert.Equal(HttpStatusCode.Conflict, await ActAsync("pause-queue", new { queue = "q" }));
        Assert.Empty(await node.GetJobQueues().ListAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task BadInput_IsNeverAServerError()
    {
        string[] texts =
        [
            "",
            " ",
            "\0",
            "@",
            "a@",
            "\n\u001b[2J",
            "-1",
            "2147483647",
            "99999999999999999999999",
            "1e999",
            "\"",
            "\"\\ud800\"",
            "()",
            "guid(x)",
            "<a@b.1.1>",
            new('(', 3000),
            new('9', 5000),
            new('€', 4000),
            .. ((int[])[1025, 4060, 4070, 4075, 4080, 4092, 65_530, 70_000]).Select(static n =>
                $"\"{new string('a', n)}\""
            ),
        ];
        await node.GetJobQueues().PauseAsync("q");
        foreach (string text in texts)
        {
            await SendAsync($"/paxtor/api/queued?key=q/{Uri.EscapeDataString(text)}");
            foreach (
                string list in (string[])
                    [
                        "state=failed&after=",
                        "state=failed&after=q/",
                        "search=a&after=q/",
                        "state=failing&after=q/",
                        "state=recurring&after=q/",
                    ]
            )
                await SendAsync($"/paxtor/api/queue-jobs?{list}{Uri.EscapeDataString(text)}");
            foreach (string route in Routes.Where(static r => r.Contains("/api/", StringComparison.Ordinal)))
            {
                foreach (string parameter in (string[])["key", "search", "node", "offset", "count", "waiting", "state"])
                    await SendAsync($"{route}?{parameter}={Uri.EscapeDataString(text)}");
            }

            foreach (string action in Actions)
            {
                await ActAsync(action, text);
                await ActAsync(action, new { queue = "q", id = text });
                await ActAsync(action, new { token = text });
                await ActAsync(action, new { voter = "test", by = text });
                await ActAsync(
                    action,
                    new
                    {
                        key = text,
                        pid = text,
                        node = text,
                        pool = text,
                        voter = text,
                        by = text,
                        queue = text,
                    }
                );
            }
        }

        Assert.True(crashes.Count == 0, $"{crashes.Count}:\n{string.Join('\n', crashes.Distinct())}");
    }

    [Theory]
    [InlineData(1 << 20, "application/json", HttpStatusCode.NoContent)]
    [InlineData((1 << 20) + 1, "application/json", HttpStatusCode.BadRequest)]
    [InlineData((1 << 20) + 1, "text/plain", HttpStatusCode.Conflict)]
    public async Task Body_IsLimited_AlsoIfChunked(int length, string type, HttpStatusCode expected)
    {
        foreach (bool isChunked in (bool[])[false, true])
        {
            client.DefaultRequestHeaders.TransferEncodingChunked = isChunked;
            using StringContent body = new("""{"node":"test"}""".PadLeft(length), null, type);
            Assert.Equal(expected, await SendAsync("/paxtor/api/actions/take-names", body));
        }
    }

    private Task<HttpStatusCode> ActAsync(string action, object body) =>
        SendAsync($"/paxtor/api/actions/{action}", JsonContent.Create(body));

    private async Task<HttpStatusCode> SendAsync(string path, HttpContent? body = null)
    {
        using HttpRequestMessage request = new(body is null ? HttpMethod.Get : HttpMethod.Post, path)
        {
            Content = body,
        };
        using HttpResponseMessage answer = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        if (answer.StatusCode >= HttpStatusCode.InternalServerError)
            crashes.Add($"{path.Split('=')[0]}: {(await answer.Content.ReadAsStringAsync()).Split('\n')[0]}");
        return answer.StatusCode;
    }
}
