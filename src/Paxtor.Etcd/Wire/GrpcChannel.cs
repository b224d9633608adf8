using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd.Wire;

/// <summary>Calls one member of etcd by gRPC. It connects with the first call. Thread-safe.</summary>
/// <remarks>
/// .NET's HTTP/2 client waits for the thread pool several times in each call, so a starved pool would cost the node its
/// session. Grpc.Net.Client builds on it, and also reports a refused connection and one that broke after sending alike,
/// though only the first proves that nothing happened, so that a write may be retried. It allocates more per call too.
/// </remarks>
/// <param name="address">The member.</param>
/// <param name="tls">The settings for <c>https://</c>; null for those of the system.</param>
/// <param name="connectTimeout">The time in which a new connection must get the server's settings.</param>
internal sealed class GrpcChannel(Uri address, EtcdTls? tls, TimeSpan connectTimeout) : IDisposable
{
    /// <summary>Each connection has two threads. Beyond this number, calls wait for a free stream.</summary>
    private const int MaxConnections = 8;

    private readonly Lock gate = new();

    /// <summary>Includes every connection that is not retired, the oldest first. Unchanged once disposed.</summary>
    private readonly List<Http2Connection> connections = [];

    private bool disposed;

    public Uri Address => address;

    public EtcdTls? Tls => tls;

    /// <summary>Begins a call with one request and one response. Errors are reported in the reply.</summary>
    /// <param name="method">The method.</param>
    /// <param name="frame">The framed request.</param>
    /// <param name="token">The user's token, or null.</param>
    /// <param name="maxBytes">The limit of the response's message.</param>
    /// <param name="onEnd">Called once, on any thread, perhaps before this method returns. It must not block.</param>
    public Http2Call Call(string method, byte[] frame, string? token, int maxBytes, Action<GrpcReply> onEnd)
    {
        byte[]? body = null;
        Http2Call call = new(
            method,
            token,
            maxBytes,
            m => body = m,
            end => onEnd(AnswerCheck.Run(address, method, end, body))
        )
        {
            IsUnary = true,
        };
        call.Outgoing.Enqueue(frame);
        Begin(call);
        return call;
    }

    /// <summary>Makes a <see cref="Call"/>. The caller continues on the thread that reads, so must not block.</summary>
    public async Task<GrpcReply> CallAsync(
        string method,
        byte[] frame,
        string? token,
        int maxBytes,
        CancellationToken cancellationToken
    )
    {
        // Asynchronous continuations would wait for the pool.
        TaskCompletionSource<GrpcReply> ended = new(TaskCreationOptions.None);
        Http2Call call = Call(method, frame, token, maxBytes, ended.SetResult);
        CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(_ => call.Cancel(), null);
        GrpcReply reply = await ended.Task.ConfigureAwait(false);
        registration.Unregister();
        return reply;
    }

    /// <summary>Begins a call or a stream.</summary>
    public void Begin(Http2Call call)
    {
        lock (gate)
        {
            // The chosen connection may retire before it has taken the call.
            while (!disposed && call.Connection is null)
                Choose().Offer(call);
        }

        if (call.Connection is { } connection)
            connection.EnsureStarted();
        else
            call.End(GrpcReply.Broken(Http2Connection.WasClosed, sent: false));
    }

    /// <summary>Ends the streams. Unary calls go on until they end or are abandoned.</summary>
    public void Dispose()
    {
        lock (gate)
            disposed = true;
        connections.ForEach(static c => c.Retire());
    }

    /// <summary>Adds a connection when all streams are in use, since watches and renewals never free theirs.</summary>
    private Http2Connection Choose()
    {
        connections.RemoveAll(static c => c.IsRetired);
        if (connections.Find(static c => c.FreeStreams > 0) is { } free)
            return free;
        if (connections.Count == MaxConnections)
            return connections.MaxBy(static c => (c.MakesProgress, c.FreeStreams))!;
        connections.Add(new Http2Connection(address, tls, connectTimeout, connections.FirstOrDefault()));
        return connections[^1];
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
