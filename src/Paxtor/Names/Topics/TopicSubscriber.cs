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
    private readonly CancellationTokenSource cancelled = new();
    private readonly NamedProcessSpec spec = SpecOf(topic.Runtime, actor);

    public TopicProgress Progress { get; set; }

    public Task Delivery { get; private set; } = Task.CompletedTask;

    /// <summary>Whether an offer to the topic's own node has no reply yet.</summary>
    public bool IsLocal { get; private set; }

    public void Wake()
    {
        if (Delivery.IsCompleted)
            Delivery = DeliverAsync();
    }

    public void Cancel() => cancelled.Cancel();

    private static NamedProcessSpec SpecOf(ProcessRuntime runtime, LockKey actor)
    {
        string type = actor.Parts[0].As<string>();
        return NamedProcessSpec.OfClass(
            type,
            actor.Parts[1],
            runtime.Declarations.Find(type)?.Names ?? NameOptions.Default
        );
    }

    private async Task DeliverAsync()
    {
        NameService service = (NameService)topic.Runtime.ClusterNames!;
        TopicRetries retries = new(service, topic.ClusterName!.Key, actor);
        while (Progress.Handled < log.Head && topic.Phase < ProcessPhase.Exiting && !cancelled.IsCancellationRequested)
        {
            // The connection to a dead node may seem open, and what is offered through it counts as lost.
            if (service.Cache.Find(spec) is { } last && service.Members.OwnerOf(last) is not { HasLeft: false })
                service.Cache.Drop(spec, last);
            try
            {
                await service
                    .Public.DeliverAsync(spec, static (pid, s) => s.OfferAsync(pid), this, cancelled.Token)
                    .ConfigureAwait(true);
                retries.Reset();
            }
            catch (Exception e) when (TopicRetries.IsExpected(e))
            {
                await retries.PauseAsync(e, topic.Stopping).ConfigureAwait(true);
            }
        }
    }

    private async ValueTask<bool> OfferAsync(Pid pid)
    {
        if (topic.Phase >= ProcessPhase.Exiting)
            return false;
        TopicProgress before = Progress;
        if (!before.IsUncertain)
            Progress = before with
            {
                Offered = TopicPosition.Min(log.SkipGap(before.Handled) + TopicLimits.Offer, log.Head),
            };
        IsLocal = topic.Runtime.IsOfThisNode(pid);
        try
        {
            byte[] reply = await topic
                .Runtime.Processes.Get<ITopicRelay>(ProcessRef.Named(DeclaredTopic.Relay, pid.Node))
                .DeliverAsync(
                    topic.ClusterName!.Key.Encoded.ToArray(),
                    pid,
                    before.Encode(),
                    Progress.Offered.Encode(),
                    cancelled.Token
                )
                .ConfigureAwait(true)
                ?? throw DeliveryErrors.NotFound(pid);
            Progress = TopicProgress.Read(reply);
        }
        catch (Exception e) when (WasNotDelivered(e))
        {
            Progress = before;
            throw;
        }
        finally
        {
            IsLocal = false;
        }

        // As in TopicActor.ReadAsync.
        if (Progress.Offered > log.Head)
            log.Append(new(Progress.Offered.Epoch + 1, 0));
        return true;
    }

    private static bool WasNotDelivered(Exception error) =>
        error is ProcessNotFoundException or NodeUnreachableException or ContractException or LimitReachedException
        || (error is CallFaultedException faulted && faulted.Fault.Is<ContractException>());
}
