using System.Diagnostics;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Puts the messages of one topic into the mailbox of one activation. It knows exactly how far that has come, also when
/// the topic has lost a reply. On the context of the <see cref="TopicRelay"/>.
/// </summary>
/// <remarks>
/// A message counts as offered when its handler begins, and as handled only when that has finished. Whatever prevents
/// this leaves the progress uncertain, which the next activation gets as a gap.
/// </remarks>
internal abstract class TopicInbox(ProcessCell actor)
{
    private CancellationTokenSource? offer;
    private long usedAt;

    public ProcessCell Actor => actor;

    /// <summary>Completes when all offers so far are answered.</summary>
    public Task Answered { get; private set; } = Task.CompletedTask;

    public bool IsStale =>
        offer is null && (actor.Phase == ProcessPhase.Dead || actor.Time.GetElapsedTime(usedAt) > TopicRelay.Memory);

    public void Withdraw() => offer?.Cancel();

    /// <param name="known">The progress as the topic knows it.</param>
    /// <param name="upTo">The position at which to stop.</param>
    /// <param name="cancellationToken">Stops earlier, without an exception.</param>
    /// <returns>Null if the actor has exited, and was given nothing.</returns>
    public Task<TopicProgress?> DeliverAsync(
        TopicProgress known,
        TopicPosition upTo,
        CancellationToken cancellationToken
    )
    {
        Task<TopicProgress?> answer = FollowAsync(Answered);
        Answered = answer;
        return answer;

        async Task<TopicProgress?> FollowAsync(Task earlier)
        {
            using CancellationTokenSource own = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            offer = own;
            await earlier.ConfigureAwait(true);
            TopicProgress? reached = await PostAsync(known, upTo, own.Token).ConfigureAwait(true);
            (offer, usedAt) = (offer == own ? null : offer, actor.Time.GetTimestamp());
            return reached;
        }
    }

    protected abstract Task<TopicProgress?> PostAsync(
        TopicProgress known,
        TopicPosition upTo,
        CancellationToken withdrawn
    );
}

internal sealed class TopicInbox<T>(TopicFeeds<T> feeds, ProcessCell actor, LockKey key) : TopicInbox(actor)
{
    /// <summary>How long messages of the topic are handled in a row while others wait in the mailbox.</summary>
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(5);

    /// <summary>The reader of the last offer. Its lock guards it, since the actor reads it on another thread.</summary>
    private TopicReader<T>? reader;
    private Task posted = Task.CompletedTask;

    protected override async Task<TopicProgress?> PostAsync(
        TopicProgress known,
        TopicPosition upTo,
        CancellationToken withdrawn
    )
    {
        // The topic is ahead if it was idle, or the actor was unsubscribed for a while.
        if (reader is null || Progress.Handled < known.Handled)
            reader = new(feeds, key, known);
        if (known.NeedsGap)
        {
            lock (reader)
                reader.RepeatGap();
        }

        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(withdrawn, Actor.Stopping);
        Delivery? delivery = null;
        try
        {
            while (true)
            {
                await posted.WaitAsync(stop.Token).ConfigureAwait(true);
                bool isOver = Actor.Stopping.IsCancellationRequested || withdrawn.IsCancellationRequested;
                if (isOver || !reader.Progress.IsBehind(upTo))
                    break;
                await reader.WaitAsync(stop.Token).ConfigureAwait(true);
                stop.Token.ThrowIfCancellationRequested();
                delivery = new(feeds.Name, reader, upTo, stop.Token);
                if (Actor.Post(delivery) != PostResult.Accepted)
                    break;
                posted = delivery.Done.Task;
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The actor, the topic or the node is stopping. The rest is offered again.
            await WaitForHandlerAsync(withdrawn).ConfigureAwait(true);
        }

        lock (reader)
        {
            reader.Dispose();
            TopicProgress reached = reader.Progress;
            bool hasMoved = reached.Handled != known.Handled || reached.Offered != known.Offered;
            bool hasGotGap = known.NeedsGap && (!reached.NeedsGap || delivery is { HasBegun: true });
            return hasMoved || hasGotGap || Actor.Phase < ProcessPhase.Exiting ? reached : null;
        }
    }

    private TopicProgress Progress
    {
        get
        {
            lock (reader!)
                return reader.Progress;
        }
    }

    /// <summary>
    /// Waits for the outcome of a running handler, which saves a gap. The wait is limited if the topic is exiting,
    /// since the handler may be waiting for it, and if the actor has lost its claim, since its successor can start.
    /// </summary>
    private async Task WaitForHandlerAsync(CancellationToken withdrawn)
    {
        // Half of the time for which an exiting topic waits for this node.
        TimeSpan patience = feeds.Service.Loop.Timeouts.Handover / 2;
        while (Progress.IsUnfinished && !posted.IsCompleted)
        {
            await Task.WhenAny(posted, Task.Delay(patience, Actor.Time, CancellationToken.None)).ConfigureAwait(true);
            if (withdrawn.IsCancellationRequested || Actor.ClusterName is { IsHeld: false })
                return;
        }
    }

    private sealed class Delivery(string name, TopicReader<T> reader, TopicPosition upTo, CancellationToken stopped)
        : HandlerMessage
    {
        public TaskCompletionSource Done { get; } = new();

        /// <summary>Whether the actor was given anything. A gap that fails again changes no position.</summary>
        public bool HasBegun { get; private set; }

        public override bool IsLimited => false;

        public override void Reject(Pid pid) => Done.SetResult();

        protected override async ValueTask Handle(ProcessCell cell)
        {
            // Without this token, an exit in response to a cancellation would count as the handler's own choice.
            _ = cell.MessageToken;
            HandlerToken token = cell.BeginToken(out long use);
            long begun = cell.Time.GetTimestamp();
            while (cell is { Phase: ProcessPhase.Running, ClusterName.IsHeld: true } && Take() is { } message)
            {
                bool hasFinished = await HandleAsync(cell, message, token.Token).ConfigureAwait(OwnContext.IsCurrent);
                if (!hasFinished)
                    break;
                lock (reader)
                    reader.MarkHandled(message);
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
            {
                if (stopped.IsCancellationRequested || !reader.Progress.IsBehind(upTo))
                    return null;
                HasBegun |= reader.TryRead(out PaxtorTopicMessage<T>? next);
                return next;
            }
        }

        /// <returns>Whether the handler has finished. If not, the actor is exiting.</returns>
        private async ValueTask<bool> HandleAsync(
            ProcessCell cell,
            PaxtorTopicMessage<T> message,
            CancellationToken token
        )
        {
            MessageTrace? trace = message.Trace == default ? null : new(message.Trace);
            trace?.Begin(name, ActivityKind.Consumer);
            try
            {
                await ((IPaxtorTopicHandler<T>)cell.Target!)
                    .OnTopicMessageAsync(message, token)
                    .ConfigureAwait(OwnContext.IsCurrent);
                trace?.End();
                // It may have returned early because of its token.
                return !token.IsCancellationRequested || cell.HasChosenExit;
            }
#pragma warning disable CA1031 // The actor exits with it, before it can be given the next message.
            catch (Exception e)
#pragma warning restore CA1031
            {
                trace?.End(e);
                if (cell.Phase < ProcessPhase.Exiting)
                    cell.Fault(e);
                else if (e is not OperationCanceledException)
                    ProcessLogMessages.EndThrew(cell.Runtime.Log, e, cell.Pid, cell.Kind.Name);
                // A handler that never checks IsGap would fail at each repetition of the gap.
                return e == message.Misuse;
            }
        }
    }
}
