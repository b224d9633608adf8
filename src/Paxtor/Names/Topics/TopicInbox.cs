using System.Diagnostics;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Puts the messages of one topic into the mailbox of one activation. It knows exactly how far that has come, also when
/// the topic has lost a reply. On the context of the <see cref="TopicRelay"/>.
/// </summary>
internal abstract class TopicInbox(ProcessCell actor)
{
    private Task<TopicProgress>? last;
    private CancellationTokenSource? offer;
    private long usedAt;

    public ProcessCell Actor => actor;

    public bool IsStale =>
        offer is null && (actor.Phase == ProcessPhase.Dead || actor.Time.GetElapsedTime(usedAt) > TopicRelay.Memory);

    public void Withdraw() => offer?.Cancel();

    /// <param name="known">The progress as the topic knows it.</param>
    /// <param name="upTo">The position at which to stop.</param>
    /// <param name="cancellationToken">Stops earlier, without an exception.</param>
    public Task<TopicProgress> DeliverAsync(
        TopicProgress known,
        TopicPosition upTo,
        CancellationToken cancellationToken
    )
    {
        return last = FollowAsync(last);

        async Task<TopicProgress> FollowAsync(Task<TopicProgress>? earlier)
        {
            using CancellationTokenSource own = CancellationTokenSource.CreateLinkedTokenSource(
                cancellationToken,
                actor.Stopping
            );
            offer = own;
            TopicProgress reached = earlier is null ? known : await earlier.ConfigureAwait(true);
            // The topic is ahead if it was idle, or the actor was unsubscribed for a while.
            reached = await PostAsync(reached.Handled < known.Handled ? known : reached, upTo, own.Token)
                .ConfigureAwait(true);
            (offer, usedAt) = (offer == own ? null : offer, actor.Time.GetTimestamp());
            return reached;
        }
    }

    /// <summary>A cancellation ends it at once, since the running handler may be waiting for the topic.</summary>
    protected abstract Task<TopicProgress> PostAsync(
        TopicProgress from,
        TopicPosition upTo,
        CancellationToken cancellationToken
    );
}

internal sealed class TopicInbox<T>(TopicFeeds<T> feeds, ProcessCell actor, LockKey key) : TopicInbox(actor)
{
    /// <summary>How long messages of the topic are handled in a row while others wait in the mailbox.</summary>
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(5);

    private Task posted = Task.CompletedTask;

    protected override async Task<TopicProgress> PostAsync(
        TopicProgress from,
        TopicPosition upTo,
        CancellationToken cancellationToken
    )
    {
        using TopicReader<T> reader = new(feeds, key, from);
        try
        {
            while (true)
            {
                await posted.WaitAsync(cancellationToken).ConfigureAwait(true);
                if (!(reader.Progress.Handled < upTo) || cancellationToken.IsCancellationRequested)
                    break;
                await reader.WaitAsync(cancellationToken).ConfigureAwait(true);
                Delivery delivery = new(feeds.Name, reader, upTo, cancellationToken);
                if (Actor.Post(delivery) != PostResult.Accepted)
                    break;
                posted = delivery.Done.Task;
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The actor, the topic or the node is stopping. The rest is offered again.
        }

        // A lost name or a kill cuts the handler short, as a crash does: the offer becomes a gap.
        bool isLost = Actor.ClusterName is { IsHeld: false } || Actor.ExitReason == IProcessTenure.LostReason;
        bool isCut = isLost || Actor.ExitReason?.Kind == ExitKind.Killed;
        lock (reader)
            return isCut ? reader.Progress with { Handled = from.Handled } : reader.Progress;
    }

    private sealed class Delivery(string name, TopicReader<T> reader, TopicPosition upTo, CancellationToken withdrawn)
        : HandlerMessage
    {
        public TaskCompletionSource Done { get; } = new();

        public override bool IsLimited => false;

        public override void Reject(Pid pid) => Done.SetResult();

        protected override async ValueTask Handle(ProcessCell cell)
        {
            HandlerToken token = cell.BeginToken(out long use);
            long begun = cell.Time.GetTimestamp();
            while (cell is { Phase: ProcessPhase.Running, ClusterName.IsHeld: true } && Take() is { } message)
            {
                await HandleAsync(cell, message, token.Token).ConfigureAwait(OwnContext.IsCurrent);
                // Each message of a reentrant class needs a call chain of its own.
                if (cell.Kind.IsReentrant || (cell.Waiting > 0 && cell.Time.GetElapsedTime(begun) > Slice))
                    break;
            }

            cell.EndToken(token, use);
            Done.SetResult();
        }

        private PaxtorTopicMessage<T>? Take()
        {
            lock (reader)
                return
                    !withdrawn.IsCancellationRequested
                    && reader.Progress.Handled < upTo
                    && reader.TryRead(out PaxtorTopicMessage<T>? next)
                    ? next
                    : null;
        }

        private async ValueTask HandleAsync(ProcessCell cell, PaxtorTopicMessage<T> message, CancellationToken token)
        {
            MessageTrace? trace = message.Trace == default ? null : new(message.Trace);
            trace?.Begin(name, ActivityKind.Consumer);
            try
            {
                await ((IPaxtorTopicHandler<T>)cell.Target!)
                    .OnTopicMessageAsync(message, token)
                    .ConfigureAwait(OwnContext.IsCurrent);
            }
#pragma warning disable CA1031 // The actor exits with it, before it can be given the next message.
            catch (Exception e)
#pragma warning restore CA1031
            {
                trace?.End(e);
                if (cell.Phase < ProcessPhase.Exiting)
                    cell.Fault(e);
                else
                    ProcessLogMessages.EndThrew(cell.Runtime.Log, e, cell.Pid, cell.Kind.Name);
            }

            trace?.End();
        }
    }
}
