using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd.Wire;

/// <summary>Calls one member of etcd by gRPC over .NET's HTTP/2 client. Thread-safe.</summary>
/// <remarks>
/// <para>Calls share a connection; another one is opened when its streams are used up. Without TLS the connection
/// begins with HTTP/2 at once.</para>
/// <para>Grpc.Net.Client and generated messages allocate half as much again for each operation. That library
/// also reports a refused connection and one that broke after sending alike, though only the first proves that nothing
/// happened.</para>
/// </remarks>
internal sealed class GrpcChannel : IDisposable
{
    private static readonly Version Http2 = HttpVersion.Version20;

    private readonly Uri endpoint;
    private readonly HttpMessageInvoker invoker;

    /// <summary>The address of each method that was called: making one for each call would cost 500 bytes.</summary>
    private readonly ConcurrentDictionary<string, Uri> addresses = new(StringComparer.Ordinal);

    /// <summary>Makes a channel. It connects with the first call.</summary>
    public GrpcChannel(Uri endpoint, EtcdTls? tls, TimeSpan connectTimeout)
    {
        this.endpoint = endpoint;
        SocketsHttpHandler handler = new()
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            AutomaticDecompression = DecompressionMethods.None,
            ActivityHeadersPropagator = null,
            EnableMultipleHttp2Connections = true,
            ConnectTimeout = connectTimeout,
            InitialHttp2StreamWindowSize = 1 << 20,

            // etcd closes connections that ping more often than every 5 s. The probes notice a silent member earlier.
            KeepAlivePingDelay = TimeSpan.FromSeconds(10),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(10),
        };
        if (tls is not null)
            handler.ConnectCallback = (context, cancellationToken) =>
                ConnectAsync(context.DnsEndPoint, tls, cancellationToken);
        invoker = new HttpMessageInvoker(handler);
    }

    /// <summary>The channel that makes all calls in place of .NET's client, or null.</summary>
    public ThreadedChannel? Threaded { get; init; }

    /// <summary>Makes one call. Errors are reported in the reply, not thrown.</summary>
    /// <param name="method">The method.</param>
    /// <param name="frame">The framed request.</param>
    /// <param name="token">The user's token, or null.</param>
    /// <param name="maxBytes">The limit of the response's message.</param>
    /// <param name="cancellationToken">Abandons the call.</param>
    public Task<GrpcReply> CallAsync(
        string method,
        byte[] frame,
        string? token,
        int maxBytes,
        CancellationToken cancellationToken
    ) =>
        Threaded is null
            ? CallOnPoolAsync(method, frame, token, maxBytes, cancellationToken)
            : Threaded.CallAsync(method, frame, token, maxBytes, cancellationToken);

    /// <summary>Requests a page. Without TLS, etcd takes every HTTP/2 connection for gRPC.</summary>
    public async Task<HttpResponseMessage> GetAsync(string path, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(endpoint, path))
        {
            Version = endpoint.Scheme == Uri.UriSchemeHttps ? Http2 : HttpVersion.Version11,
        };
        return await invoker.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private async Task<GrpcReply> CallOnPoolAsync(
        string method,
        byte[] frame,
        string? token,
        int maxBytes,
        CancellationToken cancellationToken
    )
    {
        using UnaryContent content = new(frame);
        try
        {
            using HttpRequestMessage request = Request(method, content, token);
            using HttpResponseMessage response = await invoker
                .SendAsync(request, cancellationToken)
                .ConfigureAwait(false);
            byte[]? body = null;
            Stream stream = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
            await using (stream.ConfigureAwait(false))
            {
                byte[] header = new byte[GrpcFrame.HeaderBytes];
                while (
                    await GrpcFrame.ReadAsync(stream, header, maxBytes, cancellationToken).ConfigureAwait(false)
                        is { } message
                )
                    body = message;
            }

            if (GrpcStatus.Read(response) is not { } status)
                return GrpcReply.Broken(
                    $"{endpoint} responded without a gRPC status (HTTP {(int)response.StatusCode})",
                    sent: true
                );
            return AnswerCheck.Run(endpoint, method, GrpcReply.Of(status.Code, status.Message, []), body);
        }
        catch (GrpcTooLargeException e)
        {
            return GrpcReply.TooLarge(e.Message);
        }
#pragma warning disable CA1031 // The call fails. HttpClient also passes on what the application's listeners throw.
        catch (Exception e)
#pragma warning restore CA1031
        {
            return GrpcReply.Broken(Describe(e), content.Begun);
        }
    }

    /// <summary>Opens a stream of messages both ways.</summary>
    /// <param name="method">The method.</param>
    /// <param name="content">The messages to send.</param>
    /// <param name="token">The user's token, or null.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    public Task<HttpResponseMessage> OpenAsync(
        string method,
        HttpContent content,
        string? token,
        CancellationToken cancellationToken
    ) => invoker.SendAsync(Request(method, content, token), cancellationToken);

    /// <summary>An exception and its cause, in one line.</summary>
    public static string Describe(Exception e) =>
        e is OperationCanceledException ? "the request timed out"
        : e.InnerException is { } inner && !e.Message.Contains(inner.Message, StringComparison.Ordinal)
            ? $"{e.Message} ({inner.Message})"
        : e.Message;

    public void Dispose()
    {
        Threaded?.Dispose();
        invoker.Dispose();
    }

    /// <summary>Does the handshake itself, because the handler would keep its first certificates for good.</summary>
    private async ValueTask<Stream> ConnectAsync(DnsEndPoint member, EtcdTls tls, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        SslStream? stream = null;
        try
        {
            await socket.ConnectAsync(member, cancellationToken).ConfigureAwait(false);
            stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsClientAsync(tls.OptionsFor(endpoint), cancellationToken).ConfigureAwait(false);
            return stream;
        }
        catch
        {
            if (stream is not null)
                await stream.DisposeAsync().ConfigureAwait(false);
            socket.Dispose();
            throw;
        }
    }

    private HttpRequestMessage Request(string method, HttpContent content, string? token)
    {
        HttpRequestMessage request = new(
            HttpMethod.Post,
            addresses.GetOrAdd(method, static (m, e) => new Uri(e, m), endpoint)
        )
        {
            Version = Http2,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = content,
        };
        request.Headers.TryAddWithoutValidation("te", "trailers");
        if (GrpcMethod.NeedsLeader(method))
            request.Headers.TryAddWithoutValidation("hasleader", "true");
        if (token is not null)
            request.Headers.TryAddWithoutValidation("token", token);
        return request;
    }
}

