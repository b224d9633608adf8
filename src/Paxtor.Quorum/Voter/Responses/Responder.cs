using Paxtor.Quorum.Access;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Telemetry;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>Counts the unanswered requests, and answers each exactly once.</summary>
internal sealed class Responder(QuorumVoterOptions options, Outbox outbox, AuditTrail audit)
{
    private int inFlight;

    /// <summary>The number of unanswered requests of all connections.</summary>
    public int InFlight => inFlight;

    /// <summary>Counts a request. Returns false if a limit is reached.</summary>
    public bool TryTake(PeerConnection connection)
    {
        int limit = options.MaxRequestsPerConnection * (connection.VoterId != 0 ? 10 : 1);
        if (connection.RequestsInFlight >= limit || inFlight >= options.MaxRequests)
            return false;
        connection.RequestsInFlight++;
        inFlight++;
        QuorumMetrics.PendingRequests.Add(1);
        return true;
    }

    /// <summary>Answers a request. Does nothing if its connection is lost, or if it has none.</summary>
    public void Answer(
        in RequestOrigin origin,
        ResponseStatus status,
        string? message,
        ReadOnlySpan<byte> payload = default
    )
    {
        origin.Trace?.End(status, message);
        audit.End(origin, status, message, payload);
        if (!origin.IsWaiting)
            return;
        PeerConnection to = origin.Connection!;
        if (--to.RequestsInFlight < 0 || --inFlight < 0)
            throw new InvalidOperationException("A request was answered twice.");
        QuorumMetrics.PendingRequests.Add(-1);
        outbox.Answer(to, origin.Id, status, message, payload);
    }

    /// <summary>Tells the client of a request that it stands in the log. The answer comes later.</summary>
    public void TellOrder(in RequestOrigin origin)
    {
        if (origin.IsWaiting)
            outbox.Answer(origin.Connection!, origin.Id, ResponseStatus.Ordered, message: null, default);
    }

    /// <summary>Drops the requests of a lost connection.</summary>
    public void Forget(PeerConnection connection)
    {
        QuorumMetrics.PendingRequests.Add(-connection.RequestsInFlight);
        inFlight -= connection.RequestsInFlight;
        connection.RequestsInFlight = 0;
        connection.Epoch++;
    }
}

/// <summary>The origin of a request, and the deadline of its answer.</summary>
/// <param name="Connection">
/// The connection of the request. Null for the voter's own commands, and for requests that are already answered.
/// </param>
/// <param name="Epoch">The <see cref="PeerConnection.Epoch"/> of the request.</param>
/// <param name="Id">The id that the client gave the request.</param>
/// <param name="Deadline">The timestamp of its time-out. It is answered soon after that.</param>
/// <param name="IsForwarded">Whether another voter forwarded it. Then it is not forwarded again.</param>
/// <param name="Trace">Its trace. Null for nearly all requests.</param>
/// <param name="Client">The client, if the request must be checked or logged; otherwise null.</param>
internal readonly record struct RequestOrigin(
    PeerConnection? Connection,
    int Epoch,
    ulong Id,
    long Deadline,
    bool IsForwarded,
    RequestTrace? Trace = null,
    RequestClient? Client = null
)
{
    /// <summary>Whether the client wants to hear <see cref="ResponseStatus.Ordered"/>.</summary>
    public bool TellOrder { get; init; }

    /// <summary>Whether it may wait for other requests, to share their write to the disk.</summary>
    public bool MayWait { get; init; }

    /// <summary>Whether its connection still waits for the answer.</summary>
    public bool IsWaiting => Connection is not null && Connection.Epoch == Epoch;
}
