using System.Runtime.CompilerServices;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;
using Paxtor.State;

namespace Paxtor.Names;

/// <summary>The contract of a <see cref="TopicActor"/>. The bytes are messages of <c>topics.proto</c>.</summary>
[ProcessContract(TopicActor.Class)]
internal interface ITopicActor
{
    ValueTask PublishAsync(byte[] item, CancellationToken cancellationToken);

    ValueTask<byte[]> GetHeadAsync(CancellationToken cancellationToken);

    /// <summary>Streams the batches that follow a position.</summary>
    [CallTimeout("infinite")]
    IAsyncEnumerable<byte[]> ReadAsync(byte[] after, CancellationToken cancellationToken);

    /// <returns>False if there is no room for the actor.</returns>
    ValueTask<bool> SetSubscribedAsync(byte[] actor, bool isSubscribed, CancellationToken cancellationToken);
}

/// <summary>
/// The virtual actor behind a topic. It numbers the messages, keeps the latest in memory, and streams them to the
/// <see cref="TopicFeed{T}"/> of each node that has subscribers.
/// </summary>
/// <remarks>
/// A move hands all positions and the unread messages to the successor, along with the claim. Any other graceful exit
/// saves them, and the next start removes them again. So a start that gets none follows a crash. It begins a new epoch,
/// which every subscriber sees as a gap. The state is raw bytes, since the application's serializer may know only its
/// own types.
/// </remarks>
[Process(Class, FullyInterleaved = true)]
internal sealed class TopicActor(ProcessContext context)
    : ITopicActor,
        IProcessStart,
        IAsyncDisposable,
        IReminderHandler
{
    public const string Class = "paxtor.topic";

    private const int BatchBytes = 64 << 10;

    /// <summary>More than what frames a message, or the name and the progress of an actor.</summary>
    private const int ItemOverhead = 8,
        SubscriberOverhead = 48;

    /// <summary>A message stays for at least this long, for nodes that reconnect.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(30);

    /// <summary>Longer than <see cref="Tick"/>, and shorter than the period of <see cref="WakeUp"/>.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(45);

    /// <summary>Restarts a topic that nobody calls, to tell its actors of a crash or to remove its state.</summary>
    public static readonly ReminderChange WakeUp = ReminderChange.Set("wake", Schedule.Every(TimeSpan.FromMinutes(1)));

    /// <summary>
    /// The pause between rounds of offers, per actor. Without it, the offers for one message would hold up the next
    /// publisher, and no batch would ever form.
    /// </summary>
    private static readonly TimeSpan OfferPause = TimeSpan.FromMicroseconds(30);

    private readonly ProcessCell cell = (ProcessCell)context;
    private readonly Dictionary<LockKey, TopicSubscriber> subscribers = [];
    private readonly TopicLog<byte[]> log = new(((ProcessCell)context).Runtime, default);
    private int subscriberBytes;
    private TopicPosition headAtTick;

    /// <summary>The earliest position from which a node without a stream may go on. Null if none has asked.</summary>
    private TopicPosition? unread;
    private bool isLoaded;
    private bool isWaking;
    private long changes;
    private long savedChanges;
    private Task saving = Task.CompletedTask;

    private Activation Name => (Activation)cell.ClusterName!;

    private ActivationState State => Name.State!;

    private bool IsDelivering => subscribers.Values.Any(s => s.Progress.IsBehind(log.Head));

    public static void Configure(NameOptions options) =>
        (options.IdleTimeout, options.MaxStateBytes, options.OnLost) = (
            IdleTimeout,
            TopicLimits.StateBytes,
            OnLost.Fence
        );

    public async ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        TopicStateProto saved = TopicStateProto.Read(State.TakeValue().GetValueOrDefault().Span);
        bool storeHasPositions = !saved.Last.IsEmpty || saved.IsSettled;
        if (Name.TakeHandover() is { } handed)
            saved = TopicStateProto.Read(handed);
        TopicBatchProto last = TopicBatchProto.Read(saved.Last);
        unread = saved.Last.IsEmpty ? null : TopicPosition.Read(last.After);
        log.Append(unread ?? new(Name.Token, 0), last.Items.Select(static i => (i.ToArray(), i.Length + ItemOverhead)));
        foreach (ReadOnlySpan<byte> known in saved.Subscribers)
            Add(
                TopicProgressProto.Read(known).Actor,
                unread is null ? new(saved.IsSettled ? log.Head : default, log.Head) : TopicProgress.Read(known)
            );
        isLoaded = true;
        cell.StartTimer(OnTickAsync, Tick, Tick, keepAlive: false);
        if (storeHasPositions)
            await SaveAsync().ConfigureAwait(true);
        WakeSubscribers();
    }

    public ValueTask PublishAsync(byte[] item, CancellationToken cancellationToken)
    {
        log.Append(log.Head, (item, item.Length + ItemOverhead));
        WakeSubscribers();
        return default;
    }

    public ValueTask<byte[]> GetHeadAsync(CancellationToken cancellationToken)
    {
        unread ??= log.Head;
        return new(log.Head.Encode());
    }

    public async IAsyncEnumerable<byte[]> ReadAsync(
        byte[] after,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        TopicPosition position = TopicPosition.Read(after);
        // The store was restored from a backup. Without a new epoch, the reader would skip messages silently.
        if (position > log.Head)
            log.Append(new(position.Epoch + 1, 0));
        try
        {
            while (true)
            {
                await log.WaitAsync(position, cancellationToken).ConfigureAwait(true);
                if (cancellationToken.IsCancellationRequested)
                    yield break;
                yield return NextBatch(ref position, BatchBytes);
            }
        }
        finally
        {
            unread = TopicPosition.Min(position, unread ?? position);
        }
    }

    public async ValueTask<bool> SetSubscribedAsync(
        byte[] actor,
        bool isSubscribed,
        CancellationToken cancellationToken
    )
    {
        if (isSubscribed && !subscribers.ContainsKey(new LockKey(actor)))
        {
            if (KeyAccess.Refuse(Name.Host.Access, cell.Runtime.Node, new LockKey(actor)) is { } denial)
                throw new AccessDeniedException($"The topic's node could not activate this subscriber: {denial}");
            if (subscriberBytes + actor.Length + SubscriberOverhead > TopicLimits.SubscriberBytes)
                return false;
            Add(actor, new(log.Head, log.Head));
            changes++;
        }
        else if (!isSubscribed && subscribers.Remove(new LockKey(actor), out TopicSubscriber? removed))
        {
            removed.Cancel();
            subscriberBytes -= actor.Length + SubscriberOverhead;
            changes++;
        }

        // The changes that arrive during one save share the next.
        for (long needed = changes; savedChanges < needed; )
        {
            if (saving.IsCompleted)
                saving = SaveAsync();
            await saving.ConfigureAwait(true);
        }

        return true;
    }

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) => default;

    /// <summary>Hands the topic over. Unlike <c>OnStopAsync</c>, it also runs after an interrupted start.</summary>
    public async ValueTask DisposeAsync()
    {
        TopicSubscriber[] offering = [.. subscribers.Values.Where(static s => s.OffersOn is not null)];
        Task[] replies =
        [
            .. offering.DistinctBy(static s => s.OffersOn).Select(static s => s.WithdrawAsync()),
            .. offering.Select(static s => s.Delivery),
        ];
        TimeSpan limit = Name.Host.Loop.Timeouts.Handover;
        if (replies is not [])
            await Task.WhenAny(Task.WhenAll(replies), Task.Delay(limit, cell.Time, Name.Lost)).ConfigureAwait(true);
        foreach (TopicSubscriber subscriber in subscribers.Values)
            subscriber.Cancel();
        if (ReferenceEquals(cell.ExitReason, IdleDeactivation.IdleReason))
            unread = null;
        if (!isLoaded || !Name.IsHeld || cell.Runtime.IsAborted || (subscribers.Count == 0 && unread is null))
            return;
        log.Trim(Oldest(unread ?? log.Head), TopicLimits.StateBytes - subscriberBytes - SubscriberOverhead);
        TopicPosition from = new(log.Head.Epoch, 0);
        ProtoWriter writer = WriteSubscribers();
        // An idle topic keeps no numbers, which a restored backup would give to other messages.
        bool isSettled = unread is null && !IsDelivering;
        new TopicStateProto { Last = isSettled ? [] : NextBatch(ref from, int.MaxValue), IsSettled = isSettled }.Write(
            writer
        );
        // The successor does not save what it is handed, so unsaved subscriptions must go through the store.
        if (savedChanges == changes && await Name.TryHandOverAsync(writer.Written.ToArray()).ConfigureAwait(true))
            return;
        ReminderChange wake = subscribers.Count == 0 || IsDelivering ? WakeUp : ReminderChange.Forget(WakeUp.Name);
        try
        {
            await State.SaveWithRemindersAsync(writer.WrittenMemory, [wake]).ConfigureAwait(true);
        }
        catch (PaxtorException e)
        {
            // Either the handover has succeeded late, or the subscribers get a gap, which their nodes log.
            TopicTelemetry.NotSaved(Name.Host.Log, e, Name.Key);
        }
    }

    private void Add(ReadOnlySpan<byte> actor, TopicProgress progress)
    {
        LockKey key = new(actor.ToArray());
        subscribers.Add(key, new TopicSubscriber(cell, log, key) { Progress = progress });
        subscriberBytes += actor.Length + SubscriberOverhead;
    }

    private async Task SaveAsync()
    {
        long included = changes;
        if (subscribers.Count == 0)
            await State.SaveAsync(null, null).ConfigureAwait(true);
        else
            await State.SaveWithRemindersAsync(WriteSubscribers().WrittenMemory, [WakeUp]).ConfigureAwait(true);
        savedChanges = included;
    }

    private ProtoWriter WriteSubscribers()
    {
        ProtoWriter writer = new(subscriberBytes + SubscriberOverhead);
        foreach ((LockKey actor, TopicSubscriber subscriber) in subscribers)
            writer.BytesAlways(TopicStateProto.SubscribersField, subscriber.Progress.Encode(actor));
        return writer;
    }

    private byte[] NextBatch(ref TopicPosition position, int bytes)
    {
        ProtoWriter writer = new(256);
        position = log.SkipGap(position);
        writer.BytesAlways(TopicBatchProto.AfterField, position.Encode());
        for (TopicPosition next = position; writer.Length < bytes; position = next)
        {
            if (!log.TryRead(ref next, out byte[]? item) || item is null)
                break;
            writer.BytesAlways(TopicBatchProto.ItemsField, item);
        }

        return writer.Written.ToArray();
    }

    /// <summary>Wakes them once for all messages of this turn, and outside the trace of any publisher.</summary>
    private void WakeSubscribers()
    {
        if (isWaking || subscribers.Count == 0)
            return;
        isWaking = true;
        cell.Interleaver!.Context.Post(static topic => _ = ((TopicActor)topic!).OfferAsync(), this);
    }

    private async Task OfferAsync()
    {
        for (TopicPosition offered = default; offered < log.Head; )
        {
            offered = log.Head;
            foreach (TopicSubscriber subscriber in subscribers.Values)
                subscriber.Wake(offered);
            await Task.Delay(OfferPause * subscribers.Count, cell.Time, CancellationToken.None).ConfigureAwait(true);
        }

        isWaking = false;
    }

    private ValueTask OnTickAsync()
    {
        if (IsDelivering)
        {
            Name.MarkUsed();
            // On a quiet topic, nothing else would retry a postponed gap.
            WakeSubscribers();
        }

        log.Trim(Oldest(headAtTick));
        if (unread < headAtTick)
            unread = null;
        headAtTick = log.Head;
        return default;
    }

    private TopicPosition Oldest(TopicPosition atMost) =>
        subscribers.Values.Select(static s => s.Progress.Handled).Aggregate(atMost, TopicPosition.Min);
}