/// <summary>The content of a request: one framed message. Records whether a byte of it may have been sent.</summary>
/// <remarks>
/// A member acts only on a complete message. So a call that failed before its first byte did nothing.
/// </remarks>
internal sealed class UnaryContent : HttpContent
{
    private readonly byte[] frame;
    private volatile bool begun;

    public UnaryContent(byte[] frame)
    {
        this.frame = frame;
        Headers.ContentType = Media;
    }

    /// <summary>The content type of gRPC.</summary>
    public static MediaTypeHeaderValue Media { get; } = new("application/grpc");

    /// <summary>Whether a byte may have been sent.</summary>
    public bool Begun => begun;

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(
        Stream stream,
        TransportContext? context,
        CancellationToken cancellationToken
    )
    {
        begun = true;
        return stream.WriteAsync(frame, cancellationToken).AsTask();
    }

    protected override bool TryComputeLength(out long length)
    {
        length = frame.Length;
        return true;
    }
}

/// <summary>Reads the status of a call from the trailers, or from the headers if the response has no message.</summary>
internal static class GrpcStatus
{
    /// <summary>The status, or null if there is none, because the call was cut off.</summary>
    public static (GrpcCode Code, string Message)? Read(HttpResponseMessage response)
    {
        if (response.StatusCode != HttpStatusCode.OK)
            return null;
        return Read(response.TrailingHeaders) ?? Read(response.Headers);
    }

