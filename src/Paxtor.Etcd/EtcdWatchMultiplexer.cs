using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd;

/// <summary>
/// Runs all watches of this store on one stream to the member that serves. When another member takes over, the watches
/// resume there from their next revisions.
/// </summary>
/// <remarks>
/// The revision in the header of a response does not show how far a watch is. While the watch catches up, etcd sends
/// the present revision with each part of the past. So observers are notified up to the revision of the last change.
/// That revision is complete, since the watch does not ask for fragments.
/// </remarks>
[OnLoop]
internal sealed partial class EtcdWatchMultiplexer : IGrpcStreamHandler
{
    /// <summary>The limit of watches.</summary>
    public const int MaxWatches = 65_536;

    /// <summary>The limit of a message. A watch that catches up gets up to 1,000 revisions in one.</summary>
    private const int MaxMessageBytes = 256 << 20;

    private static readonly TimeSpan PauseAfterLoss = TimeSpan.FromMilliseconds(100);

    private readonly EventLoop loop;
    private readonly EndpointSet endpoints;
    private readonly ContinuityGuard guard;
    private readonly StoreLimits limits;
    private readonly WatchCodec codec;
    private readonly ILogger logger;
    private readonly Dictionary<long, EtcdWatch> watches = [];

    /// <summary>The watches that the stream was asked to create and has not confirmed.</summary>
    private readonly Queue<long> creating = [];

    private readonly LoopTimer pauseTimer;
    private GrpcStream? stream;
    private EtcdEndpoint? endpoint;
    private long lastId;

    private bool pauses;
    private bool closed;

    public EtcdWatchMultiplexer(
        EventLoop loop,
        EndpointSet endpoints,
        ContinuityGuard guard,
        StoreLimits limits,
        WatchCodec codec,
        ILogger logger
    )
    {
        this.loop = loop;
        this.endpoints = endpoints;
        this.guard = guard;
        this.limits = limits;
        this.codec = codec;
        this.logger = logger;
        pauseTimer = loop.CreateTimer(static s => ((EtcdWatchMultiplexer)s!).OnPauseEnd(), this);
    }

    /// <summary>Begins a watch. Its observer is never called before this method returns.</summary>
    public IWatch Begin(WatchRequest request, IWatchObserver observer)
    {
        EtcdWatch watch = new(this, ++lastId, request, observer);
        string? refusal =
            closed ? "The store is closed."
            : watches.Count >= MaxWatches
                ? $"The limit of {MaxWatches} watches has been reached. Close one before you open another."
            : StoreRequestValidator.Validate(request.Range, limits);
        watches.Add(watch.Id, watch);
        if (refusal is not null)
        {
            loop.Post(
                static s => s.Multiplexer.Refuse(s.Watch, s.Refusal),
                (Multiplexer: this, Watch: watch, Refusal: refusal)
            );
            return watch;
        }

        if (stream is not null)
            SendCreate(watch);
        else
            Open();
        return watch;
    }

    /// <summary>Ends a watch. Its observer is not called any more.</summary>
    public void End(EtcdWatch watch)
    {
        loop.AssertCurrent();
        if (watches.Remove(watch.Id))
            stream?.Send(codec.WriteCancel(watch.Id));
    }

    /// <summary>Ends all watches as compacted, so that their observers read again: etcd has another history.</summary>
    public void Invalidate()
    {
        stream?.Close();
        stream = null;
        foreach (EtcdWatch watch in watches.Values.ToArray())
        {
            if (watches.Remove(watch.Id))
                watch.Observer.OnEnded(new CompactedException(watch.Next, watch.Next));
        }
    }

    /// <summary>Moves the watches to the member that serves.</summary>
    public void OnReady()
    {
        if (stream is not null && endpoint != endpoints.Ready)
        {
            stream.Close();
            stream = null;
        }

        Open();
    }

    /// <summary>Ends all watches.</summary>
    public void Close()
    {
        closed = true;
        pauseTimer.Dispose();
        stream?.Close();
        stream = null;
        watches.Clear();
    }

