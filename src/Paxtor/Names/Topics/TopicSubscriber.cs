using Paxtor.Foundation.Time;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// A subscribed actor, as its topic sees it. While the actor is behind, this activates it, and asks the
/// <see cref="TopicRelay"/> of its node to deliver the next messages. On the context of the topic's actor.
/// </summary>
/// <param name="topic">The topic's actor.</param>
/// <param name="log">Its messages.</param>
/// <param name="actor">The name of the subscribed actor: its class and its key.</param>
internal sealed class TopicSubscriber(ProcessCell topic, TopicLog<byte[]> log, LockKey actor)
{
    /// <summary>How often a gap whose handler fails is offered while later messages wait behind it.</summary>
    private const int GapAttempts = 12;

    /// <summary>The pauses after that. They are long, since a handler may throw at every gap.</summary>
    private static readonly Backoff GapPauses = Backoff.FromSeconds(10, 600);

    private readonly CancellationTokenSource cancelled = new();
    private readonly LockKey name = topic.ClusterName!.Key;
    private readonly TopicRetries retries = new(
        (NameService)topic.Runtime.ClusterNames!,
        topic.ClusterName!.Key,
        actor
    );
    private readonly NamedProcessSpec spec = SpecOf(topic.Runtime, actor.Parts[0].As<string>(), actor.Parts[1]);

    /// <summary>The only activation that may have got the uncertain messages, and since when.</summary>
    private (Pid Pid, long At) offered;
    private TopicPosition goal;
    private int failedGaps;
    private long gapFailedAt;

    public TopicProgress Progress { get; set; }

    public Task Delivery { get; private set; } = Task.CompletedTask;

    /// <summary>The node from which the reply to an offer is awaited. Null for none.</summary>
    public string? OffersOn { get; private set; }

    public void Wake(TopicPosition upTo)
    {
        goal = upTo;
        if (Delivery.IsCompleted)
            Delivery = DeliverAsync();
    }

    public void Cancel()
    {
        cancelled.Cancel();
        retries.Reset();
    }

    /// <summary>Makes the node of its offer answer all offers of the topic at once.</summary>
    public async Task WithdrawAsync()
    {
        try
        {
            await Relay.WithdrawAsync(name.Encoded.ToArray()).ConfigureAwait(true);
        }
        catch (Exception e) when (TopicRetries.IsExpected(e))
        {
            // A relay that stops answers by itself. Otherwise the offers stay uncertain, and become gaps.
            TopicTelemetry.NotWithdrawn(topic.Runtime.Log, e, name);
        }
    }

    private bool IsGapPostponed =>
        failedGaps >= GapAttempts && topic.Time.GetElapsedTime(gapFailedAt) < GapPauses.Delay(failedGaps - GapAttempts);

    private bool HasWork => Progress.Handled < goal || (Progress.NeedsGap && !IsGapPostponed);

    private ITopicRelay Relay =>
        topic.Runtime.Processes.Get<ITopicRelay>(ProcessRef.Named(DeclaredTopic.Relay, OffersOn!));

    private static NamedProcessSpec SpecOf(ProcessRuntime runtime, string type, LockKey key) =>
        NamedProcessSpec.OfClass(type, key, runtime.Declarations.Find(type)?.Names);

    private async Task DeliverAsync()
    {
        NameService service = (NameService)topic.Runtime.ClusterNames!;
        while (HasWork && topic.Phase < ProcessPhase.Exiting && !cancelled.IsCancellationRequested)
        {
            // The connection to a dead node may seem open, and what is offered through it counts as lost.
            if (service.Cache.Find(spec) is { } last && service.Members.OwnerOf(last) is not { HasLeft: false })
                service.Cache.Drop(spec, last);
            // Health recovers only with a reply, so the offer after a failure is kept short.
            int count = retries.Failures > 0 && !IsGapPostponed ? 1 : TopicLimits.Offer;
            try
            {
                bool hasFailedAtGap = await service
                    .Public.DeliverAsync(
                        spec,
                        static (pid, s) => s.Self.OfferAsync(pid, s.Count),
                        (Self: this, Count: count),
                        cancelled.Token
                    )
                    .ConfigureAwait(true);
                if (!Progress.NeedsGap)
                    retries.Reset();
                else if (hasFailedAtGap)
                    await retries
                        .PauseAsync("Its handler fails at a gap.", TimeSpan.Zero, topic.Stopping)
                        .ConfigureAwait(true);
            }
            catch (Exception e) when (TopicRetries.IsExpected(e))
            {
                await retries.PauseAsync(e.Message, TimeSpan.Zero, topic.Stopping).ConfigureAwait(true);
            }
        }

        // The cancelled offer has counted as a failure, which must not keep the node degraded.
        if (cancelled.IsCancellationRequested)
            retries.Reset();
    }

    private void OnReply(TopicProgress reached, bool hasSkippedGap)
    {
        Progress = reached with { NeedsGap = reached.NeedsGap || hasSkippedGap };
        offered = default;
        if (!Progress.NeedsGap)
            failedGaps = 0;
        // In an outage, the messages that pass a gap fail too. Their gaps must not postpone it further.
        if (!reached.NeedsGap || hasSkippedGap)
            return;
        failedGaps++;
        gapFailedAt = topic.Time.GetTimestamp();
    }

    /// <returns>Whether the actor has left a gap unfinished.</returns>
    private async ValueTask<bool> OfferAsync(Pid pid, int count)
    {
        if (topic.Phase >= ProcessPhase.Exiting)
            return false;
        TopicProgress before = Progress;
        if (!before.IsUncertain)
            Progress = before with { Offered = TopicPosition.Min(log.SkipGap(before.Handled) + count, log.Head) };
        offered =
            !before.IsUncertain ? (pid, topic.Time.GetTimestamp())
            : offered.Pid == pid && topic.Time.GetElapsedTime(offered.At) < TopicRelay.Memory / 2 ? offered
            : default;
        // If its relay remembers no earlier offer, none has arrived.
        TopicProgress known = offered.Pid == pid ? new(before.Handled, before.Handled) : before;
        OffersOn = pid.Node;
        bool skipsGap = IsGapPostponed;
        known = known with { NeedsGap = before.NeedsGap && !skipsGap };
        TopicProgress reached;
        try
        {
            byte[] reply = await Relay
                .DeliverAsync(name.Encoded.ToArray(), pid, known.Encode(), Progress.Offered.Encode(), cancelled.Token)
                .ConfigureAwait(true)
                ?? throw DeliveryErrors.NotFound(pid);
            reached = TopicProgress.Read(reply);
        }
        catch (Exception e) when (WasNotDelivered(e))
        {
            Progress = before;
            // The exit must not wait for a search for the actor.
            if (topic.Phase >= ProcessPhase.Exiting)
                return false;
            if (e is ContractException)
                throw new ContractException($"{e.Message} Check that {pid.Node} calls AddPaxtorTopic.", e);
            throw;
        }
        finally
        {
            OffersOn = null;
        }

        OnReply(reached, skipsGap);
        // As in TopicActor.ReadAsync.
        if (Progress.Offered > log.Head)
            log.Append(new(Progress.Offered.Epoch + 1, 0));
        return reached.NeedsGap;
    }

    private static bool WasNotDelivered(Exception error) =>
        error is ProcessNotFoundException or NodeUnreachableException or ContractException or LimitReachedException
        || (error is CallFaultedException faulted && faulted.Fault.Is<ContractException>());
}
