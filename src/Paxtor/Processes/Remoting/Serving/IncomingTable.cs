namespace Paxtor.Processes;

/// <summary>
/// A request of another node that it can cancel: a call whose handler takes a token, a stream, or a start.
/// </summary>
internal interface IIncomingRequest
{
    /// <summary>Called once, on the loop, when the request is cancelled or the connection is lost.</summary>
    void OnCancelled();

    /// <summary>Called on the loop when the stream may send more items.</summary>
    /// <remarks>Only a stream needs credit: other requests have one reply.</remarks>
    void OnCredit(uint count) { }
}

/// <summary>
/// The requests of another node that it can cancel, by the ids that it gave them. They are added and cancelled on the
/// loop, and removed on any thread.
/// </summary>
internal sealed class IncomingTable
{
    private readonly Lock gate = new();
    private readonly Dictionary<RequestId, IIncomingRequest> requests = [];

    public int Count
    {
        get
        {
            lock (gate)
                return requests.Count;
        }
    }

    /// <summary>Adds a request. Throws when the other node uses the id twice.</summary>
    public void Add(RequestId id, IIncomingRequest request)
    {
        lock (gate)
        {
            if (!requests.TryAdd(id, request))
                throw new Foundation.Wire.WireFormatException("a request reuses the number of a pending request");
        }
    }

    public void Remove(RequestId id)
    {
        lock (gate)
            requests.Remove(id);
    }

    public IIncomingRequest? Find(RequestId id)
    {
        lock (gate)
            return requests.GetValueOrDefault(id);
    }

    public void Cancel(RequestId id)
    {
        IIncomingRequest? request;
        lock (gate)
            requests.Remove(id, out request);
        request?.OnCancelled();
    }

    /// <summary>Cancels all requests, because the connection is lost.</summary>
    public void Close()
    {
        IIncomingRequest[] all;
        lock (gate)
        {
            all = [.. requests.OrderBy(static r => r.Key.Index).Select(static r => r.Value)];
            requests.Clear();
        }

        foreach (IIncomingRequest request in all)
            request.OnCancelled();
    }
}
