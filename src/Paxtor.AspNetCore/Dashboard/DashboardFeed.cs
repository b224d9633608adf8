using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Paxtor.JobQueues;
using Paxtor.Node;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>
/// Sends the state of the cluster to the pages that are open, as server-sent events. It reads the state only while a
/// page is open, once for all of them, and sends a part only when it has changed. Thread-safe.
/// </summary>
internal sealed class DashboardFeed(PaxtorNode node, TimeProvider time, ILogger log)
{
    /// <summary>The format of all JSON that the page gets.</summary>
    public static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        TypeInfoResolver = DashboardJson.Default,
        Converters =
        {
            new JsonStringEnumConverter<DashboardRole>(JsonNamingPolicy.CamelCase),
            new JsonStringEnumConverter<ClusterEventKind>(JsonNamingPolicy.CamelCase),
            new JsonStringEnumConverter<QueuedJobState>(JsonNamingPolicy.CamelCase),
            new JsonStringEnumConverter<RunResult>(JsonNamingPolicy.CamelCase),
            new JsonStringEnumConverter<ScheduledJobOutcome>(JsonNamingPolicy.CamelCase),
            new JsonStringEnumConverter<ScheduledJobTrigger>(JsonNamingPolicy.CamelCase),
        },
    };

    /// <summary>
    /// How often something is sent in any case. Otherwise neither side would notice that the connection broke.
    /// </summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    /// <summary>
    /// After this time, the page has to ask again. The application then checks again whether the user may see it.
    /// </summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(15);

    /// <summary>Changes with the page. One that was opened before an update then loads itself again.</summary>
    private static readonly Guid Version = typeof(DashboardFeed).Module.ModuleVersionId;

    private readonly Lock gate = new();
    private FeedReader? reader;
    private int viewers;

    /// <summary>The lists of locks and names.</summary>
    public KeyViews Keys { get; } = new(node, time);

    /// <summary>Sends the state to one page, until it is closed.</summary>
    /// <param name="response">The response.</param>
    /// <param name="role">What the user may do.</param>
    /// <param name="canReadState">Whether the user may read the states of actors and the arguments of jobs.</param>
    /// <param name="cancellationToken">Ends the response.</param>
    public async Task ServeAsync(
        HttpResponse response,
        DashboardRole role,
        bool canReadState,
        CancellationToken cancellationToken
    )
    {
        response.ContentType = "text/event-stream";
        response.Headers["X-Accel-Buffering"] = "no";
        response.HttpContext.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        long begun = time.GetTimestamp();
        FeedReader state = Enter();
        try
        {
            await SendAsync(
                    response,
                    "you",
                    Write(new Viewer(role, node.Name, Version, canReadState)),
                    cancellationToken
                )
                .ConfigureAwait(false);
            // Soon, since the page says after 2 s that it has no connection.
            await response.WriteAsync("retry: 1000\n\n", cancellationToken).ConfigureAwait(false);
            byte[]?[] sent = new byte[state.Parts.Length][];
            while (!cancellationToken.IsCancellationRequested && time.GetElapsedTime(begun) < MaxTime)
            {
                Task changed = state.Changed;
                await SendAsync(response, "now", Write(time.GetUtcNow()), cancellationToken).ConfigureAwait(false);
                for (int i = 0; i < sent.Length; i++)
                {
                    if (state.Parts[i].Json is not { } json || json == sent[i])
                        continue;
                    sent[i] = json;
                    await SendAsync(response, state.Parts[i].Name, json, cancellationToken).ConfigureAwait(false);
                }

                await response.Body.FlushAsync(cancellationToken).ConfigureAwait(false);
                await changed
                    .WaitAsync(Heartbeat, time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (OperationCanceledException)
        {
            // The page was closed, or the application stops.
        }
        finally
        {
            Leave();
        }
    }

    /// <summary>Writes a part of the state as JSON.</summary>
    public static byte[] Write(object part) => JsonSerializer.SerializeToUtf8Bytes(part, FormatOf(part.GetType()));

    /// <summary>Returns the <see cref="Format"/> of a type that <see cref="DashboardJson"/> has.</summary>
    public static JsonTypeInfo<T> FormatOf<T>() => (JsonTypeInfo<T>)FormatOf(typeof(T));

    private static JsonTypeInfo FormatOf(Type type)
    {
        // Only then are the metadata cached.
        Format.MakeReadOnly();
        return Format.GetTypeInfo(type);
    }

    private static async Task SendAsync(HttpResponse response, string name, byte[] json, CancellationToken cancellation)
    {
        await response.WriteAsync($"event: {name}\ndata: ", cancellation).ConfigureAwait(false);
        await response.Body.WriteAsync(json, cancellation).ConfigureAwait(false);
        await response.WriteAsync("\n\n", cancellation).ConfigureAwait(false);
    }

    private FeedReader Enter()
    {
        lock (gate)
        {
            viewers++;
            return reader ??= new FeedReader(new ClusterState(node, Keys, time).Parts, time, log);
        }
    }

    private void Leave()
    {
        lock (gate)
        {
            if (--viewers > 0)
                return;
            reader!.Dispose();
            reader = null;
        }
    }
}
