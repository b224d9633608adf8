using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Logs important changes and denied requests, with the node that made them. The voter that got the request from the
/// client logs it, after the answer.
/// </summary>
/// <remarks>
/// With a shared secret, a node chooses the name in these lines itself; only a certificate proves it. The text after
/// "reports:", including the user's name, is the claim of the reporting node. A request that a node rejects because of
/// its own credential is logged only if the node reports it, as it does for an operator's action.
/// </remarks>
internal sealed partial class AuditTrail(ILogger log, TimeProvider clock)
{
    /// <summary>The minimum time between two log lines about denied requests of a node.</summary>
    private readonly long denialPause = clock.ToTimestamp(TimeSpan.FromSeconds(10));

    /// <summary>Logs a request after its answer, also if the client no longer waits.</summary>
    public void End(in RequestOrigin origin, ResponseStatus status, string? message, ReadOnlySpan<byte> payload)
    {
        if (origin.Client is not { } client)
            return;
        if (status == ResponseStatus.Denied)
            Denied(origin, message);
        else if (client.Change is { } change && status == ResponseStatus.Unknown)
            LogUnknown(
                log,
                client.Name,
                client.Access.ToString(),
                origin.Connection!.Place,
                change.Then ?? change.Else!
            );
        else if (
            client.Change is { } known
            && status == ResponseStatus.Ok
            && Held(payload) is { } held
            && (held ? known.Then : known.Else) is { } done
        )
            LogDone(log, client.Name, client.Access.ToString(), origin.Connection!.Place, done);
    }

    /// <summary>Logs a denied request, at a limited rate: a client may repeat it as fast as it can.</summary>
    private void Denied(in RequestOrigin origin, string? reason)
    {
        PeerConnection peer = origin.Connection!;
        if (peer.VoterId != 0 && origin.IsForwarded)
            return;
        peer.Denials++;
        if (clock.GetTimestamp() < peer.NextDenialLog)
            return;
        LogDenied(log, reason ?? "", peer.Denials);
        peer.Denials = 0;
        peer.NextDenialLog = clock.GetTimestamp() + denialPause;
    }

    /// <summary>Whether the conditions of a transaction held; null when the response is an error.</summary>
    private static bool? Held(ReadOnlySpan<byte> response) =>
        StoreResponseProto.Read(response) is { HasTransaction: true } answer
            ? TransactionResultProto.Read(answer.Transaction).Succeeded
            : null;

    /// <summary>Logs that the voters have formed a new cluster.</summary>
    [LoggerMessage(
        EventId = 253,
        Level = LogLevel.Information,
        Message = "The voters {Voters} bootstrapped cluster {ClusterId}."
    )]
    public static partial void LogFounded(ILogger log, string clusterId, string voters);

    [LoggerMessage(EventId = 250, Level = LogLevel.Information, Message = "{Node} ({Role}, from {Remote}) {Change}.")]
    private static partial void LogDone(ILogger log, string node, string role, string remote, string change);

    [LoggerMessage(
        EventId = 251,
        Level = LogLevel.Warning,
        Message = "{Node} ({Role}, from {Remote}) {Change}, but the outcome is unknown."
    )]
    private static partial void LogUnknown(ILogger log, string node, string role, string remote, string change);

    [LoggerMessage(
        EventId = 252,
        Level = LogLevel.Warning,
        Message = "Denied: {Reason} {Count} requests from that node were denied since the last such message."
    )]
    private static partial void LogDenied(ILogger log, string reason, long count);
}
