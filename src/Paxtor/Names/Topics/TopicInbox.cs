using System.Diagnostics;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Puts the messages of one topic into the mailbox of one activation. It knows exactly how far that has come, also when
/// the topic has lost a reply. On the context of the <see cref="TopicRelay"/>.
/// </summary>
internal abstract class TopicInbox
{
    /// <param name="known">The progress as the topic knows it.</param>
    /// <param name="upTo">The position at which to stop.</param>
    /// <param name="cancellationToken">Stops earlier, without an exception.</param>
    public abstract Task<TopicProgress> DeliverAsync(
        TopicProgress known,
        TopicPosition upTo,
        CancellationToken cancellationToken
    );
}

internal sealed class TopicInbox<T>(TopicFeeds<T> feeds, ProcessCell actor, LockKey key) : TopicInbox
{
    private Task<TopicProgress>? last;

    public override Task<TopicProgress> DeliverAsync(
        TopicProgress known,
        TopicPosition upTo,
        CancellationToken cancellationToken
    ) => last = DeliverAsync(last, known, upTo, cancellationToken);

    private async Task<TopicProgress> DeliverAsync(
        Task<TopicProgress>? earlier,
        TopicProgress known,
        TopicPosition upTo,
        CancellationToken cancellationToken
    )
    {
        TopicProgress own = earlier is null ? known : await earlier.ConfigureAwait(true);
        // The topic is ahead if the actor was unsubscribed for a while.
        using TopicReader<T> reader = new(feeds, key, own.Handled < known.Handled ? known : own);
        try
        {
            while (reader.Progress.Handled < upTo && !cancellationToken.IsCancellationRequested)
            {
                await reader.WaitAsync(cancellationToken).ConfigureAwait(true);
                Delivery delivery = new(feeds.Name, reader, upTo, cancellationToken);
                if (actor.Post(delivery) != PostResult.Accepted)
                    break;
                await delivery.Done.Task.ConfigureAwait(true);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The actor or the node is stopping. The topic offers the rest again.
        }

        return reader.Progress;
    }

    /// <summary>Handles messages for as long as nothing else waits in the mailbox.</summary>
    private sealed class Delivery(string name, TopicReader<T> reader, TopicPosition upTo, CancellationToken cancelled)
        : HandlerMessage
    {
        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override bool IsLimited => false;

        public override void Reject(Pid pid) => Done.SetResult();

        protected override async ValueTask Handle(ProcessCell cell)
        {
            try
            {
                while (!cancelled.IsCancellationRequested && reader.TryRead(out PaxtorTopicMessage<T>? message))
                {
                    await HandleAsync(cell, message).ConfigureAwait(OwnContext.IsCurrent);
                    if (
                        !(reader.Progress.Handled < upTo)
                        || cell is not { Waiting: 0, Phase: ProcessPhase.Running, ClusterName.IsHeld: true }
                    )
                        break;
                }
            }
            finally
            {
                Done.SetResult();
            }
        }

        private async ValueTask HandleAsync(ProcessCell cell, PaxtorTopicMessage<T> message)
        {
            MessageTrace? trace = message.Trace == default ? null : new(message.Trace);
            trace?.Begin(name, ActivityKind.Consumer);
            try
            {
                await ((IPaxtorTopicHandler<T>)cell.Target!)
                    .OnTopicMessageAsync(message)
                    .ConfigureAwait(OwnContext.IsCurrent);
            }
#pragma warning disable CA1031 // The actor exits with it, before it can be given the next message.
            catch (Exception e)
#pragma warning restore CA1031
            {
                trace?.End(e);
                cell.Fault(e);
            }

            trace?.End();
        }
    }
}