    private static (GrpcCode Code, string Message)? Read(HttpResponseHeaders headers)
    {
        if (
            !headers.NonValidated.TryGetValues("grpc-status", out HeaderStringValues status)
            || !int.TryParse(status.ToString(), out int code)
        )
            return null;
        string message = headers.NonValidated.TryGetValues("grpc-message", out HeaderStringValues text)
            ? Uri.UnescapeDataString(text.ToString())
            : "";
        return ((GrpcCode)code, message);
    }
}

/// <summary>The paths of the methods of etcd's API that this engine calls.</summary>
internal static class GrpcMethod
{
    public const string Range = "etcdserverpb.KV/Range";
    public const string Put = "etcdserverpb.KV/Put";
    public const string DeleteRange = "etcdserverpb.KV/DeleteRange";
    public const string Txn = "etcdserverpb.KV/Txn";
    public const string Compact = "etcdserverpb.KV/Compact";
    public const string LeaseGrant = "etcdserverpb.Lease/LeaseGrant";
    public const string LeaseRevoke = "etcdserverpb.Lease/LeaseRevoke";
    public const string LeaseKeepAlive = "etcdserverpb.Lease/LeaseKeepAlive";
    public const string LeaseTimeToLive = "etcdserverpb.Lease/LeaseTimeToLive";
    public const string Watch = "etcdserverpb.Watch/Watch";
    public const string Authenticate = "etcdserverpb.Auth/Authenticate";
    public const string Status = "etcdserverpb.Maintenance/Status";
    public const string MemberList = "etcdserverpb.Cluster/MemberList";
    public const string Alarm = "etcdserverpb.Maintenance/Alarm";

    /// <summary>
    /// Whether a member without a leader must refuse the method at once, before it proposes anything, instead of
    /// waiting for a leader. It can always say what it knows of itself and of the others.
    /// </summary>
    public static bool NeedsLeader(string method) => method is not (Status or MemberList);
}

/// <summary>Checks a response before it reaches the loop, where several places read parts of it.</summary>
/// <remarks>Only the header of a transaction's response is checked here. Its reader checks the rest.</remarks>
internal static class AnswerCheck
{
    /// <summary>Returns the end of a call with its message, or a broken reply if that cannot be the response.</summary>
    public static GrpcReply Run(Uri endpoint, string method, GrpcReply end, byte[]? body)
    {
        if (!end.IsOk)
            return end;
        if (body is null)
            return GrpcReply.Broken($"{endpoint} sent no message", sent: true);
        try
        {
            return IsComplete(method, ResponseHeader.Of(body), body)
                ? end with
                {
                    Body = body,
                }
                : throw new WireFormatException("it is empty or incomplete");
        }
        catch (WireFormatException e)
        {
            return GrpcReply.Broken($"the response of {endpoint} is malformed: {e.Message}", sent: true);
        }
    }

    /// <summary>Protobuf reads a missing field as zero, which would pass for "no such key", or for a restore.</summary>
    private static bool IsComplete(string method, ResponseHeader header, byte[] answer) =>
        method switch
        {
            GrpcMethod.Authenticate => MaintenanceCodec.ReadToken(answer).Length > 0,
            GrpcMethod.Status => header.Revision > 0 && MaintenanceCodec.ReadStatus(answer).Version.Length > 0,
            // Without alarms, etcd 3.4 sends an empty message. No version sends a revision with the members.
            GrpcMethod.Alarm => MaintenanceCodec.ReadAlarms(answer) is not null,
            GrpcMethod.MemberList => MaintenanceCodec.ReadMembers(answer).Count > 0,
            GrpcMethod.LeaseGrant or GrpcMethod.LeaseTimeToLive => header.Revision > 0
                && !LeaseCodec.Read(answer).Lease.IsNone,
            _ => header.Revision > 0,
        };
}
