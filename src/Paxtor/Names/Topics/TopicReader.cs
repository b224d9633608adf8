using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>Reads a topic for one subscriber, from the feeds of its node.</summary>
internal sealed class TopicReader<T>(TopicFeeds<T> feeds, LockKey key, TopicProgress progress) : IDisposable
{
    private TopicFeed<T>? feed;
    private TopicProgress progress = progress;
    private bool isRead;

    public TopicProgress Progress => progress;

    /// <summary>Its position when it last waited. Under the lock of the feeds.</summary>
    public TopicPosition Needed { get; private set; }

    public WeakReference<TopicReader<T>> Weak => field ??= new(this);

    /// <summary>Makes a feed keep the messages from its position on.</summary>
    public TopicFeed<T> Join()
    {
        lock (feeds.Gate)
        {
            Needed = progress.Offered;
            feed?.Leave(this);
            return feed = feeds.Join(key, this);
        }
    }

    /// <summary>Waits until <see cref="TryRead"/> has something, or the token is cancelled.</summary>
    public ValueTask WaitAsync(CancellationToken cancellationToken) =>
        Join() is var joined && progress.IsUnfinished
            ? default
            : joined.Log.WaitAsync(progress.Offered, cancellationToken);

    /// <param name="requests">Completes the enumeration of a web request at a shutdown.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public async IAsyncEnumerable<PaxtorTopicMessage<T>> ReadAllAsync(
        WebRequests? requests,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        if (Interlocked.Exchange(ref isRead, true))
            throw new InvalidOperationException("Another loop reads this subscription. Call SubscribeAsync for each.");
        try
        {
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            using CancellationTokenRegistration shutdown = requests?.WhenStopping(either.Cancel) ?? default;
            Join();
            while (!either.IsCancellationRequested)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (TryRead(out PaxtorTopicMessage<T>? message))
                {
                    MarkHandled(message);
                    yield return message;
                }
                else
                {
                    await WaitAsync(either.Token).ConfigureAwait(OwnContext.IsCurrent);
                }
            }

            cancellationToken.ThrowIfCancellationRequested();
        }
        finally
        {
            Dispose();
            Volatile.Write(ref isRead, false);
        }
    }

    /// <summary>Takes the next message, or a gap unless the last one was marked as handled.</summary>
    public bool TryRead([NotNullWhen(true)] out PaxtorTopicMessage<T>? message)
    {
        message = null;
        TopicPosition position = progress.Offered;
        if (feed is null || !(progress.IsUnfinished || feed.Log.TryRead(ref position, out message)))
            return false;
        progress = progress with { Offered = position };
        if (message is { IsGap: false })
            return true;
        message = feed.ReportGap();
        progress = new(position, position) { NeedsGap = true };
        return true;
    }

    public void MarkHandled(PaxtorTopicMessage<T> message) =>
        progress = message.IsGap ? progress with { NeedsGap = false } : progress with { Handled = progress.Offered };

    public void RepeatGap() => progress = progress with { NeedsGap = true };

    /// <summary>Leaves its feed, until it joins or waits again.</summary>
    public void Dispose()
    {
        lock (feeds.Gate)
            feed?.Leave(this);
        feed = null;
    }
}
