using System.Diagnostics;
using Paxtor.Foundation.Boundary;
using Paxtor.Processes;
using Paxtor.Quorum.Wire;

namespace Paxtor.Names;

/// <summary>
/// The stream by which the messages of a topic reach all its subscribers on this node. After any failure, it goes on
/// from its last message. Guarded by the lock of its <see cref="TopicFeeds{T}"/>.
/// </summary>
/// <param name="feeds">The feeds of this node.</param>
/// <param name="topic">The topic.</param>
/// <param name="floor">The earliest position from which it can serve a new reader.</param>
internal sealed class TopicFeed<T>(TopicFeeds<T> feeds, Topic<T> topic, TopicPosition floor)
{
    /// <summary>A topic is busy with more messages than this since the last tick.</summary>
    private const int BusyMessages = 10;

    /// <summary>How long a feed and its messages stay without a reader. Actors leave after each delivery.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource closed = new();

    /// <summary>Weak, since a subscription that is never enumerated is never disposed either.</summary>
    private readonly HashSet<WeakReference<TopicReader<T>>> readers = [];
    private TopicPosition floor = floor;
    private TopicPosition headAtTick = floor;
    private bool wasJoined;

    public TopicLog<PaxtorTopicMessage<T>> Log { get; } = new(feeds.Service.Runtime, floor);

    public LockKey Key => topic.Key;

    private ProcessRuntime Runtime => feeds.Service.Runtime;

    public bool TryJoin(TopicReader<T> reader)
    {
        if (reader.Needed < floor)
            return false;
        readers.Add(reader.Weak);
        return wasJoined = true;
    }

    public void Leave(TopicReader<T> reader) => readers.Remove(reader.Weak);

    /// <summary>Counts and returns the notice for one subscriber. Thread-safe.</summary>
    public PaxtorTopicMessage<T> ReportGap()
    {
        feeds.Service.TopicProblems.OnGap(topic.Name);
        return new(Key);
    }

    /// <summary>Thread-safe.</summary>
    public void Close()
    {
        Log.Close();
        closed.Cancel();
    }

    public async Task RunAsync()
    {
        ITimer timer = Detached.CreateTimer(Runtime.Scheduler.Time, static s => ((TopicFeed<T>)s!).OnTick(), this);
        await using (timer.ConfigureAwait(true))
        {
            timer.Change(Tick, Tick);
            using TopicRetries retries = new(feeds.Service, topic.Name, Runtime.Node);
            while (!closed.IsCancellationRequested)
            {
                try
                {
                    // The stream has no timeout, so it would wait for a missing topic without a word.
                    await topic.Actor.GetHeadAsync(closed.Token).ConfigureAwait(true);
                    retries.OnReached();
                    await foreach (
                        byte[] batch in topic.Actor.ReadAsync(Log.Head.Encode(), closed.Token).ConfigureAwait(true)
                    )
                    {
                        TopicBatchProto read = TopicBatchProto.Read(batch);
                        Log.Append(TopicPosition.Read(read.After), read.Items.Select(i => (Decode(i), i.Length)));
                    }
                }
#pragma warning disable CA1031 // It is logged if it lasts. No error may end a subscription.
                catch (Exception e)
#pragma warning restore CA1031
                {
                    if (e is CallInterruptedException)
                        retries.Reset();
                    await retries.PauseAsync(e.Message, Stagger(), closed.Token).ConfigureAwait(true);
                }
            }
        }
    }

    /// <summary>
    /// Returns how long to let others reconnect first. When a node stops, thousands of lookups at once would hold up
    /// the moves of its topics, and the application's own calls. A busy topic does not wait, or its log could overflow.
    /// </summary>
    private TimeSpan Stagger()
    {
        lock (feeds.Gate)
        {
            if (Log.Head > headAtTick + BusyMessages)
                return TimeSpan.Zero;
        }

        TimeSpan wait = TimeSpan.FromMilliseconds(feeds.Service.TopicProblems.Interrupted);
        return wait < Tick ? wait : Tick;
    }

    private PaxtorTopicMessage<T> Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            TopicItemProto item = TopicItemProto.Read(bytes);
            return new(Key, new PayloadReader(item.Value, Runtime.Serializer).Find<T>(1))
            {
                Trace = TraceBytes.TryRead(item.Trace, out ActivityContext trace) ? trace : default,
            };
        }
#pragma warning disable CA1031 // The application's serializer may throw anything. Subscribers get a gap.
        catch (Exception e)
#pragma warning restore CA1031
        {
            feeds.Service.TopicProblems.OnUnreadable(topic.Name, typeof(T), e);
            return new(Key);
        }
    }

    private void OnTick()
    {
        lock (feeds.Gate)
        {
            readers.RemoveWhere(static r => !r.TryGetTarget(out _));
            if ((wasJoined || readers.Count > 0) && !Runtime.IsAborted)
            {
                floor = TopicPosition.Max(
                    floor,
                    readers
                        .Select(r => r.TryGetTarget(out TopicReader<T>? alive) ? alive.Needed : headAtTick)
                        .Aggregate(headAtTick, TopicPosition.Min)
                );
                Log.Trim(floor);
                (headAtTick, wasJoined) = (Log.Head, false);
                return;
            }

            feeds.Remove(this);
        }

        Close();
    }
}
