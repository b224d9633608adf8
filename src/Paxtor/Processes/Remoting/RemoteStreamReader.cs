using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// An enumeration of a stream from another node. It requests the stream when the first item is asked for, and allows
/// more items as they are read. It cancels the stream when the enumeration ends early.
/// </summary>
internal sealed class RemoteStreamReader<TRequest, TItem> : IAsyncEnumerator<TItem>, IOutgoingRequest
    where TRequest : struct, IProcessRequest<TRequest>
{
    private static readonly bool IsPlain = LoopDecodableTypes.Is(typeof(TItem));

    private readonly Lock gate = new();
    private readonly Queue<StreamItem> items = new();
    private readonly Remoting remoting;
    private readonly RemoteTarget target;
    private readonly ContractMethod method;
    private readonly TRequest request;
    private readonly CancellationTokenSource? both;
    private readonly CancellationToken cancellation;
    private readonly NextItem next;
    private RequestId id;
    private long epoch;
    private bool begun;
    private bool placed;
    private bool ended;
    private bool waiting;
    private int taken;
    private Exception? error;

    public RemoteStreamReader(
        Remoting remoting,
        RemoteTarget target,
        ContractMethod method,
        in TRequest request,
        CancellationToken ofCall,
        CancellationToken ofEnumeration
    )
    {
        this.remoting = remoting;
        this.target = target;
        this.method = method;
        this.request = request;
        if (ofCall.CanBeCanceled && ofEnumeration.CanBeCanceled && ofCall != ofEnumeration)
            both = CancellationTokenSource.CreateLinkedTokenSource(ofCall, ofEnumeration);
        cancellation = both?.Token ?? (ofCall.CanBeCanceled ? ofCall : ofEnumeration);
        next = new NextItem(this);
    }

    public TItem Current { get; private set; } = default!;

    public RequestId Id => id;

    public NodeLink Link => target.Link;

    public long Epoch => Volatile.Read(ref epoch);

    public long Position { get; private set; }

    public bool IsWanted => !Volatile.Read(ref ended);

    public ValueTask<bool> MoveNextAsync()
    {
        if (cancellation.IsCancellationRequested)
        {
            Leave();
            return ValueTask.FromCanceled<bool>(cancellation);
        }

        if (!begun)
        {
            begun = true;
            try
            {
                Begin();
            }
            catch (PaxtorException e)
            {
                return ValueTask.FromException<bool>(e);
            }
        }

        lock (gate)
        {
            if (items.Count == 0 && !ended)
            {
                if (waiting)
                    throw new InvalidOperationException(
                        "The next item of a stream was requested while the previous request was still pending."
                    );
                waiting = true;
                return next.Wait(target.TimeoutStamps, cancellation);
            }
        }

        try
        {
            return new ValueTask<bool>(TakeNext());
        }
        catch (PaxtorException e)
        {
            return ValueTask.FromException<bool>(e);
        }
    }

    public ValueTask DisposeAsync()
    {
        Leave();
        both?.Dispose();
        return ValueTask.CompletedTask;
    }

    public void OnSent(long onEpoch, long position)
    {
        Position = position;
        Volatile.Write(ref epoch, onEpoch);
    }

    public void OnUnsent(Exception reason) => End(reason);

    public void OnLost(NodeUnreachableException? unread)
    {
        if (Epoch != 0)
            End(unread ?? (Exception)new CallInterruptedException(target.PidOrNode, ExitReason.NoConnection));
    }

    public void OnReply(in ReplyFrame reply) =>
        End(reply.Status == ReplyStatus.Ok ? null : ReplyErrors.Of(reply, remoting, target, method));

    public void OnItem(in ItemFrame item)
    {
        // Short values of plain types are read here. Others may run code of the application or take long, so the thread
        // that enumerates reads them.
        StreamItem read;
        int credits = StreamWindow.CreditsOf(target.Link, item.Payload.Length);
        try
        {
            read =
                IsPlain && item.Payload.Length <= LoopDecodableTypes.MostBytes
                    ? new StreamItem(Read(item.Payload), null, credits)
                    : new StreamItem(default!, item.Payload.ToArray(), credits);
        }
        catch (WireFormatException e)
        {
            End(ReplyErrors.Unreadable(method, typeof(TItem), target.PidOrNode, e));
            return;
        }

        bool wake;
        lock (gate)
        {
            if (ended)
                return;
            if (items.Count >= StreamWindow.Items)
                throw new WireFormatException("a stream sent more items than were allowed");
            items.Enqueue(read);
            wake = waiting;
            waiting = false;
        }

        if (wake)
            next.TrySetResult(true);
    }

    private void Begin()
    {
        if (!remoting.Requests.TryAdd(this, out id))
            throw new LimitReachedException(
                $"This node has reached its limit of {remoting.Options.MaxRequests} pending requests to other nodes."
            );
        placed = true;
        id = new RequestId(id.Index, id.Version + 1);
        ProtoWriter writer = FrameWriter.Take();
        SendOutcome outcome;
        try
        {
            target.Write(writer, ProcessFrameKind.Stream, id, method, StreamWindow.Items, request);
            outcome = target.Link.Send(writer.Written, FrameUrgency.MayWait, target.Incarnation, this);
        }
#pragma warning disable CA1031 // The consumer gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            End(
                e is PaxtorException
                    ? e
                    : new ContractException($"The arguments of {method} cannot be serialized: {e.Message}", e)
            );
            return;
        }

        if (outcome is not (SendOutcome.Sent or SendOutcome.Waits))
            End(target.Link.Failure(outcome, writer.Length));
        FrameWriter.Return(writer);
    }

    /// <summary>Takes the next item or the end of the stream. On the thread that enumerates.</summary>
    private bool TakeNext()
    {
        StreamItem item;
        int grant = 0;
        bool hasItem;
        lock (gate)
        {
            hasItem = items.TryDequeue(out item);
            if (!hasItem && !ended)
                throw new InvalidOperationException("A stream was woken without an item.");
            taken += item.Credits;
            if (taken >= StreamWindow.Grant && !ended)
                (grant, taken) = (taken, 0);
        }

        if (!hasItem)
        {
            // Like an iterator, a stream throws once and is complete afterwards.
            if (Interlocked.Exchange(ref error, null) is { } failed)
                System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(ExceptionChain.Open(failed));
            return false;
        }

        if (grant > 0)
        {
            ProtoWriter writer = FrameWriter.Take();
            new CreditFrame(id.Index, id.Version, (uint)grant).Write(writer);
            target.Link.SendOnConnection(writer.Written, Epoch);
            FrameWriter.Return(writer);
        }

        if (item.Bytes is null)
        {
            Current = item.Value;
            return true;
        }

        try
        {
            Current = Read(item.Bytes);
        }
#pragma warning disable CA1031 // The application's serializer may throw anything. The consumer gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Leave();
            throw ReplyErrors.Unreadable(method, typeof(TItem), target.PidOrNode, e);
        }

        return true;
    }

    private TItem Read(ReadOnlySpan<byte> bytes)
    {
        PayloadReader reader = new(bytes, remoting.Serializer);
        TItem? item = default;
        while (reader.Next(out int field))
        {
            if (field == 1)
                item = reader.Read<TItem>();
            else
                reader.Skip();
        }

        return item!;
    }

    /// <summary>Ends the stream, or notes that it never began. Items that have arrived can still be read.</summary>
    private void End(Exception? reason)
    {
        bool wake;
        lock (gate)
        {
            if (ended)
                return;
            error = reason;
            Volatile.Write(ref ended, true);
            wake = waiting;
            waiting = false;
        }

        if (wake)
            next.TrySetResult(true);
        remoting.Loop.Post(new Left(this));
    }

    /// <summary>Cancels the stream, because no more items are needed. Thread-safe.</summary>
    private void Leave()
    {
        lock (gate)
        {
            if (ended || !begun)
                return;
            Volatile.Write(ref ended, true);
            items.Clear();
        }

        remoting.Loop.Post(new Left(this));
    }

    private readonly record struct StreamItem(TItem Value, byte[]? Bytes, int Credits);

    /// <summary>
    /// Releases the slot, and cancels the stream at the other node. If the stream has ended there, the cancellation
    /// does nothing.
    /// </summary>
    private sealed class Left(RemoteStreamReader<TRequest, TItem> reader) : LoopItem
    {
        public override void Run()
        {
            long sentOn = reader.Epoch;
            reader.epoch = 0;
            if (sentOn != 0)
                reader.remoting.SendCancel(reader.target.Link, sentOn, reader.id);
            if (!reader.placed)
                return;
            reader.placed = false;
            reader.remoting.Requests.Remove(reader.id);
        }
    }

    /// <summary>A wait for the next item or the end.</summary>
    private sealed class NextItem(RemoteStreamReader<TRequest, TItem> reader) : PendingReply<bool>
    {
        public ValueTask<bool> Wait(long timeoutStamps, CancellationToken cancellationToken)
        {
            Begin(reader.remoting.Sweeper, timeoutStamps, cancellationToken);
            short token = Token;
            reader.remoting.Sweeper.Wake();
            return new ValueTask<bool>(this, token);
        }

        public override bool Run(ProcessCell cell) => throw NoMessage();

        public override void Reject(Pid pid) => throw NoMessage();

        protected override bool TakeResult() => reader.TakeNext();

        protected override void OnAbandoned() => reader.Leave();

        protected override Exception TimedOut() =>
            CallErrors.NoItem(reader.method, reader.target.Whom, reader.target.Timeout);

        private static InvalidOperationException NoMessage() =>
            new("The wait for an item of another node is in no mailbox of this one.");
    }
}

/// <summary>Limits how far a stream can be ahead of its reader.</summary>
internal static class StreamWindow
{
    /// <summary>The most items that are on their way or unread.</summary>
    public const uint Items = StreamProducer.Window;

    /// <summary>The number of read items after which as many more are allowed.</summary>
    public const uint Grant = Items / 2;

    /// <summary>Returns the credits that an item uses. Both nodes must count alike, or the stream stalls.</summary>
    public static int CreditsOf(NodeLink link, int bytes) =>
        link.Version >= HelloFrame.WithItemBytes ? StreamProducer.CreditsOf(bytes) : 1;
}
