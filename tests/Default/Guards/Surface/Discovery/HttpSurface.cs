using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.Cli.Commands;

namespace Paxtor.Surface.Tests.Discovery;

/// <summary>Routes with their parameters and JSON, HTTP headers, and health checks.</summary>
internal static class HttpSurface
{
    public static async Task<List<string>> ReadAsync(RunningCluster cluster)
    {
        JsonShape shape = JsonShape.Install(DashboardFeed.Format);
        using HttpClient client = cluster.App.GetTestClient();
        client.Timeout = Wait.Limit;
        client.DefaultRequestHeaders.Add(DashboardAccess.ActionHeader, "1");
        return
        [
            .. await ReadRoutesAsync(cluster, client),
            .. cluster.QueriesRead.Select(query => $"route {query}"),
            .. shape.FieldsRead.Select(field => $"json dashboard request {field}"),
            .. await ReadFeedAsync(cluster.Node),
            .. await ReadProbesAsync(cluster.Node),
            .. await ReadHealthAsync(cluster.App.Services.GetRequiredService<HealthCheckService>()),
            .. Code.Literals(Code.Types, "Paxtor-[A-Za-z-]+").Select(name => $"header {name}"),
        ];
    }

    private static async Task<List<string>> ReadRoutesAsync(RunningCluster cluster, HttpClient client)
    {
        List<string> items = [];
        IEnumerable<(string Method, string Path)> routes =
            from source in ((IEndpointRouteBuilder)cluster.App).DataSources
            from endpoint in source.Endpoints.Cast<RouteEndpoint>()
            from method in endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods
            from path in PathsOf(endpoint.RoutePattern.RawText!)
            select (method, path);
        foreach ((string method, string path) in routes)
        {
            // Each action refuses the empty request, so nothing changes.
            using HttpRequestMessage request = new(new HttpMethod(method), $"{path}?key=1")
            {
                Content = JsonContent.Create(new { }),
            };
            using HttpResponseMessage response = await client.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead
            );
            if (response.StatusCode == HttpStatusCode.NotFound)
                continue;
            items.Add($"route {method} {path}");
            items.AddRange(await ReadBodyAsync($"{method} {path}", response.Content));
        }

        return items;
    }

    /// <summary>Tries each word of the code that runs actions, because nothing lists them.</summary>
    private static IEnumerable<string> PathsOf(string pattern) =>
        Code.Literals([typeof(DashboardActions)], "[a-z-]+").Select(a => pattern.Replace("{action}", a)).Distinct();

    private static async Task<IEnumerable<string>> ReadBodyAsync(string route, HttpContent content)
    {
        switch (content.Headers.ContentType?.MediaType)
        {
            case "application/json":
                return JsonShape.Items(route, await content.ReadAsStringAsync());
            case "text/event-stream":
                SseParser<string> events = SseParser.Create(await content.ReadAsStreamAsync());
                SseItem<string> first = await events.EnumerateAsync().FirstAsync();
                return JsonShape.Items($"dashboard event {first.EventType}", first.Data);
            default:
                return [];
        }
    }

    /// <summary>Reads the parts directly: the stream leaves out a part that fails, and has no end.</summary>
    private static async Task<List<string>> ReadFeedAsync(PaxtorNode node)
    {
        List<string> items = [];
        using KeyViews keys = new(node, TimeProvider.System);
        foreach (FeedPart part in new ClusterState(node, keys, TimeProvider.System).Parts)
        {
            // The list of services is empty until the singleton has stored its schedule.
            object value = await Wait.ForAsync(() => part.Read(default), read => read is not List<object> { Count: 0 });
            string written = Encoding.UTF8.GetString(DashboardFeed.Write(value));
            items.AddRange(JsonShape.Items($"dashboard event {part.Name}", written));
        }

        return items;
    }

    private static async Task<List<string>> ReadProbesAsync(PaxtorNode node)
    {
        string endpoint = $"127.0.0.1:{OwnPorts.Take()}";
        using HealthServer server = HealthServer.Open(endpoint)!;
        server.Start(node);
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Wait.Limit };
        List<string> items = [];
        foreach (string path in Code.Literals([typeof(HealthServer)], "/[a-z/-]*"))
        {
            using HttpResponseMessage response = await client.GetAsync($"http://{endpoint}{path}");
            if (response.StatusCode != HttpStatusCode.NotFound)
                items.Add($"route paxtor node --health GET {path}");
        }

        return items;
    }

    private static async Task<IEnumerable<string>> ReadHealthAsync(HealthCheckService checks) =>
        from check in (await checks.CheckHealthAsync()).Entries
        from detail in check.Value.Tags.Select(t => $"tag {t}").Concat(check.Value.Data.Keys.Select(k => $"data {k}"))
        select $"health-check {check.Key} {detail}";
}
