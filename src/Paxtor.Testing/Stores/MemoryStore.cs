using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Testing.Stores;

/// <summary>
/// An in-memory coordination store with fault injection, for tests. It runs the embedded engine's state machine on any
/// event loop, without a cluster.
/// </summary>
/// <remarks>
/// Each instance is one node's connection to the store; <see cref="Connect"/> creates another. Use all members on the
/// loop. A request is executed and completed in a later work item, never inside the call.
/// </remarks>
[OnLoop]
internal sealed class MemoryStore : ICoordinationStore
{
    private readonly MemoryEngine engine;
    private readonly QuorumObservers observers = new();
    private readonly List<MemoryWatch> watches = [];
    private readonly List<PlannedFault> faults = [];
    private bool reachable = true;
    private bool disposed;

    /// <summary>Creates an empty store and its first node's connection.</summary>
    /// <param name="loop">The loop of the node.</param>
    /// <param name="limits">The request limits, or null for the defaults.</param>
    public MemoryStore(EventLoop loop, StoreLimits? limits = null)
        : this(new MemoryEngine(loop, limits ?? new StoreLimits())) { }

    private MemoryStore(MemoryEngine engine)
    {
        this.engine = engine;
        engine.Nodes.Add(this);
        observers.Set(engine.HasQuorum);
    }

    /// <inheritdoc/>
    public EventLoop Loop => engine.Loop;

    /// <inheritdoc/>
    public StoreLimits Limits => engine.Limits;

    /// <inheritdoc/>
    public bool HasQuorum => observers.HasQuorum;

    /// <summary>The revision of the store.</summary>
    public long Revision => engine.Machine.Revision;

    /// <summary>The number of leases.</summary>
    public int LeaseCount => engine.Machine.Leases.Count;

    /// <summary>The number of open watches of all nodes.</summary>
    public int WatchCount => engine.Machine.Watches.Count;

    /// <summary>
    /// Whether this node can reach the store. If false, its requests fail with <see cref="NoQuorumException"/>, its
    /// watches receive no events, and its leases remain until they expire.
    /// </summary>
    public bool IsReachable
    {
        get => reachable;
        set
        {
            reachable = value;
            ConnectionChanged();
        }
    }

    /// <summary>Whether the store has a quorum. If false, all requests fail and no lease expires.</summary>
    /// <remarks>When the quorum returns, each lease gets a full TTL, as after an election.</remarks>
    public bool StoreHasQuorum
    {
        get => engine.HasQuorum;
        set => engine.SetQuorum(value);
    }

    /// <summary>Creates another node's connection to the same store, on the same loop.</summary>
    public MemoryStore Connect() => new(engine);

    /// <summary>
    /// Injects a fault into this node's next write request, not counting lease renewals. Repeated calls queue one fault
    /// each, in order.
    /// </summary>
    /// <param name="fault">The fault.</param>
    /// <param name="when">Selects the transaction that gets the fault. Null for any request.</param>
    public void FailNext(StoreFault fault, Predicate<Transaction>? when = null) =>
        faults.Add(new PlannedFault(fault, when));

    /// <summary>
    /// Executes the requests of all nodes that <see cref="StoreFault.RequestLate"/> held back, in their original order.
    /// </summary>
    /// <returns>The number of requests executed.</returns>
    public int DeliverLate() => engine.DeliverLate();

    /// <summary>
    /// Discards the change history. Watches that start at a past revision fail with <see cref="CompactedException"/>.
    /// </summary>
    public void CompactHistory() => engine.Machine.CompactHistory(Revision);

    /// <inheritdoc/>
    public IDisposable ObserveQuorum(Action<bool> observer)
    {
        Loop.AssertCurrent();
        return observers.Add(observer);
    }

    /// <inheritdoc/>
    public ValueTask<TransactionResult> CommitAsync(Transaction transaction)
    {
        ProtoWriter writer = new();
        StoreCodec.WriteTransaction(writer, transaction);
        return Send(writer, StoreCodec.ReadTransactionResult, transaction.IsReadOnly ? null : TakeFault(transaction));
    }

