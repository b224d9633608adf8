using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>A request that waits for a leader.</summary>
/// <param name="Origin">The origin of the request.</param>
/// <param name="Operation">The operation.</param>
/// <param name="Request">A copy of the <c>StoreRequest</c>.</param>
/// <param name="HoldUntil">The timestamp at which it is answered with "no quorum".</param>
internal readonly record struct HeldRequest(
    RequestOrigin Origin,
    RequestOperation Operation,
    byte[] Request,
    long HoldUntil
);

/// <summary>
/// Holds requests while there is no leader. So a change of leader does not cause an error for every caller.
/// </summary>
internal sealed class RequestsAwaitingLeader(Responder responder)
{
    private List<HeldRequest> held = [];
    private List<HeldRequest> spare = [];

    /// <summary>The number of requests.</summary>
    public int Count => held.Count;

    /// <summary>The size of the requests in bytes.</summary>
    public long Bytes { get; private set; }

    public void Add(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request, long deadline) =>
        PutBack(new HeldRequest(origin, operation, request.ToArray(), deadline));

    /// <summary>Routes each request once. If there is still no leader, it is held again.</summary>
    public void Drain(RequestRouter router)
    {
        if (held.Count == 0)
            return;
        (held, spare) = (spare, held);
        Bytes = 0;
        foreach (HeldRequest request in spare)
        {
            if (request.Origin.IsWaiting)
                router.RouteHeld(request);
        }

        spare.Clear();
    }

    /// <summary>Holds a request again, because there is still no leader.</summary>
    public void PutBack(in HeldRequest request)
    {
        held.Add(request);
        Bytes += request.Request.Length;
    }

    /// <summary>Answers overdue requests.</summary>
    public void Sweep(long now)
    {
        for (int i = held.Count - 1; i >= 0; i--)
        {
            HeldRequest request = held[i];
            if (request.Origin.IsWaiting && request.HoldUntil > now)
                continue;
            responder.Answer(request.Origin, ResponseStatus.NoQuorum, "There is no leader with a quorum.");
            Bytes -= request.Request.Length;
            held[i] = held[^1];
            held.RemoveAt(held.Count - 1);
        }
    }

    /// <summary>Answers all requests, because this voter is stopping.</summary>
    public void FailAll(string message)
    {
        foreach (HeldRequest request in held)
            responder.Answer(request.Origin, ResponseStatus.NoQuorum, message);
        held.Clear();
        Bytes = 0;
    }
}
