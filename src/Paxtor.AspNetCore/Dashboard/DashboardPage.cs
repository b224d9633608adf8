using System.Collections.Concurrent;
using System.IO.Compression;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Net.Http.Headers;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>The endpoints of the dashboard: the page, its files, the live feed, the lists and the actions.</summary>
internal sealed class DashboardPage(
    DashboardAccess access,
    DashboardFeed feed,
    DashboardActions actions,
    PaxtorNode node,
    CancellationToken stopping
)
{
    /// <summary>The page loads nothing from other sites, runs only its own script, and stands in no frame.</summary>
    private const string ContentPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static readonly (string File, string Type)[] Files =
    [
        ("charts.js", "text/javascript; charset=utf-8"),
        ("dashboard.css", "text/css; charset=utf-8"),
        ("dashboard.js", "text/javascript; charset=utf-8"),
        ("history.js", "text/javascript; charset=utf-8"),
        ("icon.svg", "image/svg+xml"),
        ("joblists.js", "text/javascript; charset=utf-8"),
        ("jobs.js", "text/javascript; charset=utf-8"),
        ("page.js", "text/javascript; charset=utf-8"),
        ("polled.js", "text/javascript; charset=utf-8"),
        ("queued.js", "text/javascript; charset=utf-8"),
        ("queues.js", "text/javascript; charset=utf-8"),
        ("states.js", "text/javascript; charset=utf-8"),
    ];

    private static readonly ConcurrentDictionary<(string File, bool IsCompressed), Asset> Assets = new();

    public void Map(RouteGroupBuilder group)
    {
        group.MapGet("/", Guard(ShowAsync));
        foreach ((string file, string type) in Files)
            group.MapGet(file, Guard((context, _) => SendAsync(context, file, type)));
        // It lasts as long as the page is open. In the metrics of requests, it would look like a slow one.
        group.MapGet("events", Guard(FollowAsync)).DisableRequestTimeout().DisableHttpMetrics();
        group.MapGet("api/locks", Guard((c, _) => AnswerAsync(c, feed.Keys.GetLocksAsync(Query(c), c.RequestAborted))));
        group.MapGet("api/names", Guard((c, _) => AnswerAsync(c, feed.Keys.GetNamesAsync(Query(c), c.RequestAborted))));
        group.MapGet("api/lock", Guard((c, _) => AnswerAsync(c, feed.Keys.GetLockAsync(Key(c), c.RequestAborted))));
        group.MapGet("api/name", Guard((c, _) => AnswerAsync(c, feed.Keys.GetNameAsync(Key(c), c.RequestAborted))));
        group.MapGet("api/job", Guard((c, _) => AnswerAsync(c, RunRow.ReadAsync(node.Jobs, Key(c), c.RequestAborted))));
        group.MapGet(
            "api/queue",
            Guard(
                (c, _) =>
                    AnswerAsync(c, QueuedJobRow.ListAsync(node, Key(c), c.Request.Query["state"], c.RequestAborted))
            )
        );
        group.MapGet(
            "api/queued",
            Guard((c, _) => AnswerAsync(c, QueuedJobRow.ReadAsync(node, Key(c), c.RequestAborted)))
        );
        group.MapGet(
            "api/queue-history",
            Guard((c, _) => AnswerAsync(c, HistoryRows.ReadAsync(node, Key(c), c.RequestAborted)))
        );
        group.MapGet("api/queue-jobs", Guard((c, _) => AnswerAsync(c, ListJobsAsync(c))));
        group.MapGet("api/arguments", GuardState(c => QueuedJobRow.ReadArgumentsAsync(node, Key(c), c.RequestAborted)));
        group.MapGet("api/state", GuardState(c => ActorState.ReadAsync(node, Key(c), c.RequestAborted)));
        group.MapGet("api/states", GuardState(c => StoredActors.FindAsync(node, Query(c).Search, c.RequestAborted)));
        group.MapPost("api/actions/{action}", Guard(actions.RunAsync));
        // A base policy of the application could cache all. The second page would then wait for the end of the first.
        group.CacheOutput(static policy => policy.NoCache());
    }

    /// <summary>Refuses those who may not look, and sets the headers of all answers.</summary>
    private RequestDelegate Guard(Func<HttpContext, DashboardRole, Task> next) =>
        context =>
        {
            IHeaderDictionary headers = context.Response.Headers;
            headers.ContentSecurityPolicy = ContentPolicy;
            headers.XFrameOptions = "DENY";
            headers.XContentTypeOptions = "nosniff";
            headers["Referrer-Policy"] = "no-referrer";
            headers.CacheControl = "no-store";
            bool isFromOtherSite = DashboardAccess.IsFromOtherSite(context.Request);
            if (!isFromOtherSite && access.RoleOf(context) is { } role)
                return next(context, role);
            string reason = isFromOtherSite
                ? "Cross-site requests to the dashboard are not allowed."
                : DashboardAccess.Remedy;
            actions.AuditDenial(context, reason);
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            context.Response.ContentType = "text/plain; charset=utf-8";
            return context.Response.WriteAsync(reason, context.RequestAborted);
        };

    /// <summary>Also refuses those who may not read application data.</summary>
    private RequestDelegate GuardState<T>(Func<HttpContext, Task<T>> read) =>
        Guard(
            (context, _) =>
                access.CanReadState(context)
                    ? AnswerAsync(context, read(context))
                    : DashboardActions.RefuseAsync(
                        context,
                        StatusCodes.Status403Forbidden,
                        "Access to the states of actors and the arguments of jobs is denied. To grant it, set "
                            + "CanReadState in the options of MapPaxtorDashboard."
                    )
        );

    private static Task ShowAsync(HttpContext context, DashboardRole role)
    {
        // The page names its files relative to its own path, which must therefore end with a slash. The redirect is
        // relative too, since a proxy may have changed what stands before.
        string path = context.Request.PathBase.Add(context.Request.Path).ToUriComponent();
        if (!path.EndsWith('/'))
        {
            context.Response.Redirect($"./{path[(path.LastIndexOf('/') + 1)..]}/{context.Request.QueryString}");
            return Task.CompletedTask;
        }

        return SendAsync(context, "index.html", "text/html; charset=utf-8");
    }

    private static Task SendAsync(HttpContext context, string file, string type)
    {
        bool isCompressed = context
            .Request.GetTypedHeaders()
            .AcceptEncoding.Any(static encoding => encoding.Value == "gzip" && encoding.Quality != 0);
        (byte[] content, EntityTagHeaderValue tag) = Assets.GetOrAdd((file, isCompressed), ReadAsset);
        context.Response.Headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        context.Response.Headers.CacheControl = "no-cache";
        context.Response.Headers.ETag = tag.ToString();
        if (context.Request.GetTypedHeaders().IfNoneMatch.Any(t => t.Compare(tag, useStrongComparison: false)))
        {
            context.Response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        }

        if (isCompressed)
            context.Response.Headers.ContentEncoding = "gzip";
        context.Response.ContentType = type;
        context.Response.ContentLength = content.Length;
        return context.Response.Body.WriteAsync(content, context.RequestAborted).AsTask();
    }

    private static Asset ReadAsset((string File, bool IsCompressed) wanted)
    {
        using Stream source = typeof(DashboardPage).Assembly.GetManifestResourceStream("dashboard/" + wanted.File)!;
        using MemoryStream buffer = new();
        using (Stream target = wanted.IsCompressed ? new GZipStream(buffer, CompressionLevel.Optimal) : buffer)
            source.CopyTo(target);
        byte[] content = buffer.ToArray();
        string hash = Convert.ToHexStringLower(SHA256.HashData(content).AsSpan(0, 8));
        return new Asset(content, new EntityTagHeaderValue($"\"{hash}\""));
    }

    private async Task FollowAsync(HttpContext context, DashboardRole role)
    {
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(
            context.RequestAborted,
            stopping
        );
        await feed.ServeAsync(context.Response, role, access.CanReadState(context), end.Token).ConfigureAwait(false);
    }

    private static async Task AnswerAsync<T>(HttpContext context, Task<T> answer)
    {
        try
        {
            // Null for a lock without an owner. It is no error, and browsers log each 404 as one.
            T found = await answer.ConfigureAwait(false);
            await DashboardActions.WriteAsync(context, found).ConfigureAwait(false);
        }
        catch (Exception e) when (!context.Response.HasStarted && DashboardActions.StatusOf(e) is { } status)
        {
            await DashboardActions.RefuseAsync(context, status, e.Message).ConfigureAwait(false);
        }
    }

    private Task<JobRowPage> ListJobsAsync(HttpContext context)
    {
        IQueryCollection query = context.Request.Query;
        QueuedJobList list = new(node, Key(context), query["state"].ToString(), query["search"].ToString());
        return list.ReadAsync(query["after"].ToString(), context.RequestAborted);
    }

    private static string Key(HttpContext context) => context.Request.Query["key"].ToString();

    private static RowQuery Query(HttpContext context)
    {
        IQueryCollection query = context.Request.Query;
        return new RowQuery(
            int.TryParse(query["offset"], out int offset) ? Math.Max(0, offset) : 0,
            int.TryParse(query["count"], out int count) ? Math.Clamp(count, 0, RowQuery.MaxRows) : 50,
            query["search"].ToString() is { Length: > 0 } search ? search : null,
            query["node"].ToString() is { Length: > 0 } node ? node : null,
            query["waiting"] == "1"
        );
    }

    private sealed record Asset(byte[] Content, EntityTagHeaderValue Tag);
}