    public void OnMessage(GrpcStream from, byte[] message)
    {
        if (from != stream)
            return;
        WatchAnswer answer;
        try
        {
            answer = codec.Read(message, id =>
                watches.TryGetValue(id, out EtcdWatch? of) && !KeySpace.IsEmpty(of.Range) ? of.Next : long.MaxValue
            );
            if (
                answer.WatchId > lastId
                || answer.Events.Exists(e => !watches[answer.WatchId].Range.Contains(e.Item.Key.Span))
            )
                throw new InvalidDataException("it sent a message that no watch has asked for");
        }
        catch (Exception e) when (e is WireFormatException or InvalidDataException)
        {
            from.Close();
            OnEnded(from, GrpcReply.Broken(e.Message, sent: true));
            return;
        }

        if (!guard.Admit(endpoint!.Address, answer.Header))
            return;
        guard.Reach(answer.Header.Revision);

        // etcd confirms or refuses the creations in their order. A refusal may not name its watch.
        long id = answer.WatchId;
        if (answer.IsCreated && creating.TryDequeue(out long asked))
            id = asked;
        if (id != answer.WatchId && !answer.IsCanceled)
        {
            // A proxy has taken the place of the member since it was checked.
            endpoint.IsMember = false;
            from.Close();
            OnEnded(from, GrpcReply.Broken(ProxyCheck.Refusal, sent: true));
            return;
        }

        if (!watches.TryGetValue(id, out EtcdWatch? watch))
            return;
        if (answer.IsCanceled)
            OnCanceled(watch, answer);
        else if (answer.Events.Count > 0)
            Notify(watch, answer.Events, answer.Events[^1].Item.ModRevision);
        else if (answer.IsCreated)
            watch.WasDenied = false;
        else if (!answer.HasEvents && answer.Header.Revision >= watch.Next)
            Notify(watch, answer.Events, answer.Header.Revision);
    }

    public void OnEnded(GrpcStream from, GrpcReply reason)
    {
        if (from != stream)
            return;
        stream = null;
        LogLost(logger, endpoint!.Address, reason.Message);
        if (EtcdErrors.Of(reason) == CallVerdict.NotAuthenticated)
            endpoints.ForgetToken(from.Token);

        // The pause protects a member that ends each stream at once.
        pauses = true;
        pauseTimer.Arm(PauseAfterLoss);
        endpoints.Suspect(endpoint, reason.Message);
    }

    private static void Notify(EtcdWatch watch, List<WatchEvent> events, long revision)
    {
        watch.Next = revision + 1;
        watch.Observer.OnEvents(events, revision);
    }

    private void OnPauseEnd()
    {
        pauses = false;
        Open();
    }

    private void Open()
    {
        if (stream is not null || pauses || closed || watches.Count == 0 || endpoints.Ready is not { } ready)
            return;
        endpoint = ready;
        creating.Clear();
        stream = new GrpcStream(loop, ready.Channel, GrpcMethod.Watch, endpoints.Token, MaxMessageBytes, this);
        foreach (EtcdWatch watch in watches.Values)
            SendCreate(watch);
    }

    /// <summary>
    /// Asks etcd to create a watch, from one revision earlier than needed if the first one is reached already.
    /// </summary>
    /// <remarks>
    /// etcd accepts a watch from exactly the compacted revision, although it may have forgotten a deletion there. It
    /// refuses the revision before. The additional events are left out when they come. A revision that is not reached
    /// cannot be compacted, so it is requested as it is: etcd serves watches of the future at once, but those of the
    /// past only every 100 ms.
    /// </remarks>
    private void SendCreate(EtcdWatch watch)
    {
        long from = watch.Next <= guard.Revision ? Math.Max(1, watch.Next - 1) : watch.Next;
        creating.Enqueue(watch.Id);
        stream!.Send(codec.WriteCreate(watch.Id, watch.Range, from));
    }

    private void OnCanceled(EtcdWatch watch, WatchAnswer answer)
    {
        if (answer.CompactRevision > 0)
        {
            watches.Remove(watch.Id);
            watch.Observer.OnEnded(new CompactedException(watch.Next, answer.CompactRevision));
            return;
        }

        bool isDenied = EtcdDenials.IsDenial(answer.CancelReason);
        if (isDenied && watch.WasDenied)
        {
            watches.Remove(watch.Id);
            watch.Observer.OnEnded(endpoints.Denials.OfRequest());
            return;
        }

        // An old token may be the cause. So try again with a new one before the watch ends.
        GrpcStream lost = stream!;
        watch.WasDenied = isDenied && lost.Token == endpoints.Token;
        lost.Close();
        if (isDenied)
            endpoints.ForgetToken(lost.Token);
        OnEnded(lost, GrpcReply.Broken($"etcd cancelled a watch: {answer.CancelReason}", sent: true));
    }

    private void Refuse(EtcdWatch watch, string refusal)
    {
        if (watches.Remove(watch.Id))
            watch.Observer.OnEnded(new InvalidStoreRequestException(refusal));
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The watch stream to {Endpoint} was closed: {Reason}")]
    private static partial void LogLost(ILogger logger, Uri endpoint, string reason);
}

/// <summary>A watch on the multiplexer's stream.</summary>
internal sealed class EtcdWatch(
    EtcdWatchMultiplexer multiplexer,
    long id,
    WatchRequest request,
    IWatchObserver observer
) : IWatch
{
    /// <summary>The watch's number on the stream. It is never used again.</summary>
    public long Id => id;

    public KeyRange Range => request.Range;

    public IWatchObserver Observer => observer;

    /// <summary>The first revision that the observer was not notified of.</summary>
    public long Next { get; set; } = request.FromRevision;

    /// <summary>Whether etcd refused the watch once for lack of permission. An old token may be the cause.</summary>
    public bool WasDenied { get; set; }

    public void Dispose() => multiplexer.End(this);
}