    /// <inheritdoc/>
    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive)
    {
        ProtoWriter writer = new();
        StoreCodec.WriteGrantLease(writer, lease, timeToLive);
        return Send(writer, StoreCodec.ReadLeaseResult, TakeFault(null));
    }

    /// <inheritdoc/>
    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease)
    {
        ProtoWriter writer = new();
        StoreCodec.WriteKeepAlive(writer, lease);
        return Send(writer, StoreCodec.ReadLeaseResult, fault: null);
    }

    /// <inheritdoc/>
    public async ValueTask RevokeLeaseAsync(LeaseId lease)
    {
        ProtoWriter writer = new();
        StoreCodec.WriteRevokeLease(writer, lease);
        await Send(writer, StoreCodec.ReadLeaseResult, TakeFault(null));
    }

    /// <inheritdoc/>
    public IWatch Watch(WatchRequest request, IWatchObserver observer)
    {
        AssertUsable();
        MemoryWatch watch = new(this, engine.Machine.Watches, request, observer);
        watches.Add(watch);
        Loop.Post(static w => w.Begin(), watch);
        return watch;
    }

    /// <summary>Closes this node's watches and disconnects it. Its leases remain until they expire.</summary>
    public ValueTask DisposeAsync()
    {
        Loop.AssertCurrent();
        disposed = true;
        foreach (MemoryWatch watch in watches.ToArray())
            watch.Dispose();
        engine.Remove(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>Called when this node may have gained or lost the quorum.</summary>
    internal void ConnectionChanged()
    {
        Loop.AssertCurrent();
        observers.Set(engine.HasQuorum && reachable);
        if (!HasQuorum)
            return;
        foreach (MemoryWatch watch in watches.ToArray())
            watch.Resume();
    }

    /// <summary>Removes a watch that has ended.</summary>
    internal void Forget(MemoryWatch watch) => watches.Remove(watch);

    private ValueTask<T> Send<T>(ProtoWriter request, Reader<T> read, PlannedFault? fault)
    {
        AssertUsable();
        MemoryCall<T> call = new(this, engine, request.Written.ToArray(), read, fault?.Fault);
        Loop.Post(static c => c.Arrive(), call);
        return call.Task;
    }

    private PlannedFault? TakeFault(Transaction? transaction)
    {
        int at = faults.FindIndex(f => f.When is null || (transaction is not null && f.When(transaction)));
        if (at < 0)
            return null;
        PlannedFault fault = faults[at];
        faults.RemoveAt(at);
        return fault;
    }

    private void AssertUsable()
    {
        Loop.AssertCurrent();
        ObjectDisposedException.ThrowIf(disposed, this);
    }

    private sealed record PlannedFault(StoreFault Fault, Predicate<Transaction>? When);
}

/// <summary>Reads a response. Throws if the response is an error.</summary>
internal delegate T Reader<out T>(ReadOnlySpan<byte> response);

/// <summary>A request on its way to a <see cref="MemoryEngine"/>.</summary>
[OnLoop]
internal sealed class MemoryCall<T>(
    MemoryStore node,
    MemoryEngine engine,
    byte[] request,
    Reader<T> read,
    StoreFault? fault
)
{
    private readonly LoopCompletion<T> completion = new(engine.Loop);

    public ValueTask<T> Task => completion.Task;

    /// <summary>The request arrives, unless it is lost.</summary>
    public void Arrive()
    {
        if (engine.Refuse(request) is { } refusal)
        {
            completion.TrySetException(refusal);
            return;
        }

        if (!node.HasQuorum || fault == StoreFault.Refused)
        {
            completion.TrySetException(new NoQuorumException("There is no quorum; the request was not sent."));
            return;
        }

        if (fault is null)
        {
            Answer();
            return;
        }

        if (fault == StoreFault.AnswerLost)
            engine.Execute(request);
        else if (fault == StoreFault.RequestLate)
            engine.Late.Enqueue(request);
        completion.TrySetException(new OutcomeUnknownException("No response arrived in time."));
    }

    private void Answer()
    {
        ProtoWriter response = engine.Execute(request);
        try
        {
            completion.TrySetResult(read(response.Written));
        }
        catch (StoreException e)
        {
            completion.TrySetException(e);
        }
    }
}
