using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd;

/// <summary>Keeps etcd's grpc-proxy from serving. A proxy shows itself by giving watches ids of its own.</summary>
/// <remarks>
/// The proxy does not forward keep-alives. It renews the lease on its own schedule, and answers with the next response
/// that it gets, perhaps to a renewal from before the request. The node would count the TTL from too late a time, and
/// hold a lock that has expired. The proxy also merges watches by the revision in the header, which runs ahead of a
/// watch that catches up, so events can be lost.
/// </remarks>
internal sealed class ProxyCheck(EventLoop loop, WatchCodec codec)
{
    /// <summary>The failure of an endpoint that is a proxy.</summary>
    public const string Refusal =
        "it is a grpc-proxy, through which leases and watches are not safe; list the client URLs of etcd's members "
        + "instead";

    /// <summary>The proxy gives the first watch of a stream the id 0.</summary>
    private const long WatchId = 1;

    private const int MaxAnswerBytes = 1 << 16;

    /// <summary>Creates a watch while a probe is under way. On the loop.</summary>
    /// <param name="endpoint">The endpoint. Its <see cref="EtcdEndpoint.IsMember"/> is set if it passes.</param>
    /// <param name="probe">The call of the probe.</param>
    /// <param name="token">The user's token, or null.</param>
    /// <param name="cancellationToken">Abandons the check. Must be cancelled on the loop.</param>
    /// <returns>The reply to the probe, or a broken one if the endpoint must not serve.</returns>
    public async Task<GrpcReply> RunAsync(
        EtcdEndpoint endpoint,
        Task<GrpcReply> probe,
        string? token,
        CancellationToken cancellationToken
    )
    {
        Attempt attempt = new(endpoint, codec);
        GrpcStream stream = new(loop, endpoint.Channel, GrpcMethod.Watch, token, MaxAnswerBytes, attempt);
        stream.Send(codec.WriteCreate(WatchId, KeyRange.Single(TokenKeys.FloorName), fromRevision: 0));
        CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
            _ => attempt.End(stream, "it did not respond in time"),
            null
        );
        string? failure = await attempt.Failure.ConfigureAwait(false);
        registration.Unregister();
        GrpcReply reply = await probe.ConfigureAwait(false);
        return failure == Refusal || (failure is not null && reply.IsOk)
            ? GrpcReply.Broken(failure, sent: true)
            : reply;
    }

    private sealed class Attempt(EtcdEndpoint endpoint, WatchCodec codec) : IGrpcStreamHandler
    {
        // Asynchronous continuations would wait for a starved pool.
        private readonly TaskCompletionSource<string?> failure = new(TaskCreationOptions.None);

        public Task<string?> Failure => failure.Task;

        public void End(GrpcStream stream, string? why)
        {
            stream.Close();
            failure.TrySetResult(why);
        }

        public void OnMessage(GrpcStream stream, byte[] message)
        {
            try
            {
                // A denied watch proves nothing. Then the calls report the denial, and the next probe checks again.
                WatchAnswer answer = codec.Read(message, static _ => long.MaxValue);
                endpoint.IsMember = answer.WatchId == WatchId;
                End(stream, endpoint.IsMember || answer.IsCanceled ? null : Refusal);
            }
            catch (WireFormatException e)
            {
                End(stream, $"its response is malformed: {e.Message}");
            }
        }

        public void OnEnded(GrpcStream stream, GrpcReply reason) =>
            End(stream, $"it serves reads but no watches, as a grpc-proxy may: {reason.Message}");
    }
}
