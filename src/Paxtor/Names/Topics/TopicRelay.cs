using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>The contract of a <see cref="TopicRelay"/>. The bytes are messages of <c>topics.proto</c>.</summary>
[ProcessContract(DeclaredTopic.Relay)]
internal interface ITopicRelay
{
    /// <summary>Lets an actor of this node handle the messages of a topic, up to a position. Idempotent.</summary>
    /// <returns>Its progress. Null if it has exited, and was given nothing.</returns>
    [AlwaysInterleave]
    [CallTimeout("infinite")]
    ValueTask<byte[]?> DeliverAsync(
        byte[] topic,
        Pid actor,
        byte[] progress,
        byte[] upTo,
        CancellationToken cancellationToken
    );

    /// <summary>Ends the deliveries of a topic, so that they reply.</summary>
    [AlwaysInterleave]
    ValueTask WithdrawAsync(byte[] topic);
}

/// <summary>
/// Delivers to the subscribed actors of this node. It takes the messages from the node's feeds, so topics send it only
/// positions.
/// </summary>
[Process(DeclaredTopic.Relay)]
internal sealed class TopicRelay(ProcessContext context) : ITopicRelay, IProcessStart, IExitHandler
{
    /// <summary>How long it remembers the progress of an actor at least, in case the reply is lost.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    private readonly NameService service = (NameService)((ProcessCell)context).Runtime.ClusterNames!;
    private readonly Dictionary<LockKey, Dictionary<Pid, TopicInbox>> inboxes = [];

    public ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        context.StartTimer(ForgetAsync, Memory / 10, Memory / 10);
        context.TrapExits = true;
        return default;
    }

    /// <summary>
    /// Stays during a shutdown until the running handlers have finished. If a topic could not withdraw its offers
    /// meanwhile, it would have to count all their messages as lost.
    /// </summary>
    public async ValueTask OnExitAsync(Pid from, ExitReason reason, CancellationToken cancellationToken)
    {
        await Task.WhenAll(inboxes.Values.SelectMany(static all => all.Values).Select(static i => i.Answered))
            .ConfigureAwait(true);
        context.Exit(reason);
    }

    public ValueTask WithdrawAsync(byte[] topic)
    {
        foreach (TopicInbox inbox in (inboxes.GetValueOrDefault(new(topic)) ?? []).Values)
            inbox.Withdraw();
        return default;
    }

    public async ValueTask<byte[]?> DeliverAsync(
        byte[] topic,
        Pid actor,
        byte[] progress,
        byte[] upTo,
        CancellationToken cancellationToken
    )
    {
        LockKey name = new(topic);
        if (!inboxes.TryGetValue(name, out Dictionary<Pid, TopicInbox>? all))
            inboxes.Add(name, all = []);
        if (!all.TryGetValue(actor, out TopicInbox? inbox))
        {
            if (service.Runtime.Find(actor) is not { } cell)
                return null;
            all.Add(actor, inbox = FeedsOf(name.Parts[0].As<string>()).CreateInbox(cell, name.Parts[2]));
        }

        TopicProgress? reached = await inbox
            .DeliverAsync(TopicProgress.Read(progress), TopicPosition.Read(upTo), cancellationToken)
            .ConfigureAwait(true);
        return reached?.Encode();
    }

    private ValueTask ForgetAsync()
    {
        foreach ((LockKey topic, Dictionary<Pid, TopicInbox> all) in inboxes)
        {
            foreach ((Pid actor, _) in all.Where(static i => i.Value.IsStale))
                all.Remove(actor);
            if (all.Count == 0)
                inboxes.Remove(topic);
        }

        return default;
    }

    private ITopicFeeds FeedsOf(string name) =>
        service.Topics.GetValueOrDefault(name)
        ?? throw new ContractException(
            $"{service.Node} does not declare the topic '{name}': call services.AddPaxtorTopic there."
        );
}
